scenario: reads-without-quorum
shows: 'Shrunk from raft/minority-leader, seed 2: linearizable: read of k0 by c1 returned 1001 at 4.1798985s, but write 2001 by c2 had completed at 4.164518958s and nothing wrote 1001 after it.'
system: raft
nodes: 3
workload: {kind: register, clients: 2, keys: 1, every: 200ms, reads: 0.9}
faults:
  - at 2.5s: isolate n3
checks: [linearizable]
run: 4.2s
settle: 0s
expect: violated
seed: 4
mutant: reads-without-quorum
check: linearizable
