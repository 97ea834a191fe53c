package release

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"reflect"
	"slices"
	"strings"
	"testing"
)

// exportedNames returns a line for each exported name of the packages that other modules can import.
func exportedNames(t *testing.T, code *compiled) []string {
	var lines []string
	for path, p := range code.packages {
		if p.Name == "main" || !strings.HasPrefix(path, module+"/") || strings.Contains(path+"/", "/internal/") {
			continue
		}
		pkg, err := code.importer.Import(path)
		must(t, err)
		lines = append(lines, namesOf(pkg)...)
	}
	return lines
}

// names collects the lines of one package.
type names struct {
	pkg   *types.Package
	lines []string
}

func namesOf(pkg *types.Package) []string {
	n := &names{pkg: pkg}
	for _, name := range pkg.Scope().Names() {
		if !token.IsExported(name) {
			continue
		}
		switch object := pkg.Scope().Lookup(name).(type) {
		case *types.Const:
			n.add(name, "const %s = %s", n.text(object.Type()), object.Val())
		case *types.Var:
			n.add(name, "var %s", n.text(object.Type()))
		case *types.Func:
			n.add(name, "%s", n.text(object.Type()))
		case *types.TypeName:
			n.addType(name, types.Unalias(object.Type()))
		}
	}
	return n.lines
}

func (n *names) add(name, format string, args ...any) {
	n.lines = append(n.lines, fmt.Sprintf("name %s.%s ", short(n.pkg), name)+fmt.Sprintf(format, args...))
}

func short(pkg *types.Package) string { return strings.TrimPrefix(pkg.Path(), module+"/") }

func (n *names) addType(name string, typ types.Type) {
	kind := "type"
	if named, ok := typ.(*types.Named); ok {
		kind += n.typeParameters(named.TypeParams())
	}
	switch under := typ.Underlying().(type) {
	case *types.Struct:
		n.add(name, "%s struct", kind)
		if types.Comparable(typ) {
			n.add(name, "comparable")
		}
		n.addFields(name, under)
	case *types.Interface: // a new method would break the types that implement it
		n.add(name, "%s interface of %d methods", kind, under.NumMethods())
	default:
		n.add(name, "%s %s", kind, n.text(under))
	}
	ofValue := types.NewMethodSet(typ)
	for method := range ofValue.Methods() {
		if method.Obj().Exported() {
			n.add(name+"."+method.Obj().Name(), "method %s", n.text(method.Type()))
		}
	}
	for method := range types.NewMethodSet(types.NewPointer(typ)).Methods() {
		if method.Obj().Exported() && ofValue.Lookup(nil, method.Obj().Name()) == nil {
			n.add(name+"."+method.Obj().Name(), "*method %s", n.text(method.Type()))
		}
	}
}

func (n *names) addFields(name string, s *types.Struct) {
	for i := range s.NumFields() {
		field := s.Field(i)
		if !field.Exported() {
			if inner, ok := field.Type().Underlying().(*types.Struct); ok && field.Embedded() {
				n.addFields(name, inner)
			}
			continue
		}
		full := name + "." + field.Name()
		n.add(full, "field %s", n.text(field.Type()))
		if field.Embedded() {
			n.add(full, "embedded")
		}
		if key, _, _ := strings.Cut(reflect.StructTag(s.Tag(i)).Get("json"), ","); key != "" && key != "-" {
			n.add(full, "json %s", key)
		}
	}
}

// text prints a type. It leaves out the names of a function's parameters, which callers do not depend on.
func (n *names) text(typ types.Type) string {
	qualifier := func(pkg *types.Package) string {
		if pkg == n.pkg {
			return ""
		}
		if slices.Contains(strings.Split(pkg.Path(), "/"), "internal") {
			return "internal" // no other module can write the path, so the package can move
		}
		return short(pkg)
	}
	text := types.TypeString(unnamed(typ), qualifier)
	if f, ok := typ.(*types.Signature); ok {
		text = "func" + n.typeParameters(f.TypeParams()) + strings.TrimPrefix(text, "func")
	}
	return text
}

func (n *names) typeParameters(list *types.TypeParamList) string {
	var parts []string
	for p := range list.TypeParams() {
		parts = append(parts, p.Obj().Name()+" "+n.text(p.Constraint()))
	}
	if parts == nil {
		return ""
	}
	return "[" + strings.Join(parts, ", ") + "]"
}

func unnamed(typ types.Type) types.Type {
	f, ok := typ.(*types.Signature)
	if !ok {
		return typ
	}
	strip := func(tuple *types.Tuple) *types.Tuple {
		var list []*types.Var
		for v := range tuple.Variables() {
			list = append(list, types.NewParam(token.NoPos, nil, "", unnamed(v.Type())))
		}
		return types.NewTuple(list...)
	}
	return types.NewSignatureType(nil, nil, nil, strip(f.Params()), strip(f.Results()), f.Variadic())
}

// TestBreakingChanges checks that a line goes missing for the changes that break programs, and for no others.
func TestBreakingChanges(t *testing.T) {
	linesOf := func(source string) []string {
		files := token.NewFileSet()
		file, err := parser.ParseFile(files, "p.go", "package p;"+source, 0)
		must(t, err)
		pkg, err := new(types.Config).Check("p", files, []*ast.File{file}, nil)
		must(t, err)
		return namesOf(pkg)
	}
	for _, c := range []struct {
		before, after string
		breaks        bool
	}{
		{"func F() {}", "func f() {}", true},
		{"func F(int) {}", "func F(int64) {}", true},
		{"func F(a func(b int)) {}", "func F(x func(y int)) {}", false},
		{"func F[T any]() {}", "func F[T comparable]() {}", true},
		{"const C = 1", "const C = 2", true},
		{"type T struct{ A int }", "type T struct{ A, B int }", false},
		{"type T struct{ A int }", "type T struct{ A int; b []int }", true},
		{"type T struct{ A int `json:\"a\"` }", "type T struct{ A int `json:\"b\"` }", true},
		{"type T struct{ u }; type u struct{ A int }", "type T struct{}", true},
		{"type T int; func (T) M() {}", "type T int; func (*T) M() {}", true},
		{"type I interface{ M() }", "type I interface{ M(); N() }", true},
	} {
		after := linesOf(c.after)
		lost := func(line string) bool { return !slices.Contains(after, line) }
		if slices.ContainsFunc(linesOf(c.before), lost) != c.breaks {
			t.Errorf("%+v: the lines are %q", c, after)
		}
	}
}
