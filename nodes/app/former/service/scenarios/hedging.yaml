scenario: hedging
shows: Hedged requests cut the tail latency.
system: service
knobs: {balance: random, work: "lognormal 7ms 1.3", hedge: 40ms, budget: 0.3}
workload: {kind: request, clients: 4, keys: 20, rate: 60, reads: 1, timeout: 2s}
objectives: [p(99) < 160ms, failed < 0.1%]
run: 25s
settle: 2s
expect: ok
