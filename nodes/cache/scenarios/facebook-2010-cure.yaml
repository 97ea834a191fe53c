scenario: facebook-2010-cure
shows: "The same overload as in facebook-2010. Clients keep a value if the database does not answer, so it recovers in seconds."
tags: [published outage, metastable failure, cache stampede, overload]
system: cache
nodes: 1
knobs: {ttl: 0s, leases: "false", single-flight: "false", db-read: 24ms, store-timeout: 1s, eject-for: 1s, on-error: keep}
workload: {kind: register, clients: 10, keys: 20, rate: 200, reads: 1, timeout: 2s}
faults:
  - "at 5s for 2s: kill n1"      # every client has to read the database
  - "at 20s for 25s: pause app=client"     # the site is switched off
checks: [acknowledged-writes]
run: 55s
settle: 3s
expect: unknown # clients only read, so the check is not tested: the result is in the numbers
