// Package exchange has HTTP requests and their answers as values. The clients of programs record them, and reports and
// stories tell them. All texts that it returns are one printable line, except for [Wrong.Explain].
package exchange

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/internal/base/escape"
)

// Exchange is one try of a request.
type Exchange struct {
	Client, Server string
	Operation      string // the name of the sequence that it belongs to
	Request        string // such as POST /orders/7
	Body           string
	Try            int // from 1

	Began, Ended uint64        // events
	At           time.Duration // when it ended
	Status       int           // 0 if Err says why there is none
	Answer       string
	Err          error
}

// Start returns the beginning of a body.
func Start(body string) string {
	const most = 120 // characters
	runes := []rune(strings.Join(strings.Fields(body[:min(len(body), 64*most)]), " "))
	if len(runes) > most {
		runes = append(runes[:most], []rune("...")...)
	}
	return escape.Line(string(runes))
}

func withStart(text, body string) string { return strings.TrimSpace(text + " " + Start(body)) }

// Sent returns the request with the start of its body.
func (x Exchange) Sent() string { return withStart(escape.Line(x.Request), x.Body) }

// Answered returns the status with the start of the answer.
func (x Exchange) Answered() string { return withStart(fmt.Sprint(x.Status), x.Answer) }

// String returns a sentence without its full stop.
func (x Exchange) String() string {
	try := ""
	if x.Try > 1 {
		try = fmt.Sprintf(" in try %d", x.Try)
	}
	got := x.Answered()
	if x.Err != nil {
		got = "no answer: " + Start(x.Err.Error())
	}
	return fmt.Sprintf("%s sends %s to %s%s, and gets %s", x.Client, x.Sent(), x.Server, try, got)
}

// Wrong is an answer that contradicts the scenario.
type Wrong struct {
	Exchange
	Expected string // such as "status 200" or "5 at coins"
	Path     string // of the JSON value that is wrong or missing, or ""
	Wanted   string // the value that was expected there, if any
	Got      string // that value as JSON, whole; "" if it is missing

	Earlier []Exchange // the latest of the same client, the oldest first
	Own     int        // how many of them belong to the same operation
}

// ErrWrong is the error of an operation that has got a [Wrong] answer.
var ErrWrong = errors.New("a wrong answer")

// Masked returns a copy with a mask applied to all texts that can come from a service.
func (w Wrong) Masked(mask func(string) string) Wrong {
	w.Exchange = w.masked(mask)
	w.Expected, w.Path, w.Wanted, w.Got = mask(w.Expected), mask(w.Path), mask(w.Wanted), mask(w.Got)
	w.Earlier = slices.Clone(w.Earlier)
	for i, x := range w.Earlier {
		w.Earlier[i] = x.masked(mask)
	}
	return w
}

// masked also covers the request, which can have values that were saved from earlier answers.
func (x Exchange) masked(mask func(string) string) Exchange {
	x.Request, x.Body, x.Answer = mask(x.Request), mask(x.Body), mask(x.Answer)
	if x.Err != nil {
		x.Err = errors.New(mask(x.Err.Error()))
	}
	return x
}

// Value returns the value that came, uncut.
func (w Wrong) Value() string { return escape.Line(w.Got) }

// String returns the answer, what was expected, and the value that came.
func (w Wrong) String() string {
	text := w.Answered() + ": expected " + escape.Line(w.Expected)
	switch {
	case w.Got != "":
		return text + ", but got " + w.Value()
	case w.Path != "":
		return text + ", but there is none"
	}
	return text
}

// Explain returns a line for each earlier exchange, or "".
func (w Wrong) Explain() string {
	if len(w.Earlier) == 0 {
		return ""
	}
	var b strings.Builder
	fmt.Fprintf(&b, "the last requests of %s:\n", w.Client)
	for _, x := range append(w.Earlier[:len(w.Earlier):len(w.Earlier)], w.Exchange) {
		fmt.Fprintf(&b, "%8.2fs  %s: %v\n", x.At.Seconds(), x.Operation, x)
	}
	return b.String()
}

// StatusError is an answer with the status of an error. Its text has only the status, so that equal errors count together
// although their bodies have IDs and times.
type StatusError struct {
	Status int
	Body   string
}

func (e StatusError) Error() string { return fmt.Sprint("HTTP status ", e.Status) }

// Example returns the start of the body.
func (e StatusError) Example() string { return Start(e.Body) }

// Describe returns the text of an error. For a [StatusError], it adds the start of the body.
func Describe(err error) string {
	var status StatusError
	if errors.As(err, &status) && status.Example() != "" {
		return fmt.Sprintf("%v (%s)", err, status.Example())
	}
	return err.Error()
}
