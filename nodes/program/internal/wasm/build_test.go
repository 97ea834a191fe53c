package wasm

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/internal/dev/effort"
	"github.com/orrery-sim/orrery/nodes/program/internal/toolchain"
	_ "github.com/orrery-sim/orrery/nodes/systest" // for its flag -systest.seeds
)

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func writeFile(t *testing.T, path, text string) {
	t.Helper()
	noError(t, os.MkdirAll(filepath.Dir(path), 0o755))
	noError(t, os.WriteFile(path, []byte(text), 0o644))
}

func requestFor(t *testing.T, dir string) (request, *toolchain.Go) {
	t.Helper()
	dir, err := filepath.Abs(dir)
	noError(t, err)
	g, err := toolchain.Find(dir)
	noError(t, err)
	return request{dir: dir, name: filepath.Base(dir), isOwn: true}, g
}

// module writes a module with some files, given as names and texts.
func module(t *testing.T, files ...string) (request, *toolchain.Go) {
	if testing.Short() {
		t.Skip("building a program takes too long")
	}
	dir := t.TempDir()
	for file := range slices.Chunk(append([]string{"go.mod", "module app\ngo 1.26\n"}, files...), 2) {
		writeFile(t, filepath.Join(dir, file[0]), file[1])
	}
	return requestFor(t, dir)
}

func printing(text string) string { return "package main\nfunc main() { println(\"" + text + "\") }\n" }

// The function edit runs after the inputs were read, and before the compiler starts.
func TestEditDuringBuild(t *testing.T) {
	r, g := module(t, "main.go", printing("first text"))
	main := filepath.Join(r.dir, "main.go")
	r.edit = func(*toolchain.Go, []toolchain.File) error {
		return os.WriteFile(main, []byte(printing("other text")), 0o644)
	}
	b, err := newBuild(r, g)
	noError(t, err)
	wasm, err := b.compile()
	noError(t, err)
	if !bytes.Contains(wasm, []byte("first text")) {
		t.Error("the compiler has read other code than the digest")
	}
	if bytes.Contains(wasm, []byte(filepath.Base(filepath.Dir(b.scratch)))) {
		t.Error("the program names a temporary folder")
	}
	writeFile(t, main, printing("first text"))
	noError(t, os.Chtimes(main, time.Time{}, time.Unix(1e9, 0))) // some file systems count whole seconds
	if b.isUndisturbed() {
		t.Error("an edit that was undone goes unnoticed")
	}
	if !effort.All() {
		return
	}

	calls := 0
	r.edit = func(*toolchain.Go, []toolchain.File) error {
		if calls++; calls == 1 {
			writeFile(t, main, printing("other text"))
		}
		return nil
	}
	for _, want := range []string{"other text", "first text"} {
		s, err := r.stored(g)
		noError(t, err)
		if !bytes.Contains(s.code, []byte(want)) {
			t.Errorf("the program does not print %q", want)
		}
		writeFile(t, main, printing("first text"))
	}
}

func TestErrorsNameTheFilesOfTheUser(t *testing.T) {
	r, g := module(t, "main.go", "package main\nimport _ \"app/os\"\n", "os/a_linux.go", "package os\n\nvar a = b\n")
	_, _, err := r.compile(g)
	if want := "\n" + filepath.Join("os", "a_linux.go") + ":3:9: undefined: b"; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("%v, expected %q", err, want)
	}
}

// Windows saves files with carriage returns, and generators write line directives. Neither may tie a program to a machine.
func TestSameProgramFromAnyFolder(t *testing.T) {
	if !effort.All() {
		t.Skip("it builds two programs")
	}
	const text = "//go:build linux\n\npackage main\n\nfunc main() {\n//line parser.y:10\n\tprintln(`\n//line raw:1\n`)\n}\n"
	var programs [][]byte
	for _, saved := range []string{text, "\ufeff" + strings.ReplaceAll(text, "\n", "\r\n")} {
		r, g := module(t, "main.go", saved)
		s, err := r.stored(g)
		noError(t, err)
		if !bytes.Contains(s.code, []byte("\n//line raw:1\n")) {
			t.Error("a string has changed")
		}
		programs = append(programs, s.code)
	}
	if !bytes.Equal(programs[0], programs[1]) {
		t.Error("the programs differ")
	}
}

func TestAssertionsAreSwitchedOnOrNamed(t *testing.T) {
	const sdk = "github.com/antithesishq/antithesis-sdk-go"
	r, g := module(t,
		"go.mod", "module app\ngo 1.26\nrequire "+sdk+" v0.0.0\nreplace "+sdk+" => ./sdk\n",
		"main.go", "package main\nimport _ \""+sdkAssert+"\"\n",
		"sdk/go.mod", "module "+sdk+"\n",
		"sdk/internal/emit.go", "package internal\n",
		"sdk/assert/doc.go", "package assert\n",
		"sdk/assert/assert.go", "//go:build "+sdkOnTag+"\n\npackage assert\nimport _ \""+sdkInternal+"\"\n")
	first, err := newBuild(r, g)
	noError(t, err)
	for _, c := range []struct {
		isOwn bool
		tags  []string
		note  string
	}{{true, nil, ""}, {false, nil, "build-tags: [" + sdkOnTag}, {true, []string{sdkOffTag}, "by the build tag " + sdkOffTag}} {
		b := *first
		b.isOwn, b.tags = c.isOwn, c.tags
		all, err := b.packagesWithAssertions()
		noError(t, err)
		if notes := strings.Join(b.result.Notes, ""); hasSilentAssertions(all) != (c.note != "") || !strings.Contains(notes, c.note) {
			t.Errorf("%+v: the tags are %q, and the notes %q", c, b.tags, notes)
		}
	}
}

// GOROOT names a changed copy of the installed Go. So the latter is a tested substitute.
func TestLaterGo(t *testing.T) {
	if !effort.All() {
		t.Skip("it copies Go")
	}
	r, g := module(t, "main.go", printing("text"))
	root := t.TempDir()
	noError(t, g.CopyTo(root))
	t.Setenv("PATH", filepath.Join(g.GOROOT, "bin")+string(filepath.ListSeparator)+os.Getenv("PATH"))
	t.Setenv("GOTOOLCHAIN", "local")
	t.Setenv("GOROOT", root)
	for _, c := range []struct{ file, old, text, want string }{
		{"syscall/syscall_linux_amd64.go", "\nfunc gettimeofday(tv", "\n// A comment.\nfunc gettimeofday(t", ""},
		{"runtime/chan.go", "func closechan(", "func close2(", "the function closechan is missing"},
		{"runtime/chan.go", "func closechan(c *hchan) {", "func closechan(c *hchan, sys int) {", "package runtime does not compile"},
	} {
		original, err := os.ReadFile(g.Source(c.file))
		noError(t, err)
		writeFile(t, filepath.Join(root, "src", c.file), strings.Replace(string(original), c.old, c.text, 1))
		prog, err := r.program()
		noError(t, err)
		notes := strings.Join(prog.Notes, "")
		if strings.Contains(notes, "was built by "+g.GOVERSION+" instead") != (c.want != "") || !strings.Contains(notes, c.want) {
			t.Errorf("with %q, the notes are %q", c.text, notes)
		}
	}

	writeFile(t, filepath.Join(r.dir, "go.mod"), "module app\ngo 1.99\n")
	for other, err := range g.Substitutes() {
		if err == nil {
			t.Errorf("%s builds a module for Go 1.99", other.GOVERSION)
		}
	}
}

func TestAssemblyOfSysUnix(t *testing.T) {
	vendored := "//go:build linux\r\n\r\npackage unix\r\n\r\n//go:noescape\r\nfunc gettimeofday(tv *Timeval) (err syscall.Errno)\r\n"
	got := string(withoutConstraints(withoutAssembly(toolchain.Unix([]byte(vendored)))))
	if !strings.HasPrefix(got, "\n\npackage unix\n\nfunc gettimeofday(tv *Timeval) syscall.Errno {") {
		t.Errorf("the file is\n%s", got)
	}
}
