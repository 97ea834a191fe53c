scenario: storm-policies
shows: Random faults hit an application that uses every policy and every kind of store. It recovers.
tags: [chaos testing, storm, multi-tier application]
users: {web.page: 40/s, web.buy: 20/s}
defaults: {replicas: 3, balance: round-robin, timeout: 300ms, tries: 3, budget: 20%, probe: 300ms, outlier: 3, eject-for: 1s}
services:
  web: {timeout: 1s, page: [2ms, catalog.list and ads.pick else skip], buy: [once, 2ms, orders.create]}
  catalog: {balance: shard, list: [exponential 5ms, products.read]}
  ads: {hedge: 30ms, balance: random, breaker: 50%, pick: [lognormal 8ms 1]}
  orders: {concurrency: 4, queue: 10, balance: least-connections, deadline: 800ms, create: [once, exponential 8ms, stock.take, every audit.log, async mail.send]}
  audit: {replicas: 2, balance: round-robin, log: [1ms]}
  mail: {limit: 15/s, send: [wait 20ms]}
  products: {is: cache, of: rows, ttl: 2s}
  rows: {is: database}
  stock: {is: raft, replicas: 3}
storm:
  budget: {down: all, power-loss: all, loss: 40%, delay: 300ms, bandwidth: 16KB/s, slow: 100x, clock-drift: 50000ppm, clock-jump: 5s, disk: all}
  faults: 1-12
  for: 200ms-4s
run: 12s
settle: 6s
