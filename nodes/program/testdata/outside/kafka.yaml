scenario: kafka
compose: kafka.compose.yaml
http: {read: "GET :8080/{key}", add: "POST :8080/{key} {value}"}
workload: {clients: 3, keys: 1, every: 200ms}
faults: ["at 1s for 100ms: crash kafka", "at 2500ms for 100ms: crash kafka"]
run: 4s
