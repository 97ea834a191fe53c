scenario: quick-restarts
shows: A leaseholder is back before its lease has expired. It has forgotten its reads and latches, so it waits for a new lease.
tags: [lease, crash recovery]
system: txn
nodes: 3
knobs: {lease: 3s, max-offset: 100ms, fsync: 10ms}
workload: {kind: transactions, clients: 6, keys: 8, every: 50ms}
faults:
  - "at 1500ms every 1s times 4: crash leaseholder for 1ms"
run: 5s
settle: 6s
expect: ok
