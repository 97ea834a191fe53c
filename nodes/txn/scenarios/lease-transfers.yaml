scenario: lease-transfers
shows: The lease moves while transactions append to one key. A transaction that loses a write in flight starts again.
tags: [lease transfer, write pipelining, transactions]
system: txn
nodes: 3
knobs: {move: 40ms, heartbeat: 10ms}
workload: {kind: transactions, clients: 2, keys: 1, every: 5ms, reads: 0.15}
run: 3s
settle: 3s
expect: ok
