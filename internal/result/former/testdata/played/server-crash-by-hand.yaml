scenario: server-crash-by-hand
shows: A server that crashes costs what it was at; probes and failures take it out, and retries hide most of the rest.
system: service
nodes: 4
knobs: {balance: least-connections, budget: 0.3, outlier: 3}
workload: {kind: request, clients: 4, keys: 20, every: 50ms, rate: 80, reads: 0.8, timeout: 3s}
faults:
  - at 4s for 3s: crash n2
objectives: [failed < 0.01 during calm, failed < 0.08 during faults, failed < 0.02 during after]
run: 10s
settle: 3s
expect: ok
seed: 1
