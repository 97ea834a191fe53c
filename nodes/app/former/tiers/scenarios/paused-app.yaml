scenario: paused-app
shows: A paused server resumes and runs writes that timed out. None runs twice.
system: tiers
knobs: {balance: round-robin, max-age: 200ms}
workload: {kind: register, clients: 8, keys: 20, rate: 100, reads: 0.6, timeout: 3s}
faults:
  - at 2s for 2s every 4s until 11s: pause random 1 of apps
objectives: [failed < 8% during faults, failed < 1% during calm]
checks: [end-to-end-durability, bounded-staleness, one-primary-per-epoch, same-history, same-state, persistence, acknowledged-writes, fenced, convergence, progress]
run: 12s
settle: 4s
