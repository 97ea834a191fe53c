scenario: every-tier
shows: A fault in each tier, one after the other.
tags: [cascading failure]
system: shop
workload: {kind: register, clients: 6, keys: 20, rate: 50, reads: 0.8, timeout: 2s}
faults:
  - at 2s for 1s: crash app2
  - at 5s for 1s: disk slow 30x leader
  - at 8s for 2s: crash leader
objectives:
  - failed < 80% during 2s-3s
  - p(95) < 200ms during 5s-6s
checks: [linearizable, progress]
run: 11s
settle: 2s
