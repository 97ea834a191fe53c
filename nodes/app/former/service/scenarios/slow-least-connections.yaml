scenario: slow-least-connections
shows: With least connections, a slow server gets fewer requests.
system: service
knobs: {balance: least-connections}
workload: {kind: request, clients: 4, keys: 20, rate: 80, reads: 0.8, timeout: 2s}
faults:
  - at 4s for 6s: slow 10x n1
objectives: [p(95) < 250ms during calm, p(90) < 250ms during faults, failed < 1%]
run: 12s
settle: 3s
expect: ok
