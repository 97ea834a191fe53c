scenario: retry-storm
shows: Unbounded retries keep the service down long after a slowdown has ended.
system: service
nodes: 2
knobs: {retries: 4, budget: 100, reserve: 1000, timeout: 300ms, backoff: 10ms, backoff-max: 100ms, queue: 1000000, outlier: 0}
workload: {kind: request, clients: 2, keys: 20, rate: 60, reads: 1, timeout: 2s}
faults:
  - at 2s for 2s: slow 5x all
objectives: [failed < 5% during calm, failed < 10% during 9s-12s]
run: 12s
settle: 2s
expect: violated
