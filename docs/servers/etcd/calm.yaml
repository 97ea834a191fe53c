scenario: etcd-calm
shows: Three etcd servers without faults.
program: go.etcd.io/etcd/server/v3@v3.5.5
replicas: 3
args: [--config-file, /etc/etcd.yml]
env: {ETCD_UNSUPPORTED_ARCH: wasm}
files: {/etc/etcd.yml: ./etcd.yml}
roles: {leader: became leader at term}
client: {program: ./client, args: ["{all:2379}"]}
workload: {clients: 2, keys: 5, every: 40ms}
knobs: {stalls: 0s}
start: 0s
run: 18s
settle: 2s
