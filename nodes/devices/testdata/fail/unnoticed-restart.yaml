scenario: unnoticed-restart
shows: The gateways restart before they have answered a heartbeat. The devices still notice that their sessions are gone.
system: devices
knobs: {devices: 100}
workload: {kind: switches, clients: 3, keys: 30, every: 100ms}
faults:
  - "at 0s for 2s: request abort Beat all"
  - "at 1s for 100ms: crash all"
run: 3s
settle: 5s
expect: ok
