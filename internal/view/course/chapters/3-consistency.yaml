name: consistency
title: Consistency models and CAP
text: |
  A consistency model says which results reads may return. Linearizability behaves like one copy. Sequential and causal consistency
  keep less of the order, session guarantees keep only what one client has seen, and eventual consistency only promises that copies
  converge. The CAP theorem says that during a partition, a system cannot be both linearizable and available on each side.
paper: Gilbert and Lynch, "Brewer's Conjecture and the Feasibility of Consistent, Available, Partition-Tolerant Web Services", 2002.
ladder: true
lessons:
  - {run: replica/own-post, about: "Read your writes is a session guarantee, which a lagging replica breaks."}
  - {run: raft/minority-leader, about: "Linearizability forbids stale reads, so a leader that is cut off must refuse."}
  - {run: search/stale-search, about: "In a partition, CAP leaves the choice between availability and consistency."}
watch:
  title: a read that is linearizable
  text: Three servers run Raft. The leader has the newest value, but it may have been replaced without knowing it.
  follows: read
  from: 3s
  scenario: |
    scenario: consistency-watch
    system: raft
    nodes: 3
    knobs: {reads: quorum, heartbeat: 500ms}
    workload: {kind: register, clients: 1, keys: 1, every: 400ms}
    run: 6s
    settle: 0s
  says:
    read: The client asks the leader.
    Heartbeat: The leader does not answer yet. It asks the followers whether it still leads, and they confirm.
    read reply: No newer leader can have existed when the read began, so the value is the newest.
  end: A linearizable read needs other servers. If the leader cannot reach them, it cannot answer.
break:
  goal: make a client go back in time
  text: |
    Any server answers reads. Monotonic reads is the guarantee that a client never reads an older value than before. A stale read
    alone does not break it.
  hide: [Ping, Ping reply, Renew, Renew reply, Probe, Probe reply]
  scenario: |
    scenario: consistency-break
    system: replica
    nodes: 3
    knobs: {ack: async, reads: any, failover: manual, fencing: none, retry: 2s}
    workload: {kind: register, clients: 1, keys: 1, every: 60ms, reads: 0.7}
    checks: [monotonic-reads]
    seed: 113
    run: 220ms
    settle: 0s
  check: monotonic-reads
  moves: 1
  hint: Find two reads in a row at different servers. Keep the new value from the second server only.
  why: Each server moved only forward. The client went back in time by changing servers, which a session token would prevent.
fix:
  goal: keep reads fast, and let clients see their own writes
  text: |
    Servers and clients are on three sites, 60 ms apart. Each client must see its own writes, and never go back in time. Half of
    the reads must take less than 20 ms.
  budget: 1
  scenario: |
    scenario: consistency-fix
    system: replica
    nodes: 3
    knobs: {ack: async, sites: 3, reads: nearest}
    workload: {kind: register, clients: 6, keys: 2, every: 80ms, reads: 0.85}
    faults: ["at 1s for 2s: delay 100ms n1 -> n2 n3"]
    objectives: [med < 20ms for read]
    checks: [read-your-writes, monotonic-reads, objectives]
    run: 4s
    settle: 0s
  choices:
    - name: reads go to
      options:
        - {label: the nearest server, knobs: {reads: nearest}}
        - {label: any server, knobs: {reads: any}}
        - {label: the primary, cost: 1, knobs: {reads: primary}}
    - name: a write waits for
      options:
        - {label: no replica, knobs: {ack: async}}
        - {label: one replica, cost: 1, knobs: {ack: semisync}}
    - name: session token
      options:
        - {label: none, knobs: {token: "off"}}
        - {label: the replica waits, cost: 1, knobs: {token: wait}}
  why: Only a client that has just written waits for the replica. Session guarantees are cheaper than linearizability.
price:
  title: what linearizability costs
  text: Five servers run Raft, and a partition cuts two of them off, with their clients. Clients mostly read.
  scenario: |
    scenario: consistency-price
    system: raft
    nodes: 5
    workload: {kind: register, clients: 10, keys: 2, every: 100ms, reads: 0.97, timeout: 300ms}
    faults: ["at 3s for 4s: partition n1 n2 c1 c2 c3 c4 c5 | rest"]
    checks: [state-machine-safety]
    run: 7s
    settle: 0s
  columns:
    - {label: local reads, knobs: {reads: local}}
    - {label: linearizable, knobs: {reads: quorum}}
  rows:
    - {label: stale reads, measure: stale-reads}
    - {label: requests that succeed, measure: available}
    - {label: median time of a read, measure: read-p50}
