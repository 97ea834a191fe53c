scenario: regions
shows: Each row stays in its region, also when shards are added. While one region is down, the other serves its own rows.
tags: [geo-partitioning, data residency, region, resharding]
system: shard
knobs: {by: region, shards: 2, grow: 2s}
workload: {kind: register, clients: 8, keys: 100, rate: 200, timeout: 200ms}
faults:
  - "at 4s for 2s: crash region=us"
run: 7s
settle: 2s
expect: ok
