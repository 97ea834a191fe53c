package wasm

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"
	"unicode"
)

// Outside of Antithesis, its SDK writes each assertion to the file that a variable names: once when it first holds, and once
// when it first fails. The file is a device here, because a crash could lose a file on the disk.
const (
	assertionsVariable = "ANTITHESIS_SDK_LOCAL_OUTPUT"
	assertionsDevice   = "dev/assertions"

	// The SDK lets this assertion fail in every program without cgo. It is about the build, not about the program.
	withoutCgo = "Go application under test compiled with CGO enabled"
)

// assertionsEnv returns the variable, if the program knows it.
func (g *guest) assertionsEnv() []string {
	if !g.asserts {
		return nil
	}
	return []string{assertionsVariable + "=/" + assertionsDevice}
}

// assertions turns the lines that a program writes into assertions of its world.
type assertions struct {
	device
	pending []byte
}

func (a *assertions) write(g *guest, b []byte) (int, errno) {
	a.pending = append(a.pending, b...)
	for {
		line, rest, whole := bytes.Cut(a.pending, []byte("\n"))
		if !whole {
			return len(b), 0
		}
		a.pending = rest
		g.assert(line)
	}
}

// assertion is a line of the SDK. Lines about other things, such as its version, have no such field.
type assertion struct {
	Assert *struct {
		Message   string
		Type      string `json:"assert_type"`
		Hit       bool   // otherwise, the line only declares the assertion
		MustHit   bool   `json:"must_hit"`
		Condition bool
		Details   json.RawMessage
		Location  struct {
			File string
			Line int `json:"begin_line"`
		}
	} `json:"antithesis_assert"`
}

func (g *guest) assert(line []byte) {
	var parsed assertion
	w := g.p.World()
	if err := json.Unmarshal(line, &parsed); err != nil {
		w.GiveUp("%s wrote %.80q to %s: expected a line of the Antithesis SDK", g.p.Node().Name(), line, assertionsVariable)
		return
	}
	a := parsed.Assert
	if a == nil || a.Message == withoutCgo {
		return
	}
	if !a.Hit && !a.MustHit { // Unreachable and AlwaysOrUnreachable also hold if no run reaches them
		return
	}
	place := shortLine(fmt.Sprintf("%s:%d", a.Location.File, a.Location.Line))
	claim := a.Message
	if !strings.ContainsFunc(claim, func(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }) {
		claim = "the assertion at " + place
	}
	declare, holds := w.Always, a.Condition
	switch {
	case a.Type == "sometimes":
		declare = w.Sometimes
	case a.Type == "reachability" && a.MustHit:
		declare, claim, holds = w.Sometimes, "reached "+claim, true
	case a.Type == "reachability":
		claim, holds = "unreachable "+claim, false
	}
	details := []any{"it fails on", g.p.Node().Name(), "at", place}
	if text := string(a.Details); text != "" && text != "null" && text != "{}" {
		details = append(details, "with", fmt.Sprintf("%.200s", text))
	}
	if declared := declare(claim); a.Hit {
		declared.Check(holds, details...)
	}
}
