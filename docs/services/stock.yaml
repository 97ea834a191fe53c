scenario: stock
compose: compose.yaml
http:
  read: GET :8080/stock/{key}
  add-and-get: POST :8080/stock/{key} {value}
workload: {clients: 3, keys: 2, every: 300ms}
storm: {dense: true, budget: {down: 1, loss: 10%, delay: 200ms}, for: 100ms-2s, vary: [latency, keys]}
start: 1s
run: 5s
