scenario: lost-write-linearizable-seed2
shows: 'Shrunk from program/lost-write, seed 2: linearizable: read of k0 by c1 returned nil at 6.54s, but write 1000 by c1 had completed at 2.05s and nothing wrote nil after it.'
system: program
program: ./docs/kv
replicas: 3
args: [-peers, "{all:8080}"]
env: {SYNC: "no"}
http:
  read: GET :8080/kv/{key}
  write: PUT :8080/kv/{key} {value}
workload: {kind: register, clients: 1, keys: 1, every: 3.2s, rate: 0, reads: 0.5, zipf: 0, timeout: 1s}
faults:
  - at 2.2s: restart n1
  - at 2.2s: restart n2
checks: [linearizable]
run: 2.3s
settle: 3s
expect: ok
seed: 2
check: linearizable
orrery: devel
