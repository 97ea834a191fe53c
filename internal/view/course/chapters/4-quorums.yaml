name: quorums
title: Quorums
text: |
  Without a leader, a write goes to all N replicas, and waits for W of them. A read waits for R, and takes the newest value. If
  R + W > N, each read quorum overlaps each write quorum, so a read sees the last acknowledged write. Read repair, hinted handoff and
  anti-entropy bring the other replicas up to date. A deletion must leave a tombstone, or they bring the value back.
paper: Gifford, "Weighted Voting for Replicated Data", 1979.
lessons:
  - {run: quorum/deleted-row, about: "In a quorum store, a deleted row returns if its tombstone expires too early."}
  - {run: raft/quorum-loss, about: "A leader that has lost its quorum must step down, or nobody can replace it."}
watch:
  title: a write with N=3 and W=2
  text: Any server can coordinate a request. Each of the three has a replica of the key.
  follows: write
  after: 5ms
  scenario: |
    scenario: quorums-watch
    system: quorum
    nodes: 3
    knobs: {repair: 0s}
    workload: {kind: register, clients: 1, keys: 1, every: 400ms}
    run: 3s
    settle: 0s
  says:
    Put: The client sends its write to any server, the coordinator.
    Write: The coordinator stores the value, and sends it to the other replicas.
    Write reply: A replica has the value on its disk.
    Put reply: Two replicas have the value. That is the write quorum, so the coordinator does not wait for the third.
  end: The slowest replica does not matter, and neither does a dead one.
break:
  goal: cause a stale read in three moves
  text: |
    Here N=3, W=2 and R=1. So R + W is not above N, and a read quorum can miss a write quorum. A client that gets no answer
    asks the next server.
  scenario: |
    scenario: quorums-break
    system: quorum
    nodes: 3
    knobs: {r: 1, w: 2, repair: 0s, handoff: 0s, read-repair: false}
    workload: {kind: register, clients: 1, keys: 1, every: 200ms}
    checks: [reads-last-write]
    seed: 2
    run: 600ms
    settle: 0s
  check: reads-last-write
  moves: 3
  hint: Keep a write from one replica. Then keep the next read from its coordinator.
  why: The write reached two replicas, and the read heard only from the third. With R=2, it would have met the value.
fix:
  goal: choose quorums that survive two failures
  text: |
    Each key has five replicas. The network splits twice, and later two servers crash. No read may be stale, and the three
    other servers must go on with reads and writes.
  budget: 6
  scenario: |
    scenario: quorums-fix
    system: quorum
    nodes: 5
    knobs: {n: 5, r: 1, w: 1, repair: 0s, handoff: 0s, read-repair: false, timeout: 100ms}
    workload: {kind: register, clients: 6, keys: 4, every: 30ms}
    faults:
      - at 0s for 1500ms: cut n1 n2 <-> n3 n4 n5
      - at 1500ms for 1500ms: cut n1 n2 n3 <-> n4 n5
      - at 3s for 3s: crash n1 n2
    objectives: [failed < 60% for read during 4s-6s, failed < 60% for write during 4s-6s]
    checks: [reads-last-write, objectives]
    run: 6s
    settle: 0s
  choices:
    - name: R
      options:
        - {label: "1", cost: 1, knobs: {r: 1}}
        - {label: "2", cost: 2, knobs: {r: 2}}
        - {label: "3", cost: 3, knobs: {r: 3}}
        - {label: "4", cost: 4, knobs: {r: 4}}
        - {label: "5", cost: 5, knobs: {r: 5}}
    - name: W
      options:
        - {label: "1", cost: 1, knobs: {w: 1}}
        - {label: "2", cost: 2, knobs: {w: 2}}
        - {label: "3", cost: 3, knobs: {w: 3}}
        - {label: "4", cost: 4, knobs: {w: 4}}
        - {label: "5", cost: 5, knobs: {w: 5}}
  why: Two majorities overlap, and three servers are enough for each.
price:
  title: what overlapping quorums cost
  text: Each key has three replicas. A message between them takes up to 20 ms.
  scenario: |
    scenario: quorums-price
    system: quorum
    nodes: 3
    workload: {kind: register, clients: 6, keys: 2, every: 30ms}
    faults: ["at 0s: jitter 20ms all <-> all"]
    checks: [write-quorum]
    run: 3s
    settle: 0s
  columns:
    - {label: R=1 W=1, knobs: {r: 1, w: 1}}
    - {label: R=2 W=2, knobs: {r: 2, w: 2}}
  rows:
    - {label: stale reads, measure: stale-reads}
    - {label: median time of a read, measure: read-p50}
    - {label: median time of a write, measure: write-p50}
