scenario: storm
shows: Random faults in every tier. No acknowledged write is lost, and staleness stays bounded.
system: tiers
workload: {kind: register, clients: 5, keys: 30, rate: 40, reads: 0.7, zipf: 0.8, timeout: 3s}
faults:
  - "every 2500ms until 18s: pick (crash random 1 of apps for 1500ms) or (crash random 1 of caches for 1s) or (crash primary for 1s) or (crash balancer for 500ms) or (power-loss all for 300ms) or (isolate primary for 2s) or (pause random 1 for 2s) or (slow 20x random 1 of apps for 2s)"
  - "at 1s for 4s every 5s until 18s: pick loss 20% all or duplicate 30% all or jitter 30ms all or (partition apps | caches) or (cut random 1 of apps -> random 1 of caches) or (cut random 1 of apps <-> primary) or (cut primary <-> replicas)"
  - "at 2s for 3s every 4s until 18s: pick disk slow 30x primary or disk sync-error 10% primary or disk torn-write 50% replicas or clock jump -3s random 2"
checks: [end-to-end-durability, bounded-staleness, one-primary-per-epoch, same-history, same-state, persistence, acknowledged-writes, fenced, convergence, progress]
run: 20s
settle: 8s
