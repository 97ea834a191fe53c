// Package reference describes the fields of scenario files and the words of reports, for orrery explain and the manual.
// A test compares the table with the fields that the parser accepts.
package reference

import (
	"fmt"
	"strings"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/workload"
)

// Field is a field of a scenario file.
type Field struct {
	Path    string // such as storm.budget.down; the items of a list have no name of their own
	Default string // the value if the file has none, or Required, or ""
	Help    string
}

// Required stands in the place of the default of a field that must be given.
const Required = "required"

// Parent returns the path of the mapping that holds the field. It is "" at the top of the file.
func (f Field) Parent() string { return f.Path[:max(strings.LastIndex(f.Path, "."), 0)] }

// Name returns the key of the field in its mapping.
func (f Field) Name() string { return f.Path[strings.LastIndex(f.Path, ".")+1:] }

// Summary returns the help with the default.
func (f Field) Summary() string {
	switch f.Default {
	case "":
		return f.Help
	case Required:
		return f.Help + " (required)"
	}
	return f.Help + " (default: " + f.Default + ")"
}

// Inside returns the fields of the mapping with this path.
func Inside(path string) (list []Field) {
	for _, f := range Fields {
		if f.Parent() == path {
			list = append(list, f)
		}
	}
	return list
}

// Fields are the fields that all scenarios have. Systems such as app document their own.
var Fields = []Field{
	{"scenario", Required, "its name: letters, digits, hyphens, underscores and dots"},
	{"shows", "", "a sentence for lists and reports"},
	{"tags", "", "a list of topics, by which orrery list and orrery explain find the scenario"},
	{"system", "", "the system to run, such as raft; required unless the file describes an application or a program"},
	{"nodes", "from the system", "the number of servers"},
	{"knobs", "", "settings of the system, such as {reads: quorum}"},
	{"labels", "", "labels by which faults select nodes, such as {n1: {zone: a}}"},
	{"link", "", "the network between any two nodes, without faults"},
	{"workload", "", "the clients and their load; applications and Maelstrom programs have other defaults"},
	{"faults", "", `a list of faults, such as "at 5s for 5s: isolate leader"`},
	{"storm", "", "random faults, drawn from the seed"},
	{"checks", "all that apply", "a list of the checks that judge a run"},
	{"objectives", "", `a list of limits, such as "p(95) < 500ms during faults" or "failed < 1% for web.buy"`},
	{"run", "30s", "the virtual time after which all faults end"},
	{"start", "0s, or when client programs are ready", "the time from which the fields faults, storm and run are counted"},
	{"settle", "5s", "how long clients go on after the faults, so that checks see whether the system recovers"},
	{"expect", "ok", "the outcome that counts as success: ok, violated, unknown, stuck or crashed"},
	{"check", "", "the check that must fail, if expect is violated or stuck"},
	{"seed", "1", "the seed of a run without --seed"},
	{"mutant", "", "a bug to inject"},
	{"orrery", "", "the version of Orrery that saved the file"},
	{"format", "", "the number of the file format; a version of Orrery refuses formats that are newer than its own"},
	{"identity", "", "written into a saved run, to notice when the file no longer gives that run"},
	{"lesson", "", "a quiz whose questions are answered by running the scenario"},
	{"published", "", "an outage that others have described, for the command museum"},

	{"link.latency", scenarios.DefaultLink.Latency.String(),
		"a duration, or uniform MIN MAX, normal MEAN SD, exponential MEAN, pareto MIN ALPHA, lognormal MEDIAN SIGMA, " +
			"or empirical SAMPLES"},
	{"link.bandwidth", "0", "bytes per second; 0 is unlimited"},
	{"link.loss", "0", "the probability, from 0 to 1, that a datagram is lost or a stream must retransmit"},
	{"link.duplicate", "0", "the probability that a datagram arrives twice"},
	{"link.reorder", "0", "the probability that a datagram takes three times the normal latency"},
	{"link.corrupt", "0", "the probability that a datagram is damaged and dropped, or a stream must retransmit"},

	{"workload.kind", "from the system", "the operations that clients send, such as register"},
	{"workload.clients", fmt.Sprint(workload.Defaults.Clients), "the number of clients"},
	{"workload.keys", fmt.Sprint(workload.Defaults.Keys), "the number of keys: k0, k1 and so on"},
	{"workload.reads", fmt.Sprint(workload.Defaults.Reads), "the share of reads, if the kind also writes"},
	{"workload.writers", "all", "the number of clients that also write; the others only read"},
	{"workload.zipf", fmt.Sprint(workload.Defaults.Zipf), "the skew of the keys: 0 is uniform, 1 is Zipf's law"},
	{"workload.timeout", workload.Defaults.Timeout.String(), "the time after which a client gives up"},
	{"workload.every", workload.Defaults.Every.String(), "closed loop: the mean think time between an answer and the next call"},
	{"workload.rate", "", "open loop: operations per second of all clients together"},
	{"workload.arrivals", "poisson", "open loop: poisson or constant"},
	{"workload.stages", "", "open loop: a list of stages instead of one rate; the last rate remains"},

	{"workload.stages.for", Required, "how long the stage lasts"},
	{"workload.stages.rate", "0", "operations per second at its beginning"},
	{"workload.stages.to", "the same rate", "operations per second at its end"},

	{"storm.budget", Required, "what the system claims to survive; a storm does nothing that the budget leaves out"},
	{"storm.dense", "false", "true injects several faults a second, aims them at moments, and varies the settings in vary by seed"},
	{"storm.vary", "all that the file does not set", "settings that a dense storm draws: nodes, knobs, latency, kind, keys, every, reads"},
	{"storm.families", "all within the budget", "a list of families of faults, such as [partition, crash]"},
	{"storm.roles", "all", "a list of the roles that faults can select, such as [leader]"},
	{"storm.faults", span(faults.DefaultStorm.MinFaults, faults.DefaultStorm.MaxFaults), "the number of faults, or a range"},
	{"storm.for", span(faults.DefaultStorm.MinDuration, faults.DefaultStorm.MaxDuration), "how long a fault lasts, or a range"},

	{"storm.budget.down", "", "servers that are crashed, paused or cut off at once: none, minority, all or a number"},
	{"storm.budget.power-loss", "", "a higher limit than down, for servers that lose power"},
	{"storm.budget.recover", "", "how long a server still counts as down after its fault, such as 1s"},
	{"storm.budget.loss", "", "the total share of messages that are lost, duplicated, reordered or corrupted, such as 20%"},
	{"storm.budget.delay", "", "the added latency of messages, such as 100ms"},
	{"storm.budget.bandwidth", "", "the lowest bandwidth of a link, such as 64KB/s"},
	{"storm.budget.slow", "", "the slowdown of processors and disks, such as 20x"},
	{"storm.budget.clock-drift", "", "how fast or slow a clock runs, such as 50000ppm"},
	{"storm.budget.clock-jump", "", "how far a clock jumps forward or back, such as 2s"},
	{"storm.budget.disk", "", "servers whose disks are full or return errors, at once"},
	{"storm.budget.damage", "", "how many servers can lose or corrupt data on disk during the whole run"},

	{"identity.hash", "", "the hash of the run that was saved"},
	{"identity.outcome", "", "how that run ended"},
	{"identity.program", "", "a fingerprint of the program that ran"},

	{"lesson.title", Required, "the name of the lesson"},
	{"lesson.number", "", "its place in lists"},
	{"lesson.steps", Required, "a list of questions, each with a run"},
	{"lesson.remember", Required, "the sentence that ends the lesson"},

	{"lesson.steps.story", "", "the situation, before the question"},
	{"lesson.steps.ask", Required, "the question"},
	{"lesson.steps.choices", Required, `a list of answers; the right one ends with a condition on the run: "No: stale-reads = 0"`},
	{"lesson.steps.answer", Required, "the result; braces insert a number of the run, such as {stale-reads}"},
	{"lesson.steps.why", "", "the explanation, which can have such numbers too"},
	{"lesson.steps.published", "", "a number from the literature, with its URL"},
	{"lesson.steps.knobs", "", "other settings for this run"},
	{"lesson.steps.mutant", "", "a bug to inject into this run"},
	{"lesson.steps.faults", "", "a list of further faults in this run"},
	{"lesson.steps.seed", "from the scenario", "the seed of this run"},

	{"published.incident", Required, "the title of the outage"},
	{"published.year", Required, "the year of the outage"},
	{"published.source", Required, "the URL of the published description"},
	{"published.kind", Required, "how the authors got their numbers: measured, idealised or told"},
	{"published.fitted", Required, "which settings were chosen to meet which number, in words"},
	{"published.cure", "", "a scenario in which the same fault does little harm"},
	{"published.second", "1s", "the real time that one second of the run stands for"},
	{"published.numbers", Required, "a list of the numbers to compare"},

	{"published.numbers.means", Required, "the meaning of the number, in words"},
	{"published.numbers.of", Required, `the measured number, such as lost-writes or "failed during faults"`},
	{"published.numbers.value", Required, "the published value"},
	{"published.numbers.band", Required, "the range of measured values that count as a match, such as 1000-1250"},
	{"published.numbers.fitted", "false", "whether a setting was chosen to meet it"},
}

func span[T any](least, most T) string { return fmt.Sprintf("%v-%v", least, most) }
