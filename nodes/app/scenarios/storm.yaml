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
    lifetime: 2s
    read: [app.read and ads.pick else skip]
    write: [once, app.write]
  app:
    replicas: 3
    concurrency: 16
    queue: 50
    timeout: 1200ms
    tries: 1
    read: [exponential 4ms, cache.read]
    write: [once, exponential 4ms, cache.write]
  ads: # pages do without it, so its strict limits leave the data flowing
    replicas: 2
    balance: hash
    concurrency: 1
    queue: 1
    timeout: 100ms
    tries: 1
    breaker: 4 in a row
    breaker-sleep: 300ms
    drain: 300ms
    tls: true
    pick: [exponential 20ms]
  cache: {is: cache, of: db, replicas: 2, timeout: 1100ms, ttl: 2s, lease-time: 1s, store-timeout: 1s, cache-timeout: 50ms, eject-for: 1s}
  db: {is: database, timeout: 1s, ack: semisync, retry: 250ms, ping: 150ms, down-after: 600ms}
faults:
  - "at 1s for 500ms: terminate ads-1"
  - "at 3s for 2500ms: crash certificates"
storm:
  dense: true
  budget: {down: all, power-loss: all, loss: 40%, delay: 300ms, bandwidth: 16KB/s, slow: 30x, clock-drift: 50000ppm, clock-jump: 5s, disk: all}
  for: 100ms-2s
checks: [end-to-end-durability, bounded-staleness, at-most-once, counts, in-rotation, bounded-load, queue-limit, one-probe, zero-trust,
  one-primary-per-epoch, same-history, same-state, persistence, acknowledged-writes, fenced, convergence, progress]
run: 6s
settle: 5s
