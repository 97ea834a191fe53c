package web

import (
	"slices"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/internal/view/shape"
	"github.com/orrery-sim/orrery/nodes"
	"github.com/orrery-sim/orrery/scenarios"
)

// at plays a film up to a time, as the page does.
func (f *film) at(t time.Duration) (marks []shape.Mark) {
	shown := map[int]bool{}
	for _, d := range f.Frames {
		if d.At > micros(t) {
			break
		}
		for _, i := range d.Drop {
			delete(shown, i)
		}
		for _, i := range d.Add {
			shown[i] = true
		}
	}
	for i := range shown {
		marks = append(marks, f.Looks[f.Marks[i][0]])
	}
	return marks
}

func TestFilmHasAFaultFromItsFirstMoment(t *testing.T) {
	const crash = 1234 * time.Millisecond
	s, o, err := Ask{Scenario: "outbox/calm", Seed: 1, Faults: []string{"at 1234ms: crash index"}}.load(nodes.All)
	if err != nil {
		t.Fatal(err)
	}
	o.Until = 2 * time.Second
	r, err := Recorded(s, o)
	if err != nil {
		t.Fatal(err)
	}
	p := r.End.Pictures
	if p == nil || !p.First || len(p.Views) != 1 || p.Views[0].Name != "Logs" {
		t.Fatalf("the pictures are %+v", p)
	}
	down := func(m shape.Mark) bool { return m.Node == "index" && m.State == shape.Down }
	for _, f := range []*film{p.Views[0].Wide, p.Views[0].Narrow} {
		if before, after := slices.ContainsFunc(f.at(crash-time.Microsecond), down), slices.ContainsFunc(f.at(crash), down); before || !after {
			t.Errorf("with %d columns, index is down before its crash: %v, and then: %v", f.Columns, before, after)
		}
	}
}

func TestThumbnailsHaveNoText(t *testing.T) {
	s, err := nodes.All.Load("saga/bank-outage")
	if err != nil {
		t.Fatal(err)
	}
	list := []*scenarios.Scenario{s}
	c := describe("", list)
	c.addThumbnails(list)
	got := c.Systems[0].Thumbnail
	if got == nil || !slices.ContainsFunc(got.Marks, func(m shape.Mark) bool { return m.Kind == shape.Arrow }) {
		t.Fatalf("the thumbnail %+v has no arrow", got)
	}
	if i := slices.IndexFunc(got.Marks, func(m shape.Mark) bool { return m.Text != "" }); i >= 0 {
		t.Errorf("%+v has a text", got.Marks[i])
	}
}
