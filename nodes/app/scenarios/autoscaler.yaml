scenario: autoscaler
shows: The load grows fourfold, and Kubernetes adds pods. But the database is the bottleneck, and more pods only send it more requests than it can answer in time.
tags: [kubernetes, autoscaling, horizontalpodautoscaler, bottleneck, database, read replicas, goodput, metastable failure]
users: {web.page: 100/s}
workload:
  stages:
    - {for: 20s, rate: 25}
    - {for: 10s, rate: 25, to: 100}
    - {for: 70s, rate: 100}
kubernetes: {readiness: 1s}
services:
  web: {replicas: 2, scale: 2-12 at 30%, concurrency: 20, queue: 50, timeout: 4s, page: [20ms, products.read]}
  products: {is: database, work: 16ms, timeout: 1200ms, retry: 1200ms}
objectives: [failed < 1% during 0s-20s, failed < 10% during 60s-100s]
expect: violated
check: objectives
run: 100s
settle: 5s
