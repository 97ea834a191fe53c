scenario: nats-7567
shows: JetStream loses acknowledged messages after crashes and partitions. The control is --knob SYNC=always.
program: github.com/nats-io/nats-server/v2@v2.12.1
replicas: 3
args: [-c, /etc/nats.conf]
env: {SYNC: 2m}
files: {/etc/nats.conf: ./nats/nats.conf}
roles: {leader: new stream leader}
client: {program: ./nats/client, args: ["{all:4222}"]}
workload: {kind: set, clients: 2, keys: 1, every: 500ms, reads: 0, timeout: 3s}
knobs: {stalls: 0s}
storm:
  budget: {down: 2}
  families: [crash, partition]
  faults: 10-12
  for: 2s-12s
checks: [linearizable]
run: 25s
settle: 15s
