scenario: fresh
shows: A replica lags, but no read is stale, because the cache is filled from the primary.
system: tiers
knobs: {max-age: 100ms, work: exponential 1ms}
workload: {kind: register, clients: 8, keys: 12, rate: 150, reads: 0.7, zipf: 0.8, timeout: 3s}
faults:
  - at 2s for 5s: delay 40ms db3
objectives: [failed < 0.1%, p(99) < 100ms]
checks: [end-to-end-durability, bounded-staleness, one-primary-per-epoch, same-history, same-state, persistence, acknowledged-writes, fenced, convergence, progress]
run: 8s
settle: 2s
