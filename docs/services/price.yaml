scenario: price
compose: compose.yaml
http:
  read: GET :8080/price/{key}
  write: PUT :8080/price/{key} {value}
workload: {clients: 3, keys: 2, every: 300ms}
storm: {dense: true, budget: {down: 1, loss: 10%, delay: 200ms}, for: 100ms-2s, vary: [latency, keys, reads]}
start: 1s
run: 5s
