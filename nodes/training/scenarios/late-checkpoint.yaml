scenario: late-checkpoint
shows: A checkpoint arrives after the workers have saved newer ones. The controller ignores it.
tags: [machine learning, checkpoint]
system: training
knobs: {interval: 3}
workload: {kind: predictions, clients: 2, keys: 3, every: 200ms}
faults:
  - "at 1s for 500ms: request delay 3s Save controller"
run: 5s
settle: 2s
expect: ok
