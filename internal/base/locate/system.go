package locate

import (
	"encoding/json"
	"go/ast"
	"go/parser"
	"go/token"
	"os/exec"
	"path"
	"path/filepath"
	"reflect"
	"runtime"
	"strconv"
	"strings"
)

// Declaration says how Go code gets a system.
type Declaration struct {
	Package
	Expression string // inside the package, such as System or newSystem()
}

// Package is a Go package, as go list describes it.
type Package struct {
	ImportPath string
	Name       string
	Dir        string
	GoFiles    []string
}

// Exported reports whether another package can name the declaration.
func (d Declaration) Exported() bool { return d.Name != "main" && token.IsExported(d.Expression) }

// HiddenFrom reports whether the package is internal to a tree that a folder is not in.
func (p Package) HiddenFrom(dir string) bool {
	way := path.Clean(Relative(dir, p.Dir))
	return strings.Contains(strings.ReplaceAll(way, "../", "")+"/", "/internal/")
}

// InModuleOf reports whether the package and a folder are in the same module.
func (p Package) InModuleOf(dir string) bool { return same(goModOf(p.Dir), goModOf(dir)) }

// goModOf returns the file go.mod that a folder belongs to, or "".
func goModOf(dir string) string {
	for dir = absolute(dir); dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if file := filepath.Join(dir, "go.mod"); exists(file) {
			return file
		}
	}
	return ""
}

// BuiltIn reports whether a system is one of Orrery's, given its name and one of its functions.
func BuiltIn(name string, function any) bool {
	return strings.HasPrefix(code(function).Name(), module+"/nodes/"+name+".")
}

func code(function any) *runtime.Func { return runtime.FuncForPC(reflect.ValueOf(function).Pointer()) }

// System finds the variable or function that declares the system with a name. It looks in the package that has
// one of the system's functions, and in the packages below a folder.
func System(name string, function any, dir string) (Declaration, bool) {
	f := code(function)
	file, _ := f.FileLine(f.Entry()) // with -trimpath, it begins with the import path, which go list takes too
	home := packages("", path.Dir(file))
	for _, p := range append(home, packages(dir, "./...")...) {
		for _, c := range p.candidates() {
			if c.name == name {
				return Declaration{p, c.expression}, true
			}
		}
	}
	for _, p := range home {
		if all := p.candidates(); len(all) == 1 && all[0].name == "" {
			return Declaration{p, all[0].expression}, true
		}
	}
	return Declaration{}, false
}

// packages lists the packages that match a pattern. It returns none if the go command fails.
func packages(dir, pattern string) []Package {
	c := exec.Command("go", "list", "-e", "-find", "-json=ImportPath,Name,Dir,GoFiles", pattern)
	c.Dir = dir
	out, err := c.Output()
	if err != nil {
		return nil
	}
	var list []Package
	for stream := json.NewDecoder(strings.NewReader(string(out))); ; {
		var p Package
		if stream.Decode(&p) != nil {
			return list
		}
		list = append(list, p)
	}
}

// candidate is an expression of type *scenarios.System.
type candidate struct {
	expression string
	name       string // of the system, or "" if the source computes it
}

// candidates returns the systems of a package: its variables, or else its functions without parameters.
func (p Package) candidates() []candidate {
	var specs []*ast.ValueSpec
	var functions []candidate
	makers := map[string]*ast.FuncDecl{}
	for _, name := range p.GoFiles {
		file, err := parser.ParseFile(token.NewFileSet(), filepath.Join(p.Dir, name), nil, parser.SkipObjectResolution)
		if err != nil {
			continue
		}
		ast.Inspect(file, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.ValueSpec:
				specs = append(specs, n)
				return false
			case *ast.FuncDecl:
				if n.Recv == nil && returnsSystem(n.Type) {
					makers[n.Name.Name] = n
					if n.Type.Params.NumFields() == 0 {
						functions = append(functions, candidate{n.Name.Name + "()", nameIn(n)})
					}
				}
				return false
			}
			return true
		})
	}
	var variables []candidate
	for _, spec := range specs {
		for i, value := range spec.Values {
			if source := systemSource(value, makers); source != nil {
				variables = append(variables, candidate{spec.Names[i].Name, nameIn(source)})
			}
		}
	}
	if len(variables) == 0 {
		return functions
	}
	return variables
}

// systemSource returns the code that makes the system which an expression yields, or nil if it yields none.
func systemSource(value ast.Expr, makers map[string]*ast.FuncDecl) ast.Node {
	switch value := value.(type) {
	case *ast.UnaryExpr:
		if literal, ok := value.X.(*ast.CompositeLit); ok && isSystem(literal.Type) {
			return literal
		}
	case *ast.CallExpr:
		if name, ok := value.Fun.(*ast.Ident); ok && makers[name.Name] != nil {
			return makers[name.Name]
		}
		if function, ok := value.Fun.(*ast.FuncLit); ok && returnsSystem(function.Type) {
			return function
		}
	}
	return nil
}

func returnsSystem(f *ast.FuncType) bool {
	if f.Results.NumFields() != 1 {
		return false
	}
	pointer, ok := f.Results.List[0].Type.(*ast.StarExpr)
	return ok && isSystem(pointer.X)
}

func isSystem(typ ast.Expr) bool {
	selector, ok := typ.(*ast.SelectorExpr)
	return ok && selector.Sel.Name == "System"
}

// nameIn returns the field Name of the first literal of a system in some code, if it is a plain text.
func nameIn(source ast.Node) string {
	for n := range ast.Preorder(source) {
		literal, ok := n.(*ast.CompositeLit)
		if !ok || !isSystem(literal.Type) {
			continue
		}
		for _, element := range literal.Elts {
			pair, ok := element.(*ast.KeyValueExpr)
			if !ok {
				continue
			}
			key, isName := pair.Key.(*ast.Ident)
			if text, ok := pair.Value.(*ast.BasicLit); ok && isName && key.Name == "Name" {
				name, _ := strconv.Unquote(text.Value)
				return name
			}
		}
	}
	return ""
}
