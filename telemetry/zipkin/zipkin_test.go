package zipkin_test

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/sim/record"
	"github.com/orrery-sim/orrery/telemetry"
	"github.com/orrery-sim/orrery/telemetry/zipkin"
)

// TestNodes checks that the spans of a service keep their nodes. Zipkin has no resources, so the OpenTelemetry Collector
// takes the attributes of a resource from the tags of the service's first span.
func TestNodes(t *testing.T) {
	run := telemetry.Run{Scenario: "registers/calm", Seed: 7}
	var text bytes.Buffer
	file := zipkin.NewFile(&text, run)
	nodes := []string{"n1", "n2"}
	for _, node := range nodes {
		file.Write([]*record.Span{{ID: 1, Trace: 1, Kind: record.SpanWork, Name: "work", Node: node}})
	}
	if err := file.Close(); err != nil {
		t.Fatal(err)
	}
	var spans []struct{ Tags map[string]string }
	if err := json.Unmarshal(text.Bytes(), &spans); err != nil || len(spans) != len(nodes) {
		t.Fatalf("%v: %s", err, text.Bytes())
	}
	for i, node := range nodes {
		tags := spans[i].Tags
		if tags["orrery.node"] != node || tags["orrery.scenario"] != run.Scenario || tags["orrery.seed"] != "7" {
			t.Errorf("tags of %s: %v", node, tags)
		}
		if tags["host.id"] != telemetry.HostID {
			t.Errorf("%s has the host %q, so Jaeger warns of clock skew", node, tags["host.id"])
		}
		for _, a := range run.Attributes(node) {
			if key := string(a.Key); tags[key] != "" && key != "host.id" && !strings.HasPrefix(key, "orrery.") {
				t.Errorf("a collector gives all nodes the %s of %s", key, node)
			}
		}
	}
}
