scenario: store
shows: A store on one machine that loses power eight times.
program: ./docs/libraries/bbolt
restart: always 100ms
knobs: {stalls: 0s}     # the program must start within 83 ms
http:
  read: GET :8080/kv/{key}
  write: PUT :8080/kv/{key} {value}
workload: {clients: 2, keys: 5, every: 25ms}
faults: ["at 90ms every 83ms times 8: restart n1"]
checks: [linearizable, progress]
run: 800ms
settle: 200ms
