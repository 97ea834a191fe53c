scenario: cloudflare-2020
shows: "Cloudflare, 2020: a broken switch drops all messages to one server. That server deposes every leader, for six minutes."
tags: [published outage, partial partition, PreVote, CheckQuorum, leader election, availability]
system: raft
nodes: 3
knobs: {pre-vote: false, check-quorum: false}
workload: {kind: register, clients: 3, keys: 3, every: 500ms}
faults:
  - "at 10s for 6m: cut rest -> random 1 of followers"
run: 370s
settle: 5s
expect: ok
published:
  incident: Cloudflare has no stable leader
  year: 2020
  source: https://blog.cloudflare.com/a-byzantine-failure-in-the-real-world/
  kind: told
  fitted: >-
    The fault itself. In the report, one server and the leader cannot reach each other. In the model, the third server then takes over within seconds.
    So here, the switch drops more: one server can send, but not receive.
  cure: raft/cloudflare-2020-cure
  numbers:
    - {means: time in which nobody could write, of: all-outages, value: 6m, band: 5m-7m}
