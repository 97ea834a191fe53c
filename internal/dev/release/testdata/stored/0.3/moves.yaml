scenario: calm-by-hand
shows: Each transaction changes several databases, or none of them.
tags: [two-phase commit, atomicity, transactions]
system: commit
nodes: 4
workload: {kind: transactions, clients: 5, keys: 30, every: 50ms}
faults:
  - at 1.011001s: hold message 5747
  - at 1.017345s: drop message 5747
  - at 1.021915s: deliver message 5793
run: 10s
settle: 3s
expect: ok
seed: 1
orrery: devel
identity: {hash: 419b69c811c9bf9f, outcome: ok}
format: 1
