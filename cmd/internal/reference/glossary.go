package reference

import (
	"strings"

	"github.com/orrery-sim/orrery/internal/base/words"
)

// A Word is an entry of the glossary. Orrery's reports and its manual use it in this meaning only.
type Word struct {
	Name    string
	Meaning string
	Page    string // says more; the path is relative to docs
}

// Define finds a word of the glossary, in any case, and also by its plural.
func Define(term string) (Word, bool) {
	term = strings.ToLower(term)
	for _, w := range Glossary {
		if term == w.Name || term == words.Noun(2, w.Name) {
			return w, true
		}
	}
	return Word{}, false
}

// Glossary is the source of both orrery explain and docs/concepts/glossary.md. It is sorted by name.
var Glossary = []Word{
	{"breach", "A server breaks a rule of its protocol, such as voting twice in one term. A breach alone fails no run. " +
		"Stories use it to explain a failure, and sweeps list it.", "concepts/the-search.md"},
	{"chance", "A situation in which wrong code would fail a check, such as a read after a write. " +
		"A check that had no chance is not tested.", "concepts/evidence.md"},
	{"check", "A test of a run, such as linearizable. It judges one or more claims, and gives a verdict.", "reference/checks.md"},
	{"claim", "A statement that must be true of a run, such as \"no acknowledged write is lost\". " +
		"Each check has a claim, and so has each step, stub, query and assertion of your file. A proof needs all claims tested.",
		"concepts/evidence.md"},
	{"control", "A run whose right result is known in advance. A proof ends with controls: " +
		"it injects known faults, to show which of them your checks would miss.", "guides/prove.md"},
	{"crashed", "The outcome of a run in which simulated code or Orrery panicked. " +
		"The fault crash does not cause this outcome.", "reference/exit-codes.md"},
	{"dense", "A dense storm injects several faults a second, aims them at moments, and draws another world for each seed. " +
		"Write dense: true in the field storm.", "concepts/the-search.md"},
	{"event", "The smallest step of a run, such as the arrival of a message. Each event has a number and a cause.", "guides/traces.md"},
	{"evidence", "The chances that a check has counted. The report shows them in parentheses.", "concepts/evidence.md"},
	{"fault", "Something that Orrery breaks during a run: a machine, a link, a disk or a clock.", "reference/faults.md"},
	{"harm", "The damage to clients in a run: lost writes, stale reads, failed operations and outages. " +
		"A run can have harm and still be ok.", "concepts/numbers.md"},
	{"hash", "A fingerprint of all events of a run. Runs with the same hash had the same events.", "start/first-run.md"},
	{"history", "The list of all operations of a run, with their times and answers.", "guides/check-your-system.md"},
	{"invariant", "A rule about the data of your services, written as a query in SQL. It is a claim.", "guides/sql-invariants.md"},
	{"knob", "A named setting of a system, such as a timeout. Change it with --knob NAME=VALUE. " +
		"Each environment variable in the scenario of a program is a knob too.", "reference/systems.md"},
	{"model", "A simplified description of something real. A model of your services runs in place of their code. " +
		"A model of a data type, such as register, says which answers are correct.", "start/your-architecture.md"},
	{"moment", "A step in a node's work at which a fault can begin, such as sending a vote or writing a file. " +
		"The fault names it, as in \"after n1 writes wal: crash n1\".", "concepts/the-search.md"},
	{"move", "A fault that delivers, holds or drops one message. You make moves by hand in the player.", "guides/player.md"},
	{"mutant", "A bug that is injected into a system, to show that a check catches it. " +
		"Switch it on with --mutant NAME.", "start/first-run.md"},
	{"node", "A simulated machine, with its own clock and disk. Servers and clients run on nodes.", "concepts/compared-with-linux.md"},
	{"not tested", "The verdict of a check that had no chance to fail. It is not a pass.", "concepts/evidence.md"},
	{"objective", "A limit on latency, errors or throughput that a run must meet, such as failed < 1%.", "reference/scenario.md"},
	{"ok", "The verdict of a check that had chances to fail, and did not. " +
		"A run is ok if no check failed and the checks had enough evidence.", "concepts/evidence.md"},
	{"operation", "One action of a client, such as a read, from its call to its answer. " +
		"It succeeds, fails, or has an unknown outcome.", "concepts/numbers.md"},
	{"outage", "More than 250 ms in which no operation succeeds, and at least one fails or times out.", "concepts/numbers.md"},
	{"partly tested", "The outcome of a seed that tested some claims, while its clients tried in vain to test another.",
		"concepts/evidence.md"},
	{"phase", "A part of a run in which the same faults are active.", "concepts/numbers.md"},
	{"promise", "A guarantee that a system gives, and that a check tests. A promise can depend on settings, such as \"r + w > nodes\". " +
		"Dense storms and the shrinker use only settings with which it holds.", "guides/own-checks.md"},
	{"proof", "A sweep of new seeds that all pass and could all have failed. " +
		"It limits the share of failing seeds, with 95% confidence. It is not a mathematical proof.", "guides/prove.md"},
	{"role", "A name for the servers that have a certain job, such as leader. Faults can aim at a role.", "reference/faults.md"},
	{"run", "One execution of a scenario with one seed.", "start/first-run.md"},
	{"safety check", "A check that judges data, and not speed or recovery. " +
		"If a run has safety checks and tests none of them, it is unknown.", "concepts/evidence.md"},
	{"scenario", "A YAML file that describes a test: the system, its workload, the faults and the checks.", "reference/scenario.md"},
	{"seed", "The number that decides everything random in a run. The same scenario and seed give the same run.", "start/first-run.md"},
	{"settle time", "The last part of a run. The faults have ended, the clients go on, and the system must recover.",
		"reference/scenario.md"},
	{"shrink", "To remove faults, nodes and operations from a failing run, as long as it still fails.", "guides/shrinking.md"},
	{"sparse", "A sparse storm injects a few faults, and keeps the settings of the scenario. " +
		"A storm is sparse unless it has dense: true.", "concepts/the-search.md"},
	{"stall", "A short pause of one goroutine of a program, so that other goroutines overtake it. Stalls find races.", "guides/races.md"},
	{"storm", "A random schedule of faults, drawn from the seed. Its budget limits what can be broken at the same time.",
		"reference/storms.md"},
	{"story", "A few sentences in a report that tell what went wrong in a run, and why.", "concepts/stories.md"},
	{"stuck", "The outcome of a run in which clients never get answers again, or time stops advancing.", "reference/exit-codes.md"},
	{"sweep", "Many runs of one scenario, each with another seed.", "guides/sweeps.md"},
	{"system", "The thing under test: a built-in one such as raft, a model of your services, or your own code.", "reference/systems.md"},
	{"unknown", "Orrery cannot tell. An unknown run has neither passed nor failed, for example because nothing was tested. " +
		"An unknown operation may or may not have taken effect.", "concepts/evidence.md"},
	{"verdict", "The result of a check: ok, violated, unknown or not tested.", "concepts/evidence.md"},
	{"violated", "The verdict of a check whose claim was false. The run then fails.", "concepts/evidence.md"},
	{"virtual time", "The time on the simulated clock. It jumps from one event to the next, so waiting costs no real time.",
		"start/first-run.md"},
	{"workload", "The operations that the clients send, and how often they send them.", "reference/scenario.md"},
	{"world", "The simulated cluster of one run: its nodes, their settings, the network and the workload. " +
		"A dense storm draws another world for each seed.", "concepts/the-search.md"},
}
