package checker

import (
	"fmt"
	"slices"
	"strings"
)

// A Dependency explains why one transaction comes before another. The Kind is one of:
//   - ww: the first wrote a version that the second replaced.
//   - wr: the second read a version that the first wrote.
//   - rw: the first read a version that the second replaced.
//   - session: the first came earlier in the same session.
//   - real time: the first had returned before the second was called.
//   - seen: a transaction that had seen the first read the second's version, so the second's must
//     be newer.
type Dependency struct {
	From   int    `json:"from"` // index in the history, or -1
	To     int    `json:"to"`
	Kind   string `json:"kind"`
	Key    string `json:"key,omitempty"`
	Reason string `json:"reason"`
}

// explain describes the anomaly that violates a level. The offending transaction is the one that
// returned last.
func (t *txnHistory) explain(j judgement) *Violation {
	v := &Violation{history: t.h, Contradicts: []Involved{}}
	var ops []int
	if j.fault != nil {
		v.Anomaly, ops = j.fault.name, j.fault.ops
		v.Why = v.Anomaly + ": " + j.fault.text
		if j.fault.key != "" {
			v.Keys = []string{j.fault.key}
		}
	} else {
		c := t.merge(j.cycle)
		v.Anomaly = anomalyName(c)
		v.Why = v.Anomaly + ": " + t.sentence(c)
		for _, h := range c {
			v.Cycle = append(v.Cycle, Dependency{t.txns[h.from].index, t.txns[h.to].index, edgeNames[h.kind], h.keyName(), t.reason(h)})
			if h.key != nil && !slices.Contains(v.Keys, h.key.name) {
				v.Keys = append(v.Keys, h.key.name)
			}
			if i := t.txns[h.from].index; i >= 0 {
				ops = append(ops, i)
			}
		}
	}
	last := slices.MaxFunc(ops, func(a, b int) int { return int(min(1, max(-1, t.h.Ops[a].Return-t.h.Ops[b].Return))) })
	v.Op = Involved{last, t.h.Ops[last]}
	v.Key = v.Op.Key
	for _, i := range ops {
		if i != last {
			v.Contradicts = append(v.Contradicts, Involved{i, t.h.Ops[i]})
		}
	}
	return v
}

// merge replaces the moments between two transactions by a single edge.
func (t *txnHistory) merge(c []hop) []hop {
	for n := range c { // start the cycle at a transaction
		if c[n].from < len(t.txns) {
			c = slices.Concat(c[n:], c[:n])
			break
		}
	}
	var merged []hop
	for _, h := range c {
		if h.from >= len(t.txns) {
			merged[len(merged)-1].to = h.to
			continue
		}
		merged = append(merged, h)
	}
	return merged
}

// sentence explains the cycle. It combines what a transaction saw and what it did not see into one
// clause.
func (t *txnHistory) sentence(c []hop) string {
	for range c { // start with an edge that is followed by an rw edge, if there is one
		if c[0].kind != edgeRW && c[1%len(c)].kind == edgeRW {
			break
		}
		c = append(c[1:len(c):len(c)], c[0])
	}
	var clauses []string
	for n := 0; n < len(c); n++ {
		h := c[n]
		if n+1 == len(c) || c[n+1].kind != edgeRW || h.kind != edgeWR && h.kind != edgeWW {
			clauses = append(clauses, t.reason(h))
			continue
		}
		n++
		next := c[n]
		unseen := fmt.Sprintf("%s write to %s", t.name(int(next.to)), printable(next.key.name))
		if h.kind == edgeWR {
			clauses = append(clauses, t.reason(h)+", but not "+unseen)
		} else {
			clauses = append(clauses, t.reason(h)+", but did not see "+unseen)
		}
	}
	const most = 5
	if len(clauses) > most {
		clauses = append(clauses[:most], fmt.Sprintf("so on through %d transactions", len(c)))
	}
	return strings.Join(clauses, ", and ")
}

func (h hop) keyName() string {
	if h.key == nil {
		return ""
	}
	return h.key.name
}

// anomalyName returns the established name for this kind of cycle (Adya 1999; Cerone and Gotsman
// 2018).
func anomalyName(c []hop) string {
	count := map[edgeKind]int{}
	neighbours := false
	for n, h := range c {
		count[h.kind]++
		neighbours = neighbours || h.kind == edgeRW && c[(n+1)%len(c)].kind == edgeRW
	}
	name := "G2-item"
	switch rw := count[edgeRW]; {
	case rw == 0 && count[edgeWR]+count[edgeSeen] == 0:
		name = "G0 (dirty write)"
	case rw == 0 && count[edgeSeen] > 0:
		name = "G-single (read skew)"
	case rw == 0:
		name = "G1c (circular information flow)"
	case rw == 1 && len(c) == 2 && count[edgeWW] == 1 && c[0].key == c[1].key:
		name = "G-single (lost update)"
	case rw == 1:
		name = "G-single (read skew)"
	case rw == 2 && len(c) == 2:
		name = "G2-item (write skew)"
	case !neighbours:
		name = "G-nonadjacent (long fork)"
	}
	switch {
	case count[edgeRealTime] > 0:
		return strings.Replace(name, " ", "-realtime ", 1) + strings.Repeat("-realtime", 1-min(1, strings.Count(name, " ")))
	case count[edgeSession] > 0:
		return strings.Replace(name, " ", "-process ", 1) + strings.Repeat("-process", 1-min(1, strings.Count(name, " ")))
	}
	return name
}

// reason explains one edge of a cycle in a clause.
func (t *txnHistory) reason(h hop) string {
	from, to := t.name(h.from), t.name(int(h.to))
	switch h.kind {
	case edgeWW:
		return fmt.Sprintf("%s wrote to %s after %s", to, printable(h.key.name), from)
	case edgeWR:
		return fmt.Sprintf("%s saw %s write to %s", to, from, printable(h.key.name))
	case edgeRW:
		return fmt.Sprintf("%s did not see %s write to %s", from, to, printable(h.key.name))
	case edgeSession:
		return fmt.Sprintf("%s came before %s in its session", from, to)
	case edgeRealTime:
		return fmt.Sprintf("%s had returned before %s was called", from, to)
	}
	return fmt.Sprintf("%s knew %s and read the older %s of %s", t.name(int(h.by)), from, printable(h.key.name), to)
}

// drawCycle lists the transactions and the dependencies between them.
func (v *Violation) drawCycle() string {
	var b strings.Builder
	all := append([]Involved{v.Op}, v.Contradicts...)
	slices.SortFunc(all, func(a, b Involved) int { return a.Index - b.Index })
	for _, x := range all {
		x := &txn{steps: outcomeAccesses(&x.Operation), index: x.Index, op: &x.Operation}
		fmt.Fprintf(&b, "T%d by %s: %s\n", x.index, clientName(x.op.Client), x.text())
	}
	for n, d := range v.Cycle {
		if n == 0 {
			fmt.Fprintf(&b, "%s", nodeName(d.From))
		}
		fmt.Fprintf(&b, " --%s--> %s", strings.TrimSpace(d.Kind+" "+printable(d.Key)), nodeName(d.To))
	}
	if len(v.Cycle) > 0 {
		b.WriteByte('\n')
	}
	return b.String()
}

func nodeName(index int) string {
	if index < 0 {
		return "start"
	}
	return fmt.Sprintf("T%d", index)
}
