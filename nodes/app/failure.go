package app

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/orrery-sim/orrery/sim"
)

// kind says how a try has failed: one of the constants, or a status such as "503". A call that the caller itself
// has stopped has the kind "".
type kind string

const (
	kindRefused     kind = "refused"     // nothing listens, or the handshake fails
	kindUnreachable kind = "unreachable" // no connection within connect-timeout
	kindReset       kind = "reset"       // the connection ends without an answer
	kindTimeout     kind = "timeout"     // no answer within timeout
)

func kindOf(err error) kind {
	if answer, found := errors.AsType[*statusError](err); found {
		return kind(strconv.Itoa(answer.status))
	}
	switch {
	case isFailure(err):
		return "500"
	case errors.Is(err, ErrOverloaded), errors.Is(err, sim.ErrUnavailable):
		return "503"
	case errors.Is(err, ErrTooLate):
		return "504"
	case errors.Is(err, ErrLimited):
		return "429"
	case errors.Is(err, sim.ErrRefused), errors.Is(err, sim.ErrNoSuchHost), errors.Is(err, ErrNoCertificate):
		return kindRefused
	case errors.Is(err, sim.ErrUnreachable):
		return kindUnreachable
	case errors.Is(err, sim.ErrReset), errors.Is(err, sim.ErrBroken):
		return kindReset
	case errors.Is(err, sim.ErrTimeout):
		return kindTimeout
	}
	return ""
}

// status returns the status of an answer, or 0 if there was no answer.
func (k kind) status() int {
	if k == "" || k[0] > '9' {
		return 0
	}
	return 100*int(k[0]-'0') + 10*int(k[1]-'0') + int(k[2]-'0')
}

// statusError is a [Failure] with a status of its own. Any other has 500.
type statusError struct {
	failure *Failure
	status  int
	cause   kind // of the call for which a proxy answers, or ""
}

func (e *statusError) Error() string { return e.failure.Error() }
func (e *statusError) Unwrap() error { return e.failure }

func isFailure(err error) bool {
	_, found := errors.AsType[*Failure](err)
	return found
}

// kinds is a set of kinds. It can also have "5xx", or be "any".
type kinds []kind

var isStatus = regexp.MustCompile(`^[45]\d\d$`)

// UnmarshalText reads a list such as "refused timeout 503", or any, or none.
func (s *kinds) UnmarshalText(text []byte) error {
	*s = nil
	words := strings.Fields(strings.ReplaceAll(string(text), ",", " "))
	if slices.Equal(words, []string{"none"}) {
		return nil
	}
	for _, word := range words {
		isWord := slices.Contains(kinds{kindRefused, kindUnreachable, kindReset, kindTimeout, "5xx"}, kind(word))
		if isWord || isStatus.MatchString(word) || word == "any" && len(words) == 1 {
			*s = append(*s, kind(word))
		}
	}
	if len(words) == 0 || len(*s) < len(words) {
		return fmt.Errorf("%q, expected any, none, or some of refused, unreachable, reset, timeout, 5xx and statuses such as 503", text)
	}
	return nil
}

func (s kinds) isAny() bool { return len(s) == 1 && s[0] == "any" }

func (s kinds) has(k kind) bool {
	return s.isAny() || slices.Contains(s, k) || k.status() >= 500 && slices.Contains(s, "5xx")
}
