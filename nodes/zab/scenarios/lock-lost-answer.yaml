scenario: lock-lost-answer
shows: A client misses the answer that names its key in the queue of a lock. Its retry finds that key, so the lock is not stuck.
tags: [lock, retry, ephemeral node, session]
system: zab
nodes: 3
workload: {kind: lock, clients: 4, keys: 1, every: 200ms, timeout: 1s}
faults:
  - "after any receives Request for 300ms: cut all -> clients"
run: 2s
settle: 6s
expect: ok
