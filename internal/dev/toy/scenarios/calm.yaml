scenario: calm
shows: No faults.
tags: [baseline]
system: registers
workload: {kind: register, clients: 4, keys: 3, every: 100ms}
checks: [linearizable, progress]
run: 10s
settle: 1s
