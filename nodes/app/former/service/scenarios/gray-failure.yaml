scenario: gray-failure
shows: A slow server passes its health checks. Outlier detection ejects it.
system: service
knobs: {outlier: 3, eject-for: 1s}
workload: {kind: request, clients: 4, keys: 20, rate: 80, reads: 0.5, timeout: 3s}
faults:
  - at 3s for 5s: slow 200x n3
objectives: [failed < 1% during calm, failed < 12% during faults]
run: 11s
settle: 4s
expect: ok
