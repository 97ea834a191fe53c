package lab

// All are the labs, in the order in which they build on each other.
var All = []*Lab{calls, backup, quorum, replicatedLog, commit}

var calls = &Lab{
	Name: "calls", Title: "Exactly-once calls", nodes: 3, workload: "lab-counter",
	Tests: []Test{
		{
			Name: "calm", Points: 10, Shows: "Nothing fails.",
			clients: "clients: 3, every: 200ms, reads: 0.2, timeout: 2s", run: "1s", objective: "failed < 1%",
		},
		{
			Name: "loss", Points: 25, Shows: "The network loses 30% of the messages between nodes.",
			clients: "clients: 3, every: 150ms, reads: 0.2, timeout: 2s", run: "4s", objective: "failed < 5%",
			faults: []string{"at 0s for 4s: loss 30% all <-> all"},
		},
		{
			Name: "duplicates", Points: 25, Shows: "Messages arrive twice, late, and out of order.",
			clients: "clients: 3, every: 100ms, reads: 0.2, timeout: 2s", run: "4s", objective: "failed < 5%",
			faults: []string{"at 0s for 4s: duplicate 40% all <-> all", "at 0s for 4s: jitter 300ms all <-> all"},
		},
		{
			Name: "gateway-crashes", Points: 15, Shows: "n1 and n2 crash, and start again.",
			clients: "clients: 3, every: 150ms, reads: 0.2, timeout: 1s", run: "4s", objective: "failed < 5% during 4s-7s",
			faults: []string{"at 1s for 200ms: crash n1", "at 2s for 200ms: crash n2"},
		},
		{
			Name: "server-crashes", Points: 25, Shows: "n0 crashes again and again, while messages get lost.",
			clients: "clients: 6, every: 150ms, reads: 0.2, timeout: 2s", run: "4s", objective: "failed < 5% during 4s-7s",
			faults: []string{"at 0s for 4s: loss 40% n0 -> all", "at 500ms for 50ms every 500ms until 3600ms: crash n0"},
		},
	},
}

var backup = &Lab{
	Name: "backup", Title: "Primary and backup", nodes: 2, workload: "lab-store", fixedTimes: true,
	Tests: []Test{
		{
			Name: "calm", Points: 10, Shows: "Nothing fails.",
			clients: "clients: 3, every: 150ms, timeout: 1s", run: "2s", objective: "failed < 5% during 2s-5s",
		},
		{
			Name: "n1-fails", Points: 15, Shows: "n1 crashes, and stays down.",
			clients: "clients: 3, every: 150ms, timeout: 1s", run: "7s", objective: "failed < 50% during 4s-7s",
			faults: []string{"at 2s: crash n1"},
		},
		{
			Name: "n0-fails", Points: 20, Shows: "n0 crashes, and stays down.",
			clients: "clients: 3, every: 150ms, timeout: 1s", run: "7s", objective: "failed < 50% during 4s-7s",
			faults: []string{"at 2s: crash n0"},
		},
		{
			Name: "turns", Points: 25, Shows: "The nodes fail in turn, and return with empty disks.",
			clients: "clients: 3, every: 150ms, keys: 20, timeout: 1s", run: "11s", objective: "failed < 10% during 11s-14s",
			faults: []string{"at 2s for 1s: wipe n0", "at 5s for 1s: wipe n1", "at 8s for 50ms: wipe n0"},
		},
		{
			Name: "last-words", Points: 30, Shows: "Messages are reordered, and the last ones before each failure get lost.",
			clients: "clients: 4, every: 80ms, keys: 4, timeout: 1s", run: "8s", objective: "failed < 10% during 8s-11s",
			faults: []string{
				"at 0s for 8s: jitter 20ms n0 <-> n1",
				"at 2s for 150ms: cut n0 -> n1", "at 2150ms for 1s: wipe n0", "at 5s for 150ms: cut n1 -> n0", "at 5150ms for 1s: wipe n1",
			},
		},
	},
}

var quorum = &Lab{
	Name: "quorum", Title: "A quorum register", nodes: 3, workload: "lab-register",
	Tests: []Test{
		{
			Name: "calm", Points: 10, Shows: "Nothing fails.",
			clients: "clients: 3, every: 150ms, timeout: 1s", run: "2s", objective: "failed < 5% during 2s-5s",
		},
		{
			Name: "partitions", Points: 25, Shows: "Each node is cut off from the others in turn.",
			clients: "clients: 3, every: 200ms, keys: 2, timeout: 1s", run: "9s", objective: "failed < 50% during 5s-9s",
			faults: []string{"at 1s for 1s: partition n2 | n0 n1", "at 2s for 1s: partition n1 | n0 n2", "at 3s: partition n0 | n1 n2"},
		},
		{
			Name: "races", Points: 30, Shows: "All clients use one key, while half of the messages get lost.",
			clients: "clients: 6, every: 60ms, keys: 1, reads: 0.9, timeout: 2s", run: "4s", objective: "failed < 25%",
			faults: []string{"at 0s for 4s: loss 50% all <-> all"},
		},
		{
			Name: "clocks", Points: 15, Shows: "The clocks of the nodes differ by minutes.",
			clients: "clients: 3, every: 150ms, keys: 1, timeout: 1s", run: "3s", objective: "failed < 5% during 2s-6s",
			faults: []string{"at 500ms: clock jump 5m n1", "at 1s: clock jump -3m n2"},
		},
		{
			Name: "power", Points: 20, Shows: "All nodes lose their power at once.",
			clients: "clients: 3, every: 150ms, timeout: 1s", run: "5s", objective: "failed < 10% during 5s-8s",
			faults: []string{"at 1500ms for 100ms: power-loss all", "at 3s for 100ms: power-loss all"},
		},
	},
}

var replicatedLog = &Lab{
	Name: "log", Title: "A replicated log", nodes: 3, workload: "lab-store",
	Tests: []Test{
		{
			Name: "calm", Points: 10, Shows: "Nothing fails.",
			clients: "clients: 3, every: 150ms, timeout: 1s", run: "2s", objective: "failed < 5% during 2s-5s",
		},
		{
			Name: "partitions", Points: 30, Shows: "Each node is cut off from the others in turn.",
			clients: "clients: 4, every: 200ms, timeout: 1s", run: "12s", objective: "failed < 50% during 8s-12s",
			faults: []string{"at 2s for 2s: partition n2 | n0 n1", "at 4s for 2s: partition n1 | n0 n2", "at 6s: partition n0 | n1 n2"},
		},
		{
			Name: "loss", Points: 20, Shows: "Messages get lost, repeated and reordered.",
			clients: "clients: 3, every: 150ms, timeout: 1s", run: "5s", objective: "failed < 30% during 2s-5s",
			faults: []string{
				"at 0s for 5s: loss 15% all <-> all", "at 0s for 5s: duplicate 10% all <-> all", "at 0s for 5s: jitter 30ms all <-> all",
			},
		},
		{
			Name: "behind", Points: 20, Shows: "A node misses writes. When it returns, another one is cut off.",
			clients: "clients: 3, every: 200ms, keys: 8, timeout: 1s", run: "11s", objective: "failed < 20% during 11s-14s",
			faults: []string{
				"at 1s for 1500ms: crash n0", "at 2500ms for 1500ms: partition n1 | n0 n2", "at 4s for 1500ms: crash n2",
				"at 5500ms for 1500ms: partition n0 | n1 n2", "at 7s for 1500ms: crash n1",
			},
		},
		{
			Name: "power", Points: 20, Shows: "All nodes lose their power at once.",
			clients: "clients: 3, every: 200ms, timeout: 1s", run: "7s", objective: "failed < 20% during 7s-10s",
			faults: []string{"at 2s for 100ms: power-loss all", "at 4500ms for 100ms: power-loss all"},
		},
	},
}

var commit = &Lab{
	Name: "commit", Title: "Atomic commit over shards", nodes: 3, workload: "lab-shards",
	Tests: []Test{
		{
			Name: "calm", Points: 10, Shows: "Nothing fails, and transactions rarely meet.",
			clients: "clients: 2, every: 150ms, keys: 12, timeout: 1s", run: "1s", objective: "failed < 20%",
		},
		{
			Name: "alone", Points: 15, Shows: "No node reaches another. Each transaction has the keys of one shard.", workload: "lab-one-shard",
			clients: "clients: 2, every: 150ms, keys: 12, timeout: 1s", run: "3s", objective: "failed < 20% during faults",
			faults: []string{"at 0s: partition n0 | n1 | n2"},
		},
		{
			Name: "conflicts", Points: 25, Shows: "Transactions overlap, and use the same keys.",
			clients: "clients: 4, every: 150ms, keys: 6, timeout: 2s", run: "3s", objective: "failed < 75% during faults",
			faults: []string{"at 0s for 3s: jitter 40ms all <-> all"},
		},
		{
			Name: "loss", Points: 25, Shows: "Messages get lost and repeated, and the network splits for two seconds.",
			clients: "clients: 4, every: 200ms, keys: 9, timeout: 1s", run: "6s", objective: "failed < 40% during 6s-9s",
			faults: []string{
				"at 0s for 4s: loss 25% all <-> all", "at 0s for 4s: duplicate 20% all <-> all", "at 2s for 2s: partition n1 | n0 n2",
			},
		},
		{
			Name: "crashes", Points: 25, Shows: "Nodes crash in the middle of transactions, while messages get lost.",
			clients: "clients: 4, every: 150ms, keys: 9, timeout: 1s", run: "7s", objective: "failed < 40% during 7s-10s",
			faults: []string{
				"at 0s for 5s: loss 25% all <-> all", "at 0s for 5s: jitter 20ms all <-> all", "at 500ms for 30ms every 300ms until 5s: crash next",
			},
		},
	},
}
