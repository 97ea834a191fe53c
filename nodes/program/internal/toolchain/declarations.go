package toolchain

import (
	"bytes"
	"cmp"
	"fmt"
	"go/ast"
	"go/build"
	"go/parser"
	"go/token"
	"io"
	"io/fs"
	"path"
	"slices"
	"strconv"
	"strings"
)

// A stdPackage is a package of the standard library, with the files that the compiler will see. Its methods find declarations by their
// names, in any of these files. If one is not as expected, the package has a problem, and the method does nothing.
type stdPackage struct {
	path     string
	files    []*stdFile
	problems []string
}

// A stdFile collects changes to its text. The syntax is not printed again, so all else stays on its line.
type stdFile struct {
	name    string
	text    []byte
	syntax  *ast.File // nil for assembly, and for a file of Orrery
	changes []change
	added   []string // imports
}

type change struct {
	from, to int
	text     string
}

// function is a declaration, with the file that has it.
type function struct {
	*ast.FuncDecl
	file *stdFile
}

func readPackage(sources fs.FS, dir string, c *build.Context) *stdPackage {
	p := &stdPackage{path: dir}
	entries, err := fs.ReadDir(sources, dir)
	if err != nil {
		p.fail("%v", err)
	}
	c.JoinPath = path.Join
	c.OpenFile = func(name string) (io.ReadCloser, error) { return sources.Open(name) }
	for _, e := range entries {
		name := e.Name()
		if ext := path.Ext(name); ext != ".go" && ext != ".s" || strings.HasSuffix(name, "_test.go") {
			continue
		}
		isCompiled, err := c.MatchFile(dir, name)
		if err == nil && isCompiled {
			err = p.readFile(sources, name)
		}
		if err != nil {
			p.fail("%v", err)
		}
	}
	return p
}

func (p *stdPackage) readFile(sources fs.FS, name string) error {
	text, err := fs.ReadFile(sources, path.Join(p.path, name))
	if err != nil {
		return err
	}
	f := &stdFile{name: name, text: Unix(text)}
	if path.Ext(name) == ".go" {
		// This parser can be older than the file. An error does no harm if it has still understood the structure.
		f.syntax, err = parser.ParseFile(token.NewFileSet(), name, f.text, parser.ParseComments|parser.SkipObjectResolution|parser.AllErrors)
		if err != nil && !isUnderstood(f.syntax) {
			return err
		}
	}
	p.files = append(p.files, f)
	return nil
}

func isUnderstood(file *ast.File) bool {
	for n := range ast.Preorder(file) {
		switch n.(type) {
		case *ast.BadDecl, *ast.BadStmt, *ast.BadExpr:
			return false
		}
	}
	return file.Package.IsValid()
}

func (p *stdPackage) fail(format string, args ...any) {
	p.problems = append(p.problems, "in package "+p.path+", "+fmt.Sprintf(format, args...))
}

// declarations yields each declaration at the top level of the package.
func (p *stdPackage) declarations(yield func(*stdFile, ast.Decl) bool) {
	for _, f := range p.files {
		if f.syntax == nil {
			continue
		}
		for _, d := range f.syntax.Decls {
			if !yield(f, d) {
				return
			}
		}
	}
}

// functions yields all functions and methods, with names such as Syscall and Mutex.Lock.
func (p *stdPackage) functions(yield func(string, function) bool) {
	for f, d := range p.declarations {
		fn, ok := d.(*ast.FuncDecl)
		if !ok {
			continue
		}
		name := fn.Name.Name
		if fn.Recv != nil && len(fn.Recv.List) == 1 {
			name = strings.TrimPrefix(f.code(fn.Recv.List[0].Type), "*") + "." + name
		}
		if !yield(name, function{fn, f}) {
			return
		}
	}
}

// function returns the function with a name. It must have a body in Go, or must not.
func (p *stdPackage) function(name string, hasBody bool) (function, bool) {
	for found, fn := range p.functions {
		if found != name {
			continue
		}
		if (fn.Body != nil) != hasBody {
			p.fail("the function %s has moved between Go and assembly", name)
			return fn, false
		}
		return fn, true
	}
	p.fail("the function %s is missing", name)
	return function{}, false
}

// spec returns the declaration of a constant, variable or type, and the group that contains it.
func (p *stdPackage) spec(name string) (*stdFile, ast.Spec, *ast.GenDecl) {
	for f, d := range p.declarations {
		group, ok := d.(*ast.GenDecl)
		if !ok {
			continue
		}
		for _, s := range group.Specs {
			value, isValue := s.(*ast.ValueSpec)
			typ, isType := s.(*ast.TypeSpec)
			if isValue && len(value.Names) == 1 && value.Names[0].Name == name || isType && typ.Name.Name == name {
				return f, s, group
			}
		}
	}
	p.fail("the declaration of %s is missing", name)
	return nil, nil, nil
}

// find returns the only statement or expression in a function that has some code, apart from spaces. Otherwise it returns nil.
func (p *stdPackage) find(name, code string) (function, ast.Node) {
	fn, ok := p.function(name, true)
	if !ok {
		return fn, nil
	}
	var found []ast.Node
	want := withoutSpaces(code)
	ast.Inspect(fn.Body, func(n ast.Node) bool {
		switch n.(type) {
		case ast.Stmt, ast.Expr:
			if fn.file.code(n) == want {
				found = append(found, n)
				return false
			}
		}
		return true
	})
	if len(found) != 1 {
		p.fail("the function %s has %q %d times, expected once", name, code, len(found))
		return fn, nil
	}
	return fn, found[0]
}

// replaceIn replaces the node that [stdPackage.find] finds.
func (p *stdPackage) replaceIn(name, old, code string) {
	if fn, n := p.find(name, old); n != nil {
		fn.file.replace(n.Pos(), n.End(), code)
	}
}

// replaceExternal replaces a function without a body, and its directives. Lines that the new code does not need stay empty.
func (p *stdPackage) replaceExternal(name, code string) {
	fn, ok := p.function(name, false)
	if !ok {
		return
	}
	from := fn.Pos()
	if all := fn.directives(); len(all) > 0 {
		from = all[0].Pos()
	}
	spare := bytes.Count(fn.file.text[fn.file.offset(from):fn.file.offset(fn.End())], []byte("\n")) - strings.Count(code, "\n")
	fn.file.replace(from, fn.End(), code+strings.Repeat("\n", max(spare, 0)))
}

// directives returns the comments such as //go:nosplit.
func (fn function) directives() (all []*ast.Comment) {
	if fn.Doc == nil {
		return nil
	}
	for _, c := range fn.Doc.List {
		if strings.HasPrefix(c.Text, "//go:") {
			all = append(all, c)
		}
	}
	return all
}

// addFile adds a file of the folder std. It must replace one of the package, or must not.
func (p *stdPackage) addFile(name string, replaces bool) {
	text, err := Recipe.ReadFile("std/" + name + ".txt")
	if err != nil {
		panic(fmt.Sprintf("toolchain: %v", err)) // the files are embedded
	}
	others := slices.DeleteFunc(slices.Clone(p.files), func(f *stdFile) bool { return f.name == name })
	switch exists := len(others) < len(p.files); {
	case replaces && !exists:
		p.fail("the file %s is missing", name)
	case !replaces && exists:
		p.fail("there is a new file %s", name)
	}
	p.files = append(others, &stdFile{name: name, changes: []change{{text: string(Unix(text))}}})
}

func (f *stdFile) offset(at token.Pos) int { return int(at - f.syntax.FileStart) }

// code returns the text of a node without spaces.
func (f *stdFile) code(n ast.Node) string {
	return withoutSpaces(string(f.text[f.offset(n.Pos()):f.offset(n.End())]))
}

func withoutSpaces(code string) string { return strings.Join(strings.Fields(code), "") }

func (f *stdFile) replace(from, to token.Pos, text string) {
	f.changes = append(f.changes, change{f.offset(from), f.offset(to), text})
}

func (f *stdFile) insert(at token.Pos, text string) { f.replace(at, at, text) }

// importOf returns nil if the file does not import a package.
func (f *stdFile) importOf(importPath string) *ast.ImportSpec {
	for _, s := range f.syntax.Imports {
		if s.Path.Value == strconv.Quote(importPath) {
			return s
		}
	}
	return nil
}

// addImport lets the file use a package by its usual name.
func (f *stdFile) addImport(importPath string) {
	if s := f.importOf(importPath); s != nil && s.Name == nil || slices.Contains(f.added, importPath) {
		return
	}
	f.added = append(f.added, importPath)
	if len(f.syntax.Imports) > 0 {
		if group := f.syntax.Decls[0].(*ast.GenDecl); group.Lparen.IsValid() { // imports come first
			f.insert(group.Lparen+1, fmt.Sprintf("\n\t%q;", importPath))
			return
		}
	}
	f.insert(f.syntax.Name.End(), fmt.Sprintf("\nimport %q", importPath))
}

// afterImports returns the first place for a declaration.
func (f *stdFile) afterImports() token.Pos {
	end := f.syntax.Name.End()
	for _, d := range f.syntax.Decls {
		if group, ok := d.(*ast.GenDecl); ok && group.Tok == token.IMPORT {
			end = group.End()
		}
	}
	return end
}

// changed returns the new text. It reports false if two changes overlap.
func (f *stdFile) changed() (text []byte, ok bool) {
	slices.SortStableFunc(f.changes, func(a, b change) int { return cmp.Compare(a.from, b.from) })
	copied := 0
	for _, c := range f.changes {
		if c.from < copied {
			return nil, false
		}
		text = append(append(text, f.text[copied:c.from]...), c.text...)
		copied = c.to
	}
	return append(text, f.text[copied:]...), true
}
