package workload

import (
	"errors"
	"slices"
	"strconv"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

// Run is a workload in a world.
type Run struct {
	// Mask hides secrets in the answers and errors that are recorded. It can be nil.
	Mask func(text string) string

	spec    Spec
	kind    *Kind
	world   *sim.World
	connect func(p *sim.Proc) Session
	until   time.Duration
	load    float64 // factor for the load of the clients
	ops     []checker.Operation

	recorded func() []checker.Operation // by others, or nil

	unread  bool     // a spread session has got no answer to any last read
	unasked []string // servers through which it has not read every key
}

// Recorded returns a run without clients, whose operations come from ops. They must be sorted
// by their calls.
func Recorded(ops func() []checker.Operation) *Run { return &Run{kind: &Kind{}, recorded: ops} }

// Start adds the clients c1, c2, ... to the world. They stop at the virtual time until. Then the
// first client does the kind's last operation on every key, up to 100 keys. The specification must
// be valid, see [Spec.Check].
func Start(w *sim.World, spec Spec, kind *Kind, until time.Duration, connect func(p *sim.Proc) Session) *Run {
	if kind.Keys != nil {
		spec.Keys = len(kind.Keys)
	}
	r := &Run{spec: spec, kind: kind, world: w, connect: connect, until: until, load: 1}
	keys := sim.NewZipf(spec.Keys, spec.Zipf)
	for i := range spec.Clients {
		name := ClientName(i)
		// It survives crashes of the client, so values stay unique.
		g := newClient(&r.spec, kind, i, keys, w.Rand("workload", name))
		w.Client(name, func(p *sim.Proc) { r.client(p, g) })
	}
	return r
}

// ClientName returns the name of a client. The first has the number 0 and the name c1.
func ClientName(i int) string { return "c" + strconv.Itoa(i+1) }

// History returns a copy of all operations so far.
func (r *Run) History() checker.History { return checker.History{Ops: slices.Clone(r.Ops())} }

// Ops returns the operations, sorted by their calls. The caller must not change them.
func (r *Run) Ops() []checker.Operation {
	if r.recorded != nil {
		return r.recorded()
	}
	return r.ops
}

// Forget removes the first n operations, so that a long run needs little memory. They must have ended.
func (r *Run) Forget(n int) { r.ops = slices.Delete(r.ops, 0, n) }

// Model returns the name of the model that the answers follow, or "".
func (r *Run) Model() string { return r.kind.Model }

// Surge multiplies the load of the clients by a positive factor, from their next operation on.
func (r *Run) Surge(factor float64) { r.load = factor }

// pause adapts the time between two operations to the load factor.
func (r *Run) pause(d time.Duration) time.Duration {
	if r.load == 1 {
		return d
	}
	return time.Duration(float64(d) / r.load)
}

func (r *Run) client(p *sim.Proc, g *Client) {
	if r.spec.Open() {
		r.open(p, g)
	} else {
		r.closed(p, g)
	}
	r.finish(p, g)
}

// closed runs a closed loop.
func (r *Run) closed(p *sim.Proc, g *Client) {
	session := r.connect(p)
	for {
		p.Sleep(r.pause(g.Rand.Duration(r.spec.Every/2, r.spec.Every+r.spec.Every/2)))
		if r.world.Now() >= r.until {
			return
		}
		r.do(p, session, g, p.Name(), r.kind.Next(g))
	}
}

// open runs an open loop, with a process for each operation. In a history, a client has only one
// operation at a time. So concurrent operations get names such as c1.2.
func (r *Run) open(p *sim.Proc, g *Client) {
	due := newArrivals(r, g)
	var slots []bool
	var sessions []Session
	var left sim.WaitGroup
	for {
		now := r.world.Now()
		at := due.next(now)
		if at == never {
			at = r.until + 1
		}
		p.Sleep(at - now)
		if r.world.Now() >= r.until {
			break
		}
		slot := slices.Index(slots, false)
		if slot < 0 {
			slot = len(slots)
			slots, sessions = append(slots, false), append(sessions, nil)
		}
		slots[slot] = true
		op := r.kind.Next(g)
		left.Add(1)
		p.Go("ask", func(p *sim.Proc) {
			if sessions[slot] == nil {
				sessions[slot] = r.connect(p)
			}
			name := p.Node().Name() + "." + strconv.Itoa(slot+1)
			if _, outcome := r.do(p, sessions[slot], g, name, op); outcome == checker.OutcomeUnknown {
				sessions[slot] = nil // the old one may still be in use
			}
			slots[slot] = false
			left.Done()
		})
	}
	left.Wait(p)
}

// finish calls the last operation on every key. It gives up after a few timeouts.
func (r *Run) finish(p *sim.Proc, g *Client) {
	if g.number != 0 {
		return
	}
	if r.kind.Quiet > 0 {
		p.Sleep(r.kind.Quiet)
	}
	if r.kind.Last == "" {
		return
	}
	session := r.connect(p)
	read, _ := r.readAll(p, session, g)
	spread, ok := session.(Spread)
	if !ok {
		return
	}
	for _, server := range spread.Servers() {
		complete := false
		spread.Through(p, server, r.spec.Timeout, func(session Session) {
			var more int
			more, complete = r.readAll(p, session, g)
			read += more
		})
		if !complete {
			r.unasked = append(r.unasked, server)
		}
	}
	r.unread = read == 0
}

// readAll returns the number of keys on which the last operation has succeeded, and whether these are all.
func (r *Run) readAll(p *sim.Proc, session Session, g *Client) (read int, complete bool) {
	const patience, most = 5, 100
	keys := min(r.spec.Keys, most)
	for failures := 0; read < keys && failures < patience; {
		if _, outcome := r.do(p, session, g, p.Name(), Op{Name: r.kind.Last, Key: r.kind.key(read)}); outcome == checker.OutcomeOK {
			read++
		} else {
			failures++
		}
	}
	return read, read == keys
}

// Unread reports whether all last reads of a [Spread] session have failed. It also returns the servers through which the
// session has not read every key.
func (r *Run) Unread() (all bool, servers []string) { return r.unread, r.unasked }

// do carries out one operation and records it.
func (r *Run) do(p *sim.Proc, session Session, g *Client, client string, op Op) (checker.Value, checker.Outcome) {
	if r.ops == nil && r.spec.Every > 0 {
		r.ops = make([]checker.Operation, 0, min(r.spec.Clients*int(r.until/r.spec.Every), 10_000)) // about as many as there will be
	}
	done := checker.Operation{Client: client, Op: op.Name, Key: op.Key, Input: op.Input}
	record.Do(p, &r.ops, done, op.String(), func(o *checker.Operation) {
		p.SetErr(nil)
		began := p.Elapsed()
		o.Output, o.Outcome = session.Do(p, op, r.spec.Timeout)
		g.learn(op, o.Output, o.Outcome)
		if o.Outcome != checker.OutcomeOK {
			o.Output, o.Error = checker.Nil, errorText(p.Err(), p.Elapsed()-began >= r.spec.Timeout)
		}
		done = *o
		if r.Mask != nil {
			o.Output, o.Error = masked(o.Output, r.Mask), r.Mask(o.Error)
		}
	})
	return done.Output, done.Outcome
}

// errorText says why an operation did not succeed, or returns "" if that is unknown.
func errorText(err error, late bool) string {
	switch {
	case errors.Is(err, sim.ErrTimeout), err == nil && late:
		return sim.ErrTimeout.Error()
	case err != nil:
		return err.Error()
	}
	return ""
}
