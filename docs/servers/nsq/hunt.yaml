scenario: nsqd-hunt
shows: nsqd promises to deliver each message at least once, if it may finish its shutdown. So this storm has no crashes or pauses.
program: github.com/nsqio/nsq/apps/nsqd@v1.3.0
args: [--data-path, /, --mem-queue-size, "2", --max-bytes-per-file, "1024"]
roles: {running: "INFO: nsqd v"}
client: {program: ./client, args: ["{all}"]}
workload: {kind: set, clients: 1, keys: 1, rate: 40, reads: 0, timeout: 5s}
faults: ["at 500ms every 1s times 7: terminate n1 until no running"] # a fixed duration would kill a slow shutdown
storm:
  budget: {delay: 50ms, slow: 10x}
  families: [client, link, slow]
  faults: 1-4
  for: 200ms-3s
run: 9s
settle: 6s
