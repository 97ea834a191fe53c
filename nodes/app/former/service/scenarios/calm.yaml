scenario: calm
shows: At half of the servers' capacity, no request waits long or is rejected.
system: service
workload: {kind: request, clients: 4, keys: 20, rate: 100, reads: 0.8, timeout: 2s}
objectives: [failed < 5%, p(95) < 400ms]
run: 12s
settle: 2s
expect: ok
