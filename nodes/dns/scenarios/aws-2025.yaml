scenario: aws-2025
shows: "AWS us-east-1, 2025: a slow enactor puts an old plan into a DNS record, and a faster one deletes that plan. No address is left."
tags: [published outage, dns, race condition, check-then-act, automation]
system: dns
knobs: {guard: start}
workload: {kind: lookups, clients: 2, keys: 1, every: 200ms}
faults:
  - "at 10s for 60s: slow 40x n1"
  - "at 187s: do repair n2"
run: 195s
settle: 5s
expect: violated
check: resolves
published:
  incident: DynamoDB has no address
  year: 2025
  source: https://aws.amazon.com/message/101925/
  kind: told
  second: 1m
  fitted: An operator repairs the record after the time in the report. Until then, the model lets each lookup fail.
  cure: dns/aws-2025-cure
  numbers:
    - {means: failed lookups until the repair, of: failed during 35s-187s, value: 100%, band: 95%-100%, fitted: true}
    - {means: time without an address, of: longest-outage, value: 2h37m, band: 2h30m-2h45m, fitted: true}
