scenario: server-crash
shows: A crashed server leaves the rotation, and retries hide most failures.
system: service
knobs: {balance: least-connections, outlier: 3, budget: 0.3}
workload: {kind: request, clients: 4, keys: 20, rate: 80, reads: 0.8, timeout: 3s}
faults:
  - at 4s for 3s: crash n2
objectives: [failed < 1% during calm, failed < 8% during faults, failed < 2% during after]
run: 10s
settle: 3s
expect: ok
