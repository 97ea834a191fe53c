package lint

import (
	"go/ast"
	"go/token"
	"slices"
	"strings"

	"github.com/orrery-sim/orrery/internal/base/vet"
)

// simulated are the packages whose code runs inside a world or computes the result of a run.
const simulated = "sim/... faults/... checker/... nodes/... scenarios/... internal/importer internal/importer/traces " + notHosting

// stepped are the packages whose code runs inside a world.
const stepped = "sim/... faults/... nodes/... scenarios/workload/... internal/importer " + notHosting

// notHosting leaves out the packages in nodes that build programs and start installed servers. They work with the real machine.
const notHosting = "!nodes/program/internal/deploy !nodes/program/internal/installed !nodes/program/internal/standin " +
	"!nodes/program/internal/collector !nodes/program/internal/cover !nodes/program/internal/gomodule " +
	"!nodes/program/internal/cache !nodes/program/internal/toolchain"

var simulatedRules = []rule{
	{"clock", "simulated code must use its node's clock: a run that reads the wall clock is different each time", banned("clock")},
	{"goroutine", "with goroutines, the Go scheduler would order events differently in every run: use p.Go", each(simulated, lookConcurrency("goroutine"))},
	{"channel", "with Go channels, the Go scheduler would order events differently in every run: use sim.Chan", each(stepped, lookConcurrency("channel"))},
	{"sync", "only one process of a world runs at a time, so a lock is unnecessary or hides a bug", banned("sync")},
	{"random", "all random numbers must depend on the seed: use p.Rand or World.Rand", banned("random")},
	{"outside", "a run must not depend on the machine: its environment, network, processes or cores", banned("outside")},
	{"float", "these functions of package math return different last bits on different architectures", banned("float")},
	{"types", "the next two rules need type information", checkTypes},
	{"fused", "some architectures compute x*y+z with one rounding instead of two, even across statements: write float64(x*y)+z", checkFused},
	{"map-order", "the order of a map changes from run to run: sort the keys, or explain why it does not matter in a comment `// order-free: reason`", checkMapOrder},
}

// exceptions are the files that may break rules. The list may only shrink.
var exceptions = []exception{
	{"scenarios/story/statements.go", "sentences", "the text of a statement is SQL or a command of Redis, which a user's program wrote"},
	{"sim/guard.go", "goroutine channel sync", "only another goroutine can detect, in real time, that a process never yields"},
	{"sim/hang.go", "clock channel outside", "only real time and the state of goroutines show that a process never yields"},
	{"sim/hang_cpu.go", "outside", "a process may use a limited CPU time without yielding"},
	{"sim/hang_cpu_windows.go", "outside", "Windows tells the CPU time in another way"},
	{"sim/hang_cpu_other.go", "clock outside", "some systems do not say how much CPU time a program has used"},
	{"sim/proc.go", "goroutine channel", "a killed process that recovers from its panic must be ended by Goexit, which also ends a goroutine"},
	{"sim/record/run.go", "sync", "the player reads the record of a run while the run goes on"},
	{"sim/record/replay.go", "clock goroutine", "dropped events are recorded again in the background, for readers that still need them"},
	{"sim/record/disturb.go", "sync outside", "the second run of a seed gets other settings of Go"},
	{"sim/simtest/bubble.go", "goroutine channel sync", "the watchdog must run outside of the synctest bubble in which a seed runs again"},
	{"sim/simtest/sweep.go", "clock goroutine channel sync outside", "it runs seeds on all cores, and stops before the timeout of go test"},
	{"sim/simtest/t.go", "goroutine channel", "FailNow must end only the goroutine of its seed"},
	{"sim/simtest/tool.go", "goroutine channel", "a test waits while a tool, such as the player, uses its world"},
	{"nodes/systest/systest.go", "outside", "it runs go list to print the command that repeats a failure"},
	{"nodes/program/internal/wasm/load.go", "sync", "worlds that run in parallel share one translation of a program"},
	{"nodes/program/internal/wasm/machinecode.go", "sync", "translations that run in parallel share one probe of wazero"},
	{"nodes/program/internal/wasm/stored.go", "sync", "builds that run in parallel share one digest of the code that builds"},
	{"nodes/program/internal/wasm/memory.go", "sync", "worlds that run in parallel reuse the memory of programs that have ended"},
	{"nodes/program/internal/wasm/memory_linux.go", "outside", "the memory of programs lies outside of Go's heap"},
	{"nodes/program/client.go", "outside", "it uses package net/http only to encode requests and decode answers"},
	{"nodes/program/request.go", "outside", "it uses the packages net/http and net/url only to encode requests"},
	{"nodes/program/controls_requests.go", "outside", "it uses package net/http only to copy requests"},
	{"nodes/program/stubs.go", "outside", "it uses package net/http only to decode requests"},
	{"checker/recorder.go", "clock sync", "the clients of a real system run in parallel and in real time"},
	{"internal/dev/steady/steady.go", "init", "it is imported for the effect of its init function"},
	{"scenarios/compare/queue.go", "sync", "a comparison runs worlds on all cores"},
	{"scenarios/sweep.go", "sync outside", "a sweep runs worlds on all cores"},
}

// bans are the names that simulated code may not use, in addition to those that orrery vet finds.
var bans = append([]vet.Ban{
	{"sync", "sync/*", "", false},
	{"random", "math/rand", "", false},
	{"outside", "net/...", "", false},
	{"outside", "os/*", "", false},
	{"outside", "syscall", "", false},
	{"outside", "os", "Args Getenv LookupEnv Environ ExpandEnv Hostname Getpid Getppid Getuid Getwd UserHomeDir TempDir", false},
	{"outside", "runtime", "GOARCH GOOS GOMAXPROCS NumCPU NumGoroutine SetFinalizer AddCleanup", false},
	// These are exact or correctly rounded on every architecture.
	{"float", "math", "Abs Ceil Copysign FMA Float32bits Float32frombits Float64bits Float64frombits Floor Frexp Inf IsInf IsNaN " +
		"Ldexp Max Min Mod Modf NaN Nextafter Round RoundToEven Signbit Sqrt Trunc " +
		"E Pi Phi Sqrt2 Ln2 Ln10 Log2E Log10E MaxFloat32 MaxFloat64 SmallestNonzeroFloat32 SmallestNonzeroFloat64 " +
		"MaxInt MinInt MaxInt8 MinInt8 MaxInt16 MinInt16 MaxInt32 MinInt32 MaxInt64 MinInt64 " +
		"MaxUint MaxUint8 MaxUint16 MaxUint32 MaxUint64", true},
}, vet.Bans...)

// banned returns the check for the bans of one rule.
func banned(name string) func(*repo, reporter) {
	return each(simulated, func(r *repo, f *file, report func(ast.Node, string, ...any)) {
		for _, b := range bans {
			if b.Rule != name {
				continue
			}
			if b.Names == "" {
				for _, spec := range f.syntax.Imports {
					if in(importPath(spec), b.Package) {
						report(spec, "import of %s", importPath(spec))
					}
				}
				continue
			}
			uses(f.syntax, func(at ast.Node, _ []ast.Node, pkg, used string) {
				if pkg == b.Package && slices.Contains(strings.Fields(b.Names), used) != b.Only {
					report(at, "use of %s.%s", pkg, used)
				}
			})
		}
	})
}

func lookConcurrency(rule string) func(*repo, *file, func(ast.Node, string, ...any)) {
	return func(_ *repo, f *file, report func(ast.Node, string, ...any)) {
		ast.Inspect(f.syntax, func(n ast.Node) bool {
			if broken, what := vet.Concurrency(n); broken == rule {
				report(n, "%s", what)
			}
			return true
		})
	}
}

func checkMapOrder(r *repo, report reporter) {
	for f, info := range r.judged(stepped) {
		for _, d := range vet.MapOrder(r.fset, f.syntax, info) {
			report(f.path, r.line(d.Pos), "%s", d.Message)
		}
	}
}

// checkFused finds products of floats that the compiler may fuse with a later addition. Products
// that are directly converted, multiplied, divided or compared are safe.
func checkFused(r *repo, report reporter) {
	for f, info := range r.judged(simulated) {
		ast.PreorderStack(f.syntax, nil, func(n ast.Node, stack []ast.Node) bool {
			switch n := n.(type) {
			case *ast.AssignStmt:
				if n.Tok == token.MUL_ASSIGN && isFloat(info, n.Lhs[0]) {
					report(f.path, r.line(n.Pos()), "x *= y on floats: write x = float64(x * y)")
				}
			case *ast.BinaryExpr:
				if n.Op == token.MUL && isFloat(info, n) && !isRounded(info, stack) {
					report(f.path, r.line(n.OpPos), "product of floats that is not rounded: write float64(x*y)")
				}
			}
			return true
		})
	}
}
