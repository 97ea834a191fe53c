// Package vet finds code that makes a simulated run depend on more than its seed. The house rules
// of this project and the command orrery vet share its rules.
package vet

import (
	"go/ast"
	"go/token"
	"go/types"
	"os"
	"slices"
	"strings"

	"golang.org/x/tools/go/analysis"
	"golang.org/x/tools/go/analysis/unitchecker"
)

// Serve checks a package and exits, if go vet started this process as its tool. Otherwise it does
// nothing.
func Serve() {
	last := len(os.Args) - 1
	if last < 1 || slices.ContainsFunc(os.Args[1:last], func(arg string) bool { return !strings.HasPrefix(arg, "-") }) {
		return
	}
	if arg := os.Args[last]; arg == "-V=full" || arg == "-flags" || strings.HasSuffix(arg, ".cfg") {
		unitchecker.Main(Analyzer)
	}
}

// Analyzer checks the simulated functions of a package: those with a parameter of type *sim.Proc,
// and the functions of the package that they use. It does not follow calls of interface methods.
var Analyzer = &analysis.Analyzer{
	Name: "orrery",
	Doc:  "find simulated code that makes a run depend on more than its seed",
	Run:  run,
}

// advice says what to use instead, for each rule.
var advice = map[string]string{
	"clock":     "use the simulated clock, for example p.Now and p.Sleep",
	"goroutine": "use p.Go",
	"channel":   "use sim.Chan",
	"sync":      "use sim.Mutex, or no lock: only one process runs at a time",
	"random":    "use p.Rand",
	"map-order": "sort the keys, or explain why the order does not matter in a comment // order-free: reason",
	"variable":  "all nodes and runs share it, and it survives a crash: use a variable of the function that the node calls at boot",
}

func run(pass *analysis.Pass) (any, error) {
	simulated := simulatedFunctions(pass)
	report := func(at token.Pos, rule, what string) {
		pass.Reportf(at, "%s in simulated code: %s", what, advice[rule])
	}
	for _, file := range pass.Files {
		ast.PreorderStack(file, nil, func(n ast.Node, stack []ast.Node) bool {
			if !slices.ContainsFunc(stack, func(n ast.Node) bool { return simulated[n] }) {
				return true
			}
			if rule, what := Concurrency(n); rule != "" {
				report(n.Pos(), rule, what)
			}
			switch n := n.(type) {
			case *ast.SelectorExpr:
				if rule := banned(pass.TypesInfo.Uses[n.Sel]); rule != "" {
					report(n.Pos(), rule, types.ExprString(n))
				}
			case *ast.RangeStmt:
				if _, ok := pass.TypesInfo.TypeOf(n.X).Underlying().(*types.Chan); ok {
					report(n.Pos(), "channel", "range over a channel")
				}
			case *ast.IncDecStmt:
				if v := packageVariable(pass.TypesInfo, n.X); v != nil {
					report(n.Pos(), "variable", "write to the package variable "+v.Name())
				}
			case *ast.AssignStmt:
				for _, x := range n.Lhs {
					if v := packageVariable(pass.TypesInfo, x); v != nil {
						report(x.Pos(), "variable", "write to the package variable "+v.Name())
					}
				}
			}
			return true
		})
		for _, d := range MapOrder(pass.Fset, file, pass.TypesInfo) {
			for f := range simulated { // order-free: at most one report
				if f.Pos() <= d.Pos && d.Pos < f.End() {
					report(d.Pos, "map-order", d.Message)
					break
				}
			}
		}
	}
	return nil, nil
}

// simulatedFunctions returns the declarations and literals of simulated functions.
func simulatedFunctions(pass *analysis.Pass) map[ast.Node]bool {
	declared := map[types.Object]ast.Node{}
	var withProc []ast.Node
	for _, file := range pass.Files {
		ast.Inspect(file, func(n ast.Node) bool {
			var signature *ast.FuncType
			switch n := n.(type) {
			case *ast.FuncDecl:
				declared[pass.TypesInfo.Defs[n.Name]] = n
				signature = n.Type
			case *ast.FuncLit:
				signature = n.Type
			default:
				return true
			}
			for _, param := range signature.Params.List {
				if types.TypeString(pass.TypesInfo.TypeOf(param.Type), nil) == "*github.com/orrery-sim/orrery/sim.Proc" {
					withProc = append(withProc, n)
				}
			}
			return true
		})
	}
	simulated := map[ast.Node]bool{}
	var reach func(function ast.Node)
	reach = func(function ast.Node) {
		if simulated[function] {
			return
		}
		simulated[function] = true
		ast.Inspect(function, func(n ast.Node) bool {
			if id, ok := n.(*ast.Ident); ok {
				if f, ok := pass.TypesInfo.Uses[id].(*types.Func); ok && declared[f.Origin()] != nil {
					reach(declared[f.Origin()])
				}
			}
			return true
		})
	}
	for _, f := range withProc {
		reach(f)
	}
	return simulated
}

// banned returns the rule that forbids the use of a function, method or variable, or "".
func banned(used types.Object) string {
	if used == nil || used.Pkg() == nil {
		return ""
	}
	isGlobal := used.Parent() == used.Pkg().Scope()
	for _, b := range Bans {
		if b.Package != used.Pkg().Path() {
			continue
		}
		_, isType := used.(*types.TypeName)
		if b.Names == "" && !isType || b.Names != "" && isGlobal && slices.Contains(strings.Fields(b.Names), used.Name()) != b.Only {
			return b.Rule
		}
	}
	return ""
}

// packageVariable returns the package variable that an assignment to x changes, or nil.
func packageVariable(info *types.Info, x ast.Expr) *types.Var {
	for {
		var id *ast.Ident
		switch e := x.(type) {
		case *ast.Ident:
			id, x = e, nil
		case *ast.SelectorExpr:
			id, x = e.Sel, e.X
		case *ast.IndexExpr:
			x = e.X
		case *ast.StarExpr:
			x = e.X
		case *ast.ParenExpr:
			x = e.X
		default:
			return nil
		}
		if id == nil {
			continue
		}
		if v, ok := info.Uses[id].(*types.Var); ok && v.Pkg() != nil && v.Parent() == v.Pkg().Scope() {
			return v
		}
		if x == nil {
			return nil
		}
	}
}
