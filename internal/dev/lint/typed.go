package lint

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"go/ast"
	"go/build"
	"go/importer"
	"go/token"
	"go/types"
	"io"
	"iter"
	"os"
	"os/exec"
	"path"
	"slices"
	"strings"
)

// typed is a package with type information.
type typed struct {
	dir   string
	files []*file // without tests
	info  *types.Info
	err   *types.Error // the first one
}

// packages type-checks the simulated packages, once, and continues after errors.
func (r *repo) packages() []*typed {
	if r.typed != nil {
		return r.typed
	}
	for _, f := range r.goFiles() {
		if f.test || !in(f.dir, simulated) || !builds(f) {
			continue
		}
		i := slices.IndexFunc(r.typed, func(p *typed) bool { return p.dir == f.dir })
		if i < 0 {
			i = len(r.typed)
			r.typed = append(r.typed, &typed{dir: f.dir, info: &types.Info{Types: map[ast.Expr]types.TypeAndValue{}, Uses: map[*ast.Ident]types.Object{}}})
		}
		r.typed[i].files = append(r.typed[i].files, f)
	}
	for _, p := range r.typed {
		var trees []*ast.File
		for _, f := range p.files {
			trees = append(trees, f.syntax)
		}
		conf := types.Config{Importer: r.types, Sizes: types.SizesFor("gc", "amd64"), Error: func(err error) {
			var e types.Error
			if p.err == nil && errors.As(err, &e) {
				p.err = &e
			}
		}}
		conf.Check(path.Join(r.module, p.dir), r.fset, trees, p.info) // the error is in p.err
	}
	return r.typed
}

// judged yields the files of the packages in scope with their type information.
func (r *repo) judged(scope string) iter.Seq2[*file, *types.Info] {
	return func(yield func(*file, *types.Info) bool) {
		for _, p := range r.packages() {
			for _, f := range p.files {
				if in(f.dir, scope) && !yield(f, p.info) {
					return
				}
			}
		}
	}
}

func checkTypes(r *repo, report reporter) {
	for _, p := range r.packages() {
		if p.err != nil {
			at := r.fset.Position(p.err.Pos)
			report(at.Filename, at.Line, "%s", p.err.Msg)
		}
	}
}

// builds reports whether the build constraints of a file match this machine.
func builds(f *file) bool {
	ctxt := build.Default
	ctxt.OpenFile = func(string) (io.ReadCloser, error) { return io.NopCloser(strings.NewReader(f.text)), nil }
	match, err := ctxt.MatchFile(f.dir, path.Base(f.path))
	return match && err == nil
}

// isFloat reports whether an expression is a float that is computed at run time.
func isFloat(info *types.Info, e ast.Expr) bool {
	tv := info.Types[e]
	if tv.Type == nil || tv.Value != nil {
		return false
	}
	basic, ok := tv.Type.Underlying().(*types.Basic)
	return ok && basic.Info()&(types.IsFloat|types.IsComplex) != 0
}

// isRounded reports whether a product cannot be fused with an addition, given the syntax nodes
// around it.
func isRounded(info *types.Info, stack []ast.Node) bool {
	i := len(stack) - 1
	for ; i >= 0; i-- {
		if _, ok := stack[i].(*ast.ParenExpr); !ok {
			break
		}
	}
	if i < 0 {
		return false
	}
	switch around := stack[i].(type) {
	case *ast.CallExpr:
		return info.Types[around.Fun].IsType()
	case *ast.BinaryExpr:
		return around.Op != token.ADD && around.Op != token.SUB
	}
	return false
}

// exported returns an importer that reads the compiler's export data. It covers the module at root,
// everything it imports, and some extra packages.
func exported(root string, extra ...string) (types.Importer, error) {
	args := append([]string{"list", "-e", "-export", "-deps", "-json=ImportPath,Export", "./..."}, extra...)
	cmd := exec.Command("go", args...)
	cmd.Dir, cmd.Stderr = root, new(bytes.Buffer)
	out, err := cmd.Output()
	if err != nil && len(out) == 0 {
		return nil, fmt.Errorf("go list: %w\n%s", err, cmd.Stderr)
	}
	files := map[string]string{}
	for list := json.NewDecoder(bytes.NewReader(out)); list.More(); {
		var p struct{ ImportPath, Export string }
		if err := list.Decode(&p); err != nil {
			return nil, fmt.Errorf("go list: %w", err)
		}
		files[p.ImportPath] = p.Export
	}
	return importer.ForCompiler(token.NewFileSet(), "gc", func(pkg string) (io.ReadCloser, error) {
		if files[pkg] == "" {
			return nil, fmt.Errorf("package %s does not build", pkg)
		}
		return os.Open(files[pkg])
	}), nil
}
