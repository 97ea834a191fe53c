scenario: storm
shows: Gateways crash and links fail at random. All devices connect again.
tags: [chaos testing, iot, reconnect]
system: devices
workload: {kind: switches, clients: 3, keys: 30, every: 100ms}
storm:
  dense: true
  budget: {down: all, power-loss: all, loss: 40%, delay: 300ms, bandwidth: 64KB/s, slow: 20x, clock-drift: 50000ppm, clock-jump: 5s}
  roles: [city]
  for: 100ms-2s
run: 8s
settle: 12s
expect: ok
