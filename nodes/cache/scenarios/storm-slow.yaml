scenario: storm-slow
shows: Random delays and slow machines, but nothing is lost. No read is stale, and even write-behind keeps every write.
tags: [chaos testing, stale read, write-behind]
system: cache
knobs: {max-age: 10ms, eject-after: 1000, cache-timeout: 2s, store-timeout: 2s}
workload: {kind: register, clients: 6, keys: 4, every: 30ms, timeout: 5s}
storm:
  dense: true
  budget: {delay: 100ms, slow: 10x}
  families: [link, slow]
  for: 100ms-2s
checks: [bounded-staleness, acknowledged-writes, progress]
run: 5s
settle: 3s
