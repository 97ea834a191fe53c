scenario: power-loss
shows: Shards with slow disks lose power while rows move. Nobody has seen the writes that they lose.
tags: [power loss, durability, fsync, dirty read]
system: shard
nodes: 2
knobs: {shards: 1, grow: 500ms, fsync: 80ms, timeout: 200ms}
workload: {kind: register, clients: 10, keys: 20, every: 30ms}
faults:
  - "after n1 sends Copy: power-loss n1 for 10ms"
  - "at 2s every 400ms times 2: power-loss n1 for 10ms"
run: 3s
settle: 3s
expect: ok
