scenario: calm
shows: With nothing broken, every request is answered within a few milliseconds.
system: mine
workload: {kind: counter, clients: 3, keys: 2, every: 50ms}
run: 10s
settle: 2s
