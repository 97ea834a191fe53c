scenario: rollout-undrained
shows: A rolling restart without draining loses requests.
system: service
knobs: {rollout: 2s, drain: false, retries: 0}
workload: {kind: request, clients: 4, keys: 20, rate: 80, reads: 0.8, timeout: 2s}
objectives: [failed <= 0%]
run: 12s
settle: 2s
expect: violated
