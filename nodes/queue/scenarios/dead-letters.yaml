scenario: dead-letters
shows: One event in 50 cannot be processed. It reaches the dead-letter queue and has no effect, although nodes crash.
tags: [poison message, dead letter queue, kafka]
system: queue
knobs: {poison: 50}
workload: {kind: events, clients: 5, keys: 20, every: 40ms}
faults:
  - "at 2s for 1s: crash random 1 of consumers"
  - "at 3s for 500ms: power-loss all"
run: 5s
settle: 4s
expect: ok
