scenario: storm-followers
shows: Random faults while followers answer reads. They ask the leader first, so no read is stale.
tags: [follower reads, linearizability]
system: raft
nodes: 5
knobs: {followers: forward}
workload: {kind: cas-register, clients: 5, keys: 3, every: 50ms}
storm:
  budget: {down: minority, power-loss: all, loss: 20%, delay: 100ms, slow: 20x, clock-drift: 50000ppm, clock-jump: 2s}
run: 20s
settle: 6s
expect: ok
