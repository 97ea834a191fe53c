scenario: last-two
shows: A cluster has shrunk to two members, and one shall be replaced. It grows first, so it survives a leader that is cut off.
tags: [membership change, leader election]
system: raft
nodes: 3
knobs: {reconfigure: 3s, reconfigure-until: 4s}
link: {latency: 10ms}
workload: {kind: register, clients: 8, keys: 2, every: 20ms, reads: 0.2}
faults:
  - "at 2s: do remove-member random 1 of followers"
  - "at 3s after any logs adopts for 500ms: isolate there"
run: 5s
settle: 4s
expect: ok
