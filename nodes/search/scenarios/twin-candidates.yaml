scenario: twin-candidates
shows: Servers on slow links stand for election at the same time, and some cannot see each other. Each votes once in a term.
tags: [leader election, partial partition, split brain]
system: search
nodes: 5
knobs: {shards: 3, replicas: 1, silence: 400ms, fsync: 20ms}
link: {latency: uniform 20ms 40ms}
workload: {kind: set, clients: 5, keys: 5, every: 50ms}
faults:
  - "at 1s every 2500ms times 4: power-loss all for 10ms and after 700ms cut n1 n2 <-> n4 n5 for 1500ms"
checks: [acknowledged-writes, convergence, progress]
run: 11s
settle: 4s
expect: ok
