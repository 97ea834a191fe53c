scenario: storm-lease
shows: Random crashes and broken links. No server forgets a lease when it restarts, so no read is stale.
tags: [chaos testing, lease, stale read]
system: raft
nodes: 3
knobs: {reads: lease, lease: 3900ms, election-min: 4s, election-max: 8s, heartbeat: 200ms, retry: 200ms}
workload: {kind: register, clients: 6, keys: 1, every: 40ms, reads: 0.998}
faults:
  - "at 12s every 16s until 90s: cut leader -> random 1 of followers for 10s and after 4500ms isolate leader for 5s"
storm:
  budget: {down: 1}
  families: [crash]
  roles: [followers]
  faults: 3-10
  for: 50ms-800ms
run: 92s
settle: 15s
expect: ok
