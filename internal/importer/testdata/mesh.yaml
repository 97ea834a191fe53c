# Istio without any manifest, with most of what it can limit.
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: {name: search}
spec:
  hosts: [search]
  http:
    - match: [{uri: {prefix: /export}}]
      route: [{destination: {host: search, subset: old}}]
      timeout: 2m
      retries: {attempts: 0}
    - route:
        - {destination: {host: search, subset: old}, weight: 80}
        - {destination: {host: search, subset: new}, weight: 20}
      timeout: 2s
      retries: {attempts: 2, perTryTimeout: 500ms, retryOn: "connect-failure,503,unavailable", backoff: 100ms}
      fault: {abort: {httpStatus: 503, percentage: {value: 0.5}}}
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata: {name: search}
spec:
  host: search
  trafficPolicy:
    connectionPool:
      tcp: {maxConnections: 20, connectTimeout: 300ms}
      http: {http1MaxPendingRequests: 5, maxRetries: 4, idleTimeout: 1m}
    outlierDetection: {consecutive5xxErrors: 0, consecutiveGatewayErrors: 3, interval: 5s, maxEjectionPercent: 100, minHealthPercent: 30}
  subsets:
    - {name: old, labels: {version: old}}
    - {name: new, labels: {version: new}, trafficPolicy: {loadBalancer: {consistentHash: {useSourceIp: true}}}}
