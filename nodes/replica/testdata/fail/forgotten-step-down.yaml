scenario: forgotten-step-down
shows: A primary steps down, tells its replicas, and forgets it in a crash. The monitors let its lease end.
system: replica
nodes: 3
knobs: {ack: semisync, down-after: 500ms, fsync: 1ms, k: 1, lease: 500ms, log-keep: 200, monitors: 3, quorum: 2, reads: primary, retry: 150ms, token: off}
link: {latency: uniform 200µs 2ms}
workload: {kind: register, clients: 4, keys: 1, every: 160ms, reads: 0.2, writers: 1}
faults:
  - at 447.394608ms for 393ms: cut m2 <-> n1
  - at 822.069608ms for 1ms: crash m2
  - at 840.395608ms for 196ms: isolate m1
  - at 1.060514608s for 779.212ms: cut n1 <-> m1
  - at 1.777374608s for 1.212ms: crash n1
  - at 3.993337608s for 379µs: crash n1
  - at 5.745104608s for 1.312084s: cut n1 <-> m2
  - at 6.982407608s for 1ms: crash n1
checks: [convergence]
run: 7.076s
settle: 5s
expect: ok
seed: 7047
