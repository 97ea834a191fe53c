scenario: slow-candidate
shows: A candidate with a slow disk gets the promises of the others, and crashes. No ballot is used twice.
tags: [leader election, durability]
system: paxos
nodes: 3
knobs: {fsync: 5ms}
workload: {kind: register, clients: 5, keys: 2, every: 50ms}
faults:
  - "at 100ms for 1500ms: disk slow 1000x n1"
  - "at 1400ms for 200ms: cut n1 -> n3"
  - "at 1600ms: (crash n1 for 10ms) and (crash n2 for 1500ms) and (crash n3 for 500ms)"
run: 4s
settle: 3s
expect: ok
