scenario: storm-crashes
shows: Random crashes, and no other faults. Then three-phase commit is atomic too.
tags: [chaos testing, three-phase commit, atomicity]
system: commit
knobs: {phases: 3}
workload: {clients: 5, keys: 30, every: 50ms}
storm:
  dense: true
  budget: {down: all, power-loss: all, delay: 30ms}
  families: [crash, power]
  faults: 1-12
  for: 100ms-4s
run: 8s
settle: 8s
expect: ok
