name: transactions
title: Transactions and isolation
text: |
  A transaction is atomic if all of its writes take effect, or none. It is serializable if the result is that of some order of whole
  transactions, and strictly serializable if that order keeps real time. Two-phase commit makes several databases decide alike. Its
  participants hold their locks until they hear the decision, so it blocks. Sagas and outboxes avoid that, and give up isolation.
paper: Gray, "Notes on Data Base Operating Systems", 1978.
lessons:
  - {run: commit/split-decision, about: "In a partition, two-phase commit blocks, and three-phase commit can disagree."}
  - {run: txn/clock-too-far, about: "With clock skew, a database stays serializable, but not strictly serializable."}
  - {run: saga/last-tickets, about: "A saga undoes its steps by compensation, and has no isolation."}
  - {run: outbox/crashes, about: "A transactional outbox replaces the dual write to a database and a queue."}
  - {run: schema/calm, about: "Schema evolution needs backward and forward compatibility."}
watch:
  title: two-phase commit
  text: The keys of a transaction are on several databases. The one that gets it is the coordinator.
  follows: txn
  after: 8ms
  scenario: &commit |
    scenario: transactions-break
    system: commit
    nodes: 2
    knobs: {patience: 100ms, timeout: 150ms}
    mutant: aborts-alone
    workload: {clients: 1, keys: 4, every: 300ms, reads: 0}
    checks: [atomic]
    run: 760ms
    settle: 300ms
  says:
    Transact: The client sends the whole transaction to its coordinator.
    Execute: The coordinator passes on the steps whose keys are on the other database, which locks them.
    Prepare: Phase one begins. The coordinator asks for a vote.
    Prepare reply: The participant has its changes on the disk, and votes yes. Now it must be able to commit, even after a crash.
    Decide: The decision is on the coordinator's disk. Phase two tells the participant, which then releases its locks.
  end: Between its vote and the decision, a participant can neither commit nor abort.
break:
  goal: commit half of a transaction in two moves
  text: These participants are impatient. If they hear no decision within 100 ms of their vote, they abort.
  scenario: *commit
  check: atomic
  moves: 2
  hint: Wait until a participant has voted yes.
  why: After a yes, the coordinator may have committed. That is why a participant must wait, for as long as it takes.
fix:
  goal: read fresh data although clocks differ
  text: |
    This database orders transactions by the clocks of its servers, and some clocks are 200 ms behind. A transaction must see all
    that was written to its keys before it began. Half of the transactions must take less than 100 ms.
  budget: 2
  scenario: |
    scenario: transactions-fix
    system: txn
    nodes: 3
    knobs: {max-offset: 10ms}
    workload: {kind: transactions, clients: 3, keys: 3, every: 150ms, reads: 0.7}
    faults: ["at 1s: clock jump -200ms n2"]
    objectives: [med < 100ms]
    checks: [linearizable-keys, isolated, objectives]
    run: 4s
    settle: 0s
  choices:
    - name: uncertainty interval
      options:
        - {label: 10 ms, knobs: {max-offset: 10ms}}
        - {label: 100 ms, cost: 1, knobs: {max-offset: 100ms}}
        - {label: 250 ms, cost: 2, knobs: {max-offset: 250ms}}
        - {label: 1 s, cost: 3, knobs: {max-offset: 1s}}
    - name: commit wait
      options:
        - {label: "no", knobs: {commit-wait: false}}
        - {label: "yes", knobs: {commit-wait: true}}
  why: A read starts again if it meets a value that may be older than itself. For that, the interval must cover the skew.
price:
  title: what strict serializability costs
  text: |
    Spanner keeps real time across all keys by commit wait: it answers when every clock has passed the commit. So each transaction
    waits for the uncertainty of the clocks.
  scenario: |
    scenario: transactions-price
    system: txn
    nodes: 3
    workload: {kind: transactions, clients: 3, keys: 30, every: 100ms, reads: 0.3}
    run: 4s
    settle: 0s
  columns:
    - {label: serializable, knobs: {commit-wait: false, max-offset: 250ms}}
    - {label: "strict, 250 ms", knobs: {commit-wait: true, max-offset: 250ms}}
    - {label: "strict, 25 ms", knobs: {commit-wait: true, max-offset: 25ms}}
  rows:
    - {label: median time of a transaction, measure: txn-p50}
