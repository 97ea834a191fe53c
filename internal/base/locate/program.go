// Package locate finds source code on the user's machine: the program that a scenario file names, the
// declaration of a system, and the source of the running command.
package locate

import (
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/internal/base/inputs"
)

// Program returns the path of the program that a scenario file names, seen from the current folder.
// It looks in the current folder, then beside the file, then in the folders above the file. If it finds no
// program, it returns the path as it is.
//
// If the current folder hides another program beside the file, hidden is the path of that program.
func Program(path, file string) (found, hidden string) {
	if filepath.IsAbs(path) || file == "" {
		return path, ""
	}
	if !isProgram(path) {
		if near, ok := nearFile(path, file); ok {
			return near, ""
		}
		return path, ""
	}
	if beside := filepath.Join(filepath.Dir(file), path); isProgram(beside) && !same(beside, path) {
		return path, beside
	}
	return path, ""
}

// File returns the path of another file that a scenario file names, seen from the current folder. It looks beside the
// scenario file first.
func File(path, file string) string {
	if beside := filepath.Join(filepath.Dir(file), path); !filepath.IsAbs(path) && (exists(beside) || !exists(path)) {
		return beside
	}
	return path
}

// nearFile looks for a program beside a file and above it. It does not leave the file's repository.
func nearFile(path, file string) (string, bool) {
	for dir := filepath.Dir(file); IsFolder(dir); dir = filepath.Join(dir, "..") {
		if candidate := filepath.Join(dir, path); isProgram(candidate) {
			return candidate, true
		}
		if _, err := os.Stat(filepath.Join(dir, ".git")); err == nil || same(dir, filepath.Join(dir, "..")) {
			break
		}
	}
	return "", false
}

// field is a field of a scenario file that describes its system.
type field = struct{ Key, Value *yaml.Node }

// Moved returns the fields of the scenario file from, for a copy in the file to. The copy finds the same programs
// from any current folder. The folder of the copy must exist.
func Moved[F ~field](fields []F, from, to string) []F {
	moved := slices.Clone(fields)
	for i, f := range fields {
		key := field(f).Key
		moved[i] = F{key, mover{from, to}.value(key.Value, field(f).Value)}
	}
	return moved
}

// mover has the path of a scenario file and that of its copy.
type mover struct{ from, to string }

// value returns a copy of the value of a field, with new paths for the programs in it.
func (m mover) value(key string, n *yaml.Node) *yaml.Node {
	moved := *n
	moved.Content = slices.Clone(n.Content)
	switch {
	case key == "program" || key == "upgrade":
		moved.Value = m.path(n.Value)
	case key == "compose" && n.Kind == yaml.SequenceNode:
		for i, item := range n.Content {
			moved.Content[i] = m.value(key, item)
		}
	case key == "compose" && n.Kind == yaml.ScalarNode && !filepath.IsAbs(n.Value):
		moved.Value = Relative(filepath.Dir(m.to), File(n.Value, m.from))
	case n.Kind == yaml.MappingNode && !slices.Contains([]string{"env", "roles", "always", "finally"}, key): // their keys are the user's words
		for i := 0; i+1 < len(n.Content); i += 2 {
			inner := n.Content[i].Value
			if key == "programs" {
				inner = "" // the name of a kind
			}
			moved.Content[i+1] = m.value(inner, n.Content[i+1])
		}
	}
	return &moved
}

func (m mover) path(path string) string {
	program, _ := Program(path, m.from)
	if filepath.IsAbs(path) || !isProgram(program) {
		return path
	}
	if near, ok := nearFile(path, m.to); ok && same(near, program) {
		return path
	}
	return Relative(filepath.Dir(m.to), program)
}

// Relative returns the way from a folder to a path as the go command takes it, such as ./store or ../store.
// It returns the absolute path if there is no such way, as between two drives.
func Relative(dir, path string) string {
	way, err := filepath.Rel(absolute(dir), absolute(path))
	switch {
	case err != nil:
		return absolute(path)
	case way != "." && filepath.IsLocal(way):
		return "./" + filepath.ToSlash(way)
	}
	return filepath.ToSlash(way)
}

func absolute(path string) string {
	if abs, err := filepath.Abs(path); err == nil {
		return abs
	}
	return path
}

// isProgram reports whether the path is a WebAssembly file, or a folder with package main.
func isProgram(path string) bool {
	if filepath.Ext(path) == ".wasm" {
		return exists(path)
	}
	inputs.Note(path)
	entries, err := os.ReadDir(path)
	return err == nil && slices.ContainsFunc(entries, func(entry os.DirEntry) bool {
		name := entry.Name()
		if !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go") {
			return false
		}
		f, err := parser.ParseFile(token.NewFileSet(), filepath.Join(path, name), nil, parser.PackageClauseOnly)
		return err != nil || f.Name.Name == "main" // the compiler explains a file that does not parse
	})
}

// exists notes the path as an input, because a new file there would be found instead of another.
func exists(path string) bool {
	inputs.Note(path)
	_, err := os.Stat(path)
	return err == nil
}

func same(a, b string) bool {
	first, err := os.Stat(a)
	if err != nil {
		return false
	}
	second, err := os.Stat(b)
	return err == nil && os.SameFile(first, second)
}
