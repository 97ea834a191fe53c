package app

import (
	"cmp"
	"errors"
	"slices"
	"strconv"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/nodes/app/policy"
	"github.com/orrery-sim/orrery/sim"
)

// Call asks a replica to carry out a request.
type Call struct {
	Request string // such as stock.count
	ID      uint64 // of the request; its tries have the same
	Try     int
	Key     string // what the request is about
	Value   checker.Value
	Left    time.Duration // time until the deadline, or 0 if there is none

	Priority int // 1: critical, -1: sheddable
}

// TraceName returns the name of the request.
func (c Call) TraceName() string { return c.Request }

// String returns a text such as "stock.count k7, try 2".
func (c Call) String() string {
	text := c.Request + " " + c.Key
	if !c.Value.IsNil() {
		text += " " + c.Value.String()
	}
	if c.Try > 1 {
		text += ", try " + strconv.Itoa(c.Try)
	}
	return text
}

// Answer is the answer to a Call or a Probe. A replica that is draining wants no new requests.
type Answer struct {
	Value    checker.Value
	Draining bool
}

// String returns the value.
func (a Answer) String() string {
	if a.Draining {
		return a.Value.String() + ", draining"
	}
	return a.Value.String()
}

// Probe is a health check.
type Probe struct{}

// Cancel takes back a try of a request, if it still waits.
type Cancel struct {
	ID  uint64
	Try int
}

// Failure is the answer to a request that has begun and failed. It may have had effects.
type Failure struct {
	Request string // where the failure began
	Reason  string
}

// Error returns a text such as "stock.count: timeout".
func (f *Failure) Error() string { return f.Request + ": " + f.Reason }

// Errors of requests that had no effect.
var (
	ErrOverloaded = errors.New("overloaded: the queue is full")
	ErrLimited    = errors.New("too many requests: rate limit")
	ErrThrottled  = errors.New("throttled by the caller: the service rejects too much")
	ErrBroken     = errors.New("circuit breaker open")
	ErrSoldOut    = errors.New("no pieces are left")
	ErrNoReplica  = errors.New("no replica is healthy")
	ErrCancelled  = errors.New("cancelled before the request began")
	ErrTooLate    = errors.New("deadline exceeded before the request began")
)

// nothingDone reports whether a request that failed with this error certainly had no effect.
func nothingDone(err error) bool {
	switch err {
	case ErrOverloaded, ErrLimited, ErrThrottled, ErrBroken, ErrNoReplica, ErrNoCertificate, ErrCancelled, ErrTooLate:
		return true
	}
	return sim.NothingDone(err)
}

// server is the memory of a replica.
type server struct {
	*run
	*deployed
	number    int // of the replica
	callers   callers
	rand      *sim.Rand
	gate      policy.Gate
	limits    *policy.Limits // nil without a limit
	draining  bool
	cancelled map[Cancel]bool
	inLine    map[*task]bool         // for the checks: the requests that wait
	answers   *answers               // that it keeps
	idle      []*instance            // of a function
	busy      int                    // instances that start or work
	due       map[zone]time.Duration // when each step limit expects its next request
	sessions  map[string]int         // with TLS: the incarnation of each caller when it showed its certificate
}

// boot is the program of a replica.
func (r *run) boot(s *deployed) func(p *sim.Proc) {
	if s.former.program != nil {
		return func(p *sim.Proc) { s.former.program(r, p) }
	}
	return func(p *sim.Proc) {
		i := slices.Index(s.names, p.Node().Name())
		s.died[i] = 0
		defer func() { s.died[i] = p.World().Now() }()
		v := &server{
			run: r, deployed: s, number: i, callers: make(callers, len(r.services)), rand: p.Rand("service"), cancelled: map[Cancel]bool{}, sessions: map[string]int{}, answers: newAnswers(), inLine: map[*task]bool{},
			gate: policy.Gate{Concurrency: max(0, int(s.Concurrency)), Queue: int(s.Queue)}, limits: s.rateLimit(),
			due: map[zone]time.Duration{},
		}
		if r.QueueUnbounded {
			v.gate.Queue = unlimited
		}
		p.Show(func() []sim.Field {
			return []sim.Field{{Name: "running", Value: strconv.Itoa(v.gate.Running)}, {Name: "waiting", Value: strconv.Itoa(v.queued(p))}}
		})
		if s.Drain > 0 {
			p.OnTerminate(v.drain)
		}
		if r.usesTLS() {
			delete(r.certificates, p.Node().Name())
			p.Go("certificate", v.renewCertificate)
		}
		p.Serve(v.serve)
		new(sim.Cond).Wait(p) // until it crashes
	}
}

// queued returns the number of requests that wait in the replica.
func (s *server) queued(p *sim.Proc) int {
	if s.Concurrency == unlimited {
		return p.Node().WorkQueue()
	}
	return s.gate.Waiting()
}

// drain lets callers turn to other replicas, and finishes the requests.
func (s *server) drain(p *sim.Proc) {
	s.draining = true
	for p.Sleep(s.Drain); s.gate.Running > 0; {
		p.Sleep(s.Drain / 10)
	}
}

func (s *server) serve(p *sim.Proc, m sim.Message) (any, error) {
	from := m.From
	switch m := m.Body.(type) {
	case Hello:
		return s.hello(p, from, m.Certificate)
	case Call:
		if !s.knows(p, from) {
			return nil, ErrNoCertificate
		}
		if q := s.named[m.Request]; q != nil && q.service == s.service {
			if m.Priority = cmp.Or(q.priority, m.Priority); s.PrioritiesIgnored {
				m.Priority = 0
			}
			t := &task{server: s, Call: m, request: q, next: (*task).receive}
			return t.Continue(p)
		}
	case Purge:
		s.answers.purge(p.Elapsed())
		return nil, nil
	case Probe:
		return Answer{Draining: s.draining}, s.checkHealth(p)
	case httpProbe:
		return nil, s.answerProbe(p)
	case Cancel:
		const late = 10 * time.Second // until then the request has begun or will not come
		s.cancelled[m] = true
		p.After(late, func(*sim.Proc) { delete(s.cancelled, m) })
		return nil, nil
	}
	return nil, sim.ErrRefused
}

// checkHealth carries out the request called health, if there is one.
func (s *server) checkHealth(p *sim.Proc) error {
	q := s.named[s.name+".health"]
	if q == nil {
		return nil
	}
	return (&task{server: s, request: q}).do(p)
}

// isFull reports whether too many requests wait for a core. It is always false if requests wait at the
// gate. Sheddable requests may use half of the queue.
func (s *server) isFull(p *sim.Proc, priority int) bool {
	if s.Concurrency != unlimited || s.Queue == unlimited {
		return false
	}
	room := int(s.Queue)
	if priority < 0 {
		room /= 2
	}
	return p.Node().WorkQueue() >= room
}

func (t *task) late(p *sim.Proc) bool { return t.deadline.sent && p.Elapsed() >= t.deadline.at }

// do takes all steps of a health check, which passes no queue.
func (t *task) do(p *sim.Proc) error {
	for _, s := range t.request.steps {
		if t.late(p) {
			return &Failure{t.request.name, "deadline exceeded"}
		}
		if err := t.step(p, s); err != nil {
			return err
		}
	}
	return nil
}

func (t *task) step(p *sim.Proc, s step) error {
	if len(s) == 1 {
		return t.branch(p, s[0])
	}
	g := sim.NewGroup[struct{}](p)
	for _, b := range s {
		g.Go("branch", func(p *sim.Proc) (struct{}, error) { return struct{}{}, t.branch(p, b) })
	}
	_, err := g.All()
	return t.failure(err, "")
}

// failure is the answer to the caller after an error. The Failure of a service below is passed on.
func (t *task) failure(err error, called string) error {
	if err == nil {
		return nil
	}
	if own := new(statusError); called == "" && errors.As(err, &own) {
		return own
	}
	if f := new(Failure); errors.As(err, &f) {
		return f
	}
	if called == "" {
		called = t.request.name
	}
	return &Failure{called, err.Error()}
}

func (t *task) branch(p *sim.Proc, b *branch) error {
	return t.repeat(p, t.draw(b), b.orElse)
}

// repeat does what was drawn, as often as it says. Both branches can be nil.
func (t *task) repeat(p *sim.Proc, do, orElse *branch) error {
	if do == nil {
		return nil
	}
	for range do.times {
		err := t.act(p, do)
		if err != nil && orElse != nil {
			t.stats.Fallbacks++
			t.fallsBack(p, do, orElse)
			err = t.branch(p, orElse)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (t *task) act(p *sim.Proc, b *branch) error {
	switch b.action {
	case actWork:
		t.work(p, b.time.Sample(t.rand))
	case actWait:
		p.Sleep(b.time.Sample(t.rand))
	case actFail:
		if b.status != 0 {
			return &statusError{failure: &Failure{t.request.name, "status " + strconv.Itoa(b.status)}, status: b.status}
		}
		return &Failure{t.request.name, "failed as the file says"}
	case actLimit:
		return t.limit(p, b.route)
	case actAsync:
		p.Go("async", func(p *sim.Proc) { t.callerOf(p, b).callOn(p, b.route, b.call, t.below(b), deadline{}) })
	case actCall:
		value, err := t.callerOf(p, b).callOn(p, b.route, b.call, t.below(b), t.deadline)
		if !value.IsNil() {
			t.value = value
		}
		return t.proxy().answer(err, t.failure(err, b.target))
	case actEvery:
		err := t.callerOf(p, b).every(p, b.route, t.below(b), t.deadline)
		return t.proxy().answer(err, t.failure(err, b.target))
	}
	return nil
}

func (t *task) callerOf(p *sim.Proc, b *branch) *caller {
	return t.callers.through(p, t.run, b.call, t.proxy())
}

// below returns the call for a service below.
func (t *task) below(b *branch) Call {
	return Call{Request: b.target, Key: t.Key, Value: t.Value, Priority: t.Priority}
}
