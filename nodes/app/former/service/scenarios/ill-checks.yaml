scenario: ill-checks
shows: If most servers seem unhealthy, the balancer uses them all.
system: service
knobs: {health-deep: true, max-out: 0.5}
workload: {kind: request, clients: 4, keys: 20, rate: 80, reads: 0.8, timeout: 2s}
faults:
  - at 4s for 4s: crash dependency
objectives: [failed < 1%]
run: 10s
settle: 2s
expect: ok
