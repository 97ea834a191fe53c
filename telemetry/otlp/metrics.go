package otlp

import (
	"context"

	"go.opentelemetry.io/collector/pdata/pcommon"
	"go.opentelemetry.io/collector/pdata/pmetric"
	"go.opentelemetry.io/collector/pdata/pmetric/pmetricotlp"

	"github.com/orrery-sim/orrery/telemetry"
	"github.com/orrery-sim/orrery/telemetry/metrics"
)

// pointsAtOnce is the number of values per request. A histogram takes about 300 bytes, and
// collectors accept 4 MB.
const pointsAtOnce = 2000

// SendMetrics sends the metrics of a run to a collector, at a URL as for [Dial]. Metrics with
// the label node belong to the resource of that node, all others to the system. Names and
// labels are the same as in OpenMetrics, so the same queries work.
func SendMetrics(ctx context.Context, address string, m *metrics.Meter) error {
	s, err := connect(ctx, address, metricSignal)
	if err != nil {
		return err
	}
	run := m.Describe()
	b := newBatch(&run)
	m.Each(func(f *metrics.Family, labels []string, values []metrics.Value) {
		for _, v := range values {
			if err != nil {
				return
			}
			b.add(f, m.Run(), labels, v)
			if b.count == pointsAtOnce {
				err = s.send(pmetricotlp.NewExportRequestFromMetrics(b.metrics))
				b = newBatch(&run)
			}
		}
	})
	if err == nil && b.count > 0 {
		err = s.send(pmetricotlp.NewExportRequestFromMetrics(b.metrics))
	}
	return s.close(err)
}

// metricBatch holds the metrics of one request.
type metricBatch struct {
	run     *telemetry.Run
	metrics pmetric.Metrics
	scopes  map[string]pmetric.MetricSlice // by node
	places  map[[2]string]pmetric.Metric   // by node and family
	count   int
}

func newBatch(run *telemetry.Run) *metricBatch {
	return &metricBatch{run: run, metrics: pmetric.NewMetrics(), scopes: map[string]pmetric.MetricSlice{}, places: map[[2]string]pmetric.Metric{}}
}

// add adds one value of a metric.
func (b *metricBatch) add(f *metrics.Family, run string, labels []string, v metrics.Value) {
	node := ""
	for i, label := range f.Labels {
		if label == "node" {
			node = labels[i]
		}
	}
	b.count++
	var attributes pcommon.Map
	start, at := pcommon.NewTimestampFromTime(b.run.Wall(0)), pcommon.NewTimestampFromTime(b.run.Wall(v.At))
	switch metric := b.place(f, node); f.Type {
	case metrics.Histogram:
		p := metric.Histogram().DataPoints().AppendEmpty()
		p.SetStartTimestamp(start)
		p.SetTimestamp(at)
		p.ExplicitBounds().FromRaw(bounds)
		p.BucketCounts().FromRaw(v.Counts)
		p.SetCount(v.Count)
		p.SetSum(v.Sum)
		attributes = p.Attributes()
	case metrics.Counter:
		p := metric.Sum().DataPoints().AppendEmpty()
		p.SetStartTimestamp(start)
		p.SetTimestamp(at)
		p.SetDoubleValue(v.Number)
		attributes = p.Attributes()
	default:
		p := metric.Gauge().DataPoints().AppendEmpty()
		p.SetTimestamp(at)
		p.SetDoubleValue(v.Number)
		attributes = p.Attributes()
	}
	attributes.PutStr("run", run)
	for i, label := range f.Labels {
		attributes.PutStr(label, labels[i])
	}
}

// bounds are the upper bounds of the buckets in seconds.
var bounds = func() []float64 {
	var list []float64
	for _, b := range metrics.Buckets {
		list = append(list, b.Seconds())
	}
	return list
}()

// units are the UCUM units that OpenTelemetry uses. Counts have none: Prometheus takes a gauge with the unit 1 for a ratio,
// and renames it.
var units = map[string]string{"seconds": "s", "bytes": "By", "ratio": "1"}

// name returns the OTLP name of a metric. Prometheus turns it back into the OpenMetrics name.
func name(f *metrics.Family) string {
	if f.Type == metrics.Info {
		return f.Samples()[0]
	}
	return f.Name
}

// place returns the metric of a node, and creates it if necessary.
func (b *metricBatch) place(f *metrics.Family, node string) pmetric.Metric {
	if m, ok := b.places[[2]string{node, f.Name}]; ok {
		return m
	}
	scoped, ok := b.scopes[node]
	if !ok {
		rm := b.metrics.ResourceMetrics().AppendEmpty()
		rm.SetSchemaUrl(telemetry.SchemaURL)
		put(rm.Resource().Attributes(), b.run.Attributes(node))
		sm := rm.ScopeMetrics().AppendEmpty()
		sm.Scope().SetName(scope)
		scoped = sm.Metrics()
		b.scopes[node] = scoped
	}
	m := scoped.AppendEmpty()
	m.SetName(name(f))
	m.SetDescription(f.Help)
	m.SetUnit(units[f.Unit])
	switch f.Type {
	case metrics.Histogram:
		m.SetEmptyHistogram().SetAggregationTemporality(pmetric.AggregationTemporalityCumulative)
	case metrics.Counter:
		sum := m.SetEmptySum()
		sum.SetIsMonotonic(true)
		sum.SetAggregationTemporality(pmetric.AggregationTemporalityCumulative)
	default:
		m.SetEmptyGauge()
	}
	b.places[[2]string{node, f.Name}] = m
	return m
}
