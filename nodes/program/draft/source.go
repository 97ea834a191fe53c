package draft

import (
	"errors"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// source is what the source of a program shows.
type source struct {
	flags  []option
	env    []string // names of variables
	routes []route
	ports  []string        // such as :8080
	texts  map[string]bool // all constant texts, and import paths
}

type option struct{ name, initial, help string }

// route is an HTTP route. The method is "" if the source does not tell it.
type route struct{ method, path string }

// read reads the package in a folder, and the packages of the same module that it imports. The result is nil if
// the folder has no package main.
func read(dir string) (*source, error) {
	files, err := filepath.Glob(filepath.Join(dir, "*.go"))
	if err != nil || !slices.ContainsFunc(files, isMain) {
		return nil, err
	}
	s := &source{texts: map[string]bool{}}
	root, module := enclosing(dir)
	for dirs := []string{dir}; len(dirs) > 0; dirs = dirs[1:] {
		files, err := filepath.Glob(filepath.Join(dirs[0], "*.go"))
		if err != nil {
			return nil, err
		}
		for _, name := range files {
			if strings.HasSuffix(name, "_test.go") {
				continue
			}
			file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
			if err != nil {
				return nil, errors.New(strings.TrimSpace(err.Error()))
			}
			for _, spec := range file.Imports {
				path := constant(spec.Path)
				if inside, ok := strings.CutPrefix(path, module+"/"); ok && module != "" && !s.texts[path] {
					dirs = append(dirs, filepath.Join(root, inside))
				}
				s.texts[path] = true
			}
			ast.Inspect(file, s.visit)
		}
	}
	return s, nil
}

// enclosing returns the folder and the path of the module that a folder is in, or nothing.
func enclosing(dir string) (root, module string) {
	root, err := filepath.Abs(dir)
	for ; err == nil; root = filepath.Dir(root) {
		text, unreadable := os.ReadFile(filepath.Join(root, "go.mod"))
		if m := moduleLine.FindSubmatch(text); unreadable == nil && m != nil {
			return root, string(m[1])
		}
		if filepath.Dir(root) == root {
			break
		}
	}
	return "", ""
}

var moduleLine = regexp.MustCompile(`(?m)^module\s+"?([^\s"]+)`)

func isMain(name string) bool {
	file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.PackageClauseOnly)
	return err == nil && file.Name.Name == "main" && !strings.HasSuffix(name, "_test.go")
}

var (
	pattern   = regexp.MustCompile(`^([A-Z]+) (/\S*)$`) // of package net/http
	address   = regexp.MustCompile(`^(?:localhost|127\.0\.0\.1|0\.0\.0\.0)?(:[0-9]{2,5})$`)
	jsonField = regexp.MustCompile(`^json:"([^",]+)`) // in the tag of a field
	setters   = regexp.MustCompile(`^(String|Int|Int64|Uint|Uint64|Bool|Duration|Float64)(Var)?P?$`)
	adders    = regexp.MustCompile(`^(Handle|HandleFunc|HandlerFunc|Get|Put|Post|Delete|Patch|GET|PUT|POST|DELETE|PATCH)$`)
)

func (s *source) visit(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.BasicLit:
		text := constant(n)
		s.texts[text] = true
		if m := jsonField.FindStringSubmatch(text); m != nil {
			s.texts[m[1]] = true
		}
		if m := pattern.FindStringSubmatch(text); m != nil && !slices.Contains(s.routes, route{m[1], m[2]}) { // for a helper
			s.routes = append(s.routes, route{m[1], m[2]})
		}
		if m := address.FindStringSubmatch(text); m != nil && !slices.Contains(s.ports, m[1]) {
			s.ports = append(s.ports, m[1])
		}
	case *ast.CallExpr:
		f, ok := n.Fun.(*ast.SelectorExpr)
		if !ok || len(n.Args) == 0 {
			return true
		}
		s.call(f, n.Args)
	}
	return true
}

// constant returns a constant text, or the source of another constant.
func constant(e ast.Expr) string {
	lit, ok := e.(*ast.BasicLit)
	if !ok {
		return ""
	}
	if text, err := strconv.Unquote(lit.Value); err == nil && lit.Kind == token.STRING {
		return text
	}
	return lit.Value
}

// call learns from the call of a function of another package, or of a method.
func (s *source) call(f *ast.SelectorExpr, args []ast.Expr) {
	first := constant(args[0])
	switch name := f.Sel.Name; {
	case name == "Getenv" || name == "LookupEnv":
		if first != "" && !slices.Contains(s.env, first) {
			s.env = append(s.env, first)
		}
	case setters.MatchString(name) && len(args) >= 3:
		if strings.Contains(name, "Var") {
			args = args[1:]
		}
		if help := constant(args[len(args)-1]); constant(args[0]) != "" && help != "" {
			s.flags = append(s.flags, option{constant(args[0]), constant(args[len(args)-2]), help})
		}
	case adders.MatchString(name):
		method := strings.ToUpper(name)
		if strings.HasPrefix(method, "HANDLE") {
			method = ""
		}
		if m := pattern.FindStringSubmatch(first); m != nil {
			method, first = m[1], m[2]
		}
		if strings.HasPrefix(first, "/") {
			s.routes = append(s.routes, route{method, first})
		}
	}
}

// speaksMaelstrom reports whether the program answers Maelstrom's messages.
func (s *source) speaksMaelstrom() bool {
	return s.texts["github.com/jepsen-io/maelstrom/demo/go"] || s.texts["in_reply_to"] || s.texts["init_ok"] || s.texts["init"] && len(s.routes) == 0
}

// port returns the port of the server: that of a flag, or the first in the source.
func (s *source) port() string {
	for _, f := range s.flags {
		if m := address.FindStringSubmatch(f.initial); m != nil {
			return m[1]
		}
	}
	return append(s.ports, ":8080")[0]
}

var (
	listsPeers = regexp.MustCompile(`^(peers?|nodes|cluster|members|join|servers|replicas|initial-cluster)$`)
	namesNode  = regexp.MustCompile(`^(id|name|node|node-?id|node-?name|hostname|advertise)$`)
)

// guess returns the value of a flag that depends on the node, or "".
func (f option) guess(port string) string {
	_, notNumber := strconv.Atoi(f.initial)
	switch name := strings.ToLower(strings.ReplaceAll(f.name, "_", "-")); {
	case listsPeers.MatchString(name):
		return "{all" + port + "}"
	case namesNode.MatchString(name) && notNumber == nil:
		return "{number}"
	case namesNode.MatchString(name):
		return "{name}"
	}
	return ""
}

var parameter = regexp.MustCompile(`\{[^{}]+\}|:[a-zA-Z]+|/$`)

// requests returns the requests that read and write a key: a path, and a method with a path. If there are none, the
// first is a path that answers something.
func (s *source) requests() (read, write, why string) {
	keyed := func(path string) string {
		if parameter.MatchString(path) && path != "/" {
			return strings.ReplaceAll(parameter.ReplaceAllString(path, "/{key}"), "//", "/")
		}
		return ""
	}
	for _, get := range s.routes {
		path := keyed(get.path)
		if path == "" || get.method != "" && get.method != "GET" {
			continue
		}
		for _, method := range []string{"PUT", "POST"} {
			if slices.ContainsFunc(s.routes, func(r route) bool { return r.method == method && keyed(r.path) == path }) {
				return path, method + " " + path, "guess, from the routes"
			}
		}
		if get.method == "" {
			return path, "PUT " + path, "guess: the source does not tell the method"
		}
	}
	for _, r := range s.routes {
		if r.method == "" || r.method == "GET" {
			return strings.Replace(r.path, "{$}", "", 1), "", "guess, from the routes"
		}
	}
	return "/", "", "guess: the source shows no routes"
}
