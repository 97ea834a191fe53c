scenario: hedging-off
shows: A few slow requests delay those behind them, and set the 99th percentile.
system: service
knobs: {balance: random, work: "lognormal 7ms 1.3"}
workload: {kind: request, clients: 4, keys: 20, rate: 60, reads: 1, timeout: 2s}
objectives: [p(99) < 160ms, failed < 0.1%]
run: 25s
settle: 2s
expect: violated
