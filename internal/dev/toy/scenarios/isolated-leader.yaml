scenario: isolated-leader
shows: The leader is cut off from all others, which elect another.
tags: [split brain, quorum]
system: registers
workload: {kind: register, clients: 4, keys: 3, every: 100ms, reads: 0.8}
faults:
  - at 5s for 5s: isolate leader
  - at 15s for 2s: partition majority | minority
checks: [linearizable, progress]
run: 20s
settle: 2s
