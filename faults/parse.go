package faults

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// Parse reads a fault from a line such as "at 5s for 3s: crash leader". The package comment
// describes the syntax, and the [Catalog] lists the faults. The error is an [Errors] with
// everything that is wrong with the line, or with the line that was probably meant.
func Parse(line string) (Fault, error) {
	f, errs := parse(line)
	if len(errs) > 0 {
		return Fault{}, errs.suggest(correctLine(line))
	}
	return f, nil
}

func parse(line string) (Fault, Errors) {
	p := &parser{tokens: lex(line)}
	f := Fault{When: p.when()}
	colon := p.peek()
	if p.accept(":") {
		f.Step = p.lastStep()
		if f.For != 0 && isInstant(f.Step) {
			p.fail(colon, "%s is over at once, so it cannot last %s", f.Step, durationText(f.For))
		}
	} else if len(p.errs) == 0 {
		p.fail(colon, "expected a colon after the time%s", found(colon))
	}
	return f, p.errs
}

// MustParse is [Parse] for lines in Go code. It panics if the line is wrong.
func MustParse(line string) Fault {
	f, err := Parse(line)
	if err != nil {
		panic(fmt.Sprintf("faults: %q: %v", line, err))
	}
	return f
}

// ParseStep reads the part of a fault behind the colon.
func ParseStep(text string) (Step, error) {
	s, errs := parseStep(text)
	if len(errs) > 0 {
		return nil, errs.suggest(correctStep(text))
	}
	return s, nil
}

func parseStep(text string) (Step, Errors) {
	p := &parser{tokens: lex(text)}
	return p.lastStep(), p.errs
}

// parser reads tokens from left to right. After an error it goes on where it can.
type parser struct {
	tokens []token
	i      int
	errs   Errors
	depth  int // of parentheses
}

// maxDepth bounds how deep parentheses nest.
const maxDepth = 20

func (p *parser) peek() token { return p.tokens[p.i] }

func (p *parser) advance() token {
	t := p.tokens[p.i]
	if t.text != "" {
		p.i++
	}
	return t
}

// accept advances if the next token is the given one.
func (p *parser) accept(text string) bool {
	if p.peek().text == text {
		p.advance()
		return true
	}
	return false
}

// fail records an error and returns it. A second error at the same place is only a
// consequence of the first, and is not recorded.
func (p *parser) fail(at token, format string, args ...any) *Error {
	err := &Error{Col: at.col, Word: at.text, Text: fmt.Sprintf(format, args...)}
	if !slices.ContainsFunc(p.errs, func(e *Error) bool { return e.Col == at.col }) {
		p.errs = append(p.errs, err)
	}
	return err
}

// found is the end of an error about an unexpected token.
func found(t token) string {
	if t.text == "" {
		return ", found the end of the line"
	}
	return fmt.Sprintf(", found %q", t.text)
}

// skipAction skips the rest of a wrong action.
func (p *parser) skipAction() {
	for !p.peek().endsAction() {
		p.advance()
	}
}

// clauses are the words that begin the parts of a [When].
var clauses = []string{"at", "after", "for", "every", "times", "until"}

// when reads everything up to the colon.
func (p *parser) when() When {
	var w When
	seen := map[string]token{}
	begin := p.peek()
	atEnd := func() bool { t := p.peek().text; return t == "" || t == ":" }
	for !atEnd() {
		t := p.advance()
		if !slices.Contains(clauses, t.text) {
			expected := "a colon or one of " + strings.Join(clauses, ", ")
			if len(seen) == 0 {
				expected = `a time such as "at 5s"`
			}
			p.fail(t, "expected %s%s", expected, found(t))
			for !atEnd() && !slices.Contains(clauses, p.peek().text) {
				p.advance()
			}
			continue
		}
		if _, twice := seen[t.text]; twice {
			p.fail(t, "%q is given twice", t.text)
		}
		seen[t.text] = t
		p.clause(&w, t.text)
	}
	if len(seen) == 0 {
		p.fail(begin, "expected a time such as \"at 5s\"%s", found(begin))
	}
	if _, ok := seen["at"]; !ok && w.After.isZero() {
		w.At = w.Every // the first time is one period after the run begins
	}
	if end := w.Until.Time; end != 0 && end <= w.At {
		p.fail(seen["until"], "the fault ends at %s, before it begins at %s", durationText(end), durationText(w.At))
	}
	if w.Times != 0 && w.Every == 0 {
		p.fail(seen["times"], "\"times %d\" needs an interval such as \"every 1s\"", w.Times)
	}
	return w
}

// clause reads what follows one of the clauses.
func (p *parser) clause(w *When, word string) {
	switch word {
	case "at":
		if d, err := time.ParseDuration(p.peek().text); err == nil && d == 0 {
			p.advance() // only here may a duration be 0
			return
		}
		w.At = p.duration()
	case "after":
		if t := p.peek(); looksLikeTime(t) {
			p.fail(t, "expected a condition such as \"no leader\"%s", found(t))
			p.advance()
			return
		}
		w.After = p.condition()
	case "for":
		w.For = p.duration()
	case "every":
		w.Every = p.duration()
	case "times":
		w.Times = int(p.amount(Count).N)
	case "until":
		w.Until = p.trigger()
	}
}

func looksLikeTime(t token) bool {
	return t.text != "" && strings.ContainsRune("0123456789+-.", rune(t.text[0])) && !t.isMark()
}

// trigger reads a duration or a condition.
func (p *parser) trigger() Trigger {
	if looksLikeTime(p.peek()) {
		return Trigger{Time: p.duration()}
	}
	return Trigger{Condition: p.condition()}
}

// duration reads a duration above zero.
func (p *parser) duration() time.Duration { return p.amount(Time).Duration() }

// amount reads an amount. It skips a word that is none, unless that word joins the parts of
// the fault.
func (p *parser) amount(u Unit) Amount {
	t := p.peek()
	a, ok, wrong := parseAmount(u, t.text)
	switch {
	case !ok:
		p.fail(t, "expected a %s such as %s%s", units[u].name, units[u].example, found(t))
		if t.isName() {
			p.advance()
		}
		return Amount{Unit: u}
	case wrong != "":
		p.fail(t, "%s: %s", t.text, wrong)
	}
	p.advance()
	return a
}

// condition reads "leader", "no leader" or a moment.
func (p *parser) condition() Condition {
	c := Condition{None: p.accept("no")}
	t := p.peek()
	if !t.isName() {
		p.fail(t, `expected a condition such as "leader" or "no leader"%s`, found(t))
		return Condition{}
	}
	p.advance()
	if !c.None {
		if c.moment = p.moment(t.text); !c.moment.isZero() {
			return c
		}
	}
	c.Role = t.text
	return c
}
