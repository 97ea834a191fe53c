package toolchain

import (
	"fmt"
	"go/ast"
	"regexp"
	"slices"
	"strings"
)

// The standard library calls the function stall of std/stall.go.txt before each operation on a lock, a channel or an atomic
// variable. A new kind of operation must get such a call too, or be refused: races around it would stay hidden.

const declareStall = "\n\n//go:linkname stall runtime.stall\nfunc stall(pc uintptr)"

// stallAtEntry lets a function begin with a call of stall.
func (p *stdPackage) stallAtEntry(name string) {
	if fn, ok := p.function(name, true); ok {
		fn.file.addImport("internal/runtime/sys")
		fn.file.insert(fn.Body.Lbrace+1, "\n\tstall(sys.GetCallerPC());")
	}
}

// pointerFunctions are the functions of sync/atomic that the runtime has, because they need a write barrier.
var pointerFunctions = []string{"StorePointer", "SwapPointer", "CompareAndSwapPointer"}

func stallRuntime(p *stdPackage) {
	p.addFile("stall.go", false)
	channels := []string{"chansend1", "chanrecv1", "chanrecv2", "selectnbsend", "selectnbrecv", "closechan", "selectgo"}
	for _, name := range channels {
		p.stallAtEntry(name)
	}
	for name, fn := range p.functions {
		if (fn.calls("chansend") || fn.calls("chanrecv")) && !slices.Contains(channels, name) && !strings.HasPrefix(name, "reflect_") {
			p.fail("the function %s is a new operation on channels", name)
		}
	}
	for _, name := range pointerFunctions {
		p.stallAtEntry("sync_atomic_" + name)
	}

	// The scheduler polls the network at the end of a time slice, just before it runs the timers.
	if fn, timers := p.find("findRunnable", "pp.timers.check"); timers != nil {
		i := slices.IndexFunc(fn.Body.List, func(s ast.Stmt) bool { return s.End() >= timers.End() })
		fn.file.insert(fn.Body.List[i].Pos(), "if stalls.sliceIsOver != 0 {\n\t\tstallPoll()\n\t}\n\t")
	}
}

func (fn function) calls(name string) bool {
	for n := range ast.Preorder(fn.FuncDecl) {
		if call, ok := n.(*ast.CallExpr); ok {
			if callee, ok := call.Fun.(*ast.Ident); ok && callee.Name == name {
				return true
			}
		}
	}
	return false
}

// stallLocks covers all exported methods of some types, also those that a later release adds.
func stallLocks(p *stdPackage) {
	if f, _, group := p.spec("RWMutex"); group != nil {
		if f.importOf("unsafe") == nil {
			f.insert(f.afterImports(), `; import _ "unsafe"`)
		}
		f.insert(group.End(), declareStall)
	}
	without := []string{"Mutex.Unlock", "RWMutex.Unlock", "RWMutex.RUnlock", "RWMutex.TryLock", "RWMutex.TryRLock", "RWMutex.RLocker"}
	for name, fn := range p.functions {
		receiver, _, _ := strings.Cut(name, ".")
		if slices.Contains([]string{"Mutex", "RWMutex", "Map"}, receiver) && fn.Name.IsExported() && !slices.Contains(without, name) {
			p.stallAtEntry(name)
		}
	}
	for _, name := range []string{"Mutex.Lock", "RWMutex.Lock", "RWMutex.RLock", "Map.Load", "Map.Store"} {
		p.function(name, true) // an alias or an embedded type would hide it
	}
}

// stallAtomics changes the functions of sync/atomic, which are jumps in assembly. They now lead to wrappers, which keep the
// caller's address.
func stallAtomics(p *stdPackage) {
	code, known := declareStall, slices.Clone(pointerFunctions)
	for _, a := range atomicFunctions() {
		p.redirect(a.name, "internal∕runtime∕atomic·"+a.target+"(SB)", "·stall"+a.name+"(SB)")
		code += fmt.Sprintf("\n\nfunc stall%s%s {\n\tstall(sys.GetCallerPC())\n\t%s\n}", a.name, a.signature, a.body)
		known = append(known, a.name)
	}
	for name, fn := range p.functions {
		if fn.Body == nil && fn.Name.IsExported() && !slices.Contains(known, name) && !strings.HasSuffix(name, "Uintptr") {
			p.fail("the function %s is a new atomic operation", name)
		}
	}
	if fn, ok := p.function("LoadPointer", false); ok {
		for _, importPath := range []string{"internal/runtime/atomic", "internal/runtime/sys", "unsafe"} {
			fn.file.addImport(importPath)
		}
		fn.file.insert(fn.file.afterImports(), code)
	}
}

// redirect changes the target of a function in assembly whose first instruction is a jump.
func (p *stdPackage) redirect(name, from, to string) {
	jump := regexp.MustCompile(`(?m)^TEXT\s+·` + name + `\(SB\).*\n(?:\s*//.*\n)*\s*JMP\s+(` + regexp.QuoteMeta(from) + `)`)
	for _, f := range p.files {
		if f.syntax != nil {
			continue
		}
		if at := jump.FindSubmatchIndex(f.text); at != nil {
			f.changes = append(f.changes, change{at[2], at[3], to})
			return
		}
	}
	p.fail("the function %s is no longer a jump to %s", name, from)
}

// atomicFunction is a function of sync/atomic, its target in internal/runtime/atomic, and the code of its wrapper.
type atomicFunction struct{ name, target, signature, body string }

// atomicFunctions leaves out uintptr. The runtime stores pointers through these functions after their write barrier,
// where the garbage collector must not run.
func atomicFunctions() []atomicFunction {
	list := []atomicFunction{{"LoadPointer", "Loadp", "(p *unsafe.Pointer) unsafe.Pointer", "return *p"}}
	for _, name := range []string{"Int32", "Uint32", "Int64", "Uint64"} {
		bits := name[len(name)-2:]
		wide := strings.TrimPrefix(bits, "32") // the targets for 32 bits have no number
		expand := strings.NewReplacer("$T", strings.ToLower(name), "$P", "(*uint"+bits+")(unsafe.Pointer(p))", "$U", "uint"+bits).Replace
		add := func(verb, target, signature, body string) {
			list = append(list, atomicFunction{verb + name, target, expand(signature), expand(strings.ReplaceAll(body, "$F", "atomic."+target))})
		}
		add("Load", "Load"+wide, "(p *$T) $T", "return $T($F($P))")
		add("Store", "Store"+wide, "(p *$T, v $T)", "$F($P, $U(v))")
		add("Swap", "Xchg"+wide, "(p *$T, v $T) $T", "return $T($F($P, $U(v)))")
		add("Add", "Xadd"+wide, "(p *$T, v $T) $T", "return $T($F($P, int"+bits+"(v)))")
		add("CompareAndSwap", "Cas"+wide, "(p *$T, old, v $T) bool", "return $F($P, $U(old), $U(v))")
		add("And", "And"+bits, "(p *$T, v $T) $T", "return $T($F($P, $U(v)))")
		add("Or", "Or"+bits, "(p *$T, v $T) $T", "return $T($F($P, $U(v)))")
	}
	return list
}
