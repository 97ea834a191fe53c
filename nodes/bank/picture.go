package bank

import (
	"strconv"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/picture"
)

// shapes shows one payment in the ledgers of both banks and their standbys.
func shapes(sc *scenarios.Cluster, _ scenarios.Subject) []picture.Shape {
	return []picture.Shape{picture.Lanes{Request: requestWords, Reply: replyWords, State: of(sc).stateWords}}
}

func requestWords(body any) (text, payment string) {
	switch m := body.(type) {
	case Pay:
		return "pay " + m.String(), strconv.FormatUint(m.ID, 10)
	case Credit:
		return "credit: " + m.State.String(), strconv.FormatUint(m.ID, 10)
	case Ask:
		return "settled?", strconv.FormatUint(m.ID, 10)
	case Audit:
		return "audit", ""
	}
	return "", ""
}

func replyWords(request, reply any) string {
	a, is := reply.(kit.Answer)
	if !is {
		return ""
	} else if a.Status != kit.Done {
		return a.String()
	}
	switch request.(type) {
	case Pay:
		if a.Value == checker.Bool(true) {
			return "paid"
		}
		return "declined"
	case Audit:
		return "balances"
	}
	state, _ := a.Value.Text()
	return state
}

func (c *cluster) stateWords(node, payment string) (string, picture.Phase) {
	id, err := strconv.ParseUint(payment, 10, 64)
	if err != nil || c.sites[node] == nil {
		return "", picture.Open
	}
	switch c.sites[node].transfers[id].State {
	case Pending:
		return "reserves", picture.Open
	case Posted:
		return "posts", picture.Done
	case Voided:
		return "voids", picture.Undone
	case Expired:
		return "expires", picture.Undone
	}
	return "", picture.Open
}
