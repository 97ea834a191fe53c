scenario: tidwal-zeros
shows: A power loss leaves an entry that ends in zeros, and the log returns it as intact.
program: ./docs/libraries/tidwal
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
seed: 8
