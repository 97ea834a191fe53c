scenario: nsqd-hunt
shows: nsqd promises to deliver each message at least once, unless it ends without SIGTERM. So this storm has no crashes.
program: github.com/nsqio/nsq/apps/nsqd@v1.3.0
args: [--data-path, /, --mem-queue-size, "2", --max-bytes-per-file, "1024"]
client: {program: ./client, args: ["{all}"]}
workload: {kind: set, clients: 1, keys: 1, rate: 40, reads: 0, timeout: 5s}
faults: ["at 500ms for 100ms every 1s times 8: terminate n1"]
storm:
  budget: {down: all, delay: 50ms, slow: 10x}
  families: [client, link, pause, slow]
  faults: 1-4
  for: 200ms-3s
run: 9s
settle: 6s
