package web

import (
	"context"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/internal/view/shape"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/picture"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

// pictures are the shapes that the system of a run publishes, laid out for the page.
type pictures struct {
	First bool   `json:"first"` // they tell more than the network
	Views []view `json:"views"`
	Error string `json:"error,omitempty"` // why there are none
}

// view is one shape through the whole run, for a screen and for a phone.
type view struct {
	Name   string `json:"name"`
	Wide   *film  `json:"wide"`
	Narrow *film  `json:"narrow"`
}

var (
	wideGrid   = shape.Size{Columns: 108, Rows: 24}
	narrowGrid = shape.Size{Columns: 44, Rows: 16}
)

// film is a sequence of pictures. Each is stored as its difference from the one before.
type film struct {
	Columns int          `json:"columns"`
	Rows    int          `json:"rows"`
	Looks   []shape.Mark `json:"looks"` // marks without their places, because the same ones recur in many
	Marks   [][3]int     `json:"marks"` // look, column, row
	Frames  []difference `json:"frames"`

	looks map[shape.Mark]int
	marks map[[3]int]int
	shown []int // in the last frame, sorted
}

// difference has the marks that appear and disappear at a time, as indexes.
type difference struct {
	At   int64 `json:"at"`
	Add  []int `json:"add,omitempty"`
	Drop []int `json:"drop,omitempty"`
}

func newFilm(grid shape.Size) *film {
	return &film{
		Columns: grid.Columns, Rows: grid.Rows, Looks: []shape.Mark{}, Marks: [][3]int{}, Frames: []difference{},
		looks: map[shape.Mark]int{}, marks: map[[3]int]int{},
	}
}

// intern returns the index of a value in a list, to which it adds a new one.
func intern[T comparable](list *[]T, index map[T]int, value T) int {
	if _, known := index[value]; !known {
		index[value], *list = len(*list), append(*list, value)
	}
	return index[value]
}

// add adds a frame, unless nothing has changed.
func (f *film) add(at time.Duration, s picture.Shape, m *shape.Moment) {
	var now []int
	for _, mark := range shape.Draw(s, m, shape.Size{Columns: f.Columns, Rows: f.Rows}) {
		look := mark
		look.X, look.Y = 0, 0
		now = append(now, intern(&f.Marks, f.marks, [3]int{intern(&f.Looks, f.looks, look), mark.X, mark.Y}))
	}
	slices.Sort(now)
	if d := (difference{micros(at), without(now, f.shown), without(f.shown, now)}); len(d.Add)+len(d.Drop) > 0 {
		f.Frames, f.shown = append(f.Frames, d), now
	}
}

// without returns the numbers of a list that are not in a sorted one.
func without(list, sorted []int) []int {
	return slices.DeleteFunc(slices.Clone(list), func(n int) bool { _, found := slices.BinarySearch(sorted, n); return found })
}

// pictures returns the pictures of the finished run, or nil if its system publishes none. The sentences have their scenes.
func (r *recorder) pictures(s *scenarios.Scenario, o scenarios.Options, e *End) *pictures {
	if r.Stopped() { // a process hung, and would hang again
		return nil
	}
	camera, err := shape.NewCamera(s, o)
	var p *pictures
	if camera != nil {
		defer camera.Close()
		p, err = r.shoot(camera, e)
	}
	if err != nil {
		return &pictures{Views: []view{}, Error: err.Error()}
	}
	return p
}

func (r *recorder) shoot(camera *shape.Camera, e *End) (*pictures, error) {
	ctx, story := context.Background(), e.Report.Story
	if story != nil {
		camera.Follows = story.Follows
	}
	transactions, err := camera.Transactions(ctx, r.Run, e.Report, story)
	if err != nil {
		return nil, err
	}
	names, still := camera.Views(transactions), true
	p := &pictures{First: names[0] != shape.Network, Views: []view{}}
	for _, name := range names {
		if still = still && shape.Still(name); name != shape.Network {
			p.Views = append(p.Views, view{name, newFilm(wideGrid), newFilm(narrowGrid)})
		}
	}
	for _, event := range r.pictureEvents(e, transactions) {
		shapes := []picture.Shape{picture.Lanes{}}
		if !still {
			if shapes, err = camera.Take(ctx, event); err != nil {
				return nil, err
			}
		}
		cluster := r.At(event)
		moment := shape.NewMoment(cluster, camera.Follows, transactions)
		for _, v := range p.Views {
			v.Wide.add(cluster.At, shape.Find(shapes, v.Name), moment)
			v.Narrow.add(cluster.At, shape.Find(shapes, v.Name), moment)
		}
	}
	return p, nil
}

// pictureEvents returns the events after which the page gets a picture: some hundred throughout the run, more in each scene,
// each fault, and each step of a transaction.
func (r *recorder) pictureEvents(e *End, transactions []*shape.Transaction) []uint64 {
	const throughout, inScene, mostFaults = 240, 16, 300
	events := slices.Clone(r.events)
	spread := func(from, to time.Duration, n int) {
		for i := range n + 1 {
			events = append(events, r.ByTime(from+(to-from)*time.Duration(i)/time.Duration(n)))
		}
	}
	spread(0, r.Now(), throughout)
	for _, s := range e.Story {
		spread(time.Duration(s.From)*time.Microsecond, time.Duration(s.To)*time.Microsecond, inScene)
	}
	var faults []time.Duration
	r.Skim(r.Events(), false, int(r.Events()), func(o record.Outline) bool {
		switch o.Kind {
		case sim.KindCrash, sim.KindBoot, sim.KindPause, sim.KindResume, sim.KindCut, sim.KindMend, sim.KindDegrade, sim.KindRestore:
			faults = slices.Compact(append(faults, o.At))
		}
		return len(faults) < mostFaults
	})
	for _, at := range faults {
		events = append(events, r.ByTime(at))
	}
	for _, t := range transactions {
		steps := t.Events()
		events = append(events, steps[:min(len(steps), throughout)]...)
	}
	slices.Sort(events)
	return slices.Compact(events)
}

// thumbnail is a small picture of a system without text.
type thumbnail struct {
	Marks []shape.Mark `json:"marks"`
}

// addThumbnails gives a picture to each system that publishes shapes. It shows the first scenario with a fault, during that fault.
// The page draws a plain one for the others, and if that scenario has an error.
func (c *Catalog) addThumbnails(list []*scenarios.Scenario) {
	for i := range c.Systems {
		system := &c.Systems[i]
		var chosen *scenarios.Scenario
		for _, s := range list {
			if s.System.Name == system.Name && s.System.Picture != nil && (chosen == nil || len(chosen.Faults) == 0 && len(s.Faults) > 0) {
				chosen = s
			}
		}
		if chosen == nil {
			continue
		}
		at := min(chosen.Run/2, 5*time.Second)
		if len(chosen.Faults) > 0 {
			at = chosen.Faults[0].At + max(chosen.Faults[0].For/2, 200*time.Millisecond)
		}
		if marks, err := shape.Thumbnail(chosen, at); err == nil && len(marks) > 0 {
			system.Thumbnail = &thumbnail{marks}
		}
	}
}
