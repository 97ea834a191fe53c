scenario: sloppy-alone
shows: Four of five servers are down. Even a sloppy quorum needs W different servers, so no write succeeds meanwhile.
tags: [sloppy quorum, durability, availability]
system: quorum
knobs: {sloppy: true, w: 3, r: 1}
workload: {kind: register, clients: 5, keys: 20, every: 50ms, reads: 0}
faults:
  - "at 1s for 2s: kill n2 n3 n4 n5"
checks: [write-quorum, convergence, progress]
run: 4s
settle: 4s
expect: ok
