scenario: impatient-candidate
shows: An election takes longer than a heartbeat. A new leaseholder waits for its votes, then repeats the proposals that got lost.
system: txn
nodes: 5
knobs: {fsync: 20ms, heartbeat: 30ms, lease: 1500ms, move: 100ms}
link: {latency: uniform 200µs 2ms}
workload: {kind: comments, clients: 4, keys: 1, every: 100ms, reads: 0.2, timeout: 2s}
checks: [progress]
run: 8s
settle: 13s
expect: ok
