scenario: power-loss
shows: Shards with slow disks lose power. Nobody has seen the writes that they lose.
tags: [power loss, durability, fsync, dirty read]
system: shard
nodes: 2
knobs: {shards: 2, fsync: 80ms, timeout: 200ms}
workload: {kind: register, clients: 10, keys: 20, every: 30ms}
faults:
  - "at 800ms every 400ms times 5: power-loss all for 10ms"
run: 3s
settle: 3s
expect: ok
