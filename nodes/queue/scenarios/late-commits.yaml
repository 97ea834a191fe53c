scenario: late-commits
shows: Packets of a consumer get lost, so its commits overtake each other. The position never moves back.
tags: [at-most-once, packet loss, consumer group, kafka]
system: queue
knobs: {delivery: at-most-once, partitions: 1, consumers: 1, timeout: 50ms, poll: 10ms}
workload: {kind: events, clients: 3, keys: 5, every: 30ms}
faults:
  - "at 1s for 4s: loss 10% consumers -> all"
checks: [acknowledged-events, once, progress]
run: 5s
settle: 2s
expect: ok
