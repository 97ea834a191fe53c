package lint

import (
	"go/ast"
	"go/format"
	"go/types"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
)

const (
	maxFunction = 100 // lines
	maxFile     = 600 // lines
)

// documented are the packages with a public API.
const documented = "sim sim/simtest checker/... faults/... scenarios/..."

var textRules = []rule{
	{"gofmt", "all Go code has the same layout", checkFormat},
	{"length", "long code is hard to read: functions have at most 100 lines, files 600", checkLength},
	{"init", "code that runs before main is hard to find, and tests cannot skip it: use variables instead", checkInit},
	{"package-doc", "a reader starts at the package comment", checkPackageDoc},
	{"exported-doc", "users should not have to read the code of an exported name: document its units and errors", checkExportedDoc},
	{"markers", "unfinished work belongs in an issue, not in a comment", eachLine(markers, "contains a note about unfinished work")},
	{"machine-paths", "other people do not have this folder", eachLine(machinePaths, "contains a path from somebody's machine")},
	{"plain-words", "users read these texts once, in a hurry: CONTRIBUTING.md has the guide", checkProse},
	{"links", "links in documents must work", checkLinks},
	{"dependencies", "docs/project/dependencies.md explains every module that we import directly, and no other", checkDependencies},
}

// The patterns are concatenated so that they do not match this file.
var (
	markers      = regexp.MustCompile(`\b(TO` + `DO|FIX` + `ME|XX` + `X)\b`)
	machinePaths = regexp.MustCompile(`(^|[^\w.~/-])/(home|Users|root|work)/`)
)

// eachLine returns a check that reports all lines that match a pattern.
func eachLine(pattern *regexp.Regexp, what string) func(*repo, reporter) {
	return func(r *repo, report reporter) {
		for _, f := range r.files {
			for i, line := range strings.Split(f.text, "\n") {
				if match := pattern.FindString(line); match != "" {
					report(f.path, i+1, "%s: %s", what, strings.TrimSpace(match))
				}
			}
		}
	}
}

func checkFormat(r *repo, report reporter) {
	for _, f := range r.files {
		if !f.isGo() || f.generated() {
			continue
		}
		want, err := format.Source([]byte(f.text))
		if err != nil {
			report(f.path, 1, "does not parse: %v", err)
			continue
		}
		if f.text != string(want) {
			report(f.path, 1, "is not formatted: run gofmt -w %s", f.path)
		}
	}
}

func checkLength(r *repo, report reporter) {
	for _, f := range r.files {
		if f.syntax == nil || f.generated() {
			continue
		}
		if n := strings.Count(f.text, "\n"); n > maxFile {
			report(f.path, n, "file has %d lines, at most %d are allowed", n, maxFile)
		}
		for _, d := range f.syntax.Decls {
			fn, ok := d.(*ast.FuncDecl)
			if !ok {
				continue
			}
			if n := r.line(fn.End()) - r.line(fn.Pos()) + 1; n > maxFunction {
				report(f.path, r.line(fn.Pos()), "%s has %d lines, at most %d are allowed", fn.Name.Name, n, maxFunction)
			}
		}
	}
}

func checkInit(r *repo, report reporter) {
	for _, f := range r.files {
		if f.syntax == nil || f.test || f.generated() {
			continue
		}
		for _, d := range f.syntax.Decls {
			if fn, ok := d.(*ast.FuncDecl); ok && fn.Recv == nil && fn.Name.Name == "init" {
				report(f.path, r.line(fn.Pos()), "func init")
			}
		}
	}
}

func checkPackageDoc(r *repo, report reporter) {
	docs := map[string]string{}
	first := map[string]*file{} // of each package
	for _, f := range slices.Backward(r.files) {
		if f.syntax != nil && !f.test {
			docs[f.dir] += f.syntax.Doc.Text()
			first[f.dir] = f
		}
	}
	for dir, f := range first {
		name := f.syntax.Name.Name
		if docs[dir] == "" || name != "main" && !strings.HasPrefix(docs[dir], "Package "+name+" ") {
			report(f.path, 1, "package %s has no comment that begins with Package %s", dir, name)
		}
	}
}

func checkExportedDoc(r *repo, report reporter) {
	each(documented, func(r *repo, f *file, report func(ast.Node, string, ...any)) {
		for _, d := range f.syntax.Decls {
			switch d := d.(type) {
			case *ast.FuncDecl:
				if d.Name.IsExported() && d.Doc.Text() == "" && receiverExported(d) {
					report(d, "%s has no doc comment", d.Name.Name)
				}
			case *ast.GenDecl:
				undocumented(d, func(id *ast.Ident) { report(id, "%s has no doc comment", id.Name) })
			}
		}
	})(r, report)
}

// receiverExported returns false for methods of types that are not exported.
func receiverExported(fn *ast.FuncDecl) bool {
	return fn.Recv == nil || ast.IsExported(strings.TrimLeft(types.ExprString(fn.Recv.List[0].Type), "*"))
}

// undocumented visits the exported names of a declaration that have no comment. A comment above a
// group of constants or variables counts for all of them, and so does a comment at the end of a
// line for all names on that line.
func undocumented(d *ast.GenDecl, visit func(*ast.Ident)) {
	for _, spec := range d.Specs {
		switch s := spec.(type) {
		case *ast.TypeSpec:
			if s.Name.IsExported() && s.Doc.Text() == "" && (d.Doc.Text() == "" || d.Lparen.IsValid()) {
				visit(s.Name)
			}
		case *ast.ValueSpec:
			if d.Doc.Text() != "" || s.Doc.Text() != "" || s.Comment.Text() != "" {
				continue
			}
			for _, id := range s.Names {
				if id.IsExported() {
					visit(id)
				}
			}
		}
	}
}

var (
	link     = regexp.MustCompile(`\]\(<?([^)\s>]+)[^)]*\)`)
	codeSpan = regexp.MustCompile("`[^`]*`")
	scheme   = regexp.MustCompile(`^([a-zA-Z][a-zA-Z0-9+.-]*:|//|#)`)
)

func checkLinks(r *repo, report reporter) {
	for _, f := range r.files {
		if path.Ext(f.path) != ".md" {
			continue
		}
		code := false
		for i, line := range strings.Split(f.text, "\n") {
			if strings.HasPrefix(strings.TrimSpace(line), "```") {
				code = !code
			}
			if code {
				continue
			}
			for _, m := range link.FindAllStringSubmatch(codeSpan.ReplaceAllString(line, ""), -1) {
				if !r.leads(f.dir, m[1]) {
					report(f.path, i+1, "link to %s, which does not exist", m[1])
				}
			}
		}
	}
}

// leads reports whether the target of a link exists. It does not check web addresses, nor anchors
// within a page. The document is in dir.
func (r *repo) leads(dir, target string) bool {
	if scheme.MatchString(target) {
		return true
	}
	target, _, _ = strings.Cut(target, "#")
	if strings.HasPrefix(target, "/") {
		dir = "."
	}
	_, err := fs.Stat(r.fsys, path.Join(dir, target))
	return err == nil
}

const dependencies = "docs/project/dependencies.md"

var (
	// A row of the table begins with the module, as code, and its version.
	dependencyRow = regexp.MustCompile("(?m)^\\| *`([^`]+)` *\\| *([^ |]+) *\\|")
	moduleLine    = regexp.MustCompile(`(?m)^module\s+(\S+)`)
	requireLine   = regexp.MustCompile(`^(?:require\s+|\t)(\S+\.\S+)\s+(v\S+)\s*(// indirect)?`)
)

// checkDependencies compares the table of modules with every go.mod. Each module that is required
// directly needs a row. Each row needs a go.mod that requires this version.
func checkDependencies(r *repo, report reporter) {
	table, _ := fs.ReadFile(r.fsys, dependencies) // without the file, there are no rows
	versions := map[string]string{}
	for _, row := range dependencyRow.FindAllStringSubmatch(string(table), -1) {
		versions[row[1]] = row[2]
	}
	required := map[string]bool{} // module and version
	for _, f := range r.files {
		if path.Base(f.path) != "go.mod" {
			continue
		}
		for i, line := range strings.Split(f.text, "\n") {
			m := requireLine.FindStringSubmatch(line)
			if m == nil {
				continue
			}
			required[m[1]+" "+m[2]] = true
			if direct := m[3] == ""; direct && versions[m[1]] == "" {
				report(f.path, i+1, "%s has no row in %s", m[1], dependencies)
			}
		}
	}
	for module, version := range versions {
		if !required[module+" "+version] {
			report(dependencies, 1, "%s %s is in the table, but no go.mod requires it", module, version)
		}
	}
}
