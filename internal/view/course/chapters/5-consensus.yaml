name: consensus
title: Consensus
text: |
  Consensus lets servers agree on a log although a minority fails. In Paxos and Raft, a leader wins a ballot, or term, with the votes
  of a majority. A value is chosen when a majority has accepted it, and every later leader learns it from one of them. Safety never
  depends on time. Progress does: no protocol can guarantee it in an asynchronous network (FLP).
paper: Lamport, "Paxos Made Simple", 2001.
lessons:
  - {run: raft/calm, about: "In Raft, leader election needs a majority of the servers."}
  - {run: raft/leader-crash, about: "After a crash of Raft's leader, clients wait for the election timeout."}
  - {run: raft/split-vote, about: "Random election timeouts end a split vote."}
  - {run: paxos/duel, about: "In Paxos, two proposers can overtake each other for ever: a livelock."}
  - {run: raft/lease, about: "A leader's lease saves a round trip, and is safe only with bounded clock drift."}
  - {run: zab/paused-holder, about: "A distributed lock needs a fencing token, because its holder can pause."}
  - {run: edge/replaced, about: "A failure detector cannot tell a crash from a partition."}
  - {run: chain/double-spend, about: "Nakamoto consensus makes a double spend unlikely, but never impossible."}
watch:
  title: Multi-Paxos chooses a value
  text: The leader has finished phase 1 for all slots of the log. So each write needs only phase 2.
  follows: write
  scenario: |
    scenario: consensus-watch
    system: paxos
    nodes: 3
    knobs: {patience: 2s, heartbeat: 900ms}
    workload: {kind: register, clients: 1, keys: 1, every: 400ms}
    run: 8s
    settle: 0s
  says:
    Request: The client sends its write to the leader, which picks the next slot of the log.
    Accept: This is phase 2a. The leader asks the acceptors to accept the value for this slot, in its ballot.
    Accept reply: This is phase 2b. The acceptor has promised no higher ballot, so it stores its vote and confirms.
    Request reply: A majority has accepted, so the value is chosen.
  end: One round trip to a majority has chosen the value. No later leader can choose another one for this slot.
break:
  goal: get two values chosen for one slot in three moves
  text: |
    This Paxos has a bug. In phase 1, a new leader learns what the acceptors have voted for, and ignores it. A server that misses
    its heartbeats tries to become the leader.
  scenario: |
    scenario: consensus-break
    system: paxos
    nodes: 3
    knobs: {patience: 160ms, heartbeat: 150ms, retry: 2s}
    mutant: ignores-votes
    workload: {kind: register, clients: 1, keys: 1, every: 300ms, reads: 0}
    checks: [one-value-per-slot]
    run: 1s
    settle: 300ms
  check: one-value-per-slot
  moves: 3
  hint: Let a value be chosen without one of the followers. Then keep the next heartbeats from both followers.
  why: Any two majorities share an acceptor. That protects a chosen value only if the new leader proposes what it has voted for.
fix:
  goal: fail over quickly, without a stale read
  text: |
    The leader of five Raft servers is cut off, and its clock then runs at half speed. No read may be stale, and clients must be
    served again within a second.
  budget: 3
  scenario: |
    scenario: consensus-fix
    system: raft
    nodes: 5
    knobs: {reads: local, retry: 50ms}
    workload: {kind: register, clients: 8, keys: 1, every: 150ms, reads: 0.9, timeout: 250ms}
    faults: ["at 3s for 3s: clock drift -500000ppm leader and cut leader <-> followers"]
    objectives: [failed < 50% during 3800ms-4s]
    checks: [linearizable, objectives]
    run: 6s
    settle: 0s
  choices:
    - name: reads
      options:
        - {label: local, knobs: {reads: local}}
        - {label: with a lease, cost: 1, knobs: {reads: lease}}
        - {label: ask a majority, cost: 2, knobs: {reads: quorum}}
        - {label: through the log, cost: 3, knobs: {reads: log}}
    - name: election timeout
      options:
        - {label: 1 to 2 s, knobs: {election-min: 1s, election-max: 2s, lease: 900ms}}
        - {label: 300 to 600 ms, cost: 1, knobs: {election-min: 300ms, election-max: 600ms, lease: 290ms}}
  why: Asking a majority needs no clock. Timeouts only decide how soon a new leader takes over.
price:
  title: what agreement costs
  text: Five servers are 10 ms apart. Each write needs a majority. A read can trust a lease, ask a majority, or go through the log.
  scenario: |
    scenario: consensus-price
    system: raft
    nodes: 5
    workload: {kind: register, clients: 4, keys: 2, every: 50ms, reads: 0.9}
    faults: ["at 0s: delay 10ms all <-> all"]
    run: 6s
    settle: 0s
  columns:
    - {label: a lease, knobs: {reads: lease}}
    - {label: a majority, knobs: {reads: quorum}}
    - {label: the log, knobs: {reads: log}}
  rows:
    - {label: median time of a read, measure: read-p50}
    - {label: median time of a write, measure: write-p50}
    - {label: messages per request, measure: messages-per-operation}
    - {label: disk syncs per request, measure: fsyncs-per-operation}
