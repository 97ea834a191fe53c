scenario: hot-key
shows: A hot key stays on its server up to the bound. Then the next servers help.
system: service
knobs: {balance: hash, bound: 1.5}
workload: {kind: request, clients: 4, keys: 20, rate: 100, reads: 0.8, zipf: 1, timeout: 2s}
objectives: [failed < 1%, p(95) < 400ms]
run: 12s
settle: 2s
expect: ok
