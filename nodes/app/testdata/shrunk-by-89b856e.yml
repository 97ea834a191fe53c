scenario: posts-retried
shows: 'Shrunk from service/gray-failure, seed 1: at-most-once: request 4294967312 of c1 may not be repeated, and n1 carries it out a second time.'
system: service
nodes: 1
knobs: {eject-for: 1s, outlier: 3}
workload: {kind: request, clients: 1, keys: 1, every: 800ms, rate: 5, timeout: 3s}
faults:
  - at 2.25s: slow 25x n1
objectives: [failed < 0.01 during calm, failed < 0.12 during faults]
checks: [at-most-once]
run: 2.65s
settle: 0s
expect: violated
seed: 1
mutant: posts-retried
check: at-most-once
