scenario: long-batches
shows: A batch takes longer than a session. Heartbeats in the background keep the consumer in its group until it commits.
tags: [rebalance, heartbeat, consumer group, kafka]
system: queue
knobs: {delivery: at-least-once, partitions: 1, batch: 50, process: 10ms, session: 200ms}
workload: {kind: events, clients: 2, keys: 5, every: 40ms}
faults:
  - "at 1s for 1s: pause consumers"
checks: [processed, ordered, progress]
run: 3s
settle: 3s
expect: ok
