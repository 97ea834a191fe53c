package wasm

import (
	"fmt"
	"strings"
)

// stallPatches make the standard library call the function stall of std/stall.go.txt before each operation on a lock,
// a channel or an atomic variable.
func stallPatches() []patch {
	const (
		importSys = "\t\"internal/runtime/sys\"\n"
		declare   = "//go:linkname stall runtime.stall\nfunc stall(pc uintptr)\n\n"
		timers    = "\tnow, pollUntil, _ := pp.timers.check(0, nil)\n"
	)
	list := []patch{
		{file: "runtime/stall.go"},
		{"runtime/proc.go", timers, "\tif stalls.sliceIsOver != 0 {\n\t\tstallPoll()\n\t}\n" + timers},
		{"sync/rwmutex.go", "const rwmutexMaxReaders", declare + "const rwmutexMaxReaders"},
	}
	for _, file := range []string{
		"runtime/atomic_pointer.go", "sync/mutex.go", "sync/rwmutex.go", "sync/map.go", "sync/atomic/doc.go",
	} {
		list = append(list, patch{file, "import (\n", "import (\n" + importSys})
	}
	for _, f := range stallFunctions {
		list = append(list, patch{f.file, f.signature + " {\n", f.signature + " {\n\tstall(sys.GetCallerPC())\n"})
	}

	// The functions of sync/atomic are jumps in assembly. They now lead to wrappers, which keep the caller's address.
	var wrappers strings.Builder
	for _, f := range atomicFunctions() {
		text := "TEXT ·" + f.name + "(SB),NOSPLIT,$0\n\tJMP\t"
		from, to := "internal∕runtime∕atomic·"+f.target+"(SB)", "·stall"+f.name+"(SB)"
		list = append(list, patch{"sync/atomic/asm.s", text + from, text + to})
		fmt.Fprintf(&wrappers, "func stall%s%s {\n\tstall(sys.GetCallerPC())\n\t%s\n}\n\n", f.name, f.signature, f.body)
	}
	return append(list,
		patch{"sync/atomic/doc.go", "import (\n", "import (\n\t\"internal/runtime/atomic\"\n"},
		patch{"sync/atomic/doc.go", "\t\"unsafe\"\n)\n\n", "\t\"unsafe\"\n)\n\n" + declare + wrappers.String()})
}

var stallFunctions = []struct{ file, signature string }{
	{"sync/mutex.go", "func (m *Mutex) Lock()"},
	{"sync/mutex.go", "func (m *Mutex) TryLock() bool"},
	{"sync/rwmutex.go", "func (rw *RWMutex) Lock()"},
	{"sync/rwmutex.go", "func (rw *RWMutex) RLock()"},
	{"sync/map.go", "func (m *Map) Load(key any) (value any, ok bool)"},
	{"sync/map.go", "func (m *Map) Store(key, value any)"},
	{"sync/map.go", "func (m *Map) LoadOrStore(key, value any) (actual any, loaded bool)"},
	{"sync/map.go", "func (m *Map) LoadAndDelete(key any) (value any, loaded bool)"},
	{"sync/map.go", "func (m *Map) Delete(key any)"},
	{"sync/map.go", "func (m *Map) Swap(key, value any) (previous any, loaded bool)"},
	{"sync/map.go", "func (m *Map) CompareAndSwap(key, old, new any) (swapped bool)"},
	{"sync/map.go", "func (m *Map) CompareAndDelete(key, old any) (deleted bool)"},
	{"sync/map.go", "func (m *Map) Range(f func(key, value any) bool)"},
	{"sync/map.go", "func (m *Map) Clear()"},
	{"runtime/chan.go", "func chansend1(c *hchan, elem unsafe.Pointer)"},
	{"runtime/chan.go", "func chanrecv1(c *hchan, elem unsafe.Pointer)"},
	{"runtime/chan.go", "func chanrecv2(c *hchan, elem unsafe.Pointer) (received bool)"},
	{"runtime/chan.go", "func selectnbsend(c *hchan, elem unsafe.Pointer) (selected bool)"},
	{"runtime/chan.go", "func selectnbrecv(elem unsafe.Pointer, c *hchan) (selected, received bool)"},
	{"runtime/chan.go", "func closechan(c *hchan)"},
	{"runtime/select.go", "pc0 *uintptr, nsends, nrecvs int, block bool) (int, bool)"},
	{"runtime/atomic_pointer.go", "func sync_atomic_StorePointer(ptr *unsafe.Pointer, new unsafe.Pointer)"},
	{"runtime/atomic_pointer.go", "func sync_atomic_SwapPointer(ptr *unsafe.Pointer, new unsafe.Pointer) unsafe.Pointer"},
	{"runtime/atomic_pointer.go", "func sync_atomic_CompareAndSwapPointer(ptr *unsafe.Pointer, old, new unsafe.Pointer) bool"},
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
