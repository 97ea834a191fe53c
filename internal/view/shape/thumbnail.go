package shape

import (
	"context"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim/record"
)

var thumbnailSize = Size{Columns: 46, Rows: 10}

// Thumbnail returns the first shape of a scenario at a moment, without any text. It returns nil if the system has none.
func Thumbnail(s *scenarios.Scenario, at time.Duration) ([]Mark, error) {
	o, tape := scenarios.Options{Seed: 1, Until: at}, record.New(record.Options{})
	camera, err := NewCamera(s, o)
	if camera == nil {
		return nil, err
	}
	defer camera.Close()
	views := slices.DeleteFunc(camera.Views(nil), func(view string) bool { return view == Network })
	if len(views) == 0 {
		return nil, nil
	}
	o.Observe = func(run *scenarios.Run) { tape.Watch(run.World) }
	run, err := scenarios.NewRun(s, o)
	if err != nil {
		return nil, err
	}
	defer run.Close()
	run.Start()
	if out := run.Pass(nil); !out.OK() {
		return nil, nil
	}
	tape.Finish()
	var transactions []*Transaction
	if Still(views[0]) {
		if transactions, err = camera.Transactions(context.Background(), tape, nil, nil); err != nil {
			return nil, err
		}
	}
	shape := Find(s.System.Picture(run.Cluster, scenarios.Subject{}), views[0])
	moment := NewMoment(tape.At(tape.Events()), scenarios.Subject{}, transactions[:(len(transactions)+1)/2])
	marks := slices.DeleteFunc(body(shape, moment, thumbnailSize).marks, func(m Mark) bool { return m.Kind == Text || m.Kind == Band })
	for i := range marks {
		marks[i].Text, marks[i].Node, marks[i].ID = "", "", ""
	}
	return inOrder(marks), nil
}
