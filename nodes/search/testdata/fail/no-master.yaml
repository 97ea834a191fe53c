scenario: no-master
shows: All servers restart, and the run ends before they have a master. No document is lost.
system: search
knobs: {silence: 10s}
faults: ["at 6s for 100ms: power-loss all", "at 6s: request abort Vote all"]
checks: [acknowledged-writes]
run: 11s
settle: 1ms
expect: ok
