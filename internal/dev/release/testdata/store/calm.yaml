scenario: calm
program: ./store
http:
  read: GET :8080/kv/{key}
  write: PUT :8080/kv/{key} {value}
workload: {clients: 2, keys: 2, every: 100ms}
checks: [linearizable]
run: 3s
settle: 1s
