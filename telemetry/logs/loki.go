package logs

import (
	"encoding/hex"
	"encoding/json"
	"io"
	"strconv"
	"strings"

	"github.com/orrery-sim/orrery/internal/base/escape"
	"github.com/orrery-sim/orrery/telemetry"
)

// Loki writes a log as a request to Grafana Loki's API /loki/api/v1/push. There is one stream for each node
// and level. The event and the IDs of traces are structured metadata, because they differ in every line.
type Loki struct {
	out     io.Writer
	run     telemetry.Run
	streams []*stream
	index   map[[2]string]*stream // by node and level
}

type stream struct {
	Labels map[string]string `json:"stream"`
	Values [][3]any          `json:"values"` // the time in nanoseconds, the line, and the metadata
}

// NewLoki returns a writer, which writes everything when it is closed.
func NewLoki(out io.Writer, run telemetry.Run) *Loki {
	return &Loki{out: escape.NewWriter(out), run: run, streams: []*stream{}, index: map[[2]string]*stream{}}
}

// Write adds a record.
func (l *Loki) Write(r *Record) {
	level := strings.ToLower(r.Level.String())
	s := l.index[[2]string{r.Node, level}]
	if s == nil {
		s = &stream{Labels: map[string]string{
			"service_name": l.run.Resource(r.Node).Service, "instance": r.Node, "level": level, "scenario": l.run.Scenario, "seed": strconv.FormatUint(l.run.Seed, 10),
		}}
		l.index[[2]string{r.Node, level}] = s
		l.streams = append(l.streams, s)
	}
	more := map[string]string{"event": strconv.FormatUint(r.Event, 10)}
	if r.Process != "" && r.Process != r.Node {
		more["process"] = r.Process
	}
	if r.Span != 0 {
		trace, span := r.IDs(&l.run)
		more["trace_id"], more["span_id"] = hex.EncodeToString(trace[:]), hex.EncodeToString(span[:])
	}
	s.Values = append(s.Values, [3]any{strconv.FormatInt(l.run.Wall(r.At).UnixNano(), 10), r.Text, more})
}

// Close writes the request.
func (l *Loki) Close() error {
	return json.NewEncoder(l.out).Encode(map[string][]*stream{"streams": l.streams})
}
