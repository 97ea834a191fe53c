scenario: power-cut
shows: A command that was carried out before a power cut of the devices still counts.
system: devices
knobs: {devices: 10}
faults: ["at 1s for 100ms: crash devices"]
run: 2s
settle: 2s
expect: ok
