scenario: broadcast
shows: Nodes that pass messages on to their neighbors, while the network is divided.
program: ./docs/broadcast
replicas: 5
env: {RETRY: "no"}
maelstrom: broadcast
faults: ["at 3s for 3s: partition n0 n1 | n2 n3 n4"]
run: 10s
