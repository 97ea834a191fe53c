// Package scenarios runs simulated systems. A [Scenario] joins a [System] to clients, faults
// and checks. A [Run] of it ends in a [Report], and a [Sweep] runs it with many seeds.
//
// Most scenarios are YAML files, which [Parse] reads and [Scenario.YAML] writes:
//
//	scenario: minority-leader
//	shows: A leader cut off from the majority can't commit writes.
//	tags: [split brain, quorum]
//	system: raft
//	nodes: 5
//	knobs: {reads: quorum}
//	workload: {kind: register, clients: 4, keys: 3, every: 50ms}
//	faults:
//	  - at 5s for 5s: isolate leader
//	checks: [linearizable]
//	run: 30s
//	settle: 5s
//	expect: ok
//
// The faults end after run. The clients continue for settle, so that checks can see whether
// the system recovers.
//
// # Outages
//
// Each check counts its chances to fail, see [Check.Chance]. Without any, it is not tested. A run that
// tests none of its safety checks is unknown.
//
// If no client is served, the other checks have nothing to judge. So the check progress fails if
//
//   - no operation succeeds after the faults, or, in the second half of settle, none of one kind;
//   - no client got an answer for most of the run, and no fault explains it. A fault explains an
//     outage if it affects half of the servers of one kind (n1, n2, ...), all clients, or another node, such as a
//     database. For half of settle, it also explains that the system is not back yet. So do any faults that
//     begin or end less than that time apart, at most 5s.
//
// Reports also name anomalies that the run could not have shown, such as stale reads if nothing was
// written.
//
// # Storms
//
// A storm is a random schedule of faults, drawn from the seed. Its budget says what the
// system claims to survive:
//
//	storm:
//	  budget: {down: minority, power-loss: all, clock-drift: 50000ppm}
//	  families: [partition, crash, power, clock]
//	  roles: [leader]
//	  faults: 1-12
//	  for: 200ms-4s
//
// Only the budget is required. A storm does nothing that the budget leaves out:
//
//	down         servers that are crashed, paused or cut off at the same time: none,
//	             minority, all, or a number
//	power-loss   the same limit while servers are without power, if it is higher
//	recover      how long a server counts as down after its fault, to catch up: 1s
//	loss         messages lost, duplicated, reordered and corrupted, together: 20%
//	delay        of messages: 100ms
//	bandwidth    minimum bandwidth of a link: 64KB/s
//	slow         slowdown of processors and disks: 20x
//	clock-drift  fast or slow clocks: 50000ppm
//	clock-jump   clocks that jump forward or back: 2s
//	disk         servers whose disks are full or return errors, at the same time
//	damage       servers whose disks lose or corrupt data, in the whole run
//
// The families are those of faults.Families, by default all that fit the budget. The roles
// are targets besides single servers, by default all roles of the system. The report lists
// the faults of a run. A scenario with the same faults runs the same, see [Run.Schedule].
//
// With "dense: true", a storm has several faults a second, and the seed also draws the world: see
// [Worlds]. "vary: [latency, keys]" limits what it draws. [Run.Saved] has both world and faults.
//
// # Lessons
//
// A scenario can have a lesson: questions that its runs answer.
//
//	lesson:
//	  title: Stale read
//	  steps:
//	    - story: The leader loses contact with the other servers. Clients still reach it.
//	      ask: Do they get old data from it?
//	      choices:
//	        - Yes, until the network is repaired
//	        - No: stale-reads = 0
//	      answer: "{stale-reads} of the reads returned old data."
//	      why: Before the leader answers, it asks a majority whether it still leads.
//	    - knobs: {reads: local}
//	      ...
//	  remember: A server that is cut off cannot know that its data is old.
//
// Behind the right choice stands what the run must show, which a test checks. It has the form of an
// objective, and several form a list. It can also use measures, such as stale-reads and those of the system,
// and checks, as in "linearizable fails". Braces put such numbers into the fields answer and why.
//
// A step can change its run with the fields knobs, mutant, faults and seed. The field published has a number
// from the literature, with its address. The number of a lesson is its place in lists.
//
// # Published numbers
//
// A scenario can replay an outage that others have described. The command museum compares the numbers.
//
//	published:
//	  incident: Redis Sentinel loses writes
//	  year: 2013
//	  source: https://aphyr.com/posts/283-jepsen-redis
//	  kind: measured                     how its authors got the numbers: measured, idealised or told
//	  fitted: The clients move after 42 seconds, to meet the number of lost writes.
//	  cure: replica/redis-2013-cure      a scenario in which the same fault does no harm; optional
//	  second: 1m                         how long a second of the run stands for; optional
//	  numbers:
//	    - {means: lost writes, of: lost-writes, value: 1126, band: 1000-1250, fitted: true}
//	    - {means: failed writes, of: failed during faults, value: 0.1%, band: 0%-0.5%}
//
// The field of names a number of the run, as in the texts of lessons.
//
// # Saved runs
//
// Three more fields make one run of a scenario, such as a shrunk failure (see
// [github.com/orrery-sim/orrery/scenarios/shrink]):
//
//	seed: 7                  the default seed
//	mutant: syncs-again      a bug to inject
//	check: persistence       the check that must fail if expect is violated or stuck
//
// Orrery adds its version, the identity of the run and a format number. The tests of a system run the files in
// its testdata/fail first, with [Replay].
package scenarios
