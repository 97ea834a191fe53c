scenario: divergent-tail
shows: A deposed primary returns with a longer log than its successor. That log acknowledges none of the new writes.
tags: [log divergence, failover, lost write]
system: replica
nodes: 2
knobs: {ack: sync}
workload: {kind: register, clients: 6, keys: 4, every: 40ms, reads: 0.3}
faults:
  - "at 2s for 1600ms: cut n1 <-> n2 monitors"
  - "at 3600ms for 2s: reply abort Fetch n2"
  - "at 5s for 3s: crash n2"
run: 8s
settle: 5s
expect: ok
