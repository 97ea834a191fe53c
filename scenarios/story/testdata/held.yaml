scenario: held
system: quorum
nodes: 3
knobs: {r: 1, w: 2, repair: 0s, handoff: 0s, read-repair: false}
workload: {kind: register, clients: 1, keys: 1, every: 200ms}
checks: [reads-last-write]
run: 600ms
settle: 0s
faults:
  - "at 126317us: hold message 18"
  - "at 150ms: cut c1 <-> n1 n2"
