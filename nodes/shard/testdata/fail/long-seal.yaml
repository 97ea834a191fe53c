scenario: long-seal
shows: Clients wait while rows are sealed, so the last copies must not pause.
system: shard
nodes: 5
knobs: {by: jump, fsync: 20ms, grow: 500ms, pause: 300ms, shards: 1}
link: {latency: uniform 3ms 30ms}
workload: {kind: register, clients: 8, keys: 20, every: 60ms, reads: 0.2}
faults:
  - at 513.498ms for 29ms: crash n1
  - at 856.250887ms after n1 writes journal for 4ms: crash n1
  - at 1.668877s for 1ms: power-loss all
  - at 1.750363s for 8ms: crash n2
  - at 2.860274s for 2ms: crash n4
  - at 2.873954s for 39ms: power-loss all
  - at 6.025449s for 11ms: power-loss all
  - at 6.03645s for 148ms: hold n2 n3 n4 n5 -> n1
  - at 7.48569s for 355ms: power-loss all
run: 8s
settle: 5s
expect: ok
seed: 697
