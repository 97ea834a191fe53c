scenario: storm-locks
shows: Random faults while clients queue for a lock. No old holder changes the data, and the lock is never stuck.
tags: [chaos testing, lock, fencing, session]
system: zab
knobs: {fsync: 5ms}
workload: {kind: lock, clients: 5, keys: 1, every: 50ms, timeout: 3s}
storm: {budget: {down: all, power-loss: all, loss: 40%, delay: 300ms}, roles: [leader], faults: 1-30, for: 100ms-4s}
checks: [one-writer, same-state, acknowledged-writes, catch-up, progress]
run: 20s
settle: 15s
expect: ok
