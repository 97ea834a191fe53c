scenario: serf-hunt
shows: After any storm, all agents of Serf list each other as alive again, and learn new tags.
program: github.com/hashicorp/serf/cmd/serf@v0.11.0
replicas: 3
args: [agent, -config-file, /etc/serf.json]
files:
  /etc/serf.json: |
    {"node_name": "{name}", "bind": "{name:7946}", "rpc_addr": "0.0.0.0:7373", "snapshot_path": "/snapshot",
     "retry_join": ["n1"], "retry_interval": "1s", "reconnect_interval": "2s"}
client: {program: ./client, args: ["{all}"]}
workload: {kind: request, clients: 1, every: 1s, timeout: 5s}
storm:
  dense: true
  budget: {down: all, power-loss: all, loss: 30%, delay: 200ms, clock-jump: 1m, recover: 40s}
  vary: [latency]
  for: 200ms-15s
run: 30s
settle: 70s
