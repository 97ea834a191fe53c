scenario: storm-rollout
shows: Random faults hit pods, machines and the control plane during rolling updates. Kubernetes keeps its limits, and all recovers.
tags: [kubernetes, chaos testing, storm, rolling update, liveness probe, readiness probe, statefulset]
users: {web.page: 10/s}
kubernetes: {grace: 2s, evict: 1s, lag: 500ms}
defaults:
  replicas: 3
  tries: 2
  timeout: 300ms
  starts: 500ms
  warm-up: 300ms
  startup: tcp every 200ms failures 10
  readiness: http every 1s timeout 500ms failures 2
  liveness: http every 1s timeout 500ms failures 4
  pre-stop: 1s
  grace-period: 3s
  cpu-limit: 200m
services:
  web: {replicas: 4, timeout: 1s, page: [2ms, prices.look]}
  prices: {stateful: parallel, look: [1ms]}
faults:
  - at 1s: do deploy web
  - at 2s: do deploy prices
  - at 8s: do deploy web
storm:
  budget: {down: all, loss: 40%, delay: 300ms, slow: 100x, clock-drift: 50000ppm, clock-jump: 5s}
  faults: 3-8
  for: 500ms-5s
run: 15s
settle: 45s
