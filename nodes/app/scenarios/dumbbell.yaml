scenario: dumbbell
shows: The front end and the back end scale apart. In a peak, the narrow middle rejects some orders, so the back end grows less.
tags: [kubernetes, autoscaling, dumbbell architecture, horizontalpodautoscaler, stabilization window, rate limit, bottleneck]
users: {front.browse: 7/s, front.order: 3/s}
workload:
  stages:
    - {for: 30s, rate: 10}
    - {for: 75s, rate: 40}
    - {for: 105s, rate: 10}
kubernetes: {sync: 1s, lag: 1s}
defaults: {replicas: 2, request: 100, readiness: tcp every 5s, pre-stop: 5s}
services:
  front:
    scale: 2-10 at 50%
    scale-up: 2 per 15s
    scale-down: 50% per 15s after 30s
    timeout: 2s
    browse: [10ms]
    order: [10ms, middle.pass]
  middle:
    limit: 8/s
    burst: 100%
    timeout: 1500ms
    pass: [1ms, back.fulfil]
  back:
    scale: 2-10 at 50%
    scale-up: 100% per 15s
    scale-down: 1 per 15s after 45s
    fulfil: [30ms]
objectives: [failed < 2% during 0s-30s, failed > 5% during 45s-105s, failed < 2% during 120s-210s]
run: 210s
settle: 1s
