name: replication
title: Replication
text: |
  Copies let data survive a machine. In primary-backup replication, one server orders all writes, and ships its log to the replicas.
  With asynchronous replication, it acknowledges a write before a replica has it, so a failover can lose that write. With
  synchronous replication it waits. A deposed primary must be fenced, or two primaries accept writes: a split brain.
paper: Alsberg and Day, "A Principle for Resilient Sharing of Distributed Resources", 1976.
lessons:
  - {run: replica/failover, about: "With asynchronous replication, a failover loses acknowledged writes."}
  - {run: replica/split-brain, about: "Without fencing, a failover leaves two primaries: a split brain."}
  - {run: bank/lost-site, about: "Distance decides what synchronous replication to a standby site costs."}
  - {run: region/region-lost, about: "Disaster recovery has a recovery time (RTO) and a recovery point (RPO)."}
  - {run: training/crashes, about: "The interval between checkpoints trades lost work against the time to save."}
  - {run: files/repair-storm, about: "Re-replication after a failed disk can overload the healthy ones."}
watch:
  title: a write with semi-synchronous replication
  text: n1 is the primary. The replicas n2 and n3 have each asked it for the next entries of its log, and wait.
  follows: write
  hide: [Ping, Ping reply, Renew, Renew reply, Probe, Probe reply]
  scenario: |
    scenario: replication-watch
    system: replica
    nodes: 3
    knobs: {ack: semisync}
    workload: {kind: register, clients: 1, keys: 1, every: 400ms}
    run: 3s
    settle: 0s
  says:
    Write: The client sends its write to the primary, which appends it to its log on the disk.
    Fetch reply: The primary sends the replicas what is new. First that is the entry, and later that it is committed.
    Fetch: A replica has all that on its disk. Its request for more is also its acknowledgement.
    Write reply: One replica has acknowledged, so the write survives the loss of any one machine. The primary answers.
  end: The write has waited for two round trips and two disks.
break:
  goal: cause a stale read in one move
  text: Replication is asynchronous, and any server answers reads. A replica usually has a write a few milliseconds after the primary.
  hide: [Ping, Ping reply, Renew, Renew reply, Probe, Probe reply]
  scenario: |
    scenario: replication-break
    system: replica
    nodes: 2
    knobs: {ack: async, reads: any, failover: manual, fencing: none, retry: 2s}
    workload: {kind: register, clients: 1, keys: 1, every: 60ms}
    checks: [linearizable]
    seed: 2
    run: 150ms
    settle: 0s
  check: linearizable
  moves: 1
  hint: Run to the end once, and see which server answers the read after a write. Which message brings it the new value?
  why: The replication lag was longer than the client's pause. Nothing had to fail for that.
fix:
  goal: lose no acknowledged write in a failover
  text: |
    The primary is cut off from its replicas and monitors, but clients still reach it. No acknowledged write may be lost, no read
    may be stale, and the new primary must accept writes before the old one returns.
  budget: 2
  scenario: |
    scenario: replication-fix
    system: replica
    nodes: 3
    knobs: {ack: async, fencing: none, down-after: 500ms, lease: 500ms}
    workload: {kind: register, clients: 6, keys: 2, every: 150ms, reads: 0.8}
    faults: ["at 1s for 5s: cut n1 <-> n2 n3 monitors"]
    objectives: [failed < 20% during 4s-5s]
    checks: [acknowledged-writes, linearizable, objectives]
    run: 6s
    settle: 1s
  choices:
    - name: a write waits for
      options:
        - {label: no replica, knobs: {ack: async}}
        - {label: one replica, cost: 1, knobs: {ack: semisync}}
        - {label: all replicas, cost: 2, knobs: {ack: sync}}
    - name: fencing
      options:
        - {label: none, knobs: {fencing: none}}
        - {label: a lease, cost: 1, knobs: {fencing: lease}}
    - name: monitors
      options:
        - {label: "3", knobs: {monitors: 3}}
        - {label: "5", cost: 1, knobs: {monitors: 5}}
  why: One replica has every acknowledged write, and the lease stops the old primary before the new one begins.
price:
  title: what a durable write costs
  text: Clients only write, and the primary crashes. Its replicas are 10 ms away.
  scenario: |
    scenario: replication-price
    system: replica
    nodes: 3
    workload: {kind: register, clients: 4, keys: 100, every: 30ms, reads: 0}
    faults: ["at 0s: delay 10ms all <-> all", "at 5s for 10ms: cut n1 -> n2 n3", "at 5010ms: crash n1"]
    run: 8s
    settle: 500ms
  columns:
    - {label: asynchronous, knobs: {ack: async}}
    - {label: semi-synchronous, knobs: {ack: semisync}}
  rows:
    - {label: acknowledged writes that are lost, measure: lost-writes}
    - {label: median time of a write, measure: write-p50}
