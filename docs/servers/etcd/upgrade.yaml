scenario: etcd-upgrade
shows: Three etcd servers move to a new version, one after the other, while clients write and read.
program: go.etcd.io/etcd/server/v3@v3.5.0
upgrade: v3.5.5
replicas: 3
args: [--config-file, /etc/etcd.yml]
env: {ETCD_UNSUPPORTED_ARCH: wasm}
files: {/etc/etcd.yml: ./etcd.yml}
roles: {leader: became leader at term}
client: {program: ./client, args: ["{all:2379}"]}
workload: {kind: cas-register, clients: 2, keys: 3, every: 100ms}
faults: ["at 1s every 3s times 3: do upgrade next"]
run: 10s
settle: 3s
