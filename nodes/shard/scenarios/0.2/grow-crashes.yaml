scenario: grow-crashes
shows: Shards crash while their rows move. The operator repeats each step until it is done, and no write is lost.
tags: [resharding, crash recovery, migration]
system: shard
knobs: {grow: 3s, pause: 100ms}
workload: {kind: register, clients: 12, keys: 300, every: 20ms}
faults:
  - "every 1500ms until 12s: crash random 1 for 500ms"
run: 12s
settle: 6s
expect: ok
