scenario: early-promotion
shows: An operator promotes a standby that is still reading its journals.
system: bank
knobs: {fsync: 100ms}
faults: ["at 500ms: do promote dr1", "at 510ms for 10ms: kill dr1", "at 521ms: do promote dr1"]
run: 1s
settle: 2s
expect: ok
