package otlp

import (
	"context"
	"log/slog"

	"go.opentelemetry.io/collector/pdata/pcommon"
	"go.opentelemetry.io/collector/pdata/plog"
	"go.opentelemetry.io/collector/pdata/plog/plogotlp"

	"github.com/orrery-sim/orrery/telemetry"
	"github.com/orrery-sim/orrery/telemetry/logs"
)

// LogCollector sends the log of a run to a collector.
type LogCollector struct {
	sender *sender
	run    telemetry.Run
	logs   plog.Logs
	places map[string]plog.LogRecordSlice // by node
	count  int
	err    error
}

// DialLogs is [Dial] for logs.
func DialLogs(ctx context.Context, address string, run telemetry.Run) (*LogCollector, error) {
	s, err := connect(ctx, address, logSignal)
	if err != nil {
		return nil, err
	}
	c := &LogCollector{sender: s, run: run}
	c.begin()
	return c, nil
}

func (c *LogCollector) begin() {
	c.logs, c.places, c.count = plog.NewLogs(), map[string]plog.LogRecordSlice{}, 0
}

// severities maps the levels of slog to OpenTelemetry.
var severities = map[slog.Level]plog.SeverityNumber{
	slog.LevelInfo: plog.SeverityNumberInfo, slog.LevelWarn: plog.SeverityNumberWarn, slog.LevelError: plog.SeverityNumberError,
}

// Write adds a record, and sends a batch when there are enough. After an error it does nothing;
// Close returns the error.
func (c *LogCollector) Write(r *logs.Record) {
	if c.err != nil {
		return
	}
	place, ok := c.places[r.Node]
	if !ok {
		rl := c.logs.ResourceLogs().AppendEmpty()
		rl.SetSchemaUrl(telemetry.SchemaURL)
		put(rl.Resource().Attributes(), c.run.Attributes(r.Node))
		sl := rl.ScopeLogs().AppendEmpty()
		sl.Scope().SetName(scope)
		place = sl.LogRecords()
		c.places[r.Node] = place
	}
	to := place.AppendEmpty()
	at := pcommon.NewTimestampFromTime(c.run.Wall(r.At))
	to.SetTimestamp(at)
	to.SetObservedTimestamp(at)
	to.SetSeverityNumber(severities[r.Level])
	to.SetSeverityText(r.Level.String())
	to.Body().SetStr(r.Text)
	to.Attributes().PutInt(telemetry.EventKey, int64(r.Event))
	if r.Process != "" {
		to.Attributes().PutStr(telemetry.ProcessKey, r.Process)
	}
	if r.Span != 0 {
		trace, span := r.IDs(&c.run)
		to.SetTraceID(trace)
		to.SetSpanID(span)
	}
	if c.count++; c.count == batch {
		c.flush()
	}
}

func (c *LogCollector) flush() {
	c.err = c.sender.send(plogotlp.NewExportRequestFromLogs(c.logs))
	c.begin()
}

// Close sends the remaining records and returns the first error.
func (c *LogCollector) Close() error {
	if c.err == nil && c.count > 0 {
		c.flush()
	}
	return c.sender.close(c.err)
}
