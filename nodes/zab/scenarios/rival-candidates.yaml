scenario: rival-candidates
shows: A candidate stores a new epoch and is cut off. Another server wins the same epoch, and the loser follows it later.
tags: [leader election, epoch, network partition]
system: zab
nodes: 3
knobs: {reads: ordered}
workload: {kind: register, clients: 2, keys: 1, every: 100ms}
faults:
  - "at 0s for 1s: delay 10ms all"
  - "at 85ms for 2s: isolate n3"
run: 3s
settle: 3s
expect: ok
