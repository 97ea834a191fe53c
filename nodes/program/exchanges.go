package program

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/internal/base/exchange"
	"github.com/orrery-sim/orrery/sim"
)

// trail has the last tries of a user, for the report of a wrong answer.
type trail struct {
	tries     []exchange.Exchange
	operation string
	own       int // tries of that operation
}

func (t *trail) begin(operation string) { t.operation, t.own = operation, 0 }

// send sends one try of a step, which counts from 0, and records it.
func (u *user) send(p *sim.Proc, s *step, values map[string]string, try int, timeout time.Duration) (int, string, error) {
	const earlier, most = 3, 100 // tries of other operations, and all tries
	_, path, _ := strings.Cut(fill(s.target, values, inURL), "/")
	t, w := &u.trail, p.World()
	x := exchange.Exchange{
		Client: p.Node().Name(), Server: u.asked, Operation: t.operation, Request: s.method + " /" + path, Try: try + 1, Began: w.Events(),
	}
	x.Body, _ = fillBody(s.body, values)
	x.Status, x.Answer, x.Err = s.send(p, &u.client, u.asked, values, timeout)
	x.Ended, x.At = w.Events(), w.Now()
	t.tries = append(t.tries, x)
	t.own = min(t.own+1, most)
	t.tries = t.tries[max(len(t.tries)-min(t.own+earlier, most), 0):]
	return x.Status, x.Answer, x.Err
}

// fail ends the run because of the last answer.
func (t *trail) fail(p *sim.Proc, w exchange.Wrong) {
	last := len(t.tries) - 1
	w.Exchange, w.Earlier, w.Own = t.tries[last], slices.Clone(t.tries[:last]), t.own-1
	var compact bytes.Buffer
	if json.Compact(&compact, []byte(w.Got)) == nil {
		w.Got = compact.String()
	}
	p.SetErr(exchange.ErrWrong)
	p.Fail(expected, "%s answered %s of %s with %v", w.Server, w.Request, w.Client, w)
}
