package program

import (
	"fmt"
	"regexp"
	"slices"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/internal/search/stalls"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
)

// defaults returns the rules of all programs.
func defaults() scenarios.Defaults {
	return scenarios.Defaults{Fields: defaultDate, Scenario: defaultStalls, Placed: placed, Saved: []string{stalls.Knob}}
}

// defaultDate is recent, because programs count from epochs of their own. In the year 2000, the IDs of nsqd are negative.
// A file with a seed and without a storm stands for one run, which a release without this default may have saved. Its
// clocks still begin in the year 2000.
func defaultDate(given []string) map[string]string {
	if slices.Contains(given, "seed") && !slices.Contains(given, "storm") {
		return nil
	}
	return map[string]string{"date": "2026-01-01"}
}

var randomStalls = scenarios.Knob{
	Name: stalls.Knob, Default: "20ms", Min: stalls.Off, Max: "10s",
	Help: "longest time for which a goroutine stalls at a lock, a channel or an atomic variable; 0s is never",
}

// defaultStalls switches stalls off in two kinds of files. Stalls would break objectives of latency. And a file with a
// seed and without a storm stands for one run, which a release without stalls may have saved.
func defaultStalls(s *scenarios.Scenario) scenarios.Values {
	isOneRun := s.Seed != nil && s.Storm == nil
	if isOneRun || len(s.Objectives) > 0 {
		return scenarios.Values{stalls.Knob: stalls.Off}
	}
	return scenarios.Values{}
}

// placed runs after the servers and the clients of a run have been added.
func placed(r *scenarios.Run) {
	r.Cluster.State().(*state).scenario = r.Scenario
	startStalls(r)
}

// startStalls lets the servers stall until the faults end, so that the check progress judges the recovery without stalls.
func startStalls(r *scenarios.Run) {
	longest := r.Cluster.Duration(stalls.Knob)
	if longest == 0 {
		return
	}
	for _, n := range r.World.Nodes() {
		if !n.Client() {
			n.Stall(sim.Stall{Duration: longest, Until: r.Scenario.Run})
		}
	}
}

// firstNode says whether the servers of a program for Maelstrom begin at n0, as they do in Maelstrom, or at n1, as
// they did in Orrery 0.2.
var firstNode = scenarios.Knob{
	Name: "first-node", Default: "n0", Choices: []string{"n0", "n1"}, Hidden: true,
	Help: "the name of the first server; Maelstrom begins at n0",
}

// numberServers names the servers as Maelstrom does. It keeps files and command lines working that count them from n1.
func numberServers(s *scenarios.System) {
	s.Knobs = append(s.Knobs, firstNode)
	s.Names = serverNames
	d := &s.Defaults
	d.Scenario, d.Options, d.Workload = defaultsOfMaelstrom, countFromOne, serversAsKeys
	d.Saved = append(d.Saved, firstNode.Name)
}

func serverNames(servers int, v scenarios.Values) []string {
	from := 0
	if v[firstNode.Name] == "n1" {
		from = 1
	}
	names := make([]string, servers)
	for i := range names {
		names[i] = fmt.Sprint("n", from+i)
	}
	return names
}

// defaultsOfMaelstrom lets the servers begin at n1 if a file names servers, and none of them is n0. It does the same for a
// saved run, which lacks the knob only if its release had no n0.
func defaultsOfMaelstrom(s *scenarios.Scenario) scenarios.Values {
	knobs := defaultStalls(s)
	named := namedServers(s.Faults, s.Labels)
	if !slices.Contains(named, "n0") && (len(named) > 0 || s.Version != "") {
		knobs[firstNode.Name] = "n1"
	}
	return knobs
}

// countFromOne sets the knob if the options name the server that only a count from n1 has. Other names must not change the
// run, because the player adds its faults as options.
func countFromOne(s *scenarios.Scenario, o scenarios.Options) scenarios.Values {
	if slices.Contains(namedServers(o.Faults, o.Labels), fmt.Sprint("n", s.Nodes)) {
		return scenarios.Values{firstNode.Name: "n1"}
	}
	return nil
}

var serverName = regexp.MustCompile(`\bn\d+\b`)

func namedServers(schedule faults.Schedule, labels []scenarios.Label) []string {
	text := schedule.String()
	for _, l := range labels {
		text += " " + l.Node
	}
	return serverName.FindAllString(text, -1)
}

// serversAsKeys gives a workload whose keys are the servers their names in this run.
func serversAsKeys(c *scenarios.Cluster, kind workload.Kind) workload.Kind {
	if kind.Keys != nil {
		kind.Keys = c.Servers()
	}
	return kind
}
