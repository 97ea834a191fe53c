package txn

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
)

var (
	errTimeout = errors.New("txn: timed out before the commit")
	errRestart = errors.New("txn: conflict, start again")
	errUnsure  = errors.New("txn: timed out during the commit")
)

// txn is a transaction at its gateway.
type txn struct {
	*server
	Txn
	deadline time.Duration
	at       Time // it reads what was written by then
	writeAt  Time // the latest time of its intents
	limit    Time // what was written later than this was not there when the transaction began
	reads    []string
	writes   []Write
}

// run runs a transaction until it commits, or its time is up.
func (s *server) run(p *sim.Proc, m Run) Result {
	steps := workload.Steps(m.Steps)
	t := &txn{server: s, deadline: p.Elapsed() + m.Timeout}
	t.Expires = s.clock.now(p) + Time(m.Timeout)
	for _, step := range steps {
		if step.Writes {
			t.Anchor = cmp.Or(t.Anchor, step.Key)
		}
	}
	for {
		s.started++
		t.ID = fmt.Sprintf("%s/%d/%d", s.name, p.Node().Incarnation(), s.started)
		t.at, t.writeAt, t.reads, t.writes = s.clock.now(p), 0, nil, nil
		t.limit = cmp.Or(t.limit, t.at+Time(s.MaxOffset))
		output, err := t.execute(p, steps)
		if err == nil {
			err = t.commit(p)
		}
		switch {
		case err == nil:
			return Result{workload.Transaction(output), checker.OutcomeOK}
		case errors.Is(err, errUnsure):
			return Result{Outcome: checker.OutcomeUnknown}
		}
		aborted := Record{Txn: t.Txn, Status: Aborted, Writes: t.writes}
		if errors.Is(err, errTimeout) {
			p.Go("finish", func(p *sim.Proc) { s.finish(p, aborted) })
			return Result{Outcome: checker.OutcomeFailed}
		}
		s.finish(p, aborted)
		s.counts.Restarts++
		p.Sleep(s.rand.Duration(0, 5*time.Millisecond))
	}
}

// execute carries out the steps. It returns them with the values that were read.
func (t *txn) execute(p *sim.Proc, steps []workload.Step) ([]workload.Step, error) {
	output, last := slices.Clone(steps), map[string]int{}
	for i, step := range steps {
		var request any = Get{t.limit}
		if step.Writes { // the intent may be there even if the answer is lost
			request = Append{i + 1, last[step.Key], step.Value}
			t.writes, last[step.Key] = append(t.writes, Write{step.Key, i + 1}), i+1
		}
		a, err := t.ask(p, step.Key, request)
		if err != nil {
			return nil, err
		}
		if step.Writes {
			t.writeAt = max(t.writeAt, a.At)
		} else {
			t.reads = append(t.reads, step.Key)
			output[i].Value = a.Value
		}
	}
	return output, nil
}

// ask sends a request about a key, and removes what is in its way.
func (t *txn) ask(p *sim.Proc, key string, body any) (Answer, error) {
	for {
		a, err := t.server.ask(p, t.deadline, Request{Key: key, Txn: t.Txn, At: t.at, Body: body})
		switch {
		case err == nil && a.Missing:
			err = errRestart
		case err == nil && a.Conflict.ID != "":
			err = t.await(p, a.Conflict, key)
		case err == nil && a.Retry > 0:
			err = t.refresh(p, a.Retry)
		default:
			return a, err
		}
		if err != nil {
			return a, err
		}
	}
}

// ask sends a request to the leaseholder of a key until it answers.
func (s *server) ask(p *sim.Proc, deadline time.Duration, q Request) (Answer, error) {
	for p.Elapsed() < deadline {
		if to := s.routes[floor(s.routes, q.Key)].Holder; to != "" {
			q.Now = s.clock.now(p)
			a, err := sim.Call[Answer](p, to, q, min(s.Retry, deadline-p.Elapsed()))
			s.clock.update(p, a.Now)
			if err == nil && !a.Moved {
				return a, nil
			}
		}
		p.Sleep(s.rand.Duration(5*time.Millisecond, 15*time.Millisecond))
	}
	return Answer{}, errTimeout
}

// askAll sends a request about each key at the same time. It returns errRestart if one of the answers is that something is missing.
func (s *server) askAll(p *sim.Proc, deadline time.Duration, requests []Request) error {
	g := sim.NewGroup[Answer](p)
	for _, q := range requests {
		g.Go("ask about "+q.Key, func(p *sim.Proc) (Answer, error) { return s.ask(p, deadline, q) })
	}
	answers, err := g.All()
	if err == nil && slices.ContainsFunc(answers, func(a Answer) bool { return a.Missing }) {
		err = errRestart
	}
	return err
}

// refresh moves the time of the transaction, if it would have read the same then.
func (t *txn) refresh(p *sim.Proc, to Time) error {
	if to <= t.at {
		return nil
	}
	if !t.SkipsRefresh {
		var requests []Request
		for _, key := range t.reads {
			requests = append(requests, Request{Key: key, Txn: t.Txn, At: to, Body: Refresh{t.at}})
		}
		if err := t.askAll(p, t.deadline, requests); err != nil {
			return err
		}
	}
	t.at = to
	t.counts.Refreshes++
	return nil
}

// await waits a while for another transaction, and removes its intent if it has ended.
func (t *txn) await(p *sim.Proc, other Txn, key string) error {
	t.waits[t.ID] = other
	defer delete(t.waits, t.ID)
	a, err := t.server.ask(p, t.deadline, Request{Key: other.Anchor, Txn: other, Body: Push{}})
	record := a.Record
	if err == nil && record.Status == Staging {
		record, err = t.recover(p, record)
	}
	switch {
	case err != nil:
		return err
	case record.ended():
		_, err = t.server.ask(p, t.deadline, Request{Key: key, Txn: other, Body: Resolve{record}})
		return err
	case t.isDeadlocked(p, other):
		t.counts.Deadlocks++
		return errRestart
	}
	return nil
}

// isDeadlocked reports whether transactions wait for each other in a circle, and this one is the youngest of them.
func (t *txn) isDeadlocked(p *sim.Proc, next Txn) bool {
	const longest = 10
	for range longest {
		isYounger := next.Expires > t.Expires || next.Expires == t.Expires && next.ID > t.ID
		if next.ID == t.ID || next.ID == "" || isYounger {
			return next.ID == t.ID
		}
		gateway, _, _ := strings.Cut(next.ID, "/")
		next, _ = sim.Call[Txn](p, gateway, Waits{next.ID}, t.Retry)
	}
	return false
}

// commit ends the transaction. With parallel commits, it writes the record while its intents are still being replicated. The
// transaction is committed as soon as both are done (Taft et al., "CockroachDB", SIGMOD 2020, section 3.2).
func (t *txn) commit(p *sim.Proc) error {
	began := p.Elapsed()
	if err := t.refresh(p, t.writeAt); err != nil {
		return err
	}
	if len(t.writes) == 0 {
		t.commits(p)
		return nil
	}
	record := Record{t.Txn, Staging, t.at, t.writes}
	requests := record.requests(func(w Write) any { return Prove{w.Seq} })
	if t.CommitsUnproven {
		requests = nil
	}
	var err error
	if t.Commit == "parallel" {
		err = t.askAll(p, t.deadline, append(requests, ending(record)))
	} else if err = t.askAll(p, t.deadline, requests); err == nil {
		record.Status = Committed
		err = t.askAll(p, t.deadline, []Request{ending(record)})
	}
	if errors.Is(err, errRestart) { // an intent is missing, perhaps because another transaction has committed this one
		if t.RepeatsCommitted {
			t.Breach(p, "%s misses an intent and starts the transaction again, without asking whether others have committed it", t.name)
			return errRestart
		}
		record.Status = Aborted
		var a Answer
		if a, err = t.server.ask(p, t.deadline, ending(record)); err == nil && a.Record.Status == Aborted {
			return errRestart
		}
	}
	if err != nil {
		return errUnsure
	}
	t.commits(p)
	t.counts.Commit.Add(p.Elapsed() - began)
	record.Status = Committed
	p.Go("finish", func(p *sim.Proc) { t.finish(p, record) })
	if t.CommitWait {
		p.Sleep(time.Duration(t.at-t.clock.now(p)) + t.MaxOffset)
	}
	return nil
}

// requests returns a request about each write of a transaction.
func (r Record) requests(body func(w Write) any) (list []Request) {
	for _, w := range r.Writes {
		list = append(list, Request{Key: w.Key, Txn: r.Txn, At: r.At, Body: body(w)})
	}
	return list
}

func ending(r Record) Request { return Request{Key: r.Anchor, Txn: r.Txn, Body: End{r}} }

// finish writes the record of a transaction that has committed or aborted, and resolves its intents.
func (s *server) finish(p *sim.Proc, r Record) {
	const patience = 2 * time.Second
	deadline := p.Elapsed() + patience
	if len(r.Writes) > 0 && s.askAll(p, deadline, []Request{ending(r)}) == nil {
		_ = s.askAll(p, deadline, r.requests(func(Write) any { return Resolve{r} })) // if this fails, others will do it
	}
}

// recover finds out whether a transaction is committed whose gateway has given up.
func (t *txn) recover(p *sim.Proc, r Record) (Record, error) {
	switch err := t.askAll(p, t.deadline, r.requests(func(w Write) any { return Prove{w.Seq} })); {
	case err == nil:
		r.Status = Committed
	case errors.Is(err, errRestart):
		r.Status = Aborted
	default:
		return r, err
	}
	t.counts.Recovered++
	if t.RecoversBlindly {
		return r, nil
	}
	// An intent can also be missing because somebody has resolved it. Then the record says so.
	a, err := t.server.ask(p, t.deadline, ending(r))
	return a.Record, err
}
