scenario: storm
shows: Random faults in every tier. No acknowledged write is lost, and staleness stays bounded.
tags: [chaos testing, durability, stale read, multi-tier application]
users: {lb.read: 28/s, lb.write: 12/s}
workload: {kind: register, clients: 5, keys: 30, reads: 0.7, zipf: 0.8, timeout: 3s}
defaults: {tries: 3, probe: 500ms, outlier: 5, eject-for: 1s, balance: least-connections}
services:
  lb:
    timeout: 1300ms
    outlier: 0
    read: [app.read]
    write: [once, app.write]
  app:
    replicas: 3
    concurrency: 16
    queue: 50
    timeout: 1200ms
    tries: 1
    read: [exponential 4ms, cache.read]
    write: [once, exponential 4ms, cache.write]
  cache: {is: cache, of: db, replicas: 2, timeout: 1100ms, ttl: 2s, lease-time: 1s, store-timeout: 1s, cache-timeout: 50ms, eject-for: 1s}
  db: {is: database, timeout: 1s, ack: semisync, retry: 250ms, ping: 150ms, down-after: 600ms}
faults:
  - "every 2500ms until 18s: pick (crash random 1 of app for 1500ms) or (crash random 1 of cache for 1s) or (crash db-primary for 1s) or (crash lb for 500ms) or (power-loss all for 300ms) or (isolate db-primary for 2s) or (pause random 1 for 2s) or (slow 20x random 1 of app for 2s)"
  - "at 1s for 4s every 5s until 18s: pick loss 20% all or delay 20ms random 2 or jitter 30ms all or (partition app | cache) or (cut random 1 of app -> random 1 of cache) or (cut random 1 of app <-> db-primary) or (cut db-primary <-> db-replicas)"
  - "at 2s for 3s every 4s until 18s: pick disk slow 30x db-primary or disk sync-error 10% db-primary or (disk torn-write 50% db-replicas and after 1s power-loss db-replicas for 300ms) or clock jump -3s random 2 of active"
checks: [end-to-end-durability, bounded-staleness, at-most-once, counts, one-primary-per-epoch, same-history, same-state, persistence, acknowledged-writes, fenced, convergence, progress]
run: 20s
settle: 8s
