scenario: calm
shows: With no faults, the report shows how much latency each tier adds.
system: tiers
workload: {kind: register, clients: 6, keys: 60, rate: 60, reads: 0.8, zipf: 0.8, timeout: 3s}
checks: [end-to-end-durability, bounded-staleness, one-primary-per-epoch, same-history, same-state, persistence, acknowledged-writes, fenced, convergence, progress]
run: 10s
settle: 3s
