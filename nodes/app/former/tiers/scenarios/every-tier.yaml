scenario: every-tier
shows: Each tier has a fault in turn.
system: tiers
workload: {kind: register, clients: 6, keys: 60, rate: 50, reads: 0.8, zipf: 0.8, timeout: 3s}
faults:
  - at 2s for 2s: crash app2
  - at 5s for 2s: crash cache1
  - at 8s for 3s: crash primary
  - at 13s for 2s: disk slow 30x primary
  - at 16s for 2s: partition apps | caches
  - at 19s for 500ms: crash balancer
objectives:
  - failed < 0.1% during 0s-1.5s
  - failed < 6% during 2s-4s
  - failed < 0.1% during 5s-7s
  - failed < 15% during 8s-11s
  - failed < 0.1% during 13s-15s
  - failed < 0.1% during 16s-18s
  - p(95) < 300ms during 16s-18s
  - failed < 0.1% during 20s-22s
checks: [end-to-end-durability, bounded-staleness, one-primary-per-epoch, same-history, same-state, persistence, acknowledged-writes, fenced, convergence, progress]
run: 22s
settle: 4s
