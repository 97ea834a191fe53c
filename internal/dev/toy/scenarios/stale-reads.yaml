scenario: stale-reads
shows: A leader that is cut off answers without asking others, and returns old values.
tags: [stale read]
system: registers
knobs: {quorum: one}
workload: {kind: register, clients: 4, keys: 2, every: 50ms}
faults:
  - at 5s for 3s: isolate leader and cut c1 <-> leader
checks: [linearizable, progress]
run: 10s
settle: 1s
expect: violated
