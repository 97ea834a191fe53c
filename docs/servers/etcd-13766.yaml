scenario: etcd-13766
shows: An etcd member that stops at a bad moment never applies a confirmed write. The control is --knob version=v3.5.5.
program: go.etcd.io/etcd/server/v3@v3.5.0
replicas: 3
args: [--config-file, /etc/etcd.yml]
env: {ETCD_UNSUPPORTED_ARCH: wasm}
files: {/etc/etcd.yml: ./etcd/quick.yml}
roles: {leader: became leader at term}
client: {program: ./etcd/client, args: ["{all:2379}", set]}
workload: {kind: set, clients: 1, keys: 1, rate: 100, reads: 0, timeout: 500ms}
knobs: {stalls: 5ms}
storm:
  budget: {down: minority, power-loss: all, recover: 600ms}
  families: [power]
  faults: 3
  for: 20ms-50ms
checks: [linearizable]
run: 3s
settle: 500ms
