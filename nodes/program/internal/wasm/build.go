package wasm

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"hash/fnv"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/orrery-sim/orrery/internal/base/local"
	"github.com/orrery-sim/orrery/internal/base/textfile"
	"github.com/orrery-sim/orrery/internal/result/identity"
)

// oldestGo is the oldest release of Go whose standard library is known to work.
const oldestGo = 26

// A patch changes a file of the standard library for the simulation. If old is "", a file of folder std
// replaces or adds it. Otherwise the text must occur exactly once.
type patch struct{ file, old, new string }

// escapes patches a function that passes pointers as numbers. They must not point into the stack, which can move while the
// goroutine waits.
func escapes(rest string) patch {
	return patch{"syscall/syscall_linux.go", "//go:uintptrkeepalive\n//go:nosplit\n" + rest, "//go:uintptrescapes\n//go:nosplit\n" + rest}
}

var patches = []patch{
	// System calls go to the simulated machine.
	{file: "syscall/host_wasip1.go"},
	{file: "runtime/linux_wasip1.go"},
	{file: "os/signal/signal_unix.go"},
	{file: "net/interface_linux.go"},
	{"syscall/syscall_linux.go", "\t\"internal/runtime/syscall/linux\"\n", "\n"},
	{"syscall/syscall_linux.go", "linux.Syscall6(", "hostCall("},
	{"syscall/syscall_linux.go", "//go:linkname runtime_entersyscall runtime.entersyscall\nfunc runtime_entersyscall()", "\n"},
	{"syscall/syscall_linux.go", "//go:linkname runtime_exitsyscall runtime.exitsyscall\nfunc runtime_exitsyscall()", "\n"},
	{"syscall/syscall_linux.go", "\nfunc rawSyscallNoError(", "\n// func rawSyscallNoError("},
	{"syscall/syscall_linux.go", "\nfunc rawVforkSyscall(", "\n// func rawVforkSyscall("},
	{"syscall/syscall_linux.go", "//go:uintptrescapes\nfunc runtime_doAllThreadsSyscall(", "\n// func runtime_doAllThreadsSyscall("},
	{"syscall/syscall_linux_amd64.go", "//go:noescape\nfunc gettimeofday(", "\n// func gettimeofday("},
	escapes("//go:norace\n//go:linkname RawSyscall\n"),
	escapes("//go:norace\n//go:linkname RawSyscall6\n"),
	escapes("//go:linkname Syscall\n"),
	escapes("//go:linkname Syscall6\n"),
	{"internal/syscall/unix/fcntl_unix.go", "//go:linkname fcntl runtime.fcntl\nfunc fcntl(fd int32, cmd int32, arg int32) (int32, int32)",
		`func fcntl(fd, cmd, arg int32) (int32, int32) {
	r, _, errno := syscall.Syscall(syscall.SYS_FCNTL, uintptr(fd), uintptr(cmd), uintptr(arg))
	return int32(r), int32(errno)
}`},
	{"os/signal/signal.go", "\tsignalWaitUntilIdle()\n", ""},
	// Programs see Linux, but the runtime must know where it really runs.
	{"runtime/extern.go", "const GOOS string = goos.GOOS", `const GOOS, _ string = "linux", goos.GOOS`},
	{"runtime/netpoll.go", `GOOS == "wasip1"`, `GOARCH == "wasm"`},
	{"runtime/proc.go", "var env string\n\tswitch GOOS {", "var env string\n\tswitch goos.GOOS {"},
	{"runtime/runtime.go", "func syscall_Getpagesize() int { return int(physPageSize) }", "func syscall_Getpagesize() int { return 4096 }"},
	// Other defaults of GOGC and GOMEMLIMIT save a busy server a seventh of its CPU time.
	{"runtime/mgcpacer.go", "\treturn 100\n", "\treturn 400\n"},
	{"runtime/mgcpacer.go", "\t\treturn math.MaxInt64\n", "\t\treturn min(192<<20, math.MaxInt64)\n"},
}

// Build compiles the main package pkg, seen from the folder dir, or loads the WebAssembly file of that name.
func Build(dir, pkg string, tags ...string) (*Program, error) {
	if dir = filepath.Join(dir, pkg); filepath.IsAbs(pkg) { // it may be in a module of its own
		dir = pkg
	}
	if textfile.Ext(pkg) == ".wasm" {
		wasm, err := os.ReadFile(dir)
		if err != nil {
			return nil, err
		}
		return Load(wasm)
	}
	prog, err := Compile(dir, pkg, tags)
	if err != nil {
		return nil, err
	}
	return prog, prog.Translate()
}

// Compile is [Build] for the folder of a main package, which messages call by a name. The caller must call [Program.Translate]
// before the program runs.
func Compile(dir, name string, tags []string) (*Program, error) {
	b, file, err := newBuild(dir, name, tags)
	if err != nil {
		return nil, err
	}
	if s, isCurrent := readStored(file); isCurrent {
		return programOf(identity.AddDigest(s.Digest), s.code, true), nil
	}
	wasm, err := b.compile(name)
	if err != nil {
		return nil, err
	}
	s := b.result
	s.Digest = identity.AddProgram(wasm)
	if s.code, err = prepare(wasm, ownBuild); err != nil {
		return nil, err
	}
	return programOf(s.Digest, s.code, true), s.write(file)
}

// toolchain is the Go installation that a module uses.
type toolchain struct{ GOROOT, GOVERSION, GOMODCACHE, GOMOD, GOWORK string }

// newBuild also returns the name under which the cache stores the program.
func newBuild(dir, name string, tags []string) (b *linuxBuild, file string, err error) {
	b = &linuxBuild{command: "go", target: ".", tags: tags}
	if b.cache, err = cacheDir(); err != nil {
		return nil, "", err
	}
	if b.dir, err = filepath.Abs(dir); err != nil {
		return nil, "", err
	}
	if _, err := os.Stat(b.dir); err != nil {
		return nil, "", fmt.Errorf("there is no folder %s", b.dir)
	}
	b.env = []string{"GOOS=wasip1", "GOARCH=wasm", "CGO_ENABLED=0", "GOFLAGS=-trimpath", "GOTMPDIR=" + b.cache}
	settings, err := run(b.dir, b.env, "go", "env", "-json",
		"GOROOT", "GOVERSION", "GOMODCACHE", "GOMOD", "GOWORK", "GOEXPERIMENT", "GOWASM", "GOFIPS140", "GO111MODULE", "GOPATH")
	if err != nil {
		return nil, "", fmt.Errorf("the Go compiler is needed to build %s: %w\nhint: https://go.dev/dl has it", name, err)
	}
	if err := json.Unmarshal(settings, &b.tool); err != nil {
		return nil, "", fmt.Errorf("go env: %w", err)
	}
	if err := b.tool.check(); err != nil {
		return nil, "", err
	}
	if strings.HasPrefix(b.tool.GOROOT, b.tool.GOMODCACHE) {
		// An overlay must not replace files in the module cache, where downloaded toolchains are.
		link := filepath.Join(b.cache, b.tool.GOVERSION)
		if err := os.Symlink(b.tool.GOROOT, link); err != nil && !errors.Is(err, os.ErrExist) {
			return nil, "", err
		}
		b.tool.GOROOT, b.command = link, filepath.Join(link, "bin", "go")
		b.env = append(b.env, "GOROOT="+link, "GOTOOLCHAIN=local")
	}
	key := identity.Digest(append([]string{b.dir, recipeDigest(), string(settings)}, tags...)...)
	return b, filepath.Join(b.cache, "prepared-"+key+".wasm"), nil
}

// compile returns the program as Go writes it.
func (b *linuxBuild) compile(name string) ([]byte, error) {
	to := filepath.Join(b.cache, fmt.Sprintf("%s-%016x.wasm", filepath.Base(b.dir), hash(b.dir+strings.Join(b.tags, ","))))
	if _, err := os.Stat(to); err != nil {
		fmt.Fprintf(os.Stderr, "building %s for the simulation: the first time takes up to a minute, for a large server several\n", name)
	}
	defer local.Meanwhile(os.Stderr, "building "+name)()
	problems, err := b.build("-buildvcs=false", "-ldflags=-s -w", "-o", to)
	if err != nil {
		return nil, fmt.Errorf("cannot build %s: %w", name, err)
	}
	if problems != nil {
		return nil, b.explain(name, problems.Error())
	}
	wasm, err := os.ReadFile(to)
	if err == nil && !bytes.HasPrefix(wasm, []byte("\x00asm")) {
		return nil, fmt.Errorf("%s is not a program: expected a folder with package main", name)
	}
	return wasm, err
}

// minor returns 26 for Go 1.26, and the oldest release that works for a development version.
func (t toolchain) minor() int {
	minor := 0
	if n, _ := fmt.Sscanf(t.GOVERSION, "go1.%d", &minor); n == 1 {
		return minor
	}
	return oldestGo
}

func (t toolchain) check() error {
	if t.minor() < oldestGo {
		return fmt.Errorf("%s is too old to build programs for the simulation\n"+
			"hint: install Go 1.%d or later, or change the line toolchain in go.mod", t.GOVERSION, oldestGo)
	}
	return nil
}

// patched returns the changed files of the standard library, by their paths.
func (t toolchain) patched() (map[string][]byte, error) {
	texts := map[string][]byte{}
	for _, p := range slices.Concat(patches, stallPatches()) {
		path := t.source(p.file)
		text, err := texts[path], error(nil)
		switch {
		case p.old == "":
			text, err = recipe.ReadFile("std/" + filepath.Base(p.file) + ".txt")
		case text == nil:
			text, err = os.ReadFile(path)
		}
		if err != nil || p.old != "" && bytes.Count(text, []byte(p.old)) != 1 {
			return nil, t.unknown(p.file)
		}
		texts[path] = bytes.Replace(text, []byte(p.old), []byte(p.new), 1)
	}
	return texts, nil
}

func (t toolchain) source(file string) string {
	return filepath.Join(t.GOROOT, "src", filepath.FromSlash(file))
}

func (t toolchain) unknown(file string) error {
	return fmt.Errorf("cannot adapt the standard library of %s to the simulation: its file %s has changed\n"+
		"hint: use a newer version of Orrery, or select a tested Go with GOTOOLCHAIN=go1.%d.0", t.GOVERSION, file, oldestGo)
}

// write replaces a file at once, because another build may read it.
func write(name string, content []byte) error {
	if old, err := os.ReadFile(name); err == nil && bytes.Equal(old, content) {
		return nil
	}
	if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
		return err
	}
	f, err := os.CreateTemp(filepath.Dir(name), "new")
	if err != nil {
		return err
	}
	_, err = f.Write(content)
	if err := errors.Join(err, f.Close()); err != nil {
		return err
	}
	return os.Rename(f.Name(), name)
}

// run returns the output of a command. The error is what the command printed, if it printed any.
func run(dir string, env []string, name string, args ...string) ([]byte, error) {
	c := exec.Command(name, args...)
	c.Dir, c.Env = dir, append(os.Environ(), env...)
	var problems strings.Builder
	c.Stderr = &problems
	out, err := c.Output()
	if text := strings.TrimSpace(problems.String()); err != nil && text != "" {
		err = errors.New(text)
	}
	return out, err
}

func hash(text string) uint64 {
	h := fnv.New64a()
	h.Write([]byte(text))
	return h.Sum64()
}

// cacheDir returns the folder for compiled programs.
func cacheDir() (string, error) {
	dir, err := os.UserCacheDir()
	if err != nil {
		return "", fmt.Errorf("no folder for compiled programs: %w", err)
	}
	dir = filepath.Join(dir, "orrery", "programs")
	return dir, os.MkdirAll(dir, 0o755)
}

// cacheSize is the maximum size of the compiled programs in the cache, in bytes. Each change of a program adds 10 to
// 100 MB.
const cacheSize = 2 << 30

// trim removes the oldest compiled programs from the cache until the others fit into size bytes.
func trim(cache string, size int64) {
	type file struct {
		name string
		os.FileInfo
	}
	var files []file
	for _, pattern := range []string{"*.wasm", "machine/*/*", "new*/*/*/*"} { // the last are left by interrupted translations
		names, _ := filepath.Glob(filepath.Join(cache, pattern))
		for _, name := range names {
			if info, err := os.Stat(name); err == nil {
				files = append(files, file{name, info})
			}
		}
	}
	slices.SortFunc(files, func(a, b file) int { return b.ModTime().Compare(a.ModTime()) })
	for _, f := range files {
		if size -= f.Size(); size < 0 {
			os.Remove(f.name)
		}
	}
}
