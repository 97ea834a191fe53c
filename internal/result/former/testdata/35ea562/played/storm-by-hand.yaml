scenario: storm-by-hand
shows: Random crashes, power losses and network faults. No acknowledged count is lost.
tags: [chaos testing, durability, power loss]
system: echo
nodes: 1
workload: {kind: counter, clients: 3, keys: 2, every: 50ms}
faults:
  - at 4.491s for 450ms every 1.222s times 2: disk slow 4x active
  - at 6.722s for 1.101s: power-loss all
  - at 1s for 1s: pause n1
run: 10s
settle: 3s
expect: ok
seed: 1
orrery: devel
