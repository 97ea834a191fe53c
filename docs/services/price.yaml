scenario: price
compose: compose.yaml
http:
  read: GET :8080/price/{key}
  write: PUT :8080/price/{key} {value}
workload: {clients: 3, keys: 2, every: 200ms}
storm: {dense: true, budget: {down: 1, loss: 10%, delay: 200ms}, for: 100ms-2s}
run: 5s
