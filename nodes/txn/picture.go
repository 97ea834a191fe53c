package txn

import (
	"maps"
	"slices"
	"strings"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/picture"
	"github.com/orrery-sim/orrery/scenarios/workload"
)

// shapes shows the ranges on their servers, with the leaseholder as the owner, and one transaction with its intents.
func shapes(sc *scenarios.Cluster, follows scenarios.Subject) []picture.Shape {
	c := of(sc)
	return []picture.Shape{c.ranges(follows.Name), picture.Lanes{Request: requestWords, Reply: replyWords, State: c.stateWords}}
}

func (c *cluster) ranges(followed string) (p picture.Placement) {
	newest := map[string]*replica{} // by the first key
	for _, name := range c.ids[1:] {
		p.Holders = append(p.Holders, picture.Holder{Node: name})
		if s := c.servers[name]; s != nil {
			for start, r := range s.replicas { // order-free: each range is on its own
				if old := newest[start]; old == nil || r.Lease.Number > old.Lease.Number || r.Lease.Number == old.Lease.Number && r.Order > old.Order {
					newest[start] = r
				}
			}
		}
	}
	for _, start := range slices.Sorted(maps.Keys(newest)) {
		p.Pieces = append(p.Pieces, picture.Piece{Name: start, Followed: followed != "" && floor(newest, followed) == start})
		for i := range p.Holders {
			h := &p.Holders[i]
			h.Has = append(h.Has, c.holding(uint64(i+1), start, newest[start]))
		}
	}
	return p
}

// holding returns what a server has of a range.
func (c *cluster) holding(id uint64, start string, newest *replica) picture.Holding {
	const inFlight = 3 // commands
	var own *replica
	if s := c.servers[c.ids[id]]; s != nil {
		own = s.replicas[start]
	}
	switch {
	case own != nil && own.leased:
		return picture.Owner
	case !slices.Contains(newest.Members().Voters, id):
		return picture.Absent
	case own == nil || own.Order+inFlight < newest.Order:
		return picture.Behind
	}
	return picture.Replica
}

func requestWords(body any) (text, transaction string) {
	if run, is := body.(Run); is {
		return stepWords(workload.Steps(run.Steps)...), ""
	}
	q, is := body.(Request)
	if !is {
		return "", ""
	}
	switch m := q.Body.(type) {
	case Get:
		return "read " + q.Key, q.Txn.ID
	case Append:
		return "write " + q.Key, q.Txn.ID
	case Refresh:
		return "refresh " + q.Key, q.Txn.ID
	case Prove:
		return "prove " + q.Key, q.Txn.ID
	case Push:
		return "ended?", "" // it names the transaction that is in the way
	case End:
		return "record: " + string(m.Record.Status), m.Record.ID
	case Resolve:
		return "resolve " + q.Key, m.Record.ID
	}
	return "", ""
}

// replyWords hides the answers that only agree.
func replyWords(_, reply any) string {
	if result, is := reply.(Result); is {
		return map[checker.Outcome]string{checker.OutcomeOK: "committed", checker.OutcomeFailed: "aborted"}[result.Outcome]
	}
	switch a, _ := reply.(Answer); {
	case a.Moved:
		return "moved"
	case a.Missing:
		return "no"
	case a.Conflict.ID != "":
		return "locked"
	case a.Retry != 0:
		return "newer value"
	}
	return ""
}

// stateWords tells what the leaseholders have of a transaction.
func (c *cluster) stateWords(node, transaction string) (string, picture.Phase) {
	s := c.servers[node]
	if s == nil {
		return "", picture.Open
	}
	holds, wrote, aborted := false, false, false
	for _, r := range s.replicas { // order-free: any of them
		if !r.leased {
			continue
		}
		aborted = aborted || r.Records[transaction].Status == Aborted
		for _, row := range r.Rows { // order-free: any of them
			holds = holds || row.Intent != nil && row.Intent.ID == transaction
			wrote = wrote || len(row.Versions) > 0 && row.Versions[len(row.Versions)-1].Txn == transaction
		}
	}
	switch {
	case holds:
		return "holds intent", picture.Open
	case wrote:
		return "commits", picture.Done
	case aborted:
		return "aborts", picture.Undone
	}
	return "", picture.Open
}

func stepWords(steps ...workload.Step) string {
	words := make([]string, len(steps))
	for i, s := range steps {
		if words[i] = "read " + s.Key; s.Writes {
			words[i] = "write " + s.Key
		}
	}
	return strings.Join(words, ", ")
}
