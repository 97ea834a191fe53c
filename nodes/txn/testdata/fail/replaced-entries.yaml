scenario: replaced-entries
shows: A restarted server loses the end of its log to a new leader. It can use a lease that takes the place of those entries.
system: txn
nodes: 3
knobs: {commit: sequential, fsync: 20ms, heartbeat: 30ms, lease: 1500ms, move: 0s, split-at: 8}
link: {latency: uniform 200µs 2ms}
workload: {kind: transactions, clients: 4, keys: 3, every: 200ms, reads: 0.2, writers: 1, timeout: 2s}
faults:
  - at 1.394635s for 1.15s: cut n2 <-> n1 n3
  - at 1.461024s for 1.315208s: cut n3 <-> n2 n1
  - at 2.620588s for 818.079ms: cut n1 <-> n2 n3
  - at 3.438667s for 2.468ms: crash n1
  - at 4.84414s for 569.176ms: cut n2 <-> n1 n3
checks: [progress]
run: 5.456s
settle: 13s
expect: ok
seed: 187
