scenario: canary
shows: Envoy divides the requests among three versions. The newest fails often, and its route retries.
tags: [canary release, traffic split, weighted routing, envoy]
users: {edge.shop: 200/s}
defaults: {replicas: 2}
services:
  edge:
    proxy: envoy
    timeout: 0s
    shop: [100us, {call: 60% stable.page or 30% beta.page or trial.page, deadline: 1s, tries: 3}]
  stable: {page: [2ms]}
  beta: {page: [2ms]}
  trial: {page: [2ms, 20% fail 503]}
objectives: [failed < 1%]
run: 6s
settle: 1s
