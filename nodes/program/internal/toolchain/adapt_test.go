package toolchain

import (
	"bytes"
	"errors"
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"os"
	"path"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/orrery-sim/orrery/internal/dev/effort"
	_ "github.com/orrery-sim/orrery/nodes/systest" // for its flag -systest.seeds
)

// library is a copy of the packages that are adapted, which a test can change as a new release would.
type library struct {
	*Go
	fstest.MapFS
}

func copyLibrary(t *testing.T) library {
	g, err := Find(".")
	if err == nil {
		err = g.readExperiments()
	}
	if err != nil {
		t.Fatal(err)
	}
	l, sources := library{g, fstest.MapFS{}}, os.DirFS(g.Source("."))
	for _, a := range adaptations {
		p := readPackage(sources, a.path, g.Context(a.goos, a.goarch, nil))
		for _, f := range p.files {
			l.MapFS[path.Join(a.path, f.name)] = &fstest.MapFile{Data: f.text}
		}
	}
	return l
}

// with returns the library after a replacement in a file. If old is "", it appends to the file, which can be new.
func (l library) with(t *testing.T, file, old, text string) library {
	t.Helper()
	content, _ := fs.ReadFile(l, file)
	if !bytes.Contains(content, []byte(old)) {
		t.Fatalf("%s has no %q", file, old)
	}
	changed := strings.Replace(string(content), old, text, 1)
	if old == "" {
		changed = string(content) + text
	}
	l.MapFS = maps.Clone(l.MapFS)
	l.MapFS[file] = &fstest.MapFile{Data: []byte(changed)}
	return l
}

func (l library) adapted(t *testing.T) map[string][]byte {
	t.Helper()
	texts, err := l.adapt(l.MapFS)
	if err != nil {
		t.Fatal(err)
	}
	for name, text := range texts {
		if _, err := parser.ParseFile(token.NewFileSet(), name, text, parser.SkipObjectResolution); err != nil && path.Ext(name) == ".go" {
			t.Error(err)
		}
	}
	return texts
}

func TestOtherChangesBreakNothing(t *testing.T) {
	l := copyLibrary(t)
	for _, c := range [][3]string{
		{"syscall/syscall_linux.go", "//go:uintptrkeepalive\n//go:nosplit\n", "//go:nosplit\n// A comment.\n//go:uintptrkeepalive\n"},
		{"syscall/syscall_linux.go", "func rawSyscallNoError(trap,", "//go:noescape\nfunc rawSyscallNoError(\n\tnumber,"},
		{"runtime/mgcpacer.go", "", "\nfunc other() int {\n\treturn 100\n}\n"},
		{"runtime/chan.go", "func closechan(c *hchan) {", "func closechan(channel *hchan) { c := channel"},
		{"runtime/proc.go", "now, pollUntil, _ := pp.timers.check(0,", "now, pollUntil := pp.timers.check(1,"},
		{"runtime/new.go", "", "package runtime\nconst onLinux = \"linux\" == GOOS\n"},
		{"sync/atomic/asm.s", "·AddInt32(SB),NOSPLIT,$0\n", "·AddInt32(SB), NOSPLIT, $0-20\n\t// A comment.\n"},
		{"sync/mutex.go", "func (m *Mutex) Lock() {", "func (m *Mutex) lock() {"},
		{"sync/moved.go", "", "package sync\nfunc (mu *Mutex) Lock() { mu.lock() }\nfunc (m *Map) Len[T any]() int { return 0 }\n"},
	} {
		l = l.with(t, c[0], c[1], c[2])
	}
	texts, err := l.adapt(l.MapFS)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range [][2]string{
		{"syscall/syscall_linux.go", "// A comment.\n//go:uintptrescapes\n"},
		{"runtime/mgcpacer.go", "func other() int {\n\treturn 100\n"},
		{"runtime/mgcpacer.go", "return 400"},
		{"runtime/chan.go", "func closechan(channel *hchan) {\n\tstall(sys.GetCallerPC()); c := channel"},
		{"runtime/proc.go", "stallPoll()\n\t}\n\tnow, pollUntil := "},
		{"runtime/new.go", `"linux" == "wasip1"`},
		{"sync/atomic/asm.s", "// A comment.\n\tJMP\t·stallAddInt32(SB)"},
		{"sync/moved.go", "import \"internal/runtime/sys\"\nfunc (mu *Mutex) Lock() {\n\tstall("},
		{"sync/moved.go", "Len[T any]() int {\n\tstall("},
	} {
		if !strings.Contains(string(texts[c[0]]), c[1]) {
			t.Errorf("%s has no %q", c[0], c[1])
		}
	}
	if bytes.Contains(texts["syscall/syscall_linux.go"], []byte("\tnumber,")) {
		t.Error("rawSyscallNoError is still declared")
	}
}

func TestLineEndsOfWindowsChangeNothing(t *testing.T) {
	l := copyLibrary(t)
	want := l.adapted(t)
	for _, f := range l.MapFS {
		f.Data = bytes.ReplaceAll(f.Data, []byte("\n"), []byte("\r\n"))
	}
	if !maps.EqualFunc(l.adapted(t), want, bytes.Equal) {
		t.Error("the adapted files differ")
	}
}

func TestChangesThatMatterAreRefused(t *testing.T) {
	l := copyLibrary(t)
	cases := []struct{ file, old, text, want string }{
		{"runtime/chan.go", "func chansend1(", "func chansend2(", "in package runtime, the function chansend1 is missing"},
		{"sync/map.go", "package sync", "//go:build goexperiment.old\n\npackage sync", "the function Map.Load is missing"},
		{"sync/atomic/doc.go", "", "\nfunc XorInt32(addr *int32, mask int32) int32\n", "XorInt32 is a new atomic operation"},
		{"runtime/chan.go", "", "\nfunc fast(c *hchan) { chansend(c, nil, true, 0) }\n", "fast is a new operation on channels"},
		{"runtime/mgcpacer.go", "\treturn 100\n", "\treturn 200\n", `readGOGC has "return 100" 0 times`},
		{"runtime/stall.go", "", "package runtime\n", "there is a new file stall.go"},
		{"runtime/proc.go", "", "\nfunk f() {}\n", "proc.go"},
		{"sync/atomic/asm.s", "·AddInt32(SB),NOSPLIT,$0\n", "·AddInt32(SB),NOSPLIT,$0\n\tRET\n", "AddInt32 is no longer a jump"},
		{"syscall/syscall_linux.go", "//go:uintptrkeepalive\n//go:nosplit\n", "//go:nosplit\n", "no function RawSyscall with"},
		{"syscall/syscall_linux.go", "func runtime_exitsyscall()", "func runtime_exitsyscall() {}", "has moved between Go and assembly"},
		{"net/interface_linux.go", "package net", "//go:build android\n\npackage net", "the file interface_linux.go is missing"},
	}
	for _, c := range cases[:effort.Of(4, len(cases))] {
		_, err := l.adapt(l.with(t, c.file, c.old, c.text).MapFS)
		if _, ok := errors.AsType[*Unadaptable](err); !ok || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%q in %s: %v, expected %q", c.text, c.file, err, c.want)
		}
	}
}

func TestKnowsTheStandardLibrary(t *testing.T) {
	g, err := Find(".")
	if err != nil {
		t.Fatal(err)
	}
	entries, err := os.ReadDir(g.Source("."))
	if err != nil {
		t.Fatal(err)
	}
	withoutCode := []string{"arena", "builtin", "cmd", "testdata", "unsafe"}
	for _, e := range entries {
		if e.IsDir() && !IsStandard(e.Name()) && !slices.Contains(withoutCode, e.Name()) {
			t.Errorf("stalls would take %s for a package of the user", e.Name())
		}
	}
}

func TestVersions(t *testing.T) {
	for name, want := range map[string]int{"go1.26.8": 26, "go1.28rc1": 28, "devel go1.28-0a1b2c Mon": 28, "go1.27.0 X:simd": 27, "": 0} {
		if got := (&Go{Settings: Settings{GOVERSION: name}}).minor(); got != want {
			t.Errorf("%q has the minor version %d", name, got)
		}
	}
}
