scenario: etcd-hunt
shows: A recent etcd in a dense storm. Its members take snapshots and compact their history often.
program: go.etcd.io/etcd/server/v3@v3.7.5
replicas: 3
args: [--name, "{name}", --data-dir, /data, --snapshot-count, "20", --snapshot-catchup-entries, "5",
  --auto-compaction-mode, periodic, --auto-compaction-retention, 2s, --heartbeat-interval, "50", --election-timeout, "400",
  --listen-client-urls, "http://0.0.0.0:2379", --advertise-client-urls, "http://{name:2379}",
  --listen-peer-urls, "http://0.0.0.0:2380", --initial-advertise-peer-urls, "http://{name:2380}",
  --initial-cluster, "{each: {name}=http://{name:2380}}"]
env: {ETCD_UNSUPPORTED_ARCH: wasm}
roles: {leader: became leader at term}
client: {program: ./client, args: ["{all:2379}"]}
workload: {kind: cas-register, clients: 2, keys: 4, every: 50ms, timeout: 1s}
storm:
  dense: true
  budget: {down: all, power-loss: all, delay: 50ms, recover: 10s}
  vary: [latency, keys, reads]
run: 10s
settle: 12s
