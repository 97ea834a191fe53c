package web

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/internal/view/scene"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

// window is a stretch of virtual time that can be watched in slow motion.
type window struct{ from, to time.Duration }

// scenes gives each sentence of the story its scene, and records everything that happens in it.
func (r *recorder) scenes(e *End, stale map[uint64]bool) {
	beat := r.beat()
	var list []window
	for i, event := range r.events {
		s := &e.Story[i]
		w := r.window(event, time.Duration(s.At)*time.Microsecond, beat)
		s.From, s.To = micros(w.from), micros(w.to)
		list = append(list, w)
	}
	list = merged(list)
	for _, w := range list {
		r.messages(w)
	}
	for i := range r.Nodes() {
		r.changes(i, list)
	}
	for _, op := range r.Operations() {
		if stale[op.Call] {
			e.Stale = append(e.Stale, micros(op.Ended))
		}
		shown := func(w window) bool {
			const lingers = 5 // beats that the answer stays
			return op.Called <= w.to && (op.Return == 0 || op.Ended+lingers*beat >= w.from)
		}
		if !slices.ContainsFunc(list, shown) {
			continue
		}
		ended := int64(-1)
		if op.Return != 0 {
			ended = micros(op.Ended)
		}
		client := slices.IndexFunc(r.Nodes(), func(n record.Node) bool { return n.Name == op.Client })
		r.part.Ops = append(r.part.Ops, []any{micros(op.Called), ended, client, op.Text, op.Outcome, op.Output, stale[op.Call]})
	}
}

// merged returns the windows in order, without overlaps.
func merged(list []window) (all []window) {
	slices.SortFunc(list, func(a, b window) int { return cmp.Compare(a.from, b.from) })
	for _, w := range list {
		if n := len(all); n > 0 && w.from <= all[n-1].to {
			all[n-1].to = max(all[n-1].to, w.to)
		} else {
			all = append(all, w)
		}
	}
	return all
}

// beat returns how long a typical message is in flight. Scenes are measured in beats, so that messages can
// be followed in a data centre and across continents.
func (r *recorder) beat() time.Duration {
	const sample = 200
	var sends []uint64
	r.Skim(r.Events()/2, true, int(r.Events()/2), func(o record.Outline) bool {
		if o.Kind == sim.KindSend && o.Node != o.Peer {
			sends = append(sends, o.Number)
		}
		return len(sends) < sample
	})
	var took []time.Duration
	for _, send := range sends {
		if m, ok := r.Message(send); ok && m.Fate == sim.KindDeliver {
			took = append(took, m.Ended-m.Sent)
		}
	}
	if len(took) == 0 {
		return time.Millisecond
	}
	slices.Sort(took)
	return max(took[len(took)/2], 10*time.Microsecond)
}

// window returns the scene in which an event can be understood: the operation that it belongs to, the first
// message that a fault stops, or the moments around it.
func (r *recorder) window(event uint64, at, beat time.Duration) window {
	const longest = 12 // beats
	w := window{at - 3*beat, at + 4*beat}
	if op := r.operation(event); op != nil && op.Ended >= at {
		w = window{max(op.Called, at-longest*beat) - beat/4, min(op.Ended, at+longest*beat) + beat}
	} else if e, _ := r.Event(event); e.Kind == sim.KindAct { // of a long run, it can be forgotten
		w.from = at - beat
		if m := r.stopped(event, 200*beat); m != nil {
			w = window{max(at, m.Sent) - beat, max(m.Ended, m.Sent+beat) + 3*beat}
		}
	}
	return window{max(w.from, 0), min(w.to, r.Now())}
}

// operation returns the client operation that an event belongs to, or nil.
func (r *recorder) operation(event uint64) *record.Operation {
	root := r.Context(event).Root
	list := r.Operations()
	if i, ok := slices.BinarySearchFunc(list, root, func(op record.Operation, call uint64) int { return int(int64(op.Call) - int64(call)) }); ok && root != 0 && list[i].Return != 0 {
		return &list[i]
	}
	return nil
}

// stopped returns the first message that does not arrive after an event, or nil.
func (r *recorder) stopped(event uint64, within time.Duration) *record.Message {
	var send uint64
	until := r.Time(event) + within
	r.Skim(event, true, int(r.Events()), func(o record.Outline) bool {
		if o.Kind == sim.KindDrop {
			send = o.Number
		}
		return send == 0 && o.At < until
	})
	if m, ok := r.Message(r.SendOf(send)); ok {
		return &m
	}
	return nil
}

// messages records all messages that are in flight during a scene.
func (r *recorder) messages(w window) {
	const most = 600
	first := r.ByTime(w.from)
	v := r.At(first)
	list := v.Flying
	var sends []uint64
	r.Skim(first+1, true, int(r.Events()), func(o record.Outline) bool {
		if o.Kind == sim.KindSend && o.Node != o.Peer {
			sends = append(sends, o.Number)
		}
		return o.At <= w.to && len(sends) < most
	})
	for _, send := range sends {
		if m, ok := r.Message(send); ok {
			list = append(list, m)
		}
	}
	for _, m := range list {
		if m.From == m.To || m.End != 0 && m.Ended < w.from {
			continue
		}
		ended := int64(-1)
		if m.End != 0 {
			ended = micros(m.Ended)
		}
		arrived := m.Fate == sim.KindDeliver || m.Fate == sim.KindNone
		r.part.Messages = append(r.part.Messages, []any{micros(m.Sent), ended, m.From, m.To, arrived, label(m.Body)})
	}
}

// label writes the name of a message as words: "append reply" for MsgAppResp. Numbers and other plain values
// have no name.
func label(body any) string {
	name := scene.MessageName(body)
	long := map[string]string{"resp": "reply", "app": "append", "snap": "snapshot"}
	words := strings.Fields(capital.ReplaceAllString(strings.TrimPrefix(name, "Msg"), "$1 $2"))
	for i, w := range words {
		words[i] = strings.ToLower(w)
		words[i] = cmp.Or(long[words[i]], words[i])
	}
	return strings.Join(words, " ")
}

var capital = regexp.MustCompile(`([a-z])([A-Z])`)

// changes records all states of a node during the scenes.
func (r *recorder) changes(node int, list []window) {
	var all []*record.State
	r.States(node, func(s *record.State) bool {
		all = append(all, s)
		return true
	})
	for _, w := range list {
		first := slices.IndexFunc(all, func(s *record.State) bool { return s.At > w.from })
		if first < 0 {
			first = len(all)
		}
		for _, s := range all[max(first-1, 0):] {
			if s.At > w.to {
				break
			}
			if row := r.state(s.At, node, s); row != nil {
				r.part.States = append(r.part.States, row)
			}
		}
	}
}
