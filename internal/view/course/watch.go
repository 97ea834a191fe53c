package course

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/sim/record"
)

// watch follows one request through a healthy system.
type watch struct {
	small   `yaml:",inline"`
	Title   string
	Text    string
	Follows string            // how the text of the operation begins, such as write
	From    time.Duration     // earlier operations meet a system that is still starting
	After   time.Duration     // how long the messages after its end still belong to it
	Says    map[string]string // a caption for each kind of message
	End     string
}

func (c *Course) showWatch(v *View, ch *chapter, s State) error {
	w := &ch.Watch
	v.Title, v.Text = "Watch: "+w.Title, paragraphs(w.Text)
	p, err := c.play(w.small, nil)
	if err != nil {
		return err
	}
	i := slices.IndexFunc(p.Operations(), func(op record.Operation) bool {
		return op.Called >= w.From && strings.HasPrefix(op.Text, w.Follows) && op.Outcome == "ok"
	})
	if i < 0 {
		return fmt.Errorf("the run has no operation %s", w.Follows)
	}
	op := p.Operations()[i]
	end := op.Ended + w.After
	at := min(max(s.At, op.Called), end)
	v.Lanes = p.lanes(op.Called, at, end, nil)
	for _, m := range p.messages {
		if caption := (Line{Text: w.Says[m.kind]}); m.Sent == at && caption.Text != "" && !slices.Contains(v.Says, caption) {
			v.Says = append(v.Says, caption)
		}
	}
	if at == op.Ended {
		v.say("", "%s has its answer after %.1f ms.", op.Client, (op.Ended-op.Called).Seconds()*1000)
	}
	if at < end {
		v.add(goTo("Next message", State{Chapter: ch.Name, Step: watchStep, At: p.next(at, end)}))
		return nil
	}
	v.say(Good, "%s", paragraphs(w.End)[0])
	v.add(goTo("Watch again", State{Chapter: ch.Name, Step: watchStep}))
	v.Earns, v.First = []string{ch.key(watchStep)}, 1
	return nil
}
