package saga

import (
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/picture"
)

// shapes shows one order: its steps, and their compensations.
func shapes(sc *scenarios.Cluster, _ scenarios.Subject) []picture.Shape {
	return []picture.Shape{picture.Lanes{Request: requestWords, Reply: replyWords, State: of(sc).stateWords}}
}

func requestWords(body any) (text, order string) {
	switch m := body.(type) {
	case Buy:
		return "buy " + m.Product, m.ID
	case Do:
		return "do", m.ID
	case Undo:
		return "undo", m.ID
	case Event:
		return "event: " + m.State.String(), m.ID
	}
	return "", ""
}

func replyWords(request, reply any) string {
	answers := [2]string{"", ""} // to false and to true
	switch request.(type) {
	case Buy:
		answers = [2]string{"cancelled", "bought"}
	case Do:
		answers = [2]string{"no", "ok"}
	case Undo:
		answers[1] = "ok"
	}
	if reply == true {
		return answers[1]
	}
	return answers[0]
}

func (c *cluster) stateWords(node, order string) (string, picture.Phase) {
	for _, s := range c.steps {
		if s.server != node {
			continue
		}
		words := [...]string{Done: "ships", Refused: "refuses", Undone: "recalls"}
		switch s {
		case c.stock:
			words[Done], words[Undone] = "reserves", "puts back"
		case c.payment:
			words[Done], words[Undone] = "charges", "refunds"
		}
		if state := s.known[order].State; state != Done {
			return words[state], picture.Undone
		}
		return words[Done], picture.Done
	}
	return "", picture.Open
}
