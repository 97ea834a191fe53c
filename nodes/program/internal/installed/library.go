package installed

import (
	"bytes"
	"debug/elf"
	"embed"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"

	"github.com/orrery-sim/orrery/nodes/program/internal/cache"
)

//go:embed preload/*.c
var preload embed.FS

var sources = []string{"turns.c", "sandbox.c"}

func librarySource() (all string) {
	for _, name := range sources {
		text, _ := preload.ReadFile("preload/" + name) // it is embedded
		all += string(text)
	}
	return all
}

// buildLibrary returns the compiled library. It compiles it unless the cache has it.
func buildLibrary() ([]byte, error) {
	// Containers with different C libraries can share a cache, and a library that needs a newer one would not load.
	system, _ := os.ReadFile("/etc/os-release") // without it, all systems count as one
	return cached("library-"+digest(librarySource(), runtime.GOARCH, string(system)), compileLibrary)
}

func compileLibrary() ([]byte, error) {
	compiler, err := exec.LookPath("cc")
	if err != nil {
		return nil, errors.New("there is no C compiler, which Orrery needs once, for a small library\nhint: apt-get install gcc libc6-dev")
	}
	work, err := cache.Servers.Scratch()
	if err != nil {
		return nil, err
	}
	defer work.Remove()
	if err := os.CopyFS(work.Dir, preload); err != nil {
		return nil, err
	}
	args := append([]string{"-shared", "-fPIC", "-O2", "-Wall", "-Wextra", "-Werror", "-o", "library.so"}, sources...)
	c := exec.Command(compiler, append(args, "-ldl")...)
	c.Dir = filepath.Join(work.Dir, "preload")
	if out, err := c.CombinedOutput(); err != nil {
		return nil, fmt.Errorf("%s cannot compile Orrery's library: %s\nhint: it needs glibc and its headers: apt-get install libc6-dev",
			compiler, describeEnd(string(out), err))
	}
	library, err := os.ReadFile(filepath.Join(c.Dir, "library.so"))
	if err == nil { // the cache must not keep what a broken compiler has written
		_, err = elf.NewFile(bytes.NewReader(library))
	}
	if err != nil {
		return nil, fmt.Errorf("%s has written no library: %w\nhint: apt-get install gcc libc6-dev", compiler, err)
	}
	return library, nil
}

// cached returns an entry of the cache. It builds one that is missing or damaged.
func cached(name string, build func() ([]byte, error)) ([]byte, error) {
	if content, ok := cache.Servers.Read(name); ok {
		return content, nil
	}
	content, err := build()
	if err != nil {
		return nil, err
	}
	_ = cache.Servers.Write(name, content) // at worst, the next command builds it again
	return content, nil
}
