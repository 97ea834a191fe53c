scenario: storm-operator
shows: Operators add and remove members and move the leadership, while servers crash and partitions come and go.
tags: [chaos testing, membership change, leadership transfer]
system: raft
knobs: {spares: 1, snapshot-every: 100, snapshot-keep: 10}
workload: {kind: cas-register, clients: 5, keys: 2, every: 50ms}
storm:
  budget: {down: 1}
  families: [operator, crash, partition]
  faults: 4-20
  for: 100ms-3s
run: 20s
settle: 6s
expect: ok
