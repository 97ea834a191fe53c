scenario: etcd-14370
shows: A single etcd server confirms a write before it is on disk. The control is --knob version=v3.5.5.
program: go.etcd.io/etcd/server/v3@v3.5.0
args: [--config-file, /etc/etcd.yml]
env: {ETCD_UNSUPPORTED_ARCH: wasm}
files: {/etc/etcd.yml: ./etcd/quick.yml}
client: {program: ./etcd/client, args: ["{all:2379}", set]}
workload: {kind: set, clients: 1, keys: 1, every: 2ms, reads: 0, timeout: 500ms}
knobs: {stalls: 0s}
storm:
  budget: {down: all, power-loss: all, recover: 600ms}
  families: [power]
  faults: 3
  for: 20ms-100ms
checks: [linearizable]
run: 2s
settle: 1s
