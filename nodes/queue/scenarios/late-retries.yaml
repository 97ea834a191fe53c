scenario: late-retries
shows: A producer misses its answers and retries after more than 1,000 other events. Its sequence numbers prevent duplicates.
tags: [idempotent producer, duplicate, retry, kafka]
system: queue
knobs: {partitions: 1, batch: 1000, process: 10us, timeout: 1500ms}
workload: {kind: events, clients: 5, keys: 20, rate: 1200, timeout: 5s}
faults:
  - "at 1s for 1500ms: cut n1 n2 n3 -> c1"
run: 3s
settle: 2s
expect: ok
