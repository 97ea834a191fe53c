scenario: etcd-13766
shows: An etcd member that stops at a bad moment never applies a confirmed write. The control is --knob version=v3.5.5.
program: go.etcd.io/etcd/server/v3@v3.5.0
replicas: 3
args: [--config-file, /etc/etcd.yml]
env: {ETCD_UNSUPPORTED_ARCH: wasm}
files: {/etc/etcd.yml: ./etcd/etcd.yml}
roles: {leader: became leader at term}
client: {program: ./etcd/client, args: ["{all:2379}", set]}
workload: {kind: set, clients: 1, keys: 1, rate: 60, reads: 0, timeout: 2s}
knobs: {stalls: 0s}
faults: ["at 0s: stall line mvcc/kvstore_txn.go 5ms all"] # in the file in which each write begins
storm:
  budget: {down: minority, power-loss: all}
  families: [power]
  faults: 1
  for: 20ms-100ms
checks: [linearizable]
run: 1s
settle: 1s
