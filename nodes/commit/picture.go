package commit

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/picture"
	"github.com/orrery-sim/orrery/scenarios/workload"
)

// shapes shows one transaction: its locks, the votes, and how it ends on each server.
func shapes(sc *scenarios.Cluster, _ scenarios.Subject) []picture.Shape {
	return []picture.Shape{picture.Lanes{Request: requestWords, Reply: replyWords, State: of(sc).stateWords}}
}

// nameOf returns the name of a transaction in lanes.
func nameOf(id ID) string { return strconv.FormatUint(id.Number, 10) + " " + id.Coordinator }

func requestWords(body any) (text, transaction string) {
	switch m := body.(type) {
	case Transact:
		return stepWords(workload.Steps(m.Steps)...), ""
	case Execute:
		return stepWords(m.Step), nameOf(m.ID)
	case Prepare:
		return "prepare", nameOf(m.ID)
	case PreCommit:
		return "pre-commit", nameOf(m.ID)
	case Decide:
		if m.Commit {
			return "commit", nameOf(m.ID)
		}
		return "abort", nameOf(m.ID)
	case Ask:
		return "decided?", nameOf(m.ID)
	case poll:
		return "how far?", nameOf(m.ID)
	case move:
		return "be " + m.Phase.String(), nameOf(m.ID)
	}
	return "", ""
}

func replyWords(request, reply any) string {
	switch request.(type) {
	case Transact:
		return "committed"
	case Prepare, PreCommit, move:
		if reply == true {
			return "yes"
		}
		return "no"
	case Ask, poll:
		if s, is := reply.(standing); is {
			reply = s.Phase
		}
		return fmt.Sprint(reply)
	}
	return ""
}

func (c *cluster) stateWords(node, transaction string) (string, picture.Phase) {
	digits, coordinator, _ := strings.Cut(transaction, " ")
	number, err := strconv.ParseUint(digits, 10, 64)
	s, id := c.servers[node], ID{coordinator, number}
	switch {
	case s == nil || err != nil:
		return "", picture.Open
	case s.ended[id] == Committed:
		return "commits", picture.Done
	case s.ended[id] == Aborted:
		return "aborts", picture.Undone
	case s.parts[id] == nil:
		return "", picture.Open
	case s.parts[id].phase == Executing:
		return "locks", picture.Open
	}
	return s.parts[id].phase.String(), picture.Open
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
