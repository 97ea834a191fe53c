name: caches
title: Caches and sharding
text: |
  A cache is a copy that nobody keeps in step. With cache-aside, a reader fills it after a miss, and a writer invalidates it. The two
  can race, and a hot key that expires causes a stampede. Sharding divides keys among servers. With consistent hashing, a change of
  the servers moves only the keys of one of them.
paper: Nishtala and others, "Scaling Memcache at Facebook", 2013.
lessons:
  - {run: cache/stampede-unprotected, about: "When a hot key expires, a cache stampede hits the database."}
  - {run: shard/grow, about: "With consistent hashing, a new shard moves only its share of the rows."}
watch:
  title: a miss with cache-aside
  text: The client asks the cache first. This key is not there yet.
  follows: read
  scenario: &race |
    scenario: caches-break
    system: cache
    nodes: 1
    knobs: {leases: false, single-flight: false, ttl: 0s, max-age: 1ms, cache-timeout: 2s, store-timeout: 2s}
    workload: {kind: register, clients: 2, writers: 1, keys: 1, every: 100ms}
    checks: [bounded-staleness]
    seed: 20
    run: 260ms
    settle: 0s
  says:
    Get: The client asks the cache.
    Get reply: The cache does not have the key. That is a miss.
    Query: The client reads the database itself.
    Set: The client fills the cache with the result.
  end: The next reads of this key need only the cache.
break:
  goal: put an old value into the cache in two moves
  text: A reader fills the cache after a miss. A writer changes the database, and then deletes the key from the cache.
  scenario: *race
  check: bounded-staleness
  moves: 2
  hint: Hold a fill. Deliver it when a write has deleted the key.
  why: This is a stale set. Without an expiry, the old value stays until the next write. A lease, which the deletion revokes, prevents it.
fix:
  goal: survive the loss of a cache node
  text: One of five cache nodes dies. The hit rate must stay above 80%.
  budget: 2
  scenario: |
    scenario: caches-fix
    system: cache
    nodes: 5
    knobs: {placement: modulo, leases: false, single-flight: false, warm: 300, ttl: 30s, eject-for: 60s, min-hit-rate: 0.8}
    link: {latency: lognormal 1ms 1}
    workload: {kind: register, clients: 4, keys: 300, every: 10ms, reads: 0.97}
    faults: ["at 200ms: crash n3"]
    checks: [hit-rate]
    run: 4s
    settle: 0s
  choices:
    - name: placement
      options:
        - {label: modulo, knobs: {placement: modulo}}
        - {label: consistent hashing, cost: 1, knobs: {placement: ring}}
        - {label: rendezvous hashing, cost: 1, knobs: {placement: rendezvous}}
    - name: clients avoid a dead node
      options:
        - {label: never, knobs: {eject-after: 1000}}
        - {label: after 2 errors, cost: 1, knobs: {eject-after: 2}}
    - name: time to live
      options:
        - {label: 30 s, knobs: {ttl: 30s}}
        - {label: 5 min, cost: 1, knobs: {ttl: 5m}}
  why: Only the keys of the dead node move, and each of them misses once.
price:
  title: what fresh reads cost
  text: Invalidations get lost at times, so only the time to live limits how old a read can be.
  scenario: |
    scenario: caches-price
    system: cache
    nodes: 1
    knobs: {leases: false, single-flight: false, negative-ttl: 100ms}
    workload: {kind: register, clients: 6, keys: 20, every: 20ms, reads: 0.95}
    faults: ["at 1s for 300ms every 1s: cut c1 c2 c3 -> n1"]
    checks: [acknowledged-writes]
    run: 5s
    settle: 0s
  columns:
    - {label: 10 s, knobs: {ttl: 10s}}
    - {label: 1 s, knobs: {ttl: 1s}}
    - {label: 100 ms, knobs: {ttl: 100ms}}
  rows:
    - {label: oldest stale read, measure: oldest-stale-read}
    - {label: hit rate, measure: hit-rate}
    - {label: reads of the database, measure: database-reads}
