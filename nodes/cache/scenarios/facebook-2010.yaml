scenario: facebook-2010
shows: "Facebook, 2010: clients take errors of the database for invalid values, and delete them from the cache. So the errors never end."
tags: [published outage, metastable failure, cache stampede, overload]
system: cache
nodes: 1
knobs: {ttl: 0s, leases: "false", single-flight: "false", db-read: 24ms, store-timeout: 1s, eject-for: 1s, on-error: delete}
workload: {kind: register, clients: 10, keys: 20, rate: 200, reads: 1, timeout: 2s}
faults:
  - "at 5s for 2s: kill n1"      # every client has to read the database
  - "at 20s for 25s: pause app=client"     # the site is switched off
checks: [acknowledged-writes]
run: 55s
settle: 3s
expect: unknown # clients only read, so the check is not tested: the result is in the numbers
published:
  incident: Facebook deletes its cache
  year: 2010
  source: https://www.facebook.com/notes/facebook-engineering/more-details-on-todays-outage/431441338919
  kind: told
  fitted: >-
    The database can answer 83 of 200 reads per second, because the report says that it was overwhelmed. In the outage, an invalid value made
    all clients read the database. Here, the cache is lost for 2 seconds.
  cure: cache/facebook-2010-cure
  numbers:
    - {means: failed reads after the cause was repaired, of: failed during 10s-20s, value: 100%, band: 90%-100%, fitted: true}
    - {means: failed reads after all traffic was stopped for a while, of: failed during 47s-55s, value: 0%, band: 0%-5%}
