scenario: ill-checks-all-out
shows: A deep health check removes all servers from the rotation, although they work.
system: service
knobs: {health-deep: true, max-out: 1}
workload: {kind: request, clients: 4, keys: 20, rate: 80, reads: 0.8, timeout: 2s}
faults:
  - at 4s for 4s: crash dependency
objectives: [failed < 1% during calm, failed < 1% during faults]
run: 10s
settle: 2s
expect: violated
