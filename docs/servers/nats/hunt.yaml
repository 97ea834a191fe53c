scenario: nats-hunt
shows: A recent JetStream that syncs each write, in a dense storm.
program: github.com/nats-io/nats-server/v2@v2.15.3
replicas: 3
args: [-c, /etc/nats.conf]
env: {SYNC: always}
files: {/etc/nats.conf: ./nats.conf}
roles: {leader: new stream leader}
client: {program: ./client, args: ["{all:4222}"]}
workload: {kind: set, clients: 2, keys: 2, every: 500ms, reads: 0, timeout: 3s}
storm:
  dense: true
  budget: {down: all, power-loss: all, recover: 30s}
  vary: [latency]
  for: 200ms-12s
run: 25s
settle: 35s
