scenario: nats-7567
shows: JetStream loses acknowledged messages if one server loses power once. The control is --knob SYNC=always.
program: github.com/nats-io/nats-server/v2@v2.12.1
replicas: 3
args: [-c, /etc/nats.conf]
env: {SYNC: 2m}
files: {/etc/nats.conf: ./nats/nats.conf}
roles: {leader: new stream leader}
client: {program: ./nats/client, args: ["{all:4222}"]}
workload: {kind: set, clients: 3, keys: 1, every: 2s, reads: 0, timeout: 3s}
knobs: {stalls: 0s}
faults: ["after leader until no leader: partition leader random 1 | rest"] # one follower lags
storm:
  budget: {power-loss: 1, recover: 2m}
  families: [power]
  faults: 1
  for: 100ms-500ms
checks: [linearizable]
run: 2m # long enough for the disks to write the new stream back
settle: 20s
