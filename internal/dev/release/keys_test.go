package release

import (
	"cmp"
	"encoding/json"
	"go/ast"
	"go/types"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/checker"
)

// encoded are the Go types that commands print with --json, and those of stored files. The types may get other names
// and places: the lists have only their keys. A method stands for the value that it encodes.
var encoded = map[string]string{
	"alerts":  "telemetry/alerts.Summary",
	"check":   "checker.Result",
	"compare": "scenarios/compare.Table",
	"lesson":  "[]cmd/internal/class.Graded",
	"museum":  "[]cmd/internal/museum.Replay",
	"odds":    "scenarios.Odds",
	"prove":   "cmd.proof",
	"risks":   "cmd/internal/risks.Ranking",
	"run":     "scenarios.Report.WriteJSON",
	"shrink":  "cmd.shrunkFile",
	"sweep":   "scenarios.Summary",

	"course-progress": "internal/view/course.progressFile",
	"grades-mark":     "cmd/internal/lab.Mark",
	"grades-seeds":    "cmd/internal/lab.settings",
	"history":         "checker.Operation",
	"incident-label":  "telemetry/incidents.storedLabel",
	"incident-log":    "telemetry/incidents.logLine",
	"jaeger":          "telemetry/jaeger.trace",
	"journal-header":  "cmd/internal/sweep.Header",
	"journal-seed":    "scenarios.Seed",
	"loki":            "telemetry/logs.stream",
	"zipkin":          "telemetry/zipkin.span",
}

// optional ends the line of a key that can be left out. Such a key may become one that is always there, but not the reverse.
const optional = " optional"

// declaredKeys returns a line for each key that an output or a stored file can have, such as
// "key run .checks[].not_tested string optional". A star stands for the keys of a map.
func declaredKeys(t *testing.T, code *compiled) []string {
	e := &encoding{compiled: code}
	for output, name := range encoded {
		name, isList := strings.CutPrefix(name, "[]")
		path, name, _ := strings.Cut(name, ".")
		name, method, _ := strings.Cut(name, ".")
		object := code.source(module + "/" + path).Scope().Lookup(name)
		if object == nil {
			t.Fatalf("%s has no type %s: correct the table in keys_test.go", path, name)
		}
		typ := object.Type()
		if method != "" {
			typ = e.encodedBy(object, method)
		}
		if isList {
			typ = types.NewSlice(typ)
		}
		e.value("key "+output+" ", typ, "")
	}
	return e.lines
}

// checkDeclared fails if a command prints a key that its type lacks. The command then prints another type.
func checkDeclared(t *testing.T, printed, declared []string) {
	known := map[string]bool{}
	var inMaps []string
	for _, line := range declared {
		words := strings.Fields(line)
		path := words[1] + " " + words[2]
		known[path] = true
		if before, _, isMap := strings.Cut(path, ".*"); isMap || slices.Contains(words[3:], "any") || slices.Contains(words[3:], "again") {
			inMaps = append(inMaps, before)
		}
	}
	for _, line := range printed {
		path := strings.TrimPrefix(line[:strings.LastIndex(line, " ")], "json ")
		if !known[path] && !slices.ContainsFunc(inMaps, func(prefix string) bool { return strings.HasPrefix(path, prefix) }) {
			t.Errorf("%s is printed, but the command's type in keys_test.go lacks it", path)
		}
	}
}

// encoding follows the rules of encoding/json through Go types.
type encoding struct {
	*compiled
	lines  []string
	inside []string // the named types around the present value
}

// value adds the lines of a value and of all in it. The suffix is optional or "".
func (e *encoding) value(path string, typ types.Type, suffix string) {
	add := func(kind string) {
		if !strings.HasSuffix(path, " ") { // the top has no key
			e.lines = append(e.lines, path+" "+kind+suffix)
		}
	}
	if pointer, ok := typ.Underlying().(*types.Pointer); ok {
		typ = pointer.Elem()
	}
	if named, ok := types.Unalias(typ).(*types.Named); ok {
		name := named.String()
		if slices.Contains(e.inside, name) {
			add("again")
			return
		}
		e.inside = append(e.inside, name)
		defer func() { e.inside = e.inside[:len(e.inside)-1] }()
		switch sample := samples[strings.TrimPrefix(name, module+"/")]; {
		case name == module+"/checker.Value", name == "encoding/json.RawMessage":
			add("any")
			return
		case sample != nil:
			add("object")
			e.sample(path, sample)
			return
		case hasMethod(named, "MarshalJSON") && name != "time.Time":
			typ = e.encodedBy(named.Obj(), "MarshalJSON")
		case hasMethod(named, "MarshalText"):
			typ = types.Typ[types.String]
		}
	}
	switch under := typ.Underlying().(type) {
	case *types.Struct:
		add("object")
		e.fields(path, under)
	case *types.Map:
		add("object")
		e.value(path+".*", under.Elem(), "")
	case interface{ Elem() types.Type }:
		add("list")
		e.value(path+"[]", under.Elem(), "")
	case *types.Basic:
		kinds := map[types.BasicKind]string{types.String: "string", types.Bool: "boolean"}
		add(cmp.Or(kinds[under.Kind()], "number"))
	default:
		add("any")
	}
}

func (e *encoding) fields(path string, s *types.Struct) {
	for i := range s.NumFields() {
		field := s.Field(i)
		key, options, _ := strings.Cut(reflect.StructTag(s.Tag(i)).Get("json"), ",")
		typ := field.Type()
		if pointer, ok := typ.(*types.Pointer); ok {
			typ = pointer.Elem()
		}
		inner, isStruct := typ.Underlying().(*types.Struct)
		suffix := ""
		if strings.Contains(options, "omit") {
			suffix = optional
		}
		switch {
		case field.Embedded() && isStruct && key == "":
			e.fields(path, inner)
		case !field.Exported() || key == "-":
		case strings.Contains(options, "string"):
			e.value(path+"."+cmp.Or(key, field.Name()), types.Typ[types.String], suffix)
		default:
			e.value(path+"."+cmp.Or(key, field.Name()), typ, suffix)
		}
	}
}

func hasMethod(typ types.Type, name string) bool {
	return types.NewMethodSet(types.NewPointer(typ)).Lookup(nil, name) != nil
}

var encodes = regexp.MustCompile(`\b([Mm]arshal|Encode)$`)

// encodedBy returns the type of the value that a method of a named type passes to encoding/json.
func (e *encoding) encodedBy(named types.Object, methodName string) types.Type {
	s := e.source(named.Pkg().Path())
	method, _, _ := types.LookupFieldOrMethod(s.Scope().Lookup(named.Name()).Type(), true, s.Package, methodName)
	for _, file := range s.files {
		for _, declaration := range file.Decls {
			f, ok := declaration.(*ast.FuncDecl)
			if !ok || s.info.Defs[f.Name] != method {
				continue
			}
			for n := range ast.Preorder(f) {
				if call, ok := n.(*ast.CallExpr); ok && encodes.MatchString(types.ExprString(call.Fun)) {
					return s.info.TypeOf(call.Args[0])
				}
			}
		}
	}
	e.t.Fatalf("%s writes its JSON by hand: add a value with all its keys to samples in keys_test.go", named)
	return nil
}

var operation = checker.Operation{
	Client: "c1", Op: "cas", Key: "k", Input: checker.Int(1), Output: checker.Int(1), Call: 1, Return: 2,
	Outcome: checker.OutcomeOK, Node: "n1", Error: "late", CallEvent: 1, ReturnEvent: 2,
}

// samples have all keys of the types that write their JSON by hand.
var samples = map[string]any{
	"checker.Operation": operation,
	"checker.Involved":  checker.Involved{Index: 1, Operation: operation},
}

func (e *encoding) sample(path string, sample any) {
	text, err := json.Marshal(sample)
	must(e.t, err)
	var decoded any
	must(e.t, json.Unmarshal(text, &decoded))
	for _, line := range keys(path, decoded) {
		if strings.HasSuffix(line, "put number") { // input and output are values of any type
			line = strings.TrimSuffix(line, "number") + "any"
		}
		e.lines = append(e.lines, line+optional)
	}
}
