scenario: deposed-primary
shows: A primary is cut off while events wait for its copies. It acknowledges none of them when it returns as a copy.
tags: [network partition, failover, kafka]
system: queue
nodes: 3
knobs: {partitions: 1}
workload: {kind: events, clients: 8, keys: 4, every: 50ms}
faults:
  - "at 2s for 1200ms: partition n1 | n2 n3"
  - "at 4s for 1200ms: partition n2 | n1 n3"
run: 6s
settle: 5s
expect: ok
