scenario: sqlite
program: ./sqlite
env: {MODE: _pragma=journal_mode(delete)}
http: {read: "GET :8080/{key}", add-and-get: "POST :8080/{key} {value}"}
workload: {clients: 3, keys: 1, every: 30ms}
faults: ["at 1s for 100ms: crash n1"]
run: 2s
settle: 1s
