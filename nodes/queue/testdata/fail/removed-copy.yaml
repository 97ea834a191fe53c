scenario: removed-copy
shows: A copy catches up just after the controller has removed it. The primary must not wait for it.
system: queue
nodes: 5
knobs: {batch: 30, consumers: 1, delivery: exactly-once, fsync: 5ms, idempotent: true, min-in-sync: 1, partitions: 2, poison: 50, replication: 2, session: 1s}
link: {latency: uniform 1ms 10ms}
workload: {kind: events, clients: 5, keys: 2, every: 60ms, reads: 0.2, writers: 1}
faults:
  - at 639.562ms for 249ms: partition n2 n1 | n3 n4 n5
  - at 888.569ms for 138ms: isolate n4
  - at 1.006502s for 70ms: partition n5 n3 | n1 n2 n4
  - at 1.020132s for 341ms: isolate n2
  - at 1.059596s for 6.94s: lookup-failure c5 -> n2 n3 n4 n5
  - at 1.059597s for 6.94s: lookup-failure c4 -> n1 n2 n3 n5
  - at 1.234311s for 316ms: partition n3 n1 | n2 n4 n5
  - at 1.416266s for 65ms: partition n1 n4 | n2 n3 n5
  - at 1.653487s for 364ms: partition n1 n5 | n2 n3 n4
  - at 1.723475s for 197ms: partition n3 n4 | n1 n2 n5
  - at 1.759819s for 73ms: partition n2 n3 | n1 n4 n5
  - at 2.019877s for 186ms: partition n4 n3 | n1 n2 n5
  - at 2.209064s for 367ms: partition n2 n5 | n1 n3 n4
  - at 2.313869s for 144ms: isolate n3
  - at 2.578743s for 113ms: isolate n3
  - at 2.600233s for 183ms: isolate n5
  - at 2.794551s for 194ms: isolate n3
  - at 2.900297s for 194ms: isolate n2
  - at 3.113326s for 53ms: isolate n4
  - at 3.332936s for 884ms: partition n1 n2 | n3 n4 n5
  - at 3.595321s for 77ms: isolate n4
  - at 3.75894s for 263ms: partition n1 n4 | n2 n3 n5
  - at 4.0587s for 92ms: isolate n3
  - at 4.069449s for 68ms: isolate n2
  - at 4.259541s for 110ms: isolate n4
  - at 4.501125s for 75ms: isolate n2
  - at 5.272992s for 190ms: partition n3 n4 | n1 n2 n5
  - at 5.512143s for 116ms: isolate n4
  - at 5.772074s for 119ms: isolate n2
  - at 5.788042s for 352ms: partition n3 n2 | n1 n4 n5
  - at 6.506642s for 177ms: partition n2 n1 | n3 n4 n5
  - at 6.680741s for 390ms: partition n2 n1 | n3 n4 n5
  - at 6.935947s for 94ms: isolate n4
  - at 7.209782s for 54ms: partition n3 n4 | n1 n2 n5
  - at 7.254353s for 100ms: isolate n1
  - at 7.686601s for 313ms: isolate n3
  - at 7.703893s for 68ms: partition n2 n3 | n1 n4 n5
  - at 7.890833s for 109ms: partition n3 n1 | n2 n4 n5
run: 8s
settle: 12s
expect: ok
seed: 491
