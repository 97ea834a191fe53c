package faults

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/orrery-sim/orrery/internal/base/suggest"
)

// lastStep reads a step up to the end of the line.
func (p *parser) lastStep() Step {
	s := p.sequence()
	if t := p.peek(); t.text != "" {
		p.fail(t, "expected the end of the line%s", found(t))
	}
	return s
}

// sequence reads steps joined by "then".
func (p *parser) sequence() Step { return joined[Sequence](p, "then", p.parallel) }

// parallel reads steps joined by "and".
func (p *parser) parallel() Step { return joined[Parallel](p, "and", p.timed) }

// joined reads one step, or a list of steps joined by a word.
func joined[List ~[]Step](p *parser, word string, step func() Step) Step {
	first := step()
	if p.peek().text != word {
		return first
	}
	list := List{first}
	for p.accept(word) {
		list = append(list, step())
	}
	return any(list).(Step)
}

// timed reads a step with its own beginning and end, such as "after 1s crash n1 for 3s".
func (p *parser) timed() Step {
	var t Timed
	if p.accept("after") {
		t.After = p.trigger()
	}
	t.Step = p.primary()
	end := p.peek()
	if p.accept("for") {
		t.For = p.duration()
	}
	if p.accept("until") {
		if u := p.peek(); looksLikeTime(u) {
			p.fail(u, "expected a condition such as \"no leader\"%s", found(u))
			p.advance()
		} else {
			t.Until = p.condition()
		}
	}
	if (t.For != 0 || !t.Until.isZero()) && isInstant(t.Step) {
		p.fail(end, "%s is over at once, so it cannot last", t.Step)
	}
	if t.After.isZero() && t.For == 0 && t.Until.isZero() {
		return t.Step
	}
	return t
}

// isInstant reports whether the step is over at once: all its actions are, such as restart.
func isInstant(s Step) bool {
	list := actions(s)
	return len(list) > 0 && !slices.ContainsFunc(list, func(a Action) bool {
		e := lookup(a.Name)
		return e == nil || !e.Instant
	})
}

// primary reads an action, a choice, or a step in parentheses.
func (p *parser) primary() Step {
	first := p.peek()
	switch {
	case p.accept("pick"):
		return p.oneOf(first)
	case p.accept("("):
		if p.depth++; p.depth > maxDepth {
			p.fail(first, "parentheses nest deeper than %d", maxDepth)
			p.i = len(p.tokens) - 1
			return nil
		}
		s := p.sequence()
		p.depth--
		if t := p.peek(); !p.accept(")") && len(p.errs) == 0 {
			p.fail(t, "expected a closing parenthesis%s", found(t))
		}
		return s
	}
	return p.action()
}

func (p *parser) oneOf(pick token) Step {
	list := OneOf{p.timed()}
	for p.accept("or") {
		list = append(list, p.timed())
	}
	if len(list) < 2 && len(p.errs) == 0 {
		p.fail(pick, `expected alternatives such as "pick crash leader or pause leader"`)
	}
	return list
}

// action reads an action by the syntax of its catalog entry.
func (p *parser) action() Step {
	first := p.peek()
	e := p.entry()
	if e == nil {
		p.unknownAction(first)
		return nil
	}
	a := Action{Name: e.Name}
	before := len(p.errs)
	for _, part := range e.grammar() {
		switch {
		case part.literal != "":
			if t := p.peek(); !p.accept(part.literal) {
				p.fail(t, "expected %q%s", part.literal, found(t))
			}
		case part.isAmount:
			a.Amounts = append(a.Amounts, p.amountOf(e, part.unit))
		case part.isMessage:
			p.message(&a)
		case part.isWord:
			t := p.peek()
			if a.Name == "stall line" && !isSourceLine(t.text) {
				p.fail(t, "expected a file and a line, such as main.go:17%s", found(t))
			} else if t.isName() {
				p.advance()
			} else if a.Name == "do" {
				p.fail(t, "expected a command such as transfer-leadership%s", found(t))
			} else {
				p.fail(t, "expected requests such as stock.count, or * for all%s", found(t))
			}
			a.Word = t.text
		default:
			a.Target = p.target(part.shape)
		}
		if len(p.errs) > before {
			p.errs[before].Hint = cmp.Or(p.errs[before].Hint, fmt.Sprintf("the syntax is %q, as in %q", e.Syntax, e.Example))
			p.skipAction()
			return nil
		}
	}
	if t := p.peek(); !t.endsAction() {
		p.fail(t, "expected the end of %q%s", e.Name, found(t))
		p.skipAction()
	}
	return a
}

// entry reads the longest name of a catalog entry that begins here.
func (p *parser) entry() *Entry {
	for words := 2; words > 0; words-- {
		if e := lookup(p.words(words)); e != nil {
			p.i += words
			return e
		}
	}
	return nil
}

// words returns the next n names, or nothing if there are fewer.
func (p *parser) words(n int) string {
	var list []string
	for _, t := range p.tokens[p.i:min(p.i+n, len(p.tokens))] {
		if !t.isName() {
			return ""
		}
		list = append(list, t.text)
	}
	return strings.Join(list, " ")
}

// unknownAction reports that no action begins here, and skips what belongs to it.
func (p *parser) unknownAction(at token) {
	if !at.isName() {
		p.fail(at, "expected a fault such as \"crash n1\"%s", found(at))
		if slices.Contains(reserved, at.text) && !at.endsAction() {
			p.skipAction()
		}
		return
	}
	word, known := at.text, namesFrom(at.text+" ")
	if known != nil { // such as "disk": the second word is missing or wrong
		word = cmp.Or(p.words(2), word)
	} else {
		known = namesFrom("")
	}
	err := p.fail(at, "unknown fault %q", word)
	err.Hint = "the faults are " + strings.Join(known, ", ")
	if near := suggest.Nearest(word, known); near != "" && !strings.HasPrefix(near, word) {
		err.Hint = fmt.Sprintf("did you mean %q?", near)
	}
	if slices.Contains([]string{"heal", "mend", "undo", "recover", "restore", "end"}, at.text) {
		err.Hint = `a fault ends after the time behind "for", as in "at 5s for 3s: isolate leader"`
	}
	p.skipAction()
}

// namesFrom returns the names of catalog entries with a prefix, or the first word of every
// name if there is no prefix.
func namesFrom(prefix string) []string {
	var list []string
	for i := range Catalog {
		name := Catalog[i].Name
		if prefix == "" {
			name, _, _ = strings.Cut(name, " ")
		}
		if strings.HasPrefix(name, prefix) && !slices.Contains(list, name) {
			list = append(list, name)
		}
	}
	return list
}

// amountOf reads an amount at its place in the syntax, or at the end of the action: "slow
// leader 10x" means "slow 10x leader".
func (p *parser) amountOf(e *Entry, u Unit) Amount {
	if _, ok, _ := parseAmount(u, p.peek().text); ok {
		return p.amount(u)
	}
	last := p.i
	for !p.tokens[last].endsAction() {
		last++
	}
	if last--; last <= p.i {
		return p.amount(u)
	}
	a, ok, wrong := parseAmount(u, p.tokens[last].text)
	if !ok || strings.Count(e.Syntax, "<") != 2 {
		return p.amount(u)
	}
	if wrong != "" {
		p.fail(p.tokens[last], "%s: %s", p.tokens[last].text, wrong)
	}
	p.tokens = slices.Delete(slices.Clone(p.tokens), last, last+1)
	return a
}

// target reads the nodes or links that an action affects.
func (p *parser) target(s shape) Target {
	t := Target{Groups: []Selection{p.selection(s, s)}}
	for sep := p.peek(); slices.Contains(s.seps(), sep.text) && (t.Sep == "" || s == groups); sep = p.peek() {
		t.Sep = p.advance().text
		t.Groups = append(t.Groups, p.selection(s, nodes))
	}
	if s == groups && len(t.Groups) < 2 && len(p.errs) == 0 {
		next := p.peek()
		p.fail(next, `expected "|" and another group%s`, found(next))
	}
	return t
}

// selection reads the nodes of one group. If there are none, the error names the expected
// shape.
func (p *parser) selection(s, expected shape) Selection {
	var sel Selection
	for {
		t := p.peek()
		switch {
		case t.text == "random":
			p.advance()
			sel = append(sel, p.random())
			continue
		case t.isName():
			sel = append(sel, Term{Name: p.name()})
			continue
		case len(sel) == 0:
			p.fail(t, "expected %s such as %s%s", expected, expected.example(), found(t))
		case !t.endsAction() && !slices.Contains(s.seps(), t.text):
			p.fail(t, "expected a node%s", found(t))
		}
		return sel
	}
}

// random reads what follows the word random: "2", "at most 2", "50%" or "up to 50%", and optionally
// "of followers".
func (p *parser) random() Term {
	t := Term{Name: all}
	_, isShare, _ := parseAmount(Percent, p.peek().text)
	switch {
	case p.accept("up"):
		if to := p.peek(); !p.accept("to") {
			p.fail(to, `expected "to", as in "random up to 50%%"%s`, found(to))
		}
		t.UpTo, t.Share = true, p.amount(Percent).N
	case p.accept("at"):
		if most := p.peek(); !p.accept("most") {
			p.fail(most, `expected "most", as in "random at most 2"%s`, found(most))
		}
		t.AtMost, t.Random = true, int(p.amount(Count).N)
	case isShare:
		t.Share = p.amount(Percent).N
	default:
		t.Random = int(p.amount(Count).N)
	}
	if p.accept("of") {
		name := p.peek()
		if !name.isName() {
			p.fail(name, `expected nodes such as "random 2 of followers"%s`, found(name))
			return t
		}
		t.Name = p.name()
	}
	return t
}

// name reads one word that selects nodes.
func (p *parser) name() string {
	t := p.advance()
	for part := range strings.SplitSeq(t.text, "+") {
		for atom := range strings.SplitSeq(part, "&") {
			key, value, isLabel := (Term{Name: atom}).label()
			switch {
			case isLabel && (key == "" || value == ""):
				p.fail(t, "expected a label such as \"zone=a\"%s", found(t))
			case atom == "":
				p.fail(t, "expected nodes on both sides of + and &%s", found(t))
			}
		}
	}
	return t.text
}
