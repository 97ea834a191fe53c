scenario: etcd-14370
shows: A single etcd server confirms a write before it is on disk. The control is --knob version=v3.5.5.
program: go.etcd.io/etcd/server/v3@v3.5.0
args: [--config-file, /etc/etcd.yml]
env: {ETCD_UNSUPPORTED_ARCH: wasm}
files: {/etc/etcd.yml: ./etcd/etcd.yml}
client: {program: ./etcd/client, args: ["{all:2379}", set]}
workload: {kind: set, clients: 1, keys: 1, every: 10ms, reads: 0, timeout: 2s}
knobs: {stalls: 0s}
faults: ["at 0s: disk slow 10x n1"] # a sync takes 10 ms
storm:
  budget: {down: all, power-loss: all, recover: 1s}
  families: [power]
  faults: 1-3
  for: 20ms-100ms
checks: [linearizable]
run: 3s
settle: 2s
