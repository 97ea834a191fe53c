package main

import (
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"syscall"
	"testing"
)

// buildOrrery returns the path of the command. The variable ORRERY can name one that is already built.
func buildOrrery(b *testing.B) string {
	if path := os.Getenv("ORRERY"); path != "" {
		return path
	}
	path := filepath.Join(b.TempDir(), "orrery")
	if out, err := exec.Command("go", "build", "-C", "..", "-o", path, "./cmd/orrery").CombinedOutput(); err != nil {
		b.Fatalf("%v\n%s", err, out)
	}
	return path
}

// commandCost runs a command, and returns its CPU time and its peak memory.
func commandCost(b *testing.B, name string, args ...string) (milliseconds, kilobytes float64) {
	const stuck = 3 // the highest exit code of a verdict
	c := exec.Command(name, args...)
	var exit *exec.ExitError
	if out, err := c.CombinedOutput(); err != nil && (!errors.As(err, &exit) || exit.ExitCode() > stuck) {
		b.Fatalf("%v\n%s", err, out)
	}
	state := c.ProcessState
	return 1000 * (state.UserTime() + state.SystemTime()).Seconds(), float64(state.SysUsage().(*syscall.Rusage).Maxrss)
}

// BenchmarkRunCost compares orrery run with a sweep of the same seeds.
func BenchmarkRunCost(b *testing.B) {
	const seeds = 16
	orrery := buildOrrery(b)
	for _, name := range []string{"raft/minority-leader", "raft/storm", "app/every-tier", "app/calm", "raft/local-reads"} {
		b.Run(name, func(b *testing.B) {
			var swept, run float64
			for b.Loop() {
				ms, _ := commandCost(b, orrery, "sweep", name, "--seeds", strconv.Itoa(seeds), "--workers", "1")
				swept += ms
				for seed := range seeds {
					ms, _ := commandCost(b, orrery, "run", name, "--seed", strconv.Itoa(seed+1))
					run += ms
				}
			}
			b.ReportMetric(swept/float64(seeds*b.N), "sweep-ms")
			b.ReportMetric(run/float64(seeds*b.N), "run-ms")
			b.ReportMetric(run/swept, "ratio")
		})
	}
}

// BenchmarkRunMemory measures the peak memory of orrery run.
func BenchmarkRunMemory(b *testing.B) {
	const (
		raft = "system: raft\nnodes: 5\nworkload: {kind: register, clients: 4, keys: 3, every: 50ms}\n" +
			"faults: ['at 5s for 5s: isolate leader']\n"
		overload = "users: {web.page: 2000/s}\nservices: {web: {page: [10ms]}}\n"
		parallel = "users: {web.page: 2000/s}\nservices: {web: {page: [10ms and 10ms]}}\n" // these wait with stacks
	)
	orrery, file := buildOrrery(b), filepath.Join(b.TempDir(), "t.yaml")
	peak := func(text, length string) float64 {
		if err := os.WriteFile(file, []byte("scenario: t\n"+text+"run: "+length), 0o600); err != nil {
			b.Fatal(err)
		}
		_, kilobytes := commandCost(b, orrery, "run", file)
		return kilobytes
	}
	for b.Loop() {
		b.ReportMetric(peak(raft, "300s")/1024, "raft-MB")
		b.ReportMetric((peak(overload, "80s")-peak(overload, "20s"))/(60*2000), "KB/waiting-request")
		b.ReportMetric(peak(overload, "5m")/1024, "limit-MB")
		b.ReportMetric(peak(parallel, "5m")/1024, "limit-with-stacks-MB")
	}
}

// BenchmarkEventCost compares the CPU time of an event with that of an earlier build, which ORRERY_BEFORE names. Both run
// the same storm files, in turn.
func BenchmarkEventCost(b *testing.B) {
	before := os.Getenv("ORRERY_BEFORE")
	if before == "" {
		b.Skip("ORRERY_BEFORE names no program")
	}
	orrery := buildOrrery(b)
	for _, system := range []string{"commit", "txn"} {
		b.Run(system, func(b *testing.B) {
			var then, now float64
			file := filepath.Join("..", "nodes", system, "scenarios", "0.2", "storm.yaml")
			for b.Loop() {
				then += eventCost(b, before, file)
				now += eventCost(b, orrery, file)
			}
			b.ReportMetric(then/float64(b.N), "before-ns/event")
			b.ReportMetric(now/float64(b.N), "ns/event")
			b.ReportMetric(now/then, "ratio")
		})
	}
}

// eventCost returns the CPU nanoseconds per event of a short sweep. Seeds may fail.
func eventCost(b *testing.B, orrery, file string) float64 {
	c := exec.Command(orrery, "sweep", file, "--seeds", "8", "--workers", "1", "--json")
	out, err := c.Output()
	var sweep struct{ Events float64 }
	if bad := json.Unmarshal(out, &sweep); bad != nil || sweep.Events == 0 {
		b.Fatalf("%v printed no events: %v", c, errors.Join(err, bad))
	}
	return float64(c.ProcessState.UserTime()+c.ProcessState.SystemTime()) / sweep.Events
}
