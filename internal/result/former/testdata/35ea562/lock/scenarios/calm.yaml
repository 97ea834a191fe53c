scenario: calm
shows: With no faults, every request is answered within a few milliseconds.
tags: [latency]
system: lock
workload: {kind: counter, clients: 3, keys: 2, every: 50ms}
run: 10s
settle: 2s
