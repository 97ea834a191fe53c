scenario: google-2025-small
shows: "The same outage as in google-2025, in a region with a tenth of the tasks. It is over soon after the cause."
tags: [published outage, thundering herd, exponential backoff, jitter, overload]
system: devices
knobs: {devices: 80, backoff: exponential, queue: 0, handshake: 40ms, keep-alive: 1s}
workload: {kind: switches, clients: 2, keys: 80, every: 1s}
faults:
  - "at 10s for 40s: kill n1 n2 n3"      # until the bad policy is switched off
run: 200s
settle: 5s
expect: ok
published:
  incident: The same outage in a small region
  year: 2025
  source: https://status.cloud.google.com/incidents/ow5i3PPK96RduMcb1SsW
  kind: told
  second: 1m
  fitted: As in google-2025, with a tenth of the tasks. The fault lasts for the 40 minutes of the report.
  numbers:
    - {means: 'outage of small regions, which recovered first, after 40 minutes', of: recovery, value: 40m, band: 40m-1h, fitted: true}
