scenario: quorum-sloppy-alone
shows: Four of five servers are down. With W=3, no write may succeed meanwhile.
system: quorum
knobs: {sloppy: true, w: 3, r: 1}
workload: {kind: register, clients: 5, keys: 20, every: 50ms, reads: 0}
faults: ["at 1s for 6s: kill n2 n3 n4 n5"]
checks: [write-quorum, convergence]
run: 8s
settle: 8s
