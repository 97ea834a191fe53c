// Crosscheck type-checks the module in the current folder for other systems, tests included.
//
//	go run ./internal/dev/crosscheck darwin/arm64 windows/amd64
//
// It reads all packages from source. go vet would compile each dependency for each system, which takes minutes.
package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

func main() {
	if len(os.Args) < 2 {
		fmt.Fprintln(os.Stderr, "usage: crosscheck GOOS/GOARCH...")
		os.Exit(64)
	}
	status := 0
	for _, system := range os.Args[1:] {
		count, err := check(".", system)
		if err != nil {
			fmt.Fprintf(os.Stderr, "%s:\n%v\n", system, err)
			status = 1
			continue
		}
		fmt.Printf("%s: %d files have no type error\n", system, count)
	}
	os.Exit(status)
}

// listed is a package as go list prints it. One that is built for a test has an import path such as "fmt [sim.test]".
type listed struct {
	ImportPath, Dir string
	Standard        bool
	GoFiles         []string
	ImportMap       map[string]string
	Module          struct{ GoVersion string }
	Error           *struct{ Pos, Err string }
}

// list returns the packages of a module, those of its tests, and their dependencies. Each comes after its imports.
func list(dir, goos, goarch string) (all []listed, err error) {
	c := exec.Command("go", "list", "-e", "-deps", "-test", "-json=ImportPath,Dir,Standard,GoFiles,ImportMap,Module,Error", "./...")
	c.Dir, c.Env, c.Stderr = dir, append(os.Environ(), "GOOS="+goos, "GOARCH="+goarch, "CGO_ENABLED=0"), os.Stderr
	out, err := c.Output()
	if err != nil {
		return nil, fmt.Errorf("go list: %w", err)
	}
	for d := json.NewDecoder(bytes.NewReader(out)); d.More(); {
		var p listed
		if err := d.Decode(&p); err != nil {
			return nil, fmt.Errorf("go list: %w", err)
		}
		all = append(all, p)
	}
	return all, nil
}

// checker has the files and packages of one system.
type checker struct {
	sizes    types.Sizes
	fset     *token.FileSet
	files    map[string]*ast.File
	packages map[string]*types.Package
	problems []string
}

// check returns the number of files that it has read, and all their errors.
func check(dir, system string) (files int, err error) {
	goos, goarch, _ := strings.Cut(system, "/")
	c := checker{types.SizesFor("gc", goarch), token.NewFileSet(), map[string]*ast.File{}, map[string]*types.Package{}, nil}
	if c.sizes == nil {
		return 0, errors.New("expected a system such as windows/amd64")
	}
	all, err := list(dir, goos, goarch)
	if err != nil {
		return 0, err
	}
	for _, p := range all {
		c.add(p)
	}
	switch {
	case len(c.problems) > 0:
		slices.Sort(c.problems)
		return 0, errors.New(strings.Join(slices.Compact(c.problems), "\n"))
	case len(c.files) == 0:
		return 0, errors.New("there are no Go files")
	}
	return len(c.files), nil
}

func (c *checker) add(p listed) {
	if p.Error != nil {
		c.problems = append(c.problems, strings.TrimPrefix(p.Error.Pos+": "+p.Error.Err, ": "))
	}
	path, _, _ := strings.Cut(p.ImportPath, " ")
	switch {
	case path == "unsafe":
		c.packages[path] = types.Unsafe
		return
	case strings.HasSuffix(path, ".test"): // go test generates it
		return
	}
	var trees []*ast.File
	hasNewFile := false
	for _, name := range p.GoFiles {
		name = filepath.Join(p.Dir, name)
		if c.files[name] == nil {
			hasNewFile, c.files[name] = true, c.parse(name)
		}
		trees = append(trees, c.files[name])
	}
	config := types.Config{
		Importer: importer{p.ImportMap, c.packages}, Sizes: c.sizes, IgnoreFuncBodies: p.Standard || !hasNewFile,
		Error: func(err error) { c.problems = append(c.problems, err.Error()) },
	}
	if p.Module.GoVersion != "" {
		config.GoVersion = "go" + p.Module.GoVersion
	}
	c.packages[p.ImportPath], _ = config.Check(path, c.fset, trees, nil) // the function above has got the errors
}

func (c *checker) parse(name string) *ast.File {
	tree, err := parser.ParseFile(c.fset, name, nil, parser.SkipObjectResolution)
	if err != nil {
		c.problems = append(c.problems, err.Error())
		return &ast.File{Name: ast.NewIdent("_")}
	}
	return tree
}

// importer finds the imports of one package.
type importer struct {
	renamed  map[string]string
	packages map[string]*types.Package
}

func (i importer) Import(path string) (*types.Package, error) {
	if renamed, ok := i.renamed[path]; ok {
		path = renamed
	}
	if p := i.packages[path]; p != nil {
		return p, nil
	}
	return nil, errors.New("go list has not named it")
}
