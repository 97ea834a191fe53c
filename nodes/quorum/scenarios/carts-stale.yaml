scenario: carts-stale
shows: With R = W = 1, a client can read a cart without its own last addition. It adds that again, so nothing is lost.
tags: [vector clock, read your writes, shopping cart]
system: quorum
knobs: {merge: siblings, r: 1, w: 1, delays: lnkd-disk}
workload: {kind: set, clients: 2, keys: 2, every: 2ms, reads: 0.2}
checks: [acknowledged-writes, progress]
run: 500ms
settle: 500ms
expect: ok
