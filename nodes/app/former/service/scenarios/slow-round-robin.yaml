scenario: slow-round-robin
shows: Round robin keeps sending a quarter of the requests to a slow server.
system: service
knobs: {balance: round-robin}
workload: {kind: request, clients: 4, keys: 20, rate: 80, reads: 0.8, timeout: 2s}
faults:
  - at 4s for 6s: slow 10x n1
objectives: [p(95) < 250ms during calm, p(95) < 250ms during faults, failed < 1%]
run: 12s
settle: 3s
expect: violated
