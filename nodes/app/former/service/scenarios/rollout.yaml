scenario: rollout
shows: A rolling restart with draining loses no request.
system: service
knobs: {rollout: 2s, drain: true, retries: 0}
workload: {kind: request, clients: 4, keys: 20, rate: 80, reads: 0.8, timeout: 2s}
objectives: [failed <= 0%, p(95) < 400ms]
run: 12s
settle: 2s
expect: ok
