scenario: s3
compose: s3.compose.yaml
http: {read: "GET :8080/{key}", write: "PUT :8080/{key} {value}"}
workload: {clients: 3, keys: 4, every: 50ms}
faults: ["at 1s for 100ms: crash s3", "at 2s for 100ms: crash s3"]
run: 3s
settle: 1s
