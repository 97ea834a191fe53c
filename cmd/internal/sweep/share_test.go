package sweep

import (
	"bytes"
	"encoding/json"
	"io"
	"net"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/orrery-sim/orrery/nodes/echo"
	"github.com/orrery-sim/orrery/scenarios"
)

var systems = scenarios.Catalog{echo.System}

// TestShare lets two processes share a sweep after a third one has died. All seeds count once, even if the dead one had
// published a result and had not confirmed its batch.
func TestShare(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	defer func(lease time.Duration) { batchLease = lease }(batchLease)
	batchLease = time.Second
	address := freeAddress(t)
	scenario, err := systems.Load("echo/calm")
	if err != nil {
		t.Fatal(err)
	}
	s := scenarios.Sweep{Scenario: scenario, Options: scenarios.Options{Until: time.Second}, From: 5, To: 37, Workers: 1}
	config := Config{Share: address, Notes: io.Discard}
	dead, err := config.joinCrew(t.Context(), s, identified(t, s))
	if err != nil {
		t.Fatal(err)
	}
	defer dead.leave(t.Context(), false)
	batch, err := dead.tasks.Fetch(2, jetstream.FetchMaxWait(time.Second))
	if err != nil {
		t.Fatal(err)
	}
	for range batch.Messages() { // without an answer
	}
	for _, outcome := range []string{"dead", "late"} { // only the first result counts
		var results []scenarios.Seed
		for seed := range uint64(batchSize) {
			results = append(results, scenarios.Seed{Seed: s.From + seed, Outcome: outcome})
		}
		text, err := json.Marshal(results)
		if err != nil {
			t.Fatal(err)
		}
		if err := dead.publishOnce(t.Context(), dead.result(0), text); err != nil {
			t.Fatal(err)
		}
	}
	var all sync.WaitGroup
	for range 2 {
		all.Go(func() {
			sum, err := Run(t.Context(), s, config)
			if err != nil || sum.Done != 33 || sum.Outcomes["dead"] != batchSize || sum.Outcomes["ok"] != 33-batchSize {
				t.Errorf("%v: %+v", err, sum)
			}
		})
	}
	all.Wait()
}

func freeAddress(t *testing.T) string {
	t.Helper()
	probe, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer probe.Close()
	return probe.Addr().String()
}

// TestShareOtherProgram refuses a worker with another program while the first one works, and lets it start anew later.
func TestShareOtherProgram(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	var notes bytes.Buffer
	config := Config{Share: freeAddress(t), Notes: &notes}
	old, changed := short(t, "old", 1), short(t, "changed", 1)
	first, err := config.joinCrew(t.Context(), old, identified(t, old))
	if err != nil {
		t.Fatal(err)
	}
	if err := first.publishOnce(t.Context(), first.result(0), []byte(`[{"seed":1,"outcome":"old"}]`)); err != nil {
		t.Fatal(err)
	}
	if _, err := Run(t.Context(), changed, config); err == nil || !strings.Contains(err.Error(), "another program") {
		t.Errorf("the second worker: %v", err)
	}
	first.leave(t.Context(), false)
	anew, err := Run(t.Context(), changed, config)
	if err != nil || anew.Outcomes["old"] != 0 || !strings.Contains(notes.String(), "starting anew") {
		t.Errorf("alone: %v, %+v, %s", err, anew, &notes)
	}
	if sum, err := Run(t.Context(), old, config); err != nil || sum.Outcomes["old"] != 1 {
		t.Errorf("the first program again: %v, %+v", err, sum)
	}
}

// TestShareMisuse explains addresses at which no server can be.
func TestShareMisuse(t *testing.T) {
	other := httptest.NewServer(nil) // it has the port, and is no server of NATS
	defer other.Close()
	scenario, err := systems.Load("echo/calm")
	if err != nil {
		t.Fatal(err)
	}
	for address, want := range map[string]string{
		"nowhere":                      "--share nowhere: expected an address such as 127.0.0.1:4222",
		other.Listener.Addr().String(): "no server answers, and none can start here",
	} {
		_, err := Run(t.Context(), scenarios.Sweep{Scenario: scenario}, Config{Share: address})
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", address, err)
		}
	}
}
