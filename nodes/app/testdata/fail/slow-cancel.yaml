scenario: slow-cancel
shows: On a slow link, a hedged try can begin before its cancellation arrives.
users: {ads.pick: 100/s}
link: {latency: 40ms}
services:
  ads: {replicas: 2, hedge: 80ms, pick: [exponential 5ms]}
run: 1s
settle: 1s
expect: ok
