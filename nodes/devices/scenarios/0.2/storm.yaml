scenario: storm
shows: Gateways crash and links fail at random. All devices connect again.
tags: [chaos testing, iot, reconnect]
system: devices
knobs: {devices: 500}
workload: {kind: switches, clients: 5, keys: 100, every: 50ms}
storm:
  budget: {down: all, power-loss: all, loss: 40%, delay: 300ms, bandwidth: 64KB/s, slow: 20x, clock-drift: 50000ppm, clock-jump: 5s}
  faults: 1-30
  for: 100ms-4s
run: 20s
settle: 40s
expect: ok
