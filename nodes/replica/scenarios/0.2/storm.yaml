scenario: storm
shows: Random crashes, partitions, bad disks and wrong clocks. Every guarantee holds, and the cluster recovers.
tags: [chaos testing, linearizability, durability]
system: replica
nodes: 5
knobs: {k: 2, log-keep: 60}
workload: {kind: register, clients: 5, keys: 3, every: 50ms}
faults:
  - "every 2500ms until 20s: pick (crash random 1 for 1500ms) or (crash primary for 1s) or (power-loss all for 300ms) or (cut primary <-> monitors for 2s) or (partition majority | minority for 3s) or (pause primary for 2s) or (isolate primary for 2s)"
  - "at 1s for 4s every 5s until 20s: pick jitter 30ms all or (cut random 1 -> random 1 of active and cut random 1 -> random 2 of active) or bridge random 1 or (crash random 1 of monitors for 2s) or (cut random 1 of monitors)"
  - "at 2s for 3s every 4s until 20s: pick disk slow 30x random 2 of active or disk sync-error 10% random 1 of active or disk write-error 10% random 1 of active or (disk torn-write 50% all and after 1s power-loss all for 300ms) or disk full random 1 of active or clock drift +50000ppm random 2 or clock jump -3s random 2 of active"
run: 20s
settle: 8s
expect: ok
