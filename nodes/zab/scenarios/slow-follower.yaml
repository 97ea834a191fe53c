scenario: slow-follower
shows: A follower on a slow link falls behind the log that the leader keeps. It gets a copy of all data.
tags: [snapshot, log compaction, slow follower]
system: zab
nodes: 3
knobs: {log-keep: 5}
workload: {kind: register, clients: 8, keys: 2, every: 5ms, reads: 0}
faults:
  - "at 500ms for 2500ms: bandwidth 24KB/s leader -> random 1 of followers"
checks: [same-state, acknowledged-writes, catch-up, progress]
run: 3s
settle: 8s
expect: ok
