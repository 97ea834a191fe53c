scenario: missed-ballot
shows: An acceptor misses phase 1 of a new ballot, but votes in it. From then on it refuses the old leader.
tags: [leader election, network partition]
system: paxos
workload: {kind: register, clients: 4, keys: 2, every: 50ms}
faults:
  - "at 0s for 1500ms: cut n2 n3 n4 n5 -> n2 n3 n4 n5"
  - "at 2s for 2500ms: cut n1 <-> n2 n4 n5 and request abort Prepare n3 and request abort Heartbeat n3 n5"
  - "at 2s for 2500ms: request abort Accept n5 and lookup-failure n5 -> n2 n3 n4"
  - "at 4500ms for 2s: crash n2 n4"
run: 7s
settle: 3s
expect: ok
