package wasm

import (
	"errors"
	"fmt"
	"go/build"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// Databases map files into memory and lock them. WebAssembly has neither, so their modules leave out the
// files that do it, and do not compile or do not work. The simulated machine has both. Modules with such
// calls are therefore compiled from the files that they have for Unix.

var unixCalls = regexp.MustCompile(`\.(?:Mmap|Flock|FcntlFlock)\(`)

const sysModule = "golang.org/x/sys" // its package unix becomes the one in folder std

// unixOnly are modules that do not compile for WebAssembly for other reasons, but work.
var unixOnly = []string{"github.com/hashicorp/go-sockaddr"}

// unixModules writes a go.mod that replaces the modules with unixCalls by changed copies. It returns the
// flags for go build, or none if the program imports no such module.
func unixModules(dir string, env []string, command, cache string) ([]string, error) {
	const format = "{{with .Module}}{{if not (or .Main .Replace)}}{{.Path}}\t{{.Version}}\t{{.Dir}}\t{{.GoMod}}{{end}}{{end}}"
	out, err := run(dir, append(env, "GOOS=freebsd", "GOARCH=amd64"), command, "list", "-e", "-deps", "-f", format, ".")
	if err != nil {
		return nil, nil // the build will tell why
	}
	modules := strings.Fields(strings.ReplaceAll(string(out), "\t", "\x00"))
	slices.Sort(modules)
	var replaced strings.Builder
	for _, m := range slices.Compact(modules) {
		part := strings.Split(m, "\x00")
		to, err := unixModule(cache, part[0], part[1], part[2], part[3])
		if err != nil {
			return nil, err
		}
		if to != "" {
			fmt.Fprintf(&replaced, "replace %s => %s\n", part[0], to)
		}
	}
	if replaced.Len() == 0 {
		return nil, nil
	}
	out, err = run(dir, nil, command, "env", "GOMOD")
	if err != nil {
		return nil, err
	}
	original := strings.TrimSpace(string(out))
	file := filepath.Join(cache, fmt.Sprintf("%016x", hash(original)), "go.mod")
	text, err := os.ReadFile(original)
	if err != nil {
		return nil, err
	}
	sums, err := os.ReadFile(filepath.Join(filepath.Dir(original), "go.sum"))
	if err != nil {
		return nil, err
	}
	text = append(append(text, '\n'), replaced.String()...)
	return []string{"-modfile=" + file}, errors.Join(write(file, text), write(filepath.Join(filepath.Dir(file), "go.sum"), sums))
}

// unixModule returns the folder with the changed copy of a module, or "" if the module needs none.
func unixModule(cache, name, version, dir, goMod string) (string, error) {
	to := filepath.Join(cache, "modules", name+"@"+version)
	done := filepath.Join(to, "needed")
	if needed, err := os.ReadFile(done); err == nil && string(needed) == "no" {
		return "", nil
	} else if err == nil {
		return to, nil
	}
	needed := slices.Contains(unixOnly, name)
	err := eachPackage(dir, func(_, from string) error {
		files, err := unixFiles(from, name == sysModule)
		for _, f := range files { // order-free: it looks for any
			needed = needed || unixCalls.Match(f)
		}
		return err
	})
	if err != nil || !needed {
		return "", errors.Join(err, write(done, []byte("no")))
	}
	err = eachPackage(dir, func(rel, from string) error {
		files, err := unixFiles(from, name == sysModule)
		for file, text := range files { // order-free: each goes to its own file
			err = errors.Join(err, write(filepath.Join(to, rel, file), text))
		}
		return err
	})
	mod, readErr := os.ReadFile(goMod)
	if readErr != nil { // old modules have none
		mod = []byte("module " + name + "\n")
	}
	return to, errors.Join(err, write(filepath.Join(to, "go.mod"), mod), write(done, []byte("yes")))
}

// eachPackage calls a function for each folder of a module.
func eachPackage(dir string, do func(rel, from string) error) error {
	return filepath.WalkDir(dir, func(file string, d fs.DirEntry, err error) error {
		if err != nil || !d.IsDir() {
			return err
		}
		if d.Name() == "testdata" {
			return fs.SkipDir
		}
		rel, err := filepath.Rel(dir, file)
		if err != nil {
			return err
		}
		return do(rel, file)
	})
}

// unixFiles returns the files that a package has for Unix, without their build constraints.
func unixFiles(dir string, sys bool) (map[string][]byte, error) {
	web, unix := build.Default, build.Default
	web.GOOS, web.GOARCH, web.CgoEnabled = "wasip1", "wasm", false
	unix.GOOS, unix.GOARCH, unix.CgoEnabled = "freebsd", "amd64", false // without the special calls of Linux
	found := map[string][]byte{}
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	for _, e := range entries {
		if strings.HasSuffix(e.Name(), "_amd64.s") {
			unix.GOARCH = web.GOARCH
		}
	}
	if sys {
		unix = web
	}
	for _, e := range entries {
		name := e.Name()
		if !e.Type().IsRegular() || strings.HasSuffix(name, "_test.go") {
			continue
		}
		text, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil {
			return nil, err
		}
		if strings.HasSuffix(name, ".go") || strings.HasSuffix(name, ".s") {
			if ok, err := unix.MatchFile(dir, name); err != nil || !ok {
				continue
			}
			if ok, _ := web.MatchFile(dir, name); !ok {
				name = strings.TrimSuffix(name, ".go") + "_unix.go"
				text = constraint.ReplaceAll(text, nil)
			}
		}
		found[name] = text
	}
	if sys && filepath.Base(dir) == "unix" {
		found["unix.go"], err = std.ReadFile("std/unix.go.txt")
	}
	return found, err
}

var constraint = regexp.MustCompile(`(?m)^//(?:go:build| \+build) .*$`)
