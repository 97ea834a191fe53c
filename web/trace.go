package web

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/internal/view/scene"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim/record"
)

// traceQuery asks for the requests that fared worst at a moment, and for the trace of one of them.
type traceQuery struct {
	At      int64  `json:"at"`
	Service string `json:"service"` // "" stands for the clients
	Event   uint64 `json:"event"`   // of the request to trace; 0 is the worst
}

type traced struct {
	At       int64     `json:"at"`
	Requests []request `json:"requests"`
	Event    uint64    `json:"event"`
	Trace    *trace    `json:"trace,omitempty"` // nil without requests
}

type request struct {
	Event  uint64 `json:"event"`
	Text   string `json:"text"`
	Took   int64  `json:"took"`
	Failed bool   `json:"failed"`
}

// trace is a [scene.Trace] in the units of a record.
type trace struct {
	Text    string    `json:"text"`
	Client  string    `json:"client"`
	Error   string    `json:"error"`
	Start   int64     `json:"start"`
	Took    int64     `json:"took"`
	Focus   int       `json:"focus"`
	Omitted int       `json:"omitted"` // spans
	Spans   []span    `json:"spans"`
	Logs    []logLine `json:"logs"`
}

type span struct {
	Depth int    `json:"depth"`
	Kind  string `json:"kind"`
	Node  string `json:"node"`
	Title string `json:"title"`
	Start int64  `json:"start"`
	Took  int64  `json:"took"`
	Error string `json:"error,omitempty"`
}

type logLine struct {
	At    int64  `json:"at"`
	Node  string `json:"node"`
	Text  string `json:"text"`
	Error bool   `json:"error"`
}

func (r *recorder) trace(q traceQuery) (*traced, error) {
	const offered = 4 // requests
	list := r.worstRequests(q)
	t := &traced{At: q.At, Requests: []request{}, Event: q.Event}
	for _, x := range list[:min(len(list), offered)] {
		t.Requests = append(t.Requests, request{x.Event, x.Text, micros(x.Took), x.Error != ""})
	}
	if len(list) == 0 {
		return t, nil
	}
	wanted := list[max(slices.IndexFunc(list, func(x scene.Request) bool { return x.Event == q.Event }), 0)]
	t.Event = wanted.Event
	rec, err := r.complete()
	if err != nil {
		return nil, err
	}
	found, err := r.scene.Trace(context.Background(), rec, wanted)
	if errors.Is(err, scene.ErrNoRequest) {
		return t, nil
	} else if err != nil {
		return nil, err
	}
	t.Trace = converted(found)
	return t, nil
}

// worstRequests returns the samples of a moment. A finger is wider than an interval, and a card shows a whole window. So
// if the interval has no failed request, those of its window count too.
func (r *recorder) worstRequests(q traceQuery) []scene.Request {
	name, at := q.Service, min(time.Duration(q.At)*time.Microsecond, r.scene.To-1)
	if name == "" {
		name = scene.Users
	}
	list := r.scene.Requests(name, at, at)
	if len(list) == 0 || list[0].Error == "" {
		from, to := r.scene.Window(at)
		list = r.scene.Requests(name, from, to)
	}
	return list
}

func converted(from *scene.Trace) *trace {
	const most = 400 // spans, and log lines
	t := &trace{
		Text: from.Text, Client: from.Client, Error: from.Error, Start: micros(from.Start), Took: micros(from.Took), Focus: from.Focus,
		Omitted: max(0, len(from.Spans)-most), Logs: []logLine{},
	}
	for _, s := range from.Spans[:len(from.Spans)-t.Omitted] {
		title := strings.TrimPrefix(s.Title, s.Node+": ")
		t.Spans = append(t.Spans, span{s.Depth, s.Kind, s.Node, title, micros(s.Start), micros(s.Took), s.Error})
	}
	for _, l := range from.Logs[:min(len(from.Logs), most)] {
		t.Logs = append(t.Logs, logLine{micros(l.At), l.Node, l.Text, l.Error})
	}
	return t
}

// complete returns a record that has all events, or can get them. The first record of a long run has dropped many.
// It cannot replay them, because its story must not depend on how far a replay has come. So a second record is made.
func (r *recorder) complete() (*record.Run, error) {
	if r.Events() <= record.Budget {
		return r.Run, nil
	}
	if r.replayable != nil {
		return r.replayable, nil
	}
	if r.Stopped() {
		return nil, errors.New("a process hangs in this run, so the run cannot be repeated for its details")
	}
	rec := record.New(record.Options{Replay: scene.Replay(r.scenario, r.options)})
	o := r.options
	o.Observe = func(run *scenarios.Run) { rec.Watch(run.World) }
	run, err := scenarios.NewRun(r.scenario, o)
	if err != nil {
		return nil, err
	}
	defer run.Close()
	run.Start()
	if hung := scene.EndRecord(rec, run.Pass(nil)); hung {
		return nil, errors.New("a process hangs in the repetition of this run")
	}
	r.replayable = rec
	return rec, nil
}

// stop ends the replays of a recorder.
func (r *recorder) stop() {
	if r.replayable != nil {
		r.replayable.Stop()
	}
}

// samples returns traces for a page without a simulator: of the worst moment, and of moments all over the run.
func (r *recorder) samples() []*traced {
	const budget = 400 << 10 // bytes
	moments := 24
	if r.Events() > record.Budget {
		moments = 2 // each can cost a replay
	}
	times := []time.Duration{r.scene.Worst}
	for i := range moments {
		part := i * 7 % moments // in an order that covers the run early, since the budget can end the list
		times = append(times, r.scene.To*time.Duration(2*part+1)/time.Duration(2*moments))
	}
	var list []*traced
	size := 0
	for _, at := range times {
		t, err := r.trace(traceQuery{At: micros(at)})
		if err != nil || t.Trace == nil || slices.ContainsFunc(list, func(other *traced) bool { return other.Event == t.Event }) {
			continue // the page says that it has no trace
		}
		t.Requests = t.Requests[:1]
		text, err := json.Marshal(t)
		if size += len(text); err != nil || size > budget {
			break
		}
		list = append(list, t)
	}
	return list
}
