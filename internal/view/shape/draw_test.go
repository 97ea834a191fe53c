package shape

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	_ "github.com/orrery-sim/orrery/internal/dev/steady" // for a fixed seed
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/picture"
	"github.com/orrery-sim/orrery/sim/record"
)

// sizes are those of a picture in terminals of 80x24 and 200x50, and in pages of 390 and 1440 pixels.
var sizes = []Size{{40, 20}, {103, 46}, {44, 16}, {108, 24}}

var cutNumber = regexp.MustCompile(`\d…`)

// flaw returns what is wrong with a layout, or "".
func flaw(marks []Mark, size Size) string {
	for i, m := range marks {
		switch {
		case m.X < 0 || m.Y < 0 || m.X+m.W > size.Columns || m.Y+m.H > size.Rows:
			return fmt.Sprintf("%+v leaves the grid %v", m, size)
		case width(m.Text) > m.W:
			return fmt.Sprintf("%+v has no room for its text", m)
		case cutNumber.MatchString(m.Text):
			return fmt.Sprintf("%+v cuts a number", m)
		}
		solid := func(m Mark) bool { return m.Kind == Text || m.Kind == Server || m.Kind == Bar || m.Kind == Arrow }
		for _, o := range marks[:i] {
			if solid(m) && solid(o) && m.X < o.X+o.W && o.X < m.X+m.W && m.Y < o.Y+o.H && o.Y < m.Y+m.H {
				return fmt.Sprintf("%+v covers %+v in %v", m, o, size)
			}
		}
	}
	return ""
}

// cluster returns a view in which some servers run.
func cluster(names ...string) *record.View {
	v := &record.View{Event: 100, Links: map[record.Pair]record.LinkState{}}
	for _, name := range names {
		v.Nodes, v.States = append(v.Nodes, record.Node{Name: name}), append(v.States, &record.State{Up: true, Incarnation: 1})
	}
	return v
}

func cutOff(v *record.View, node int) {
	for other := range v.Nodes {
		if other != node {
			v.Links[record.Pair{From: node, To: other}] = record.LinkState{Cuts: 1}
			v.Links[record.Pair{From: other, To: node}] = record.LinkState{Cuts: 1}
		}
	}
}

// drawn draws values for random shapes.
type drawn struct {
	*rapid.T
	names []string
}

func (d drawn) upTo(n int) int { return rapid.IntRange(0, n).Draw(d.T, "number") }
func (d drawn) yes() bool      { return d.upTo(3) == 3 }
func (d drawn) node() string   { return d.names[d.upTo(len(d.names)-1)] }
func (d drawn) entry() uint64  { return uint64(d.upTo([]int{30, 3000, 1 << 30}[d.upTo(2)])) }

func (d drawn) words() string {
	return rapid.SampledFrom([]string{
		"", "ok", "term 12345", "1,204 rows, 17 hints", "注文を確定する",
		"SELECT balance FROM accounts WHERE id = 1234567 FOR UPDATE → 99887766",
		strings.Repeat("9", 120),
	}).Draw(d.T, "words")
}

func some[T any](d drawn, most int, one func() T) (list []T) {
	for range d.upTo(most) {
		list = append(list, one())
	}
	return list
}

func (d drawn) logs() picture.Logs {
	return some(d, 7, func() picture.Log {
		return picture.Log{
			Name: d.words(),
			Copies: some(d, 25, func() picture.Copy {
				terms := some(d, 3, func() picture.Term { return picture.Term{Number: d.entry(), First: d.entry()} })
				return picture.Copy{
					Node: d.node(), Note: d.words(), Leads: d.yes(), Terms: terms, Last: d.entry(), Committed: d.entry(), Followed: d.entry(),
				}
			}),
			Readers: some(d, 3, func() picture.Reader { return picture.Reader{Node: d.node(), Position: d.entry()} }),
		}
	})
}

func (d drawn) placement() picture.Placement {
	return picture.Placement{
		Ring: d.yes(),
		Pieces: some(d, 120, func() picture.Piece {
			return picture.Piece{Name: d.words(), Size: int(d.entry()) - 2, Followed: d.yes()}
		}),
		Holders: some(d, 25, func() picture.Holder {
			return picture.Holder{Node: d.node(), Note: d.words(), Has: some(d, 40, func() picture.Holding { return picture.Holding(d.upTo(4)) })}
		}),
	}
}

func (d drawn) tree() (t picture.Tree) {
	for id := range uint64(d.upTo(60)) {
		t.Blocks = append(t.Blocks, picture.Block{ID: id, Parent: id - 1 - uint64(d.upTo(4)), Items: int(d.entry()), Followed: d.upTo(20) == 20})
	}
	t.Heads = some(d, 20, func() picture.Head { return picture.Head{Node: d.node(), Block: uint64(d.upTo(60))} })
	return t
}

func (d drawn) groups(depth int) picture.Groups {
	return some(d, 3*depth, func() picture.Group {
		g := picture.Group{Name: d.words(), Note: d.words(), Groups: d.groups(depth - 1)}
		if d.yes() {
			g.Node = d.node()
		}
		g.Members = some(d, 6, func() picture.Member {
			return picture.Member{
				Name: d.node(), Note: d.words(), Version: d.upTo(120), Idle: d.yes(), Backlog: float64(d.upTo(3)) / 2, Followed: d.yes(),
			}
		})
		return g
	})
}

func (d drawn) transaction() *Transaction {
	t := &Transaction{followed: d.yes()}
	for i := range 1 + d.upTo(40) {
		p := step{kind: stepKind(d.upTo(int(startStep))), event: uint64(5 * i), at: time.Duration(i) * time.Millisecond}
		p.from, p.text = d.node(), d.words()
		if p.to = p.from; p.kind <= replyStep {
			p.to = d.node()
		}
		t.steps = append(t.steps, p)
	}
	t.finish(nil)
	return t
}

func TestAnyShapeFits(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		d := drawn{T: t}
		kind := rapid.SampledFrom([]string{"n", "consumer", "a-rather-long-name-of-a-server-", "数据库"}).Draw(t, "name")
		for i := range 1 + d.upTo(30) {
			d.names = append(d.names, fmt.Sprint(kind, i+1))
		}
		v := cluster(d.names...)
		v.States[0].Up = d.yes()
		cutOff(v, d.upTo(len(d.names)-1))
		moment := NewMoment(v, scenarios.Subject{Name: d.words()}, []*Transaction{d.transaction()})
		for _, s := range []picture.Shape{d.logs(), d.placement(), picture.Lanes{}, d.tree(), d.groups(2)} {
			for _, size := range append([]Size{{Least.Columns + d.upTo(60), Least.Rows + d.upTo(10)}}, sizes...) {
				if wrong := flaw(Draw(s, moment, size), size); wrong != "" {
					t.Fatalf("%s: %s", Name(s), wrong)
				}
			}
		}
	})
}

func TestEveryShapeShowsFaults(t *testing.T) {
	v := cluster("n1", "n2", "n3", "n4")
	v.States[0].Up, v.States[1].Paused = false, true
	cutOff(v, 2)
	ping := &Transaction{steps: []step{{from: "n1", to: "n4", text: "ping"}}}
	ping.finish(nil)
	for _, s := range []picture.Shape{
		picture.Logs{{Copies: []picture.Copy{{Node: "n1", Leads: true}, {Node: "n3"}}}},
		picture.Placement{Holders: []picture.Holder{{Node: "n2"}}},
		picture.Lanes{},
		picture.Tree{Blocks: []picture.Block{{ID: 1}}, Heads: []picture.Head{{Node: "n3", Block: 1}}},
		picture.Groups{{Node: "n1"}},
	} {
		var got []string
		for _, m := range Draw(s, NewMoment(v, scenarios.Subject{}, []*Transaction{ping}), sizes[0]) {
			if m.Kind == Server {
				got = append(got, fmt.Sprintf("%s %s %v", m.Node, m.State, m.Cut))
			}
		}
		slices.Sort(got)
		if want := []string{"n1 down false", "n2 paused false", "n3  true", "n4  false"}; !slices.Equal(got, want) {
			t.Errorf("%s has the servers %q, expected %q", Name(s), got, want)
		}
	}
}

func TestCutLinksInWords(t *testing.T) {
	v := cluster("n1", "n2", "n3", "n4")
	cutOff(v, 2)
	if got := NewMoment(v, scenarios.Subject{}, nil).links; got != "n3 cut off from n1 n2 n4" {
		t.Errorf("an isolated server: %q", got)
	}
	v.Links = map[record.Pair]record.LinkState{{From: 0, To: 1}: {Cuts: 1}, {From: 2, To: 3}: {Cuts: 1}}
	if got := NewMoment(v, scenarios.Subject{}, nil).links; got != "cut links at n1 n3" { // n1 can still reach n4
		t.Errorf("two cut links: %q", got)
	}
}
