package release

import (
	"encoding/json"
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// compiled has the types of Orrery's packages.
type compiled struct {
	t        *testing.T
	packages map[string]listed // by import path, dependencies included
	files    *token.FileSet
	importer types.Importer
	sources  map[string]*source
}

// listed is a package as go list prints it.
type listed struct {
	ImportPath, Name, Dir, Export string
	GoFiles                       []string
}

// source is a package with its unexported types, and the types inside its functions.
type source struct {
	*types.Package
	files []*ast.File
	info  types.Info
}

func compile(t *testing.T) *compiled {
	list := exec.Command("go", "list", "-export", "-deps", "-json=ImportPath,Name,Dir,Export,GoFiles", "./...")
	list.Dir = root
	c := &compiled{t: t, packages: map[string]listed{}, files: token.NewFileSet(), sources: map[string]*source{}}
	for in := json.NewDecoder(strings.NewReader(execute(t, list).expect(0))); in.More(); {
		var p listed
		must(t, in.Decode(&p))
		c.packages[p.ImportPath] = p
		if strings.HasPrefix(p.ImportPath, module) {
			_, err := os.ReadDir(p.Dir) // so that go test runs this test again when the package changes
			must(t, err)
		}
	}
	c.importer = importer.ForCompiler(c.files, "gc", func(path string) (io.ReadCloser, error) {
		return os.Open(c.packages[path].Export)
	})
	return c
}

func (c *compiled) source(path string) *source {
	if s := c.sources[path]; s != nil {
		return s
	}
	s := &source{info: types.Info{Types: map[ast.Expr]types.TypeAndValue{}, Defs: map[*ast.Ident]types.Object{}}}
	for _, name := range c.packages[path].GoFiles {
		file, err := parser.ParseFile(c.files, filepath.Join(c.packages[path].Dir, name), nil, parser.SkipObjectResolution)
		must(c.t, err)
		s.files = append(s.files, file)
	}
	var err error
	config := types.Config{Importer: c.importer}
	s.Package, err = config.Check(path, c.files, s.files, &s.info)
	must(c.t, err)
	c.sources[path] = s
	return s
}
