scenario: unaware-acceptor
shows: The last acceptor hands over to a spare and restarts before the spare knows it. The spare asks, and leads.
tags: [membership change, leader election]
system: paxos
nodes: 2
knobs: {spares: 1, reconfigure: 1500ms, reconfigure-until: 2s, window: 3, log-keep: 1}
workload: {kind: register, clients: 5, keys: 2, every: 50ms}
faults:
  - "at 1400ms for 1s: cut n1 <-> n2"
  - "at 2300ms for 100ms: crash n1"
run: 3s
settle: 4s
expect: ok
