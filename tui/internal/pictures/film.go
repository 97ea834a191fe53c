package pictures

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"github.com/orrery-sim/orrery/internal/view/shape"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/picture"
	"github.com/orrery-sim/orrery/tui/tape"
)

// film is what is known of the pictures of one run. It is filled in the background, one job at a time.
type film struct {
	tape         *tape.Tape
	opened, told bool // the first job is done; so is the one for the story
	busy         bool
	err          error
	views        []string
	follows      scenarios.Subject
	transactions []*shape.Transaction
	frames       []frame // in the order of their events
	stale        bool    // the frames do not mark what the story follows

	mu      sync.Mutex // held by a job; guards all below
	camera  *shape.Camera
	release func() bool // stops the wait for the end of the player's context
}

// frame is the shapes after an event.
type frame struct {
	event  uint64
	shapes []picture.Shape
}

// job works in the background, and returns what to do with the result.
type job func(ctx context.Context) (then func(), err error)

// next returns the job that brings the film closer to showing a view after an event, or nil. The story is nil until it is known.
func (f *film) next(view string, event uint64, story *scenarios.Story) job {
	switch known, _ := f.at(event); {
	case f.busy || f.err != nil || f.opened && f.views == nil:
		return nil
	case !f.opened:
		return f.open
	case story != nil && !f.told:
		return func(ctx context.Context) (func(), error) { return f.tell(ctx, story) }
	case !shape.Still(view) && (f.stale || known.event != event || known.shapes == nil):
		return func(ctx context.Context) (func(), error) { return f.take(ctx, event) }
	}
	return nil
}

func (f *film) open(ctx context.Context) (func(), error) {
	camera, err := shape.NewCamera(f.tape.Scenario(), f.tape.Options())
	var views []string
	if camera != nil {
		f.camera, f.release, views = camera, context.AfterFunc(ctx, f.close), camera.Views(nil)
	}
	return func() { f.opened, f.views = true, views }, err
}

func (f *film) tell(ctx context.Context, story *scenarios.Story) (func(), error) {
	f.camera.Follows = story.Follows
	list, err := f.camera.Transactions(ctx, f.tape.Run, f.tape.Progress().Report, story)
	views := f.camera.Views(list)
	return func() { f.told, f.stale, f.follows, f.transactions, f.views = true, true, story.Follows, list, views }, err
}

// take takes the shapes after an event. On the way, it takes some for a first look at other moments. If it has to begin anew,
// it also takes all just before the event, because people who step back do so again.
func (f *film) take(ctx context.Context, event uint64) (func(), error) {
	const onTheWay, before = 100, 64
	from, dense := f.camera.Event(), event
	if event < from {
		from, dense = 0, event-min(event, before)
	}
	var taken []frame
	stride := max(f.tape.Events()/onTheWay, before)
	for at := min(from-from%stride+stride, dense); at <= event; {
		shapes, err := f.camera.Take(ctx, at)
		if err != nil {
			return nil, err
		}
		taken = append(taken, frame{at, append([]picture.Shape{}, shapes...)})
		at = max(min(at+stride, dense), at+1)
	}
	return func() { f.keep(taken) }, nil
}

func (f *film) keep(taken []frame) {
	const most = 1000
	if f.stale || len(f.frames) > most {
		f.frames, f.stale = nil, false
	}
	f.frames = append(taken, f.frames...)
	slices.SortStableFunc(f.frames, func(a, b frame) int { return cmp.Compare(a.event, b.event) })
	f.frames = slices.CompactFunc(f.frames, func(a, b frame) bool { return a.event == b.event })
}

// at returns the last frame up to an event, or else the first one.
func (f *film) at(event uint64) (frame, bool) {
	if len(f.frames) == 0 {
		return frame{}, false
	}
	i, exact := slices.BinarySearchFunc(f.frames, event, func(a frame, event uint64) int { return cmp.Compare(a.event, event) })
	if !exact {
		i = max(i-1, 0)
	}
	return f.frames[i], true
}

// close releases the camera, as soon as no job uses it.
func (f *film) close() {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.camera != nil {
		f.camera.Close()
		f.release()
	}
}
