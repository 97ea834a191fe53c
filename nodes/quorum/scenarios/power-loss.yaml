scenario: power-loss
shows: Disks are slow, and all servers lose power again and again. Every acknowledged write survives.
tags: [power loss, durability, fsync]
system: quorum
knobs: {fsync: 200ms, timeout: 900ms}
workload: {kind: register, clients: 10, keys: 2, every: 20ms, reads: 0.8, timeout: 500ms}
faults:
  - "at 0s: delay 30ms n1 n2 -> rest"
  - "every 700ms until 19s: power-loss all for 50ms"
checks: [reads-last-write, write-quorum, progress]
run: 20s
settle: 3s
expect: ok
