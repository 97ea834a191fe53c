package maelstrom

import (
	"slices"
	"strconv"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/workload"
)

// labShards is the number of shards in the lab on atomic commit. A key belongs to the node with the number key % labShards.
const labShards = 3

var (
	labRead  = rpc{operation: "read", key: "key", output: "value", form: anything}
	labWrite = rpc{operation: "write", key: "key", input: "value"}
	labTxn   = rpc{operation: "txn", input: "txn", output: "txn", form: transactionOf("append", list)}
)

// labs are the workloads of orrery lab. They are not Maelstrom's, and have none of its services, which would do the learner's work.
var labs = []Workload{
	{
		Name: "lab-counter", Help: "linearizable counters, whose clients use all nodes in turn", isLab: true,
		kind: *workload.Find("counter"), serversFor: nextServer,
		rpcs: []rpc{labRead, {operation: "add-and-get", key: "key", input: "delta", output: "value", form: integer}},
	},
	{
		Name: "lab-register", Help: "linearizable registers", isLab: true,
		kind: *workload.Find("register"), serversFor: anyServer, rpcs: []rpc{labRead, labWrite},
	},
	{
		Name: "lab-store", Help: "linearizable registers with compare-and-set", isLab: true,
		kind: casRegister(), serversFor: anyServer,
		rpcs: []rpc{labRead, labWrite, {operation: "cas", key: "key", input: "from to"}},
	},
	{
		Name: "lab-shards", Help: "transactions that go to the owner of their first key", isLab: true,
		kind: workload.Kind{Next: transaction("append")}, serversFor: owner,
		rpcs: []rpc{labTxn}, checks: []scenarios.Check{isolated},
	},
	{
		Name: "lab-one-shard", Help: "transactions whose keys all have one owner", isLab: true,
		kind: workload.Kind{Next: withinShard}, serversFor: owner,
		rpcs: []rpc{labTxn}, checks: []scenarios.Check{isolated},
	},
}

// unavailable is the error code after which a client of a lab tries the next server.
const unavailable = 11

func nextServer(s *session, _ workload.Op) []string {
	s.at++
	return []string{s.Servers()[s.at%len(s.Servers())]}
}

// anyServer begins with another server each time, so that clients meet stale copies. Servers that were silent lately come last.
func anyServer(s *session, _ workload.Op) []string {
	const lately = 2 * time.Second
	s.at++
	first := s.at % len(s.Servers())
	var answering, silent []string
	for _, name := range slices.Concat(s.Servers()[first:], s.Servers()[:first]) {
		if at, was := s.silent[name]; was && s.World().Now()-at < lately {
			silent = append(silent, name)
		} else {
			answering = append(answering, name)
		}
	}
	return append(answering, silent...)
}

func owner(s *session, op workload.Op) []string {
	return []string{s.Servers()[shardOf(op)%len(s.Servers())]}
}

// shardOf returns the shard of the first key of a transaction.
func shardOf(op workload.Op) int {
	all, _ := op.Input.Elems()
	first, _ := all[0].Elems()
	key, _ := first[1].Text()
	return id(key) % labShards
}

// withinShard draws a transaction, and moves its keys into the shard of the first one.
func withinShard(c *workload.Client) workload.Op {
	op := transaction("append")(c)
	shard := shardOf(op)
	op.Input = steps(op.Input, func(_ int, step []checker.Value) {
		key, _ := step[1].Text()
		step[1] = checker.String("k" + strconv.Itoa(id(key)-id(key)%labShards+shard))
	})
	return op
}

// services returns the names of the services to which programs can send.
func (w *Workload) services() []string {
	if w.isLab {
		return nil
	}
	return serviceNames
}

func (w *Workload) hasService(name string) bool { return slices.Contains(w.services(), name) }
