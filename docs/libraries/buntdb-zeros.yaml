scenario: buntdb-zeros
shows: A power loss leaves a command that ends in zeros, so the database cannot be opened.
program: ./docs/libraries/buntdb
restart: always 100ms
knobs: {stalls: 0s}
http:
  read: GET :8080/kv/{key}
  write: PUT :8080/kv/{key} {value}
workload: {clients: 2, keys: 5, every: 25ms}
faults: ["at 90ms every 83ms times 8: restart n1"]
checks: [progress]
run: 800ms
settle: 200ms
expect: stuck
seed: 10
