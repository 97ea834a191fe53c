scenario: redis
shows: The lock of an orders service that has crashed must expire, or no further invoice is written.
compose: ../../../../docs/services/compose.yaml
programs: {cache: miniredis, orders: {env: {FIXED: "yes"}}}
http: {get: "POST :8080/invoice/sales", post: "POST :8080/invoice/sales"}
workload: {clients: 3, every: 10ms}
faults: ["at 1s for 100ms: crash orders1 orders2"]
run: 2s
