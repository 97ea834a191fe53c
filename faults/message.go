package faults

import (
	"encoding/hex"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"
)

// This file has the text form of moves: the actions that drop, deliver or hold one message. moves.go runs them.

// Message says which message a move means, such as "3rd MsgApp from n1 to n2".
type Message struct {
	Kind     string // its name in traces, see [sim.TraceName]
	From, To string // names of nodes
	Nth      int    // among such messages since the run began, from 1; 0 is the next one that is sent
}

// String renders the message as a move writes it.
func (m Message) String() string {
	text := fmt.Sprintf("%s from %s to %s", escapeName(m.Kind), escapeName(m.From), escapeName(m.To))
	if m.Nth == 0 {
		return text
	}
	return ordinal(m.Nth) + " " + text
}

// Moves returns the actions of the fault that drop, deliver or hold one message. A move of release 0.3 or earlier has no
// [Action.Message]. Its only amount is the number of the event that sent the message.
func (f Fault) Moves() []Action {
	return slices.DeleteFunc(actions(f.current().Step), func(a Action) bool { return !a.isMove() })
}

func (a Action) isMove() bool { return strings.HasSuffix(a.Name, " message") }

func (a Action) hasMessage() bool { return a.Message != Message{} }

func ordinal(n int) string {
	suffix := "th"
	if last := n % 10; last >= 1 && last <= 3 && n%100/10 != 1 {
		suffix = []string{"st", "nd", "rd"}[last-1]
	}
	return strconv.Itoa(n) + suffix
}

var (
	ordinalForm = regexp.MustCompile(`^(\d+)(st|nd|rd|th)$`)
	escaped     = regexp.MustCompile(`%[[:xdigit:]]{2}`)
)

const emptyName = `""`

// escapeName makes one word of a name, with escapes as in a URL. Programs choose the kinds of their messages, so a kind
// can be any text. The word never begins like a number.
func escapeName(name string) string {
	if name == "" {
		return emptyName
	}
	var word strings.Builder
	for i := range len(name) {
		c := rune(name[i])
		isLetter := c <= unicode.MaxASCII && unicode.IsLetter(c) || strings.ContainsRune("_/", c)
		if isLetter || i > 0 && strings.ContainsRune("0123456789-.", c) {
			word.WriteRune(c)
		} else {
			fmt.Fprintf(&word, "%%%02X", c)
		}
	}
	return word.String()
}

// message reads which message a move means.
func (p *parser) message(a *Action) {
	first := p.peek()
	if match := ordinalForm.FindStringSubmatch(first.text); match != nil {
		nth, err := strconv.ParseInt(match[1], 10, 32)
		if err != nil || nth == 0 {
			p.fail(first, "%s: messages count from 1st to at most 2147483647th", first.text)
		}
		a.Message.Nth = int(nth)
		p.advance()
	} else if looksLikeTime(first) {
		a.Amounts = []Amount{p.amount(Event)}
		return
	}
	before := len(p.errs)
	for _, part := range []struct {
		after, expected string
		into            *string
	}{
		{"", "a kind of message such as MsgApp", &a.Message.Kind},
		{"from", "a node such as n1", &a.Message.From},
		{"to", "a node such as n2", &a.Message.To},
	} {
		if t := p.peek(); part.after != "" && !p.accept(part.after) {
			p.fail(t, "expected %q and %s%s", part.after, part.expected, found(t))
			return
		}
		*part.into = p.escapedName(part.expected)
		if len(p.errs) > before {
			return
		}
	}
	if !a.hasMessage() {
		p.fail(first, "expected the names of a kind of message and of two nodes")
	}
}

// escapedName reads a word that [escapeName] has written. Its place tells what it is, so it can be a reserved word.
func (p *parser) escapedName(expected string) string {
	t := p.peek()
	if t.text == "" || t.isMark() {
		p.fail(t, "expected %s%s", expected, found(t))
		return ""
	}
	p.advance()
	if t.text == emptyName {
		return ""
	}
	return escaped.ReplaceAllStringFunc(t.text, func(escape string) string {
		b, _ := hex.DecodeString(escape[1:]) // the pattern has only digits
		return string(b)
	})
}
