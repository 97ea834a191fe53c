scenario: storm
shows: Random crashes, partitions and bad disks. Staleness stays bounded, and no acknowledged write is lost.
tags: [chaos testing, stale read, durability]
system: cache
knobs: {ttl: 3s, lease-time: 300ms, eject-for: 2s}
workload: {kind: register, clients: 5, keys: 40, every: 50ms, reads: 0.8}
faults:
  - "every 2500ms until 18s: pick (crash random 1 for 1500ms) or (power-loss all for 300ms) or (crash db for 1s) or (cut random 1 for 2s) or (cut db for 2s) or (pause random 1 for 2s) or (pause db for 1s)"
  - "at 1s for 4s every 5s until 18s: pick loss 20% all or corrupt 10% all or delay 20ms random 1 or jitter 30ms all or (cut random 1 of clients -> random 1) or (cut random 1 -> random 1 of clients) or (cut random 1 of clients <-> db)"
  - "at 2s for 3s every 4s until 18s: pick disk slow 30x db or disk sync-error 10% db or disk write-error 10% db or (disk torn-write 50% db and after 1s power-loss db for 300ms) or disk full db or clock drift +50000ppm random 2"
checks: [bounded-staleness, acknowledged-writes, progress]
run: 20s
settle: 5s
