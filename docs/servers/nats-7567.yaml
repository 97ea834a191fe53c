scenario: nats-7567
shows: JetStream loses acknowledged messages if one server loses power once. The control is --knob SYNC=always.
program: github.com/nats-io/nats-server/v2@v2.12.1
replicas: 3
args: [-c, /etc/nats.conf]
env: {SYNC: 2m}
files: {/etc/nats.conf: ./nats/nats.conf}
roles: {leader: new stream leader}
client: {program: ./nats/client, args: ["{all:4222}"]}
workload: {kind: set, clients: 2, keys: 1, every: 2s, reads: 0, timeout: 2s}
knobs: {stalls: 0s}
faults: ["at 0s for 14s every 14s times 2: isolate next"] # so one server always lags
storm:
  budget: {power-loss: 1, recover: 1m}
  families: [power]
  faults: 1
  for: 100ms-500ms
checks: [linearizable]
start: 40s # by then, the disks have written the new stream back
run: 28s
settle: 15s
