scenario: lost
shows: No faults.
tags: [baseline]
system: registers
nodes: 5
workload: {kind: register, clients: 4, keys: 3, every: 100ms}
checks: [linearizable, progress]
run: 1s
settle: 1s
expect: ok
seed: 1
orrery: devel
identity: {hash: bd1cfe09efc7e7d8, outcome: ok}
format: 1
