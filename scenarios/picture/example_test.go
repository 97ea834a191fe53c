package picture_test

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/picture"
	"github.com/orrery-sim/orrery/sim"
)

// mirrors is the state of a run: the length of each server's log. The first server leads.
type mirrors struct{ length map[string]uint64 }

var system = &scenarios.System{
	Name:  "mirror",
	Place: place, // calls c.SetState(&mirrors{...})
	Picture: func(c *scenarios.Cluster, _ scenarios.Subject) []picture.Shape {
		var log picture.Log
		for i, name := range c.Servers() {
			last := c.State().(*mirrors).length[name]
			log.Copies = append(log.Copies, picture.Copy{Node: name, Leads: i == 0, Last: last, Committed: last})
		}
		return []picture.Shape{picture.Logs{log}}
	},
}

// place adds a leader that appends an entry every 100ms, and followers that copy its log.
func place(c *scenarios.Cluster) {
	m, leader := &mirrors{length: map[string]uint64{}}, c.Servers()[0]
	c.SetState(m)
	for _, name := range c.Servers() {
		c.World().Node(name, func(p *sim.Proc) {
			p.Handle(func(_ *sim.Proc, entry sim.Message) { m.length[name] = entry.Body.(uint64) })
			for name == leader {
				p.Sleep(100 * time.Millisecond)
				m.length[name]++
				for _, follower := range c.Servers()[1:] {
					p.Send(follower, m.length[name])
				}
			}
		})
	}
}

func Example() {
	w := sim.New(sim.Config{Seed: 1})
	defer w.Close()
	c := scenarios.NewCluster(w, system, []string{"n1", "n2", "n3"}, nil)
	system.Place(c)
	w.At(450*time.Millisecond, "isolate n3", func() { w.Isolate("n3") })
	w.Run(1050 * time.Millisecond)

	for _, own := range system.Picture(c, scenarios.Subject{})[0].(picture.Logs)[0].Copies {
		fmt.Println(own.Node, "has", own.Last)
	}
	// Output:
	// n1 has 10
	// n2 has 10
	// n3 has 4
}

func TestChapterShowsThisExample(t *testing.T) {
	chapter, err := os.ReadFile("../../docs/guides/pictures.md")
	if err != nil {
		t.Fatal(err)
	}
	source, err := os.ReadFile("example_test.go")
	if err != nil {
		t.Fatal(err)
	}
	block := regexp.MustCompile("(?s)```go\n(.*?)```").FindSubmatch(chapter)
	if block == nil || !strings.Contains(string(source), string(block[1])) {
		t.Error("the Go code in the chapter is no part of this file")
	}
}
