scenario: late-heartbeats
shows: Answers to old heartbeats reach a leader after it was replaced. They confirm no newer read.
tags: [stale read, linearizability, leader election]
system: raft
nodes: 3
knobs: {check-quorum: false, followers: forward, election-min: 300ms, election-max: 600ms, retry: 300ms}
workload: {kind: register, clients: 9, keys: 1, every: 50ms, reads: 0.9, timeout: 300ms}
faults:
  - "at 1500ms: hold followers -> leader for 2s and after 200ms cut leader -> followers for 2s"
run: 4s
settle: 3s
expect: ok
