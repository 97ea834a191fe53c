package course

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

// Lanes is a sequence diagram: a column for each node, and a row for each message and for what clients do.
type Lanes struct {
	Nodes  []string `json:"nodes"`
	Arrows []Arrow  `json:"arrows"`
}

// Arrow is a message between two columns. If both are the same, it is the call or the end of an operation.
type Arrow struct {
	Time string `json:"time"`
	From int    `json:"from"`
	To   int    `json:"to"`
	Text string `json:"text"`
	Fate string `json:"fate,omitempty"` // "pending", "held" or "lost"; "" has arrived
}

// small is a scenario with so few messages that a person can follow each.
type small struct {
	Scenario string
	Hide     []string // kinds of messages, such as heartbeats; see kindOf
}

// played is a whole run of such a scenario.
type played struct {
	*record.Run
	report   *scenarios.Report
	schedule faults.Schedule
	end      time.Duration // of the faults, and so of the moves
	messages []message     // that are not hidden
}

type message struct {
	record.Message
	kind string
}

func (c *Course) play(sm small, moves []string) (*played, error) {
	s, err := c.parse(sm.Scenario)
	if err != nil {
		return nil, err
	}
	p := &played{Run: record.New(record.Options{}), end: s.Run}
	o := scenarios.Options{Seed: s.DefaultSeed(), Observe: func(r *scenarios.Run) { p.Watch(r.World) }}
	for _, move := range moves {
		f, err := faults.Parse(move)
		if err != nil {
			return nil, err
		}
		o.Faults = append(o.Faults, f)
	}
	run, err := scenarios.NewRun(s, o)
	if err != nil {
		return nil, err
	}
	defer run.Close()
	run.Start()
	outcome := run.Pass(nil)
	p.Finish()
	p.report, p.schedule = run.Judge(outcome), run.Schedule()
	var sends []uint64
	p.Skim(1, true, int(p.Events()), func(o record.Outline) bool {
		if o.Kind == sim.KindSend && o.Node != o.Peer {
			sends = append(sends, o.Number)
		}
		return true
	})
	for _, send := range sends {
		if m, found := p.Message(send); found && !slices.Contains(sm.Hide, p.kindOf(m)) {
			p.messages = append(p.messages, message{m, p.kindOf(m)})
		}
	}
	return p, nil
}

// kindOf returns a name such as Write, or "Write reply".
func (p *played) kindOf(m record.Message) string {
	if call, found := p.Message(m.Call); m.Answer && found {
		return record.Name(call.Body) + " reply"
	}
	return record.Name(m.Body)
}

func (p *played) message(id uint64) (message, bool) {
	i := slices.IndexFunc(p.messages, func(m message) bool { return m.Send == id })
	if i < 0 {
		return message{}, false
	}
	return p.messages[i], true
}

// next returns the first time after another at which a message is sent or an operation ends, or else the given end.
func (p *played) next(after, end time.Duration) time.Duration {
	for _, m := range p.messages {
		if m.Sent > after {
			end = min(end, m.Sent)
		}
	}
	for _, op := range p.Operations() {
		if op.Ended > after {
			end = min(end, op.Ended)
		}
	}
	return end
}

// lanes draws what has begun in a period. Its columns are those of all messages up to the end, so that they stay in place.
func (p *played) lanes(from, at, end time.Duration, held map[uint64]bool) *Lanes {
	type placed struct {
		event    uint64
		from, to string
		Arrow
	}
	var all []placed
	var used []string
	add := func(event uint64, when time.Duration, sender, receiver, text, fate string) {
		if when >= from && when <= end {
			used = append(used, sender, receiver)
		}
		if when >= from && when <= at {
			all = append(all, placed{event, sender, receiver, Arrow{Time: fmt.Sprintf("%.1f ms", when.Seconds()*1000), Text: text, Fate: fate}})
		}
	}
	for _, m := range p.messages {
		fate := ""
		switch {
		case held[m.Send]:
			fate = "held"
		case m.End == 0 || m.Ended > at:
			fate = "pending"
		case m.Fate != sim.KindDeliver:
			fate = "lost"
		}
		add(m.Send, m.Sent, p.Nodes()[m.From].Name, p.Nodes()[m.To].Name, m.kind, fate)
	}
	for _, op := range p.Operations() {
		add(op.Call, op.Called, op.Client, op.Client, callOf(op), "")
		if op.Return != 0 {
			add(op.Return, op.Ended, op.Client, op.Client, resultOf(op), "")
		}
	}
	l := &Lanes{Arrows: []Arrow{}}
	for _, clients := range []bool{true, false} {
		for _, n := range p.Nodes() {
			if n.Client == clients && slices.Contains(used, n.Name) {
				l.Nodes = append(l.Nodes, n.Name)
			}
		}
	}
	slices.SortFunc(all, func(a, b placed) int { return cmp.Compare(a.event, b.event) })
	for _, a := range all {
		a.From, a.To = slices.Index(l.Nodes, a.from), slices.Index(l.Nodes, a.to)
		l.Arrows = append(l.Arrows, a.Arrow)
	}
	return l
}

var keyInTransaction = regexp.MustCompile(`k\d+`)

func callOf(op record.Operation) string {
	if !strings.HasPrefix(op.Text, "txn") {
		return op.Text
	}
	keys := keyInTransaction.FindAllString(op.Text, -1)
	slices.Sort(keys)
	return "changes " + strings.Join(slices.Compact(keys), ", ")
}

func resultOf(op record.Operation) string {
	switch {
	case op.Outcome == "unknown":
		return "gets no answer"
	case op.Outcome != "ok":
		return "fails"
	case strings.HasPrefix(op.Text, "read"):
		return "gets " + cmp.Or(op.Output, "nil")
	}
	return "is done"
}
