package incidents

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/internal/base/format"
	"github.com/orrery-sim/orrery/internal/result/identity"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/telemetry"
)

// Causes are the actions of which each incident has one, unless others are given.
var Causes = []string{
	"crash random 1", "pause random 1", "slow 20x random 1", "cut random 1", "delay 200ms random 1", "loss 30% random 1",
	"errors 50% random 1", "disk slow 50x random 1",
}

// Label says what a tool should find. All times are in seconds since the start of the run, which is at
// 2000-01-01T00:00:00Z in the signals.
type Label struct {
	Scenario string   `json:"scenario"`
	Seed     uint64   `json:"seed"`
	Cause    Cause    `json:"cause"`
	Effect   Effect   `json:"effect"`
	Noise    []string `json:"noise,omitempty"` // faults that both runs have, and that are not the cause
	Command  string   `json:"reproduce"`
}

// Cause is the fault that only one of the runs has.
type Cause struct {
	Fault    string   `json:"fault"` // with the nodes that it affects
	Kind     string   `json:"kind"`  // such as crash
	Nodes    []string `json:"nodes"`
	Services []string `json:"services"` // of the nodes
	From     float64  `json:"from"`
	To       float64  `json:"to"`
}

// Effect compares the operations of the clients with those of the run without the fault, from its beginning to its end.
// An operation is bad if it fails, gets no answer, or takes more than twice as long as 99% of those before the fault.
type Effect struct {
	Alert   float64 `json:"alert"`       // when a second of bad operations was over: here, a tool begins
	Bad     float64 `json:"bad"`         // the share of bad operations among those in progress, as a mean over time
	Without float64 `json:"bad_without"` // the same share without the fault
	Count   int     `json:"operations"`  // during the fault
	P99     float64 `json:"p99"`         // the latency of the successful ones
	P99Was  float64 `json:"p99_without"` // the same without the fault
}

// leastEffect is the smallest rise of the share of bad operations that counts as an incident.
const leastEffect = 0.05

// ErrNoEffect means that clients hardly noticed the fault.
var ErrNoEffect = errors.New("the fault had no measurable effect on clients")

// Write runs a seed with and without a fault that is drawn from the causes, and writes both into a new folder. If the
// fault has no effect, it writes nothing and returns [ErrNoEffect]. The faults in the options are noise.
// It does not replace another incident.
func Write(ctx context.Context, s *scenarios.Scenario, o scenarios.Options, causes []string, dir string) (*Label, error) {
	cause, err := draw(s, o.Seed, causes)
	if err != nil {
		return nil, err
	}
	label := &Label{Scenario: s.FullName(), Seed: o.Seed}
	command := o
	command.Faults = append(slices.Clone(o.Faults), cause)
	label.Command = scenarios.Sweep{Scenario: s, Options: command}.Command(o.Seed)
	id := identity.Of(s, command)
	without := *o.Extend(s)
	without.Faults, without.Checks, without.Objectives = slices.Concat(s.Faults, o.Faults), nil, nil
	for _, f := range without.Faults {
		label.Noise = append(label.Noise, f.String())
	}
	with := without
	with.Faults = append(slices.Clone(without.Faults), cause)
	o.Faults, o.Places, o.Labels, o.For = nil, nil, nil, 0 // the scenarios have them: names of metrics list those of options

	o.Until = cause.At + cause.For // at first, without signals and the second run, which cost more
	ops, err := operations(ctx, &with, o, func(r *scenarios.Run) { label.name(r, cause) })
	if err != nil {
		return nil, err
	}
	if !label.measure(ops, ops) {
		return nil, ErrNoEffect
	}
	o.Until += cause.For // the clients recover
	temporary, err := os.MkdirTemp(filepath.Dir(dir), ".incident-*")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(temporary)
	ops, err = write(ctx, &with, o, temporary)
	if err != nil {
		return nil, err
	}
	normal, err := write(ctx, &without, o, filepath.Join(temporary, "without"))
	if err != nil {
		return nil, err
	}
	if !label.measure(ops, normal) {
		return nil, ErrNoEffect
	}
	id.Hash = fmt.Sprintf("%016x", sim.Digest(ops))
	stored := storedLabel{format.Incident.Number, *label, id}
	if err := stored.checkReplaces(dir); err != nil {
		return nil, err
	}
	text, err := json.MarshalIndent(stored, "", "  ")
	if err == nil {
		err = errors.Join(os.WriteFile(filepath.Join(temporary, "label.json"), append(text, '\n'), 0o644), os.Chmod(temporary, 0o755))
	}
	if err != nil {
		return nil, err
	}
	return label, install(temporary, dir)
}

// operations runs a scenario and returns what its clients did. It calls ended, unless nil, before it closes the run.
func operations(ctx context.Context, s *scenarios.Scenario, o scenarios.Options, ended func(r *scenarios.Run)) ([]checker.Operation, error) {
	r, err := scenarios.NewRun(s, o)
	if err != nil {
		return nil, err
	}
	defer r.Close()
	r.Start()
	r.Pass(func() bool { return ctx.Err() != nil })
	if ended != nil {
		ended(r)
	}
	return r.Workload.History().Ops, ctx.Err()
}

// draw draws the cause of a seed. It begins after the first third of the run, which shows the normal state, and lasts
// for at most a third.
func draw(s *scenarios.Scenario, seed uint64, causes []string) (faults.Fault, error) {
	r := rand.New(rand.NewPCG(seed, 0))
	third := s.Run / 3
	const grid = 10 * time.Millisecond
	at := (third + time.Duration(r.Int64N(int64(third)))).Round(grid)
	length := (third/2 + time.Duration(r.Int64N(int64(third/2)))).Round(grid)
	text := fmt.Sprintf("at %v for %v: %s", at, length, causes[r.IntN(len(causes))])
	f, err := faults.Parse(text)
	if err != nil {
		return f, fmt.Errorf("%q: %w", text, err)
	}
	return f, nil
}

// name describes the cause as it was in the run.
func (l *Label) name(r *scenarios.Run, cause faults.Fault) {
	run := telemetry.Describe(r)
	l.Cause.From, l.Cause.To = cause.At.Seconds(), (cause.At + cause.For).Seconds()
	if a, ok := cause.Step.(faults.Action); ok {
		l.Cause.Kind = a.Name
	}
	for _, e := range r.Faults.Log() {
		if e.Fault != cause.String() || e.Skipped != "" {
			continue
		}
		l.Cause.Fault = e.Text
		for _, node := range e.Nodes {
			if service := run.Resource(node).Service; !slices.Contains(l.Cause.Services, service) {
				l.Cause.Services = append(l.Cause.Services, service)
			}
			if !slices.Contains(l.Cause.Nodes, node) {
				l.Cause.Nodes = append(l.Cause.Nodes, node)
			}
		}
	}
}

// measure compares the operations of both runs, and reports whether the fault had an effect. If both are the same,
// it compares the time of the fault with the time before.
func (l *Label) measure(with, without []checker.Operation) bool {
	from, to := seconds(l.Cause.From), seconds(l.Cause.To)
	normal := latencies(without, 0, from)
	limit := 2 * percentile(normal)
	l.Effect.P99, l.Effect.P99Was = percentile(latencies(with, from, to)).Seconds(), percentile(latencies(without, from, to)).Seconds()
	l.Effect.Bad, l.Effect.Count = bad(with, from, to, limit)
	if l.Effect.Without, _ = bad(without, from, to, limit); &with[0] == &without[0] {
		l.Effect.Without, _ = bad(with, 0, from, limit)
	}
	if len(normal) == 0 || l.Effect.Bad-l.Effect.Without < leastEffect {
		return false
	}
	for end := from + time.Second; ; end += time.Second {
		if now, _ := bad(with, end-time.Second, end, limit); now-l.Effect.Without >= leastEffect || end >= to {
			l.Effect.Alert = end.Seconds()
			return true
		}
	}
}

func seconds(s float64) time.Duration { return time.Duration(s * float64(time.Second)) }

// bad returns how badly clients fared from one time to another. At each moment, some of the operations in progress are
// bad, and share is the mean of that part. (Clients that wait send nothing, so a share of all calls would hide an outage.)
// count is the number of operations that were called in this time.
func bad(ops []checker.Operation, from, to, limit time.Duration) (share float64, count int) {
	const slot = 100 * time.Millisecond
	all, wrong := make([]int, (to-from+slot-1)/slot), make([]int, (to-from+slot-1)/slot)
	for i := range ops {
		op := &ops[i]
		call, end := time.Duration(op.Call), time.Duration(op.Return)
		isBad := op.Outcome != checker.OutcomeOK || end-call > limit
		if op.Return == checker.Never { // still in progress
			end, isBad = to, to-call > limit
		}
		if call >= from && call < to {
			count++
		}
		for at := max(call, from); at < to && at <= end; at += slot {
			all[(at-from)/slot]++
			if isBad {
				wrong[(at-from)/slot]++
			}
		}
	}
	used := 0
	for i := range all {
		if all[i] > 0 {
			used++
			share += float64(wrong[i]) / float64(all[i])
		}
	}
	const digits = 1e4
	return math.Round(share/float64(max(used, 1))*digits) / digits, count
}

// latencies returns the sorted latencies of successful operations that were called in a period.
func latencies(ops []checker.Operation, from, to time.Duration) (list []time.Duration) {
	for i := range ops {
		if op := &ops[i]; op.Outcome == checker.OutcomeOK && time.Duration(op.Call) >= from && time.Duration(op.Call) < to {
			list = append(list, time.Duration(op.Return-op.Call))
		}
	}
	slices.Sort(list)
	return list
}

func percentile(sorted []time.Duration) time.Duration {
	if len(sorted) == 0 {
		return 0
	}
	return sorted[99*len(sorted)/100].Round(time.Microsecond)
}
