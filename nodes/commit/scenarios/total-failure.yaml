scenario: total-failure
shows: All servers crash, and half of them return early. Even with three phases they must wait, because the others may have decided.
tags: [three-phase commit, termination protocol, blocking, crash recovery]
system: commit
knobs: {phases: 3, fsync: 10ms}
workload: {kind: transactions, clients: 10, keys: 60, every: 30ms, timeout: 500ms}
faults:
  - "at 1s for 2s: crash n1 n2"
  - "at 2500ms for 5s: crash n3 n4"
run: 8s
settle: 3s
expect: ok
