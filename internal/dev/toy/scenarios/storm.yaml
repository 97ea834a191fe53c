scenario: storm
shows: Random faults.
tags: [chaos testing]
system: registers
workload: {kind: register, clients: 4, keys: 2, every: 100ms}
storm:
  budget: {down: minority, loss: 20%, delay: 100ms}
  roles: [leader]
checks: [linearizable, progress]
run: 10s
settle: 3s
