scenario: voters-without-replica
shows: A range loses its leader before its new members have heard of it. They must vote all the same.
system: txn
nodes: 5
knobs: {commit: parallel, fsync: 20ms, heartbeat: 30ms, lease: 1500ms, move: 1s, split-at: 2}
link: {latency: uniform 200µs 2ms}
workload: {kind: transactions, clients: 4, keys: 3, every: 50ms, reads: 0.2, timeout: 2s}
faults:
  - at 1.029619s for 1.372s: isolate n2
  - at 1.070047s for 5.061s: lookup-failure c1 c2 -> n1 n3 n4
  - at 1.113566s for 2.001s: hold n5 n2 <-> n1 n3 n4
  - at 3.112567s for 3.06s: partition n1 n3 | n2 n4 n5
  - at 3.112568s for 1ms: crash n4
  - at 4.76002s for 2.94s: cut n2 <-> n1
  - at 5.04143s for 27ms: crash n3
  - at 5.34572s for 376ms: hold n1 n3 n4 n5 -> n2
  - at 5.73701s for 2ms: crash n1
  - at 5.752718s for 191ms: hold n1 n3 n4 n5 -> n2
  - at 5.754524s for 694ms: hold n1 -> n3
  - at 6.191107s for 387ms: crash n1
  - at 6.510947s for 1.489s: lookup-failure c1 c2 -> n3 n2 n5
  - at 6.51307s for 1.486s: hold n1 n4 <-> n3 n2 n5
  - at 7.997071s for 2ms: partition n3 n2 | n1 n4 n5
run: 8s
settle: 13s
expect: ok
seed: 931
