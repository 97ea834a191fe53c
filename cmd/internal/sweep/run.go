package sweep

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/orrery-sim/orrery/internal/result/budget"
	"github.com/orrery-sim/orrery/internal/result/identity"
	"github.com/orrery-sim/orrery/scenarios"
)

// Config says where the seeds of a sweep run, and for how long.
type Config struct {
	Processes bool          // run seeds in processes of their own: this program with the same arguments
	Journal   bool          // keep the results of an unfinished sweep
	Resume    bool          // count the results in journals of the same identity
	Share     string        // the address of a server for several machines, or ""
	Within    time.Duration // real time after which the sweep ends, or 0
	Notes     io.Writer     // for people
}

// Run runs a sweep until it is finished, its time is over, or ctx ends.
func Run(ctx context.Context, s scenarios.Sweep, c Config) (*scenarios.Summary, error) {
	s.Scenario = s.Scenario.ForSweep(s.Options) // the identity and the journal must name the file that runs
	id, err := identify(s)
	if err != nil {
		return nil, err
	}
	running, abort := context.WithCancelCause(ctx)
	defer abort(nil)
	if c.Processes {
		model := launch{sweep: s, identity: id, abort: abort, args: os.Args[1:], patience: patience}
		s.Worker = model.newWorker
	}
	run := c.local
	if c.Share != "" {
		run = c.shared
	}
	sum, err := run(running, s, id)
	if ctx.Err() == nil {
		err = errors.Join(err, context.Cause(running))
	}
	return sum, err
}

// identify returns the identity of a sweep in this process.
func identify(s scenarios.Sweep) (id identity.Identity, err error) {
	id = identity.Of(s.Scenario, s.Options)
	if id.Program == "" { // a system can build programs itself, at the latest when it places its servers
		calm := *s.Scenario
		calm.Storm = nil
		if run, err := scenarios.NewRun(&calm, s.Options); err == nil {
			run.Close()
		}
		id.Program = identity.Programs()
	}
	if id.Build, err = identity.ThisBuild(); err != nil {
		return id, fmt.Errorf("cannot read this executable to identify its results: %w", err)
	}
	return id, nil
}

// topic is the same for the sweeps that people mean by one command, whatever code they run.
func topic(s scenarios.Sweep, id identity.Identity) string {
	return identity.Digest(s.Scenario.FullName(), id.Options)
}

// local runs a sweep on this machine.
func (c Config) local(ctx context.Context, s scenarios.Sweep, id identity.Identity) (*scenarios.Summary, error) {
	if c.Within > 0 {
		s = budget.Limit(s, c.Within)
	}
	if !c.Journal {
		return s.Run(ctx)
	}
	j := newJournal(s, id)
	if j.err != nil {
		c.note("--resume will not work: %v", j.err)
		return s.Run(ctx)
	}
	if c.Resume {
		var err error
		if s.Done, err = j.resume(c.note); err != nil {
			return nil, err
		}
	}
	found := s.Found
	s.Found = func(r scenarios.Seed) {
		if err := j.add(r); err != nil { // such as a home folder that is read-only
			c.note("--resume will not work: %v", err)
		}
		if found != nil {
			found(r)
		}
	}
	sum, err := s.Run(ctx)
	finished := err == nil && uint64(sum.Done) == s.To-s.From+1
	if e := j.close(finished); e != nil {
		c.note("the journal of the sweep: %v", e)
	} else if err == nil && !finished && j.err == nil && sum.Done > 0 && !errors.Is(context.Cause(ctx), errWorker) {
		c.note("to continue, repeat the command with --resume")
	}
	return sum, err
}

func (c Config) note(format string, args ...any) {
	_, _ = fmt.Fprintf(c.Notes, "orrery: "+format+"\n", args...) // there is no other place to report an error
}
