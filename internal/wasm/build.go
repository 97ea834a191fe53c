package wasm

import (
	"bytes"
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"hash/fnv"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/orrery-sim/orrery/internal/textfile"
)

// oldestGo is the oldest release of Go whose standard library is known to work.
const oldestGo = 26

//go:embed std
var std embed.FS

// A patch changes a file of the standard library for the simulation. If old is "", a file of folder std
// replaces it. Otherwise the text must occur exactly once.
type patch struct{ file, old, new string }

const addedFile = "syscall/mmap_wasip1.go" // exists only in folder std

var patches = []patch{
	{file: "net/net_fake.go"},
	{file: "net/tcpsockopt_stub.go"},
	{file: "net/interface_stub.go"},
	{file: "internal/poll/fd_fsync_posix.go"},
	{file: addedFile},
	{"syscall/syscall_wasip1.go", "func Syscall(trap, a1, a2, a3 uintptr) (r1, r2 uintptr, err Errno) {\n\treturn 0, 0, ENOSYS", `func Syscall(trap, a1, a2, a3 uintptr) (r1, r2 uintptr, err Errno) {
	return 0, 0, call(trap, a1, a2)`},
	{"syscall/syscall_wasip1.go", `return "wasip1", nil`, `name, _ := Getenv("HOSTNAME")
		return name, nil`},
	// The runtime would wait for signals in a loop that never lets its poller wait for the network.
	{"os/signal/signal_unix.go", `func loop() {
	for {
		process(syscall.Signal(signal_recv()))
	}
}`, `func loop() {
	signals, number := os.NewFile(1<<20, "signals"), make([]byte, 1)
	for {
		if n, _ := signals.Read(number); n == 1 {
			process(syscall.Signal(number[0]))
		}
	}
}`},
	{"os/signal/signal.go", "\tsignalWaitUntilIdle()\n", ""},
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
	wasm, err := compile(dir, pkg, tags)
	if err != nil {
		return nil, err
	}
	return Load(wasm)
}

// toolchain is the Go installation that a module uses.
type toolchain struct{ GOROOT, GOVERSION, GOMODCACHE string }

func compile(dir, pkg string, tags []string) ([]byte, error) {
	cache, err := cacheDir()
	if err != nil {
		return nil, err
	}
	if dir, err = filepath.Abs(dir); err != nil {
		return nil, err
	}
	if _, err := os.Stat(dir); err != nil {
		return nil, fmt.Errorf("there is no folder %s", dir)
	}
	out, err := run(dir, nil, "go", "env", "-json", "GOROOT", "GOVERSION", "GOMODCACHE")
	if err != nil {
		return nil, fmt.Errorf("the Go compiler is needed to build %s: %w\nhint: https://go.dev/dl has it", pkg, err)
	}
	var tool toolchain
	if err := json.Unmarshal(out, &tool); err != nil {
		return nil, fmt.Errorf("go env: %w", err)
	}
	if err := tool.check(); err != nil {
		return nil, err
	}
	command, env := "go", []string{"GOOS=wasip1", "GOARCH=wasm", "CGO_ENABLED=0", "GOTMPDIR=" + cache}
	env = append(env, "GOFLAGS=-trimpath -tags="+strings.Join(tags, ","))
	if strings.HasPrefix(tool.GOROOT, tool.GOMODCACHE) {
		// An overlay must not replace files in the module cache, where downloaded toolchains are.
		link := filepath.Join(cache, tool.GOVERSION)
		if err := os.Symlink(tool.GOROOT, link); err != nil && !errors.Is(err, os.ErrExist) {
			return nil, err
		}
		tool.GOROOT, command = link, filepath.Join(link, "bin", "go")
		env = append(env, "GOROOT="+link, "GOTOOLCHAIN=local")
	}
	overlay, err := tool.overlay(cache)
	if err != nil {
		return nil, err
	}
	to := filepath.Join(cache, fmt.Sprintf("%s-%016x.wasm", filepath.Base(dir), hash(dir+strings.Join(tags, ","))))
	if _, err := os.Stat(to); err != nil {
		fmt.Fprintf(os.Stderr, "building %s for the simulation: the first time takes up to a minute\n", pkg)
	}
	modules, err := unixModules(dir, env, command, filepath.Dir(overlay))
	if err != nil {
		return nil, err
	}
	args := append([]string{"build", "-overlay", overlay, "-buildvcs=false", "-ldflags=-s -w", "-o", to}, modules...)
	if _, err := run(dir, env, command, args...); err != nil {
		return nil, explain(dir, env, command, pkg, err.Error())
	}
	wasm, err := os.ReadFile(to)
	if err == nil && !bytes.HasPrefix(wasm, []byte("\x00asm")) {
		return nil, fmt.Errorf("%s is not a program: expected a folder with package main", pkg)
	}
	return wasm, err
}

func (t toolchain) check() error {
	minor := 0
	if n, _ := fmt.Sscanf(t.GOVERSION, "go1.%d", &minor); n == 1 && minor < oldestGo {
		return fmt.Errorf("%s is too old to build programs for the simulation\nhint: install Go 1.%d or later, or change the line toolchain in go.mod", t.GOVERSION, oldestGo)
	}
	return nil
}

// overlay writes the changed files of the standard library and returns the file that lists them for go build.
func (t toolchain) overlay(cache string) (string, error) {
	texts := map[string][]byte{}
	all := t.GOROOT // of which the folder depends, so that other versions of Orrery have their own
	for _, p := range slices.Concat(patches, stallPatches()) {
		text := texts[p.file]
		if text == nil {
			var err error
			if text, err = os.ReadFile(t.source(p.file)); err != nil && p.file != addedFile && p.file != "runtime/stall.go" {
				return "", t.unknown(p.file)
			}
		}
		if p.old == "" {
			var err error
			if text, err = std.ReadFile("std/" + filepath.Base(p.file) + ".txt"); err != nil {
				return "", err
			}
		} else if bytes.Count(text, []byte(p.old)) != 1 {
			return "", t.unknown(p.file)
		}
		texts[p.file] = bytes.Replace(text, []byte(p.old), []byte(p.new), 1)
		all += string(texts[p.file])
	}
	dir := filepath.Join(cache, fmt.Sprintf("%s-%016x", t.GOVERSION, hash(all)))
	replace := map[string]string{}
	for file, text := range texts { // order-free: each goes to its own file
		to := filepath.Join(dir, strings.ReplaceAll(file, "/", "_"))
		if err := write(to, text); err != nil {
			return "", err
		}
		replace[t.source(file)] = to
	}
	list, err := json.Marshal(map[string]any{"Replace": replace})
	if err != nil {
		return "", err
	}
	name := filepath.Join(dir, "overlay.json")
	return name, write(name, list)
}

func (t toolchain) source(file string) string {
	return filepath.Join(t.GOROOT, "src", filepath.FromSlash(file))
}

func (t toolchain) unknown(file string) error {
	return fmt.Errorf("cannot adapt the standard library of %s to the simulation: its file %s has changed\nhint: use a newer version of Orrery, or select a tested Go with GOTOOLCHAIN=go1.%d.0", t.GOVERSION, file, oldestGo)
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
	for _, pattern := range []string{"*.wasm", "machine/*/*"} {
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
