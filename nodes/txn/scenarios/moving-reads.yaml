scenario: moving-reads
shows: The lease moves while transactions read and write. A new leaseholder knows no earlier reads, so it allows no write before its lease.
tags: [lease transfer, serializability, transactions]
system: txn
nodes: 3
knobs: {move: 20ms, heartbeat: 10ms}
workload: {kind: transactions, clients: 5, keys: 3, every: 5ms, reads: 0.6}
run: 3s
settle: 1s
expect: ok
