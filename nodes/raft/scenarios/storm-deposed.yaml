scenario: storm-deposed
shows: Leaders are deposed again and again, and power fails at random. No server keeps an entry that was replaced.
tags: [chaos testing, log divergence, power loss]
system: raft
nodes: 5
knobs: {retry: 2s, check-quorum: false, election-min: 300ms, election-max: 600ms, heartbeat: 50ms}
workload: {kind: register, clients: 12, keys: 3, every: 50ms, reads: 0.2, timeout: 2s}
faults:
  - "at 2s every 2s until 15s: isolate leader for 800ms"
storm:
  budget: {down: all, power-loss: all}
  families: [power]
  faults: 4-12
  for: 50ms-300ms
run: 16s
settle: 8s
expect: ok
