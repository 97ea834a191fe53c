package vet

import (
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/tools/go/analysis"
)

// Ban forbids simulated code to use names of a package.
type Ban = struct {
	Rule    string
	Package string
	Names   string // separated by spaces; "" means the whole package
	Only    bool   // only these names are allowed
}

// Bans are the functions that make a run depend on more than its seed.
var Bans = []Ban{
	{"clock", "time", "Now Since Until After Tick NewTimer NewTicker AfterFunc Sleep Local LoadLocation", false},
	{"clock", "context", "WithTimeout WithTimeoutCause WithDeadline WithDeadlineCause", false},
	{"goroutine", "context", "AfterFunc", false},
	{"sync", "sync", "", false},
	{"random", "crypto/rand", "", false},
	{"random", "hash/maphash", "", false},
	{"random", "math/rand", "New NewSource NewZipf Rand Source Source64 Zipf", true},
	{"random", "math/rand/v2", "New NewPCG NewChaCha8 Rand Source PCG ChaCha8", true},
}

// Concurrency returns the rule that forbids a statement or type, and its name. The rule is "" if
// none does.
func Concurrency(n ast.Node) (rule, name string) {
	switch n := n.(type) {
	case *ast.GoStmt:
		return "goroutine", "go statement"
	case *ast.SelectStmt:
		return "channel", "select statement"
	case *ast.ChanType:
		return "channel", "channel type"
	case *ast.SendStmt:
		return "channel", "send on a channel"
	case *ast.UnaryExpr:
		if n.Op == token.ARROW {
			return "channel", "receive from a channel"
		}
	}
	return "", ""
}

var orderFree = regexp.MustCompile(`(?m)^order-free: \S`)

// MapOrder finds loops over maps, and over the iterators of package maps, without an order-free
// comment on the same line or above. It also finds such comments without a loop.
func MapOrder(fset *token.FileSet, file *ast.File, info *types.Info) []analysis.Diagnostic {
	var loops, unused []analysis.Diagnostic
	ast.PreorderStack(file, nil, func(n ast.Node, stack []ast.Node) bool {
		switch n := n.(type) {
		case *ast.RangeStmt:
			if n.Key != nil && isMap(info.TypeOf(n.X)) {
				loops = append(loops, analysis.Diagnostic{Pos: n.Pos(), Message: "range over a map"})
			}
		case *ast.SelectorExpr:
			f, ok := info.Uses[n.Sel].(*types.Func)
			if ok && slices.Contains([]string{"maps.All", "maps.Keys", "maps.Values"}, f.FullName()) && !isSorted(stack) {
				loops = append(loops, analysis.Diagnostic{Pos: n.Pos(), Message: f.FullName() + " without slices.Sorted"})
			}
		}
		return true
	})
	for _, group := range file.Comments {
		if !orderFree.MatchString(group.Text()) {
			continue
		}
		on := func(line int) func(analysis.Diagnostic) bool {
			return func(d analysis.Diagnostic) bool { return fset.Position(d.Pos).Line == line }
		}
		same, next := on(fset.Position(group.Pos()).Line), on(fset.Position(group.End()).Line+1)
		switch {
		case slices.ContainsFunc(loops, same):
			loops = slices.DeleteFunc(loops, same)
		case slices.ContainsFunc(loops, next):
			loops = slices.DeleteFunc(loops, next)
		default:
			unused = append(unused, analysis.Diagnostic{Pos: group.Pos(), Message: "order-free comment without a loop over a map"})
		}
	}
	return append(loops, unused...)
}

// isSorted reports whether a call is an argument of slices.Sorted or a similar function, given the
// syntax nodes around it.
func isSorted(within []ast.Node) bool {
	if len(within) < 2 {
		return false
	}
	call, ok := within[len(within)-2].(*ast.CallExpr)
	return ok && strings.HasPrefix(types.ExprString(call.Fun), "slices.Sorted")
}

// isMap reports whether a loop over a value of type t is in map order.
func isMap(t types.Type) bool {
	if t == nil {
		return false
	}
	switch t := t.Underlying().(type) {
	case *types.Map:
		return true
	case *types.Interface: // the constraint of a type parameter
		for term := range t.EmbeddedTypes() {
			if union, ok := term.(*types.Union); ok && union.Len() > 0 {
				term = union.Term(0).Type()
			}
			if isMap(term) {
				return true
			}
		}
	}
	return false
}
