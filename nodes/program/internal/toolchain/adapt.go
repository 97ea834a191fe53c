package toolchain

import (
	"fmt"
	"go/ast"
	"go/token"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
)

// The standard library is adapted by its declarations. So a release may change, add or move any code that is not named here.
// If it changes a named part, either this package finds that, or the compiler does. Both lead to [Unadaptable].

// adaptations has the packages that change, and the system whose files they get.
var adaptations = []struct {
	path, goos, goarch string
	adapt              func(*stdPackage)
}{
	{"runtime", "wasip1", "wasm", adaptRuntime},
	{"sync", "wasip1", "wasm", stallLocks},
	{"sync/atomic", "wasip1", "wasm", stallAtomics},
	{"os/signal", "wasip1", "wasm", adaptSignal},
	{"syscall", "linux", "amd64", adaptSyscall},
	{"internal/syscall/unix", "linux", "amd64", adaptUnix},
	{"net", "linux", "amd64", func(p *stdPackage) { p.addFile("interface_linux.go", true) }},
}

// Unadaptable is the error for a Go whose standard library has changed in a way that matters.
type Unadaptable struct {
	Version string
	Reason  string
}

func (e *Unadaptable) Error() string {
	return fmt.Sprintf("cannot adapt the standard library of %s to the simulation: %s", e.Version, e.Reason)
}

// Adapt returns the files of the standard library that are new or changed, by names such as runtime/proc.go.
func (g *Go) Adapt() (map[string][]byte, error) {
	if err := g.readExperiments(); err != nil {
		return nil, err
	}
	return g.adapt(os.DirFS(g.Source(".")))
}

func (g *Go) adapt(sources fs.FS) (map[string][]byte, error) {
	texts := map[string][]byte{}
	for _, a := range adaptations {
		p := readPackage(sources, a.path, g.Context(a.goos, a.goarch, nil))
		a.adapt(p)
		for _, f := range p.files {
			if len(f.changes) == 0 {
				continue
			}
			text, ok := f.changed()
			if !ok {
				p.fail("two changes to %s overlap", f.name)
			}
			texts[path.Join(a.path, f.name)] = text
		}
		if len(p.problems) > 0 {
			return nil, &Unadaptable{g.GOVERSION, p.problems[0]}
		}
	}
	return texts, nil
}

// adaptSyscall sends system calls to the simulated machine.
func adaptSyscall(p *stdPackage) {
	p.addFile("host_wasip1.go", false)
	for _, name := range []string{
		"runtime_entersyscall", "runtime_exitsyscall", "rawSyscallNoError", "rawVforkSyscall", "runtime_doAllThreadsSyscall", "gettimeofday",
	} {
		p.replaceExternal(name, "") // the new file has it
	}
	if fn, call := p.find("RawSyscall6", "linux.Syscall6"); call != nil {
		fn.file.replace(call.Pos(), call.End(), "hostCall")
		if s := fn.file.importOf("internal/runtime/syscall/linux"); s != nil {
			fn.file.replace(s.Pos(), s.End(), "")
		}
	}

	// These functions pass pointers as numbers. They must not point into the stack, which can move while the goroutine waits.
	const keepsAlive, escapes = "//go:uintptrkeepalive", "//go:uintptrescapes"
	var safe []string
	for name, fn := range p.functions {
		for _, c := range fn.directives() {
			if c.Text == keepsAlive {
				fn.file.replace(c.Pos(), c.End(), escapes)
			}
			if c.Text == keepsAlive || c.Text == escapes {
				safe = append(safe, name)
			}
		}
	}
	for _, name := range []string{"RawSyscall", "RawSyscall6", "Syscall", "Syscall6"} {
		if !slices.Contains(safe, name) {
			p.fail("there is no function %s with %s", name, keepsAlive)
		}
	}
}

func adaptUnix(p *stdPackage) {
	p.replaceExternal("fcntl", `func fcntl(fd, cmd, arg int32) (int32, int32) {
	r, _, errno := syscall.Syscall(syscall.SYS_FCNTL, uintptr(fd), uintptr(cmd), uintptr(arg))
	return int32(r), int32(errno)
}`)
}

// adaptSignal takes signals from the simulated machine. The runtime has none, so nobody may wait for it.
func adaptSignal(p *stdPackage) {
	p.addFile("signal_unix.go", true)
	if fn, call := p.find("Stop", "signalWaitUntilIdle()"); call != nil {
		end := call.End()
		if fn.file.text[fn.file.offset(end)] == '\n' {
			end++
		}
		fn.file.replace(call.Pos(), end, "")
	}
}

func adaptRuntime(p *stdPackage) {
	p.addFile("linux_wasip1.go", false)
	pretendLinux(p)
	p.replaceIn("syscall_Getpagesize", "int(physPageSize)", "4096")

	// Other defaults of GOGC and GOMEMLIMIT save a busy server a seventh of its CPU time.
	p.replaceIn("readGOGC", "return 100", "return 400")
	p.replaceIn("readGOMEMLIMIT", "return math.MaxInt64", "return min(192<<20, math.MaxInt64)")
	stallRuntime(p)
}

// pretendLinux lets programs see Linux. The runtime must know where it really runs, wherever it tells the two systems apart.
func pretendLinux(p *stdPackage) {
	if f, s, _ := p.spec("GOOS"); s != nil {
		f.replace(s.Pos(), s.End(), `GOOS, _ string = "linux", goos.GOOS`)
	}
	for f, d := range p.declarations {
		if fn, ok := d.(*ast.FuncDecl); ok && fn.Name.Name == "parseRuntimeDebugVars" {
			continue // it gives GODEBUG the defaults of Linux
		}
		for n := range ast.Preorder(d) {
			compared, with := comparison(n)
			isSystem := func(x ast.Expr) bool { return f.code(x) == `"linux"` || f.code(x) == `"wasip1"` }
			for _, x := range compared {
				if name, ok := x.(*ast.Ident); ok && name.Name == "GOOS" && slices.ContainsFunc(with, isSystem) {
					f.replace(x.Pos(), x.End(), `"wasip1"`)
				}
			}
		}
	}
}

// comparison returns the operands of ==, != or a switch, and the values with which they are compared.
func comparison(n ast.Node) (compared, with []ast.Expr) {
	switch n := n.(type) {
	case *ast.BinaryExpr:
		if n.Op == token.EQL || n.Op == token.NEQ {
			return []ast.Expr{n.X, n.Y}, []ast.Expr{n.X, n.Y}
		}
	case *ast.SwitchStmt:
		for _, clause := range n.Body.List {
			with = append(with, clause.(*ast.CaseClause).List...)
		}
		return []ast.Expr{n.Tag}, with
	}
	return nil, nil
}

// IsStandard reports whether an import path, or a file of a program, belongs to the standard library of a tested Go.
// Modules of users need no dot in their names.
func IsStandard(name string) bool {
	first, _, _ := strings.Cut(name, "/")
	return slices.Contains(standard, first)
}

// standard are the first folders of the standard library.
var standard = strings.Fields(`archive bufio bytes cmp compress container context crypto database debug embed encoding errors expvar flag
	fmt go hash html image index internal io iter log maps math mime net os path plugin reflect regexp runtime simd slices sort strconv
	strings structs sync syscall testing text time unicode unique uuid vendor weak`)
