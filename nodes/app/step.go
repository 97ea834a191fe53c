package app

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/orrery-sim/orrery/sim"
)

// step is what a request does at a time: branches in parallel. It ends when all have ended.
type step []*branch

// branch is one thing to do, and what to do instead if that fails.
type branch struct {
	action
	chance float64 // of doing it at all, if no earlier alternative is drawn
	share  float64 // of all requests, as the file says
	times  int     // one after the other
	time   sim.Dist
	call   *request
	target string // name of the call
	orElse *branch
	or     *branch // the next alternative, if this one is not drawn
	route  *route  // its own settings, or nil
	status int     // with which it fails, or 0
}

type action uint8

const (
	actWork  action = iota // needs a core for some time
	actWait                // lets some time pass without a core
	actSkip                // does nothing
	actFail                // fails the request
	actCall                // calls a replica and waits for the answer
	actEvery               // calls all replicas and waits for all answers
	actAsync               // calls a replica and does not wait
	actLimit               // rejects or delays requests beyond a rate
	actKeep                // answers with what an earlier request has kept
)

// words are the actions that begin with a word.
var words = map[string]action{"wait": actWait, "skip": actSkip, "fail": actFail, "every": actEvery, "async": actAsync}

var isTarget = regexp.MustCompile(`^[A-Za-z][\w-]*\.[A-Za-z][\w-]*$`)

// parseStep reads a step. Its grammar is in doc.go.
func parseStep(text string) (step, error) {
	var s step
	for part := range strings.SplitSeq(text, " and ") {
		next := new(*branch)
		first := next
		for choice := range strings.SplitSeq(part, " else ") {
			b, err := parseAlternatives(choice)
			if err != nil {
				return nil, err
			}
			*next, next = b, &b.orElse
		}
		s = append(s, *first)
	}
	return s, nil
}

// parseAlternatives reads branches such as "90% a.x or b.x". Each request takes one of them. A branch without a share gets
// the rest.
func parseAlternatives(text string) (first *branch, err error) {
	next, left := &first, 1.
	for one := range strings.SplitSeq(text, " or ") {
		b, err := parseBranch(strings.TrimSpace(one))
		if err != nil {
			return nil, err
		}
		const rounding = 1e-9
		share := b.chance
		if left < rounding || share < 1 && share > left+rounding {
			return nil, fmt.Errorf("%q: the chances add up to more than 100%%", text)
		}
		b.share, b.chance = share, min(1, share/left)
		left = max(0, left-share)
		*next, next = b, &b.or
	}
	return first, nil
}

func parseBranch(text string) (*branch, error) {
	b := &branch{chance: 1, times: 1}
	for {
		word, rest, _ := strings.Cut(text, " ")
		if n, ok := strings.CutSuffix(word, "%"); ok {
			x, err := strconv.ParseFloat(n, 64)
			if err != nil || !(x > 0 && x <= 100) {
				return nil, fmt.Errorf("%q, expected a chance such as 10%%", word)
			}
			b.chance = x / 100
		} else if n, ok := strings.CutSuffix(word, "x"); ok && n != "" && strings.Trim(n, "0123456789") == "" {
			x, err := strconv.Atoi(n)
			if err != nil || x < 1 {
				return nil, fmt.Errorf("%q, expected a number of times such as 3x", word)
			}
			b.times = x
		} else {
			break
		}
		text = strings.TrimSpace(rest)
	}
	word, rest, _ := strings.Cut(text, " ")
	if act, ok := words[word]; ok {
		b.action, text = act, strings.TrimSpace(rest)
	}
	var err error
	switch {
	case b.action == actFail && text != "":
		if !isStatus.MatchString(text) {
			return nil, fmt.Errorf("%q after fail, expected nothing or a status such as 503", text)
		}
		b.status = kind(text).status()
	case b.action == actSkip || b.action == actFail:
		if text != "" {
			return nil, fmt.Errorf("%q after %s, expected nothing", text, word)
		}
	case b.action != actWait && isTarget.MatchString(text):
		b.action, b.target = max(b.action, actCall), text
	case b.action > actWait:
		return nil, fmt.Errorf("%q after %s, expected a request such as stock.count", text, word)
	default:
		if b.time, err = sim.ParseDist(text); err != nil {
			return nil, fmt.Errorf("%q is neither work such as 5ms nor a request such as stock.count", text)
		}
	}
	return b, nil
}

// each calls f for all branches of a request.
func (q *request) each(f func(b *branch)) {
	for _, s := range q.steps {
		s.each(f)
	}
}

func (s step) each(f func(b *branch)) {
	for _, b := range s {
		for ; b != nil; b = b.orElse {
			for one := b; one != nil; one = one.or {
				f(one)
			}
		}
	}
}
