package faults

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/orrery-sim/orrery/internal/base/suggest"
)

// moment is something that a node does, as a fault writes it: "n1 sends MsgVote 3 times".
type moment struct {
	who   string // a node, a role, a pattern, or anyServer
	verb  verb
	name  string // a pattern for the message, file, line or named moment; "" matches all
	times int    // how often it must happen, at least 1
}

const anyServer = "any"

// verb is the kind of a moment.
type verb string

const (
	sends    verb = "sends"
	receives verb = "receives"
	boots    verb = "boots"
	reads    verb = "reads"
	writes   verb = "writes"
	syncs    verb = "syncs"
	renames  verb = "renames"
	removes  verb = "removes"
	changes  verb = "changes" // writes, syncs, renames or removes
	logs     verb = "logs"
	reaches  verb = "reaches"
)

var verbs = []verb{sends, receives, boots, reads, writes, syncs, renames, removes, changes, logs, reaches}

// kernelVerbs translates the verbs of sim.World.OnMoment.
var kernelVerbs = map[string]verb{
	"create": writes, "write": writes, "append": writes, "truncate": writes, "read": reads, "sync": syncs,
	"rename": renames, "remove": removes, "log": logs, "reach": reaches,
}

func (v verb) includes(other verb) bool {
	return v == other || v == changes && (other == writes || other == syncs || other == renames || other == removes)
}

func (m moment) isZero() bool { return m == moment{} }

func (m moment) String() string {
	text := strings.TrimSpace(m.who + " " + string(m.verb) + " " + m.name)
	if m.times > 1 {
		text += fmt.Sprintf(" %d times", m.times)
	}
	return text
}

// matchesName reports whether the moment is about this name. A part of a logged line is enough.
func (m moment) matchesName(name string) bool {
	if m.verb == logs {
		return matchesWildcard("*"+m.name+"*", name)
	}
	return m.name == "" || matchesWildcard(m.name, name)
}

// check reports a moment of nodes that do not exist.
func (m moment) check(c Cluster) *Error {
	if m.who == anyServer || slices.Contains(c.Roles(), m.who) {
		return nil
	}
	if _, err := Select(c, m.who); err != nil {
		return &Error{Word: m.who, Text: reason(err), Hint: "servers are " + brief(c.Servers()) + `; "any" is each of them`}
	}
	return nil
}

// moment reads the rest of a moment behind its node. It returns the zero moment if no verb follows.
func (p *parser) moment(who string) moment {
	t := p.peek()
	if !slices.Contains(verbs, verb(t.text)) && !p.misspelledVerb(t) {
		return moment{}
	}
	m := moment{who: who, verb: verb(p.advance().text), times: 1}
	if m.verb != boots && p.peek().isName() && !p.atTimes() {
		if name := p.advance().text; name != "*" {
			m.name = name
		}
	}
	if p.atTimes() {
		m.times = int(p.amount(Count).N)
		p.advance()
	}
	return m
}

// misspelledVerb reports an error if the token is close to a verb, and begins no action.
func (p *parser) misspelledVerb(t token) bool {
	if !t.isName() || slices.Contains(namesFrom(""), t.text) {
		return false
	}
	var known []string
	for _, v := range verbs {
		known = append(known, string(v))
	}
	hint := suggest.Hint(t.text, known)
	if hint != "" {
		p.fail(t, "unknown moment %q%s", t.text, hint).Hint = "a node " + strings.Join(known, ", ")
	}
	return hint != ""
}

// atTimes reports whether a count such as "3 times" follows.
func (p *parser) atTimes() bool {
	_, err := strconv.Atoi(p.peek().text)
	return err == nil && p.tokens[p.i+1].text == "times"
}

// beforeStep renders a trigger that an action follows. There, a moment needs a name.
func (t Trigger) beforeStep() string {
	if m := &t.Condition.moment; !m.isZero() && m.verb != boots {
		m.name = cmp.Or(m.name, "*")
	}
	return t.String()
}
