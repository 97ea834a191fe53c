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
storm:
  dense: true
  budget: {down: all, power-loss: all, loss: 40%, delay: 300ms, bandwidth: 16KB/s, slow: 30x, clock-drift: 50000ppm, clock-jump: 5s, disk: all}
  for: 100ms-2s
checks: [end-to-end-durability, bounded-staleness, at-most-once, counts, one-primary-per-epoch, same-history, same-state, persistence, acknowledged-writes, fenced, convergence, progress]
run: 6s
settle: 5s
