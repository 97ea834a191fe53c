// Package pictures shows the shapes that a system publishes, in the terminal. Package shape lays them out.
package pictures

import (
	"context"
	"slices"
	"strings"

	"github.com/orrery-sim/orrery/internal/view/shape"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/picture"
	"github.com/orrery-sim/orrery/tui/draw"
	"github.com/orrery-sim/orrery/tui/play"
	"github.com/orrery-sim/orrery/tui/screen"
	"github.com/orrery-sim/orrery/tui/tape"
)

// Viewer shows the pictures of the runs on display.
type Viewer struct {
	player  screen.Player
	story   func(*play.Session) *scenarios.Story
	films   map[*tape.Tape]*film
	chosen  string       // the view that a person has chosen, or ""
	last    *film        // of the active run, or of the one before until that has a picture
	servers []shape.Mark // as drawn last
}

// New returns a viewer. The function returns the story of a run, or nil if it is not known yet.
func New(p screen.Player, story func(*play.Session) *scenarios.Story) *Viewer {
	return &Viewer{player: p, story: story, films: map[*tape.Tape]*film{}}
}

// Prepare starts to take the pictures that the runs on display need now.
func (v *Viewer) Prepare() {
	runs, _ := v.player.Runs()
	for t, f := range v.films {
		if !slices.ContainsFunc(runs, func(run *play.Session) bool { return run.Tape() == t }) {
			delete(v.films, t)
			go f.close()
		}
	}
	for _, run := range runs {
		t := run.Tape()
		if t.Scenario().System.Picture == nil {
			continue
		}
		if v.films[t] == nil {
			v.films[t] = &film{tape: t}
		}
		if f := v.films[t]; !f.busy {
			v.start(f, f.next(v.view(f), run.Event(), v.story(run)))
		}
	}
}

func (v *Viewer) start(f *film, work job) {
	if work == nil {
		return
	}
	f.busy = true
	v.player.Background(func(ctx context.Context) func() {
		f.mu.Lock()
		defer f.mu.Unlock()
		then, err := work(ctx)
		return func() {
			if f.busy, f.err = false, err; err != nil {
				v.player.Fail(err)
			} else {
				then()
			}
			v.Prepare()
		}
	})
}

// view returns the name of the picture to show of a run.
func (v *Viewer) view(f *film) string {
	switch {
	case f == nil || f.err != nil || len(f.views) == 0:
		return shape.Network
	case slices.Contains(f.views, v.chosen):
		return v.chosen
	}
	return f.views[0]
}

// Commands returns the command that shows the next picture of a run, if it has several.
func (v *Viewer) Commands(run *play.Session) []screen.Command {
	f := v.films[run.Tape()]
	if f == nil || f.err != nil || len(f.views) < 2 {
		return nil
	}
	next := f.views[(slices.Index(f.views, v.view(f))+1)%len(f.views)]
	return []screen.Command{{
		Key: "v", Name: strings.ToLower(next), Help: "show the next picture: " + strings.ToLower(strings.Join(f.views, ", ")),
		Minor: v.view(f) != shape.Network || f.views[0] == shape.Network, // the last line is full, so shapes name the key themselves
		Do: func() {
			v.chosen = next
			v.Prepare()
		},
	}}
}

// Draw draws a run at its current moment, and emphasizes some servers. It reports false if the caller must draw the network.
func (v *Viewer) Draw(c *draw.Canvas, run *play.Session, named []string) bool {
	v.servers = nil
	f := v.films[run.Tape()]
	shown := v.shape(f, run.Event())
	if shown != nil {
		v.last = f
	} else if v.last != nil && v.last.tape.Scenario().System == run.Tape().Scenario().System && (f == nil || f.busy) {
		f, shown = v.last, v.shape(v.last, run.Event()) // a changed run has the same past, and nothing flickers
	}
	if shown == nil {
		return false
	}
	moment := shape.NewMoment(run.Tape().Run.At(run.Event()), f.follows, f.transactions)
	marks := shape.Draw(shown, moment, shape.Size{Columns: c.Width() - margin, Rows: c.Height()})
	Paint(c.Part(margin, 0, c.Width()-margin, c.Height()), marks, named)
	v.servers = slices.DeleteFunc(slices.Clone(marks), func(m shape.Mark) bool { return m.Kind != shape.Server })
	if commands := v.Commands(run); marks != nil && len(commands) > 0 {
		hint(c, commands[0])
	}
	return marks != nil
}

// hint names a key at the right of one of the last two rows, if there is room.
func hint(c *draw.Canvas, command screen.Command) {
	x := c.Width() - draw.Width(command.Key+" "+command.Name)
	for _, y := range []int{c.Height() - 1, c.Height() - 2} {
		if strings.TrimSpace(c.Part(x-2, y, c.Width(), 1).String()) == "" {
			c.Text(c.Text(x, y, command.Key, draw.Key)+1, y, command.Name, draw.Dim)
			return
		}
	}
}

// margin is the number of free columns at the left.
const margin = 1

// shape returns the best shape that is known for an event, or nil for the network.
func (v *Viewer) shape(f *film, event uint64) picture.Shape {
	switch view := v.view(f); {
	case view == shape.Network:
		return nil
	case shape.Still(view):
		return picture.Lanes{}
	default:
		known, _ := f.at(event)
		return shape.Find(known.shapes, view)
	}
}

// Click offers faults for the server at a place of the last picture, if there is one.
func (v *Viewer) Click(run *play.Session, x, y int) {
	x -= margin
	i := slices.IndexFunc(v.servers, func(m shape.Mark) bool { return y == m.Y && x >= m.X && x < m.X+m.W })
	if i < 0 || v.servers[i].State == shape.Client || v.servers[i].State == shape.Absent {
		return
	}
	name := v.servers[i].Node
	var list []screen.Command
	for _, f := range [][2]string{
		{"crash", "lose memory, keep the disk"}, {"pause", "freeze it; it keeps its memory"}, {"isolate", "cut it off from the other servers"},
	} {
		fault := f[0] + " " + name
		list = append(list, screen.Command{Name: fault, Help: f[1], Do: func() {
			if script, err := run.Script().Do(run.Now(), fault); err != nil {
				v.player.Fail(err)
			} else {
				v.player.Change(script, "at "+draw.Seconds(run.At())+": "+fault)
			}
		}})
	}
	v.player.Choose("break "+name+" at "+draw.Seconds(run.Now()), list)
}
