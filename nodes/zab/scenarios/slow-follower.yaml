scenario: slow-follower
shows: A follower on a stalled link falls behind the log that the leader keeps. It gets a copy of all data.
tags: [snapshot, log compaction, slow follower]
system: zab
nodes: 3
knobs: {log-keep: 5, silence: 2s, fsync: 10us}
workload: {kind: register, clients: 45, keys: 2, every: 2ms, reads: 0}
faults:
  - "at 100ms for 1500ms: hold leader -> random 1 of followers"
checks: [same-state, acknowledged-writes, catch-up, progress]
run: 1600ms
settle: 600ms
expect: ok
