scenario: overtaken-commit
shows: A gateway misses the answers to its commit, and others finish the transaction. The gateway does not run it again.
tags: [parallel commits, atomicity]
system: txn
nodes: 3
knobs: {lease: 60s, fsync: 10ms}
workload: {kind: transactions, clients: 6, keys: 4, every: 30ms, timeout: 2s}
faults:
  - "at 1500ms every 700ms times 5: cut leaseholder -> random 1 for 350ms and after 50ms clock jump 2s all"
run: 5s
settle: 15s
expect: ok
