scenario: split-brain
shows: The old leader does not notice that the others have elected another.
tags: [split brain]
system: registers
nodes: 3
workload: {kind: register, clients: 6, keys: 3, every: 50ms}
faults:
  - at 5s for 4s: isolate leader
checks: [one-leader, linearizable, progress]
run: 10s
settle: 1s
expect: violated
