// Package crash brings panics of other goroutines to the command line, and tells whose bug they are. Go itself
// would exit with code 2, which means "unknown" here.
package crash

import (
	"fmt"
	"path"
	"regexp"
	"runtime/debug"
	"strings"
	"sync"
)

// Panic is a recovered panic.
type Panic struct {
	Message string
	Stack   string // of the goroutine that panicked first
}

// Recovered describes a result of recover. Call it in the deferred function, where the stack is still there.
func Recovered(cause any) *Panic {
	if p, ok := cause.(*Panic); ok {
		return p
	}
	p := Parse(fmt.Sprint(cause)) // the kernel adds the stack to the message
	if p.Stack == "" {
		p.Stack = string(debug.Stack())
	}
	return p
}

// Parse reads a message and the first stack after it, as Go prints them.
func Parse(text string) *Panic {
	message, stacks, found := strings.Cut(text, "\n\ngoroutine ")
	if !found {
		return &Panic{Message: text}
	}
	first, _, _ := strings.Cut(stacks, "\n\n")
	return &Panic{message, "goroutine " + first}
}

func (p *Panic) Error() string { return p.Message + "\n\n" + p.Stack }

// frame matches a function of a stack, and its place.
var frame = regexp.MustCompile(`(?m)^(\S+)\(.*\)\n\t(.+:\d+)`)

// Foreign returns the innermost place of the stack in a user's code, or "". Libraries count as part of their caller.
func (p *Panic) Foreign() string {
	const module = "github.com/orrery-sim/orrery/"
	for _, f := range frame.FindAllStringSubmatch(p.Stack, -1) {
		function, place := f[1], f[2]
		library := strings.Contains(place, "@v") || strings.Contains(place, "/vendor/")
		if !library && !strings.HasPrefix(function, module) && function != "main.main" && !isStandard(function) {
			return place
		}
	}
	return ""
}

// engine matches the functions of Orrery that belong to no simulated system.
var engine = regexp.MustCompile(`^github\.com/orrery-sim/orrery/(sim|checker|faults|scenarios|nodes/program/internal/wasm)[./]`)

// InEngine returns the place of a runtime error in Orrery's engine, or "". The engine's other panics report misuse.
func (p *Panic) InEngine() string {
	first := strings.LastIndex(p.Stack, "\npanic(")
	if first < 0 || !strings.Contains(p.Message, "runtime error") {
		return ""
	}
	for _, f := range frame.FindAllStringSubmatch(p.Stack[first:], -1) {
		if function, place := f[1], f[2]; engine.MatchString(function) && !strings.Contains(place, "_test.go") {
			return path.Base(place)
		} else if !isStandard(function) {
			break
		}
	}
	return ""
}

// isStandard reports whether a function belongs to Go. The name of a user's module need not have a dot either.
func isStandard(function string) bool {
	host, _, nested := strings.Cut(function, "/")
	if nested && strings.Contains(host, ".") || strings.HasPrefix(function, "main.") {
		return false
	}
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, m := range append(info.Deps, &info.Main) {
			if strings.HasPrefix(function, m.Path+"/") || strings.HasPrefix(function, m.Path+".") {
				return false
			}
		}
	}
	return true
}

// Summary says in one line who panicked, and why.
func (p *Panic) Summary() string {
	message, _, _ := strings.Cut(p.Message, "\n")
	if place := p.Foreign(); place != "" {
		return fmt.Sprintf("the code at %s panicked: %s", place, message)
	}
	return "a bug in Orrery itself: panic: " + message
}

// Group waits for goroutines. If one panics, Wait does.
type Group struct {
	Cancel func() // ends the others after a panic; can be nil

	all   sync.WaitGroup
	once  sync.Once
	first *Panic
}

// Go calls f in a new goroutine.
func (g *Group) Go(f func()) {
	g.all.Go(func() {
		defer func() {
			if cause := recover(); cause != nil {
				p := Recovered(cause)
				g.once.Do(func() { g.first = p })
				if g.Cancel != nil {
					g.Cancel()
				}
			}
		}()
		f()
	})
}

// Wait returns when all goroutines have ended. It repeats the first panic, as a [*Panic].
func (g *Group) Wait() {
	g.all.Wait()
	if g.first != nil {
		panic(g.first)
	}
}
