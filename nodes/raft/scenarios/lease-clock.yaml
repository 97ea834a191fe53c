scenario: lease-clock
shows: A leader is cut off, and its wall clock jumps back. The lease ends in time, because it is measured with the monotonic clock.
tags: [lease, stale read, clock skew]
system: raft
nodes: 3
knobs: {reads: lease, lease: 270ms, election-min: 300ms, election-max: 400ms, retry: 100ms}
workload: {kind: register, clients: 9, keys: 1, every: 30ms, reads: 0.9, timeout: 300ms}
faults:
  - "at 1500ms for 2s: cut leader <-> followers and clock jump -5s leader"
run: 4s
settle: 3s
expect: ok
