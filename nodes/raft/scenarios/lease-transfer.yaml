scenario: lease-transfer
shows: A leader hands over, and never hears of its successor. It has given up its lease, so it answers no stale read.
tags: [lease, stale read, leadership transfer]
system: raft
nodes: 3
knobs: {reads: lease, retry: 100ms}
workload: {kind: register, clients: 6, keys: 1, every: 50ms, reads: 0.8, timeout: 300ms}
faults:
  - "at 3s: do transfer-leadership random 1 of followers"
  - "after leader sends MsgTimeoutNow for 1s: cut followers -> leader"
run: 5s
settle: 3s
expect: ok
