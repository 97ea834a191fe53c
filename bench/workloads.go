package main

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

// workload is a task for all simulators. Its cost is measured per message or wake-up,
// because each simulator counts events differently.
type workload struct {
	name string
	what string
	per  time.Duration // virtual time per message or wake-up
	n    int           // messages or wake-ups in one run

	// targets gives for each peer how many times faster Orrery should be.
	targets map[string]float64
}

const (
	actors   = 1000  // of W2
	sleepers = 10000 // of W3
	period   = 10 * time.Millisecond
	minSleep = time.Millisecond
	maxSleep = 100 * time.Millisecond
	minDelay = time.Millisecond
	maxDelay = 5 * time.Millisecond

	// warmUp is the virtual time before the measurement. Slices and stacks reach their final
	// size, and in W3 the sleepers spread out.
	warmUp = 200 * time.Millisecond
)

var workloads = []workload{
	{
		name: "W1", what: "ping-pong between two processes, latency 1 ms",
		per: time.Millisecond, n: 2_000_000,
		targets: map[string]float64{"synctest": 5},
	},
	{
		name: "W1-handler", what: "W1 with inline handlers or callbacks instead of processes",
		per: time.Millisecond, n: 2_000_000,
	},
	{
		name: "W2", what: "1,000 actors; every 10 ms each sends a request to a random one, which replies; latency 1-5 ms",
		per: period / (2 * actors), n: 2_000_000,
		targets: map[string]float64{"synctest": 3},
	},
	{
		name: "W2-handler", what: "W2 with inline handlers or callbacks as receivers",
		per: period / (2 * actors), n: 2_000_000,
	},
	{
		name: "W3", what: "10,000 processes that sleep for 1-100 ms in a loop",
		per: (minSleep + maxSleep) / 2 / sleepers, n: 3_000_000,
		targets: map[string]float64{"synctest": 1.5},
	},
}

// span returns the virtual time in which about n operations happen.
func (l *workload) span(n int) time.Duration { return time.Duration(n) * l.per }

// runner runs a workload for this much virtual time after the warm-up, and measures that
// part.
type runner func(t *testing.T, span time.Duration) sample

// peer is a simulator with one runner per workload, each in the fastest form that is
// natural for it.
type peer struct {
	name string
	runs map[string]runner
}

var peers = []peer{
	{"orrery", map[string]runner{
		"W1": orreryW1, "W1-handler": orreryW1Handler,
		"W2": orreryW2, "W2-handler": orreryW2Handler,
		"W3": orreryW3,
	}},
	{"synctest", map[string]runner{
		"W1": synctestW1, "W1-handler": synctestW1Callback,
		"W2": synctestW2, "W2-handler": synctestW2Callback,
		"W3": synctestW3,
	}},
}

// find returns the run with the name "peer/workload".
func find(name string) (runner, *workload, error) {
	p, l, _ := strings.Cut(name, "/")
	for i := range workloads {
		if workloads[i].name != l {
			continue
		}
		for _, peer := range peers {
			if peer.name == p {
				return peer.runs[l], &workloads[i], nil
			}
		}
	}
	return nil, nil, fmt.Errorf("unknown run %q, expected one of: %s", name, strings.Join(runNames(), " "))
}

func runNames() []string {
	var names []string
	for _, l := range workloads {
		for _, p := range peers {
			names = append(names, p.name+"/"+l.name)
		}
	}
	return names
}
