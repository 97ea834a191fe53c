scenario: lease-changes
shows: Leaseholders are cut off while transactions append to one key. A transaction that loses a write in flight starts again.
tags: [lease, write pipelining, transactions]
system: txn
nodes: 3
knobs: {lease: 200ms, max-offset: 10ms, heartbeat: 20ms, patience: 60ms, retry: 50ms}
workload: {kind: transactions, clients: 3, keys: 1, every: 1ms, reads: 0.15}
faults:
  - "at 500ms every 500ms times 6: isolate leaseholder for 300ms"
run: 4s
settle: 1s
expect: ok
