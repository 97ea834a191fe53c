//go:build !js

package cmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/orrery-sim/orrery/internal/base/escape"
	"github.com/orrery-sim/orrery/internal/view/spans"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim/record"
	"github.com/orrery-sim/orrery/telemetry"
	"github.com/orrery-sim/orrery/telemetry/jaeger"
	"github.com/orrery-sim/orrery/telemetry/logs"
	"github.com/orrery-sim/orrery/telemetry/otlp"
	"github.com/orrery-sim/orrery/telemetry/pprof"
	"github.com/orrery-sim/orrery/telemetry/zipkin"
)

// telemetryFlags say which traces, metrics and logs of a run are exported, and where to.
type telemetryFlags struct {
	collector string
	signals   []string
	file      string
	profile   string
	sample    string
	date      string
	epoch     time.Time // from date
	metrics   metricsFlags
	log       logFlags
}

func (t *telemetryFlags) register(c *cobra.Command) {
	flagGroup(c, "Traces, metrics and logs", func(f *pflag.FlagSet) {
		f.StringVar(&t.file, "traces", "", "`FILE` write traces, as .otlp.json, .jaeger.json or .zipkin.json")
		f.StringVar(&t.sample, "sample", "all", "`WHICH` which traces to export: all, failed, violation, slow:100ms, or a share such as 0.1; several with commas")
		f.StringVar(&t.profile, "profile", "", "`FILE` write a profile of the nodes' CPU time by request, for go tool pprof")
		t.metrics.register(f)
		t.log.register(f)
		f.StringVar(&t.collector, "otlp", "", "`URL` send telemetry to a collector such as Jaeger: http://127.0.0.1:4318 or grpc://127.0.0.1:4317")
		f.StringSliceVar(&t.signals, "otlp-signals", signals[:1], "`WHAT` what to send there: traces, metrics, logs; several with commas")
		f.StringVar(&t.date, "epoch", "", "`DATE` when the run began, in traces, metrics and logs: 2026-12-24T18:00:00Z, or now to end it at the present time (default 2000-01-01T00:00:00Z)")
	})
}

// signals are what a collector can receive. Jaeger accepts only traces.
var signals = []string{"traces", "metrics", "logs"}

// sends reports whether a signal goes to the collector.
func (t *telemetryFlags) sends(signal string) bool {
	return t.collector != "" && slices.Contains(t.signals, signal)
}

// wanted reports whether anything is exported.
func (t *telemetryFlags) wanted() bool {
	return t.collector != "" || t.file != "" || t.profile != "" || t.metrics.file != "" || t.log.file != ""
}

// traced reports whether traces are exported.
func (t *telemetryFlags) traced() bool { return t.sends("traces") || t.file != "" }

// check says what is wrong with the flags, before the run.
func (t *telemetryFlags) check() error {
	_, err := t.sampler(0, nil)
	if t.file != "" && err == nil {
		_, err = traceFile(t.file, io.Discard, telemetry.Run{})
	}
	for _, s := range t.signals {
		if !slices.Contains(signals, s) {
			err = errors.Join(err, fmt.Errorf("--otlp-signals %s: expected one or more of %s", s, strings.Join(signals, ", ")))
		}
	}
	if t.date != "" && t.date != "now" {
		var wrong error
		if t.epoch, wrong = time.Parse(time.RFC3339, t.date); wrong != nil {
			err = errors.Join(err, fmt.Errorf("--epoch %s: expected now, or a date such as 2026-12-24T18:00:00Z", t.date))
		}
	}
	return errors.Join(err, t.metrics.check(), t.log.check())
}

// describe returns the description of a run for exporters.
func (t *telemetryFlags) describe(r *scenarios.Run) telemetry.Run {
	run := telemetry.Describe(r)
	if run.Epoch = t.epoch; t.date == "now" {
		run.Epoch = time.Now().Add(-cmp.Or(r.Options.For, r.Scenario.Run) - r.Scenario.Settle).Truncate(time.Second)
	}
	return run
}

// sampler reads --sample. The events are the violations.
func (t *telemetryFlags) sampler(seed uint64, events []uint64) (func(*record.Span) bool, error) {
	var list []func(*record.Span) bool
	for part := range strings.SplitSeq(t.sample, ",") {
		part = strings.TrimSpace(part)
		limit, slow := strings.CutPrefix(part, "slow:")
		than, badLimit := time.ParseDuration(limit)
		share, notShare := strconv.ParseFloat(part, 64)
		switch {
		case part == "all":
			return nil, nil
		case part == "failed":
			list = append(list, telemetry.Failed)
		case part == "violation":
			list = append(list, telemetry.UnderWay(events...))
		case slow && badLimit == nil:
			list = append(list, telemetry.Slower(than))
		case notShare == nil && share >= 0 && share <= 1:
			list = append(list, telemetry.Ratio(share, seed))
		default:
			return nil, fmt.Errorf("--sample %s: expected all, failed, violation, slow:100ms, or a share from 0 to 1", part)
		}
	}
	return telemetry.Either(list...), nil
}

// attach starts the export of a run that has not started.
func (t *telemetryFlags) attach(ctx context.Context, r *scenarios.Run, events []uint64) *pipeline {
	run := t.describe(r)
	p := &pipeline{metrics: t.metrics.attach(r)}
	if t.sends("metrics") {
		p.metrics.send(ctx, t.collector, r, t.metrics.every)
	}
	if p.metrics.meter != nil {
		p.metrics.meter.Epoch = run.Epoch
	}
	if t.traced() {
		p.trace(ctx, t, r, run, events)
	}
	if t.profile != "" {
		p.watchProfile(r, t.profile)
	}
	if t.log.file == "" && !t.sends("logs") {
		return p
	}
	if p.tracer == nil {
		p.tracer = telemetry.Watch(r, nil)
	}
	if t.log.file != "" {
		p.log = t.log.attach(r, run, p.tracer)
	}
	if t.sends("logs") {
		var err error
		if p.logs, err = otlp.DialLogs(ctx, t.collector, run); err != nil {
			p.err = errors.Join(p.err, err)
			return p
		}
		logs.Watch(r, p.tracer, p.logs.Write)
	}
	return p
}

// notedOn returns a context that prints the notes of collectors.
func notedOn(ctx context.Context, out io.Writer) context.Context {
	return otlp.WithNotes(ctx, func(text string) { fmt.Fprintf(out, "orrery: %s\n", escape.Line(text)) })
}

// needsVerdict reports whether the traces are chosen by the violations. These are known
// only after the run, which is then repeated.
func (t *telemetryFlags) needsVerdict() bool {
	for part := range strings.SplitSeq(t.sample, ",") {
		if strings.TrimSpace(part) == "violation" {
			return true
		}
	}
	return false
}

// sink receives traces.
type sink interface {
	Write(spans []*record.Span)
	Close() error
}

// traceFile returns a sink that writes in the format of the file's name.
func traceFile(path string, out io.Writer, run telemetry.Run) (sink, error) {
	base := filepath.Base(path)
	switch base := strings.ToLower(base); {
	case strings.HasSuffix(base, ".jaeger.json"):
		return jaeger.NewFile(out, run), nil
	case strings.HasSuffix(base, ".zipkin.json"):
		return zipkin.NewFile(out, run), nil
	case strings.HasSuffix(base, ".otlp.json"), strings.HasSuffix(base, ".otlp.jsonl"):
		return otlp.NewFile(out, run), nil
	}
	return nil, fmt.Errorf("--traces %s: expected a name that ends in .otlp.json, .jaeger.json or .zipkin.json", path)
}

// pipeline exports the telemetry of one run.
type pipeline struct {
	metrics *metricsExport
	log     *logExport
	logs    *otlp.LogCollector

	profile     *pprof.Profile
	profileFile *newFile
	lasted      time.Duration

	tracer *record.Tracer
	joiner *spans.Joiner // nil unless programs export spans
	traces telemetry.Traces
	sinks  []sink
	file   *newFile
	err    error
}

// watchProfile starts to profile the run.
func (p *pipeline) watchProfile(r *scenarios.Run, path string) {
	if p.profileFile, p.err = createFile(path); p.err != nil {
		return
	}
	p.profile = pprof.New(func(node string) string {
		n := r.World.Lookup(node)
		return cmp.Or(n.Label("service"), n.Label("app"))
	})
	if p.tracer == nil {
		p.tracer = telemetry.Watch(r, nil)
	}
	done := p.tracer.Done
	p.tracer.Done = func(s *record.Span) {
		if s.Kind != record.SpanFault {
			p.profile.Add(s)
		}
		if done != nil {
			done(s)
		}
	}
}

// trace starts to trace the run.
func (p *pipeline) trace(ctx context.Context, t *telemetryFlags, r *scenarios.Run, run telemetry.Run, events []uint64) {
	if p.traces.Keep, p.err = t.sampler(run.Seed, events); p.err != nil {
		return
	}
	if t.sends("traces") {
		c, err := otlp.Dial(ctx, t.collector, run)
		if err != nil {
			p.err = err
			return
		}
		p.sinks = append(p.sinks, c)
	}
	if t.file != "" {
		if p.file, p.err = createFile(t.file); p.err != nil {
			return
		}
		s, err := traceFile(t.file, escape.NewWriter(p.file), run)
		if err != nil {
			p.err = err
			return
		}
		p.sinks = append(p.sinks, s)
	}
	p.traces.Emit = func(spans []*record.Span) {
		for _, s := range p.sinks {
			s.Write(spans)
		}
	}
	p.tracer = telemetry.Watch(r, p.traces.Add)
	if p.joiner = spans.Watch(r.World, r.Cluster.State()); p.joiner != nil {
		p.tracer.Done = p.joiner.Add
	}
}

// ended is called after the run, before it is closed.
func (p *pipeline) ended(r *scenarios.Report) {
	p.metrics.ended(r)
	p.lasted = r.At
}

// finish exports the rest.
func (p *pipeline) finish() error {
	err := p.err
	if p.tracer != nil {
		p.tracer.Finish()
		if p.joiner != nil {
			err = errors.Join(err, p.joiner.Finish(p.traces.Add))
		}
		p.traces.Finish()
	}
	for _, s := range p.sinks {
		err = errors.Join(err, s.Close())
	}
	if p.profile != nil {
		err = errors.Join(err, p.profile.Write(p.profileFile, p.lasted))
		err = errors.Join(err, p.profileFile.close(err))
	}
	if p.file != nil {
		err = errors.Join(err, p.file.close(err))
	}
	if p.logs != nil {
		err = errors.Join(err, p.logs.Close())
	}
	if p.log != nil {
		err = errors.Join(err, p.log.finish())
	}
	return errors.Join(err, p.metrics.finish())
}
