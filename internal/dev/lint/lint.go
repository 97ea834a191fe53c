// Package lint contains the house rules and the tests that enforce them:
//
//	go test ./internal/dev/lint
//
// Every rule is a row of a table, with its reason. The test prints the reason with each violation.
// To change a rule, edit its row and explain that in the commit. To break a rule in one file, add
// the file to the exceptions. The test fails if an exception is no longer needed.
package lint

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
)

// A rule is a house rule. Its check reports each violation.
type rule struct {
	name  string
	why   string
	check func(r *repo, report reporter)
}

// A reporter records that a line of a file violates the rule.
type reporter func(file string, line int, format string, args ...any)

// A finding is one violation of a rule.
type finding struct {
	rule string
	file string
	line int
	what string
}

func (f finding) String() string { return fmt.Sprintf("%s:%d: %s", f.file, f.line, f.what) }

// rules returns all rules.
func rules() []rule {
	return slices.Concat(importRules, simulatedRules, textRules, manualRules, []rule{sentenceRule})
}

// run checks one rule and returns the violations, sorted by file and line.
func (ru rule) run(r *repo) []finding {
	var found []finding
	ru.check(r, func(file string, line int, format string, args ...any) {
		found = append(found, finding{ru.name, file, line, fmt.Sprintf(format, args...)})
	})
	slices.SortStableFunc(found, func(a, b finding) int {
		return cmp.Or(cmp.Compare(a.file, b.file), cmp.Compare(a.line, b.line))
	})
	return slices.Compact(found)
}

// A repo is the source text of a repository, parsed.
type repo struct {
	fsys   fs.FS
	module string // its module path
	fset   *token.FileSet
	files  []*file        // sorted by path
	types  types.Importer // where the types of imported packages come from
	typed  []*typed       // see packages
}

// A file is a text file in the repository: Go code, a document or a script.
type file struct {
	path    string // from the root, with slashes
	dir     string
	text    string
	foreign bool      // belongs to a module inside the repository, such as bench
	test    bool      // *_test.go
	syntax  *ast.File // nil if the file is not Go or does not parse
}

func (f *file) isGo() bool      { return strings.HasSuffix(f.path, ".go") }
func (f *file) generated() bool { return f.syntax != nil && ast.IsGenerated(f.syntax) }

// kinds are the extensions of the files to check.
var kinds = []string{".go", ".md", ".yaml", ".yml", ".sh", ".mod"}

// load reads the repository at the root of fsys. It skips .git, and testdata, which may contain
// deliberate mistakes.
func load(fsys fs.FS, imports types.Importer) (*repo, error) {
	r := &repo{fsys: fsys, fset: token.NewFileSet(), types: imports}
	mod, err := fs.ReadFile(fsys, "go.mod")
	if err != nil {
		return nil, err
	}
	if m := moduleLine.FindSubmatch(mod); m != nil {
		r.module = string(m[1])
	}
	foreign := "" // the nested module that contains the current file
	err = fs.WalkDir(fsys, ".", func(p string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.Name() == ".git" && d.IsDir(), d.Name() == "testdata", d.Name() == "node_modules":
			return fs.SkipDir
		case d.IsDir():
			if _, err := fs.Stat(fsys, path.Join(p, "go.mod")); err == nil && p != "." {
				foreign = p
			}
			return nil
		case !d.Type().IsRegular() || p != ".ci/run" && !slices.Contains(kinds, path.Ext(p)):
			return nil
		}
		text, err := fs.ReadFile(fsys, p)
		if err != nil {
			return err
		}
		f := &file{path: p, dir: path.Dir(p), text: string(text), test: strings.HasSuffix(p, "_test.go")}
		f.foreign = foreign != "" && below(p, foreign)
		if f.isGo() {
			// A syntax error is reported by the rule about gofmt.
			if tree, err := parser.ParseFile(r.fset, p, text, parser.ParseComments); err == nil {
				f.syntax = tree
			}
		}
		r.files = append(r.files, f)
		return nil
	})
	return r, err
}

// goFiles are the module's own Go files that parse.
func (r *repo) goFiles() []*file {
	return slices.DeleteFunc(slices.Clone(r.files), func(f *file) bool { return f.syntax == nil || f.foreign })
}

// below reports whether a slash-separated path is top or inside it.
func below(p, top string) bool { return p == top || strings.HasPrefix(p, top+"/") }

// in reports whether a directory matches one of the space-separated patterns: "a" is the directory
// itself, "a/*" everything inside it, "a/..." both. "!a" leaves the directory out.
func in(dir, patterns string) bool {
	if slices.Contains(strings.Fields(patterns), "!"+dir) {
		return false
	}
	return slices.ContainsFunc(strings.Fields(patterns), func(p string) bool {
		if top, ok := strings.CutSuffix(p, "/..."); ok {
			return below(dir, top)
		}
		if top, ok := strings.CutSuffix(p, "/*"); ok {
			return dir != top && below(dir, top)
		}
		return dir == p
	})
}

// each returns a check that calls look for each Go file of the packages in scope, except tests.
func each(scope string, look func(r *repo, f *file, report func(at ast.Node, format string, args ...any))) func(*repo, reporter) {
	return func(r *repo, report reporter) {
		for _, f := range r.goFiles() {
			if f.test || !in(f.dir, scope) {
				continue
			}
			look(r, f, func(at ast.Node, format string, args ...any) {
				report(f.path, r.line(at.Pos()), format, args...)
			})
		}
	}
}

func (r *repo) line(pos token.Pos) int { return r.fset.Position(pos).Line }

// importPath returns the path in an import declaration.
func importPath(spec *ast.ImportSpec) string { return strings.Trim(spec.Path.Value, "\"`") }

var versionSuffix = regexp.MustCompile(`/v[0-9]+$`)

// importNames maps the names of a file's imports to their paths. It assumes that a package has the
// name at the end of its path. That is true for the standard library, and the rules need no others.
func importNames(f *ast.File) map[string]string {
	names := map[string]string{}
	for _, spec := range f.Imports {
		p := importPath(spec)
		name := path.Base(versionSuffix.ReplaceAllString(p, ""))
		if spec.Name != nil {
			name = spec.Name.Name
		}
		names[name] = p
	}
	return names
}

// uses calls visit for each use of a name from another package, with the syntax nodes around it.
func uses(f *ast.File, visit func(at ast.Node, within []ast.Node, pkg, name string)) {
	names := importNames(f)
	ast.PreorderStack(f, nil, func(n ast.Node, stack []ast.Node) bool {
		if sel, ok := n.(*ast.SelectorExpr); ok {
			// An identifier with an Obj is declared in this file and hides the import.
			if id, ok := sel.X.(*ast.Ident); ok && id.Obj == nil && names[id.Name] != "" {
				visit(sel, stack, names[id.Name], sel.Sel.Name)
			}
		}
		return true
	})
}

// An exception lets one file break rules. A line or a package cannot be exempt, so code that must
// break a rule belongs in a separate file.
type exception struct {
	path  string // as for path.Match
	rules string // separated by spaces
	why   string
}

// except removes the findings that are allowed. It adds a finding for each exception that is not
// needed, so the list can only shrink.
func except(found []finding, allowed []exception) []finding {
	type use struct {
		exception int
		rule      string
	}
	used := map[use]bool{}
	left := slices.DeleteFunc(slices.Clone(found), func(f finding) bool {
		for i, e := range allowed {
			match, err := path.Match(e.path, f.file)
			if err == nil && match && slices.Contains(strings.Fields(e.rules), f.rule) {
				used[use{i, f.rule}] = true
				return true
			}
		}
		return false
	})
	for i, e := range allowed {
		for _, name := range strings.Fields(e.rules) {
			if !used[use{i, name}] {
				left = append(left, finding{"exceptions", e.path, 0, "needs no exception from " + name + ": take it off the list"})
			}
		}
	}
	return left
}
