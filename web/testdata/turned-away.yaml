scenario: turned-away
shows: <img src=x onerror="document.title='broken in'"> stays text.
users: {front.get: 50/s}
services:
  front: {get: [1ms, api.get]}

  api:
    limit: 100/s   # too low for the peak
    get: [1ms]
faults:
  - at 1s for 2s: load 6x
run: 4s
settle: 1s
