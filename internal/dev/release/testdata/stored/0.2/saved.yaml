scenario: unsynced
shows: 'Shrunk from echo/restarts, seed 1: linearizable: read of k0 by c1 returned 0 at 1.07s, but the sum was 1 by then.'
system: echo
nodes: 1
workload: {kind: counter, clients: 1, keys: 1, every: 800ms}
faults:
  - at 500ms for 20ms: crash n1
checks: [linearizable]
run: 520ms
settle: 0s
expect: violated
seed: 2
mutant: unsynced
check: linearizable
orrery: devel
