scenario: overload
shows: At twice their capacity, servers with short queues shed load.
system: service
knobs: {balance: least-connections, queue: 8, retries: 0}
workload:
  kind: request
  clients: 4
  keys: 20
  reads: 0.8
  timeout: 2s
  stages:
    - {for: 3s, rate: 100}
    - {for: 2s, rate: 100, to: 400}
    - {for: 3s, rate: 400}
    - {for: 10s, rate: 100}
objectives: [failed < 1% during 0s-3s, throughput > 170 during 5s-8s, max < 700ms, failed < 1% during 9s-12s]
run: 10s
settle: 2s
expect: ok
