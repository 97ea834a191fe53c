scenario: rivals
shows: One server has the newer term, and the other the newer state. They still elect a master.
tags: [leader election, search index]
system: search
workload: {kind: set, clients: 3, keys: 5, every: 100ms}
faults:
  - "at 0s for 4s: request abort Publish n2"
  - "at 2s for 2s: isolate n1"
  - "at 4s: crash n3"
checks: [acknowledged-writes, progress]
objectives: [failed < 50% during 7s-9s]
run: 9s
settle: 2s
expect: ok
