package cmd

import (
	"cmp"
	"encoding"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/token"
	"io"
	"path"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/cmd/internal/class"
	"github.com/orrery-sim/orrery/cmd/internal/museum"
	"github.com/orrery-sim/orrery/cmd/internal/risks"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/compare"
	"github.com/orrery-sim/orrery/telemetry/alerts"
)

// printedTypes are the values that commands print with --json.
var printedTypes = map[string]reflect.Type{
	"alerts":  reflect.TypeFor[alerts.Summary](),
	"check":   reflect.TypeFor[checker.Result](),
	"compare": reflect.TypeFor[compare.Table](),
	"lesson":  reflect.TypeFor[[]class.Graded](),
	"museum":  reflect.TypeFor[[]museum.Replay](),
	"odds":    reflect.TypeFor[scenarios.Odds](),
	"prove":   reflect.TypeFor[proof](),
	"risks":   reflect.TypeFor[risks.Ranking](),
	"run":     reflect.TypeFor[scenarios.Report](),
	"shrink":  reflect.TypeFor[shrunkFile](),
	"sweep":   reflect.TypeFor[scenarios.Summary](),
}

// A command that begins to print another type has keys that its table lacks.
func TestReferenceHasPrintedKeys(t *testing.T) {
	page := &jsonPage{manualPage: &manualPage{t: t}, comments: map[string]map[string]string{}}
	for _, line := range []string{
		"alerts testdata/rules.yml echo/calm",
		"check testdata/stale.jsonl",
		"compare echo/calm --seeds 1",
		"odds echo/restarts --mutant unsynced --futures 2",
		"prove echo/calm --from 7 --below 50%",
		"risks app/calm --only dead",
		"run echo/calm",
		"sweep echo/calm --seeds 1",
	} {
		args := strings.Fields(line + " --json")
		_, out, errs := orrery(args...)
		var printed map[string]any
		if err := json.Unmarshal([]byte(out), &printed); err != nil {
			t.Errorf("%s: %v\n%s", line, err, errs)
		}
		for _, row := range page.keys(printedTypes[args[0]]) {
			delete(printed, row[0])
		}
		for key := range printed {
			t.Errorf("%s prints the key %q: correct its type in printedTypes", args[0], key)
		}
	}
}

// ownEncodings are the keys of the types that have a method MarshalJSON.
var ownEncodings = map[reflect.Type][][]string{
	reflect.TypeFor[checker.Operation](): {
		{"client", "number or string", ""},
		{"op", "string", "such as read"},
		{"key", "string, optional", ""},
		{"input", "any value, optional", ""},
		{"output", "any value, optional", ""},
		{"call", "number", "the time of the call; nanoseconds in a simulated run"},
		{"return", "number, optional", "the time of the answer"},
		{"outcome", "string", "ok, failed or unknown"},
		{"node", "string, optional", "the server that was asked"},
		{"error", "string, optional", ""},
		{"call_event", "number, optional", "the number of the event in a simulated run"},
		{"return_event", "number, optional", "the same for the answer"},
	},
	reflect.TypeFor[checker.Violation](): {
		{"key", "string", "the key whose operations contradict each other"},
		{"operation", "object", "the offending operation: index, and the keys of an [Operation](#checkeroperation)"},
		{"why", "string", "the contradiction in a sentence"},
		{"could", "list, optional", "the answers that would have been correct"},
		{"contradicts", "list of object", "the operations that it contradicts, in the same form"},
		{"anomaly", "string, optional", "the name of an anomaly of transactions"},
		{"cycle", "list of object, optional", "the dependencies between these transactions"},
		{"nemesis", "string, optional", "the faults that the history records around that time"},
		{"lanes", "string", "a drawing of the operations"},
	},
}

// jsonPage describes Go types as JSON. The meaning of a key is the comment of its field, or its entry in jsonNotes.
type jsonPage struct {
	*manualPage
	objects  []reflect.Type               // in the order of their first use
	comments map[string]map[string]string // by import path, and then by Type or Type.Field
	noted    []string                     // the keys of jsonNotes that were used
}

func (p *manualPage) json() {
	page := &jsonPage{manualPage: p, comments: map[string]map[string]string{}}
	p.say("With `--json`, a command prints one value to the standard output. Later releases keep these keys, and can add more.")
	p.say("An optional key is left out if its value is empty or zero. An empty list can be `null`.")
	var rows [][]string
	for _, c := range installed.command(io.Discard).Commands() {
		if c.Flags().Lookup("json") == nil {
			continue
		}
		if printedTypes[c.Name()] == nil {
			p.t.Fatalf("%s has --json: add its type to printedTypes", c.Name())
		}
		rows = append(rows, []string{c.Name(), page.kind(printedTypes[c.Name()])})
	}
	p.table("command | prints", rows)
	for i := 0; i < len(page.objects); i++ { // keys appends to the list
		t := page.objects[i]
		p.say("## %s", t)
		if about, _, _ := strings.Cut(page.comment(t, t.Name()), "\n\n"); about != "" {
			p.doc(about)
		}
		p.table("key | type | notes", page.ownKeys(t))
	}
	for name := range jsonNotes {
		if !slices.Contains(page.noted, name) {
			p.t.Errorf("jsonNotes has %s, which no command prints", name)
		}
	}
}

// ownKeys returns the keys of a struct. If it embeds a type that has a section, a link replaces the keys of that type.
func (p *jsonPage) ownKeys(t reflect.Type) [][]string {
	rows := p.keys(t)
	for f := range t.Fields() {
		inner := f.Type
		if inner.Kind() == reflect.Pointer {
			inner = inner.Elem()
		}
		if f.Anonymous && f.Tag.Get("json") == "" && slices.Contains(p.objects, inner) {
			p.say("It has all keys of %s, and these:", p.kind(inner))
			inherited := p.keys(inner)
			rows = slices.DeleteFunc(rows, func(row []string) bool { return containsRow(inherited, row) })
		}
	}
	return rows
}

// kind returns the JSON type of a Go type. For a struct, it is a link to its section.
func (p *jsonPage) kind(t reflect.Type) string {
	switch kind := t.Kind(); {
	case kind == reflect.Pointer:
		return p.kind(t.Elem())
	case t == reflect.TypeFor[time.Duration]():
		return "nanoseconds"
	case t == reflect.TypeFor[checker.Value](), kind == reflect.Interface:
		return "any value"
	case kind == reflect.String, t.Implements(reflect.TypeFor[encoding.TextMarshaler]()):
		return "string"
	case kind == reflect.Bool:
		return "boolean"
	case kind == reflect.Slice, kind == reflect.Array:
		return "list of " + p.kind(t.Elem())
	case kind == reflect.Map:
		return "object of " + p.kind(t.Elem())
	case kind == reflect.Struct:
		if !slices.Contains(p.objects, t) {
			p.objects = append(p.objects, t)
		}
		return fmt.Sprintf("[%s](#%s)", t.Name(), strings.ToLower(strings.ReplaceAll(t.String(), ".", "")))
	}
	return "number"
}

// keys returns a row for each key of a struct.
func (p *jsonPage) keys(t reflect.Type) (rows [][]string) {
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if reflect.PointerTo(t).Implements(reflect.TypeFor[json.Marshaler]()) {
		if ownEncodings[t] == nil {
			p.t.Errorf("%s has a method MarshalJSON: add its keys to ownEncodings", t)
		}
		return ownEncodings[t]
	}
	for f := range t.Fields() {
		name, options, _ := strings.Cut(f.Tag.Get("json"), ",")
		switch {
		case f.Anonymous && name == "":
			rows = append(rows, p.keys(f.Type)...)
		case f.IsExported() && name != "-":
			kind := p.kind(f.Type)
			if strings.Contains(options, "omit") {
				kind += ", optional"
			} else if f.Type.Kind() == reflect.Pointer {
				kind += " or null"
			}
			rows = append(rows, []string{cmp.Or(name, f.Name), kind, p.comment(t, t.Name()+"."+f.Name)})
		}
	}
	return rows
}

var goDocLink = regexp.MustCompile(`\[([\w.]+)\]`)

// comment returns the comment of a type or a field in the package of t.
func (p *jsonPage) comment(t reflect.Type, name string) string {
	key := path.Base(t.PkgPath()) + "." + name
	if note, ok := jsonNotes[key]; ok {
		p.noted = append(p.noted, key)
		return note
	}
	if p.comments[t.PkgPath()] == nil {
		p.comments[t.PkgPath()] = p.readComments(strings.TrimPrefix(t.PkgPath(), "github.com/orrery-sim/orrery/"))
	}
	return goDocLink.ReplaceAllString(p.comments[t.PkgPath()][name], "$1")
}

func (p *jsonPage) readComments(dir string) map[string]string {
	files, err := filepath.Glob(filepath.Join("..", dir, "*.go"))
	if err != nil {
		p.t.Fatal(err)
	}
	comments := map[string]string{}
	for _, file := range files {
		for _, declaration := range p.source(file).Decls {
			group, ok := declaration.(*ast.GenDecl)
			if !ok || group.Tok != token.TYPE {
				continue
			}
			for _, spec := range group.Specs {
				named := spec.(*ast.TypeSpec)
				comments[named.Name.Name] = cmp.Or(named.Doc.Text(), group.Doc.Text())
				object, ok := named.Type.(*ast.StructType)
				if !ok {
					continue
				}
				for _, field := range object.Fields.List {
					for _, name := range field.Names {
						comments[named.Name.Name+"."+name.Name] = cmp.Or(field.Comment.Text(), field.Doc.Text())
					}
				}
			}
		}
	}
	return comments
}
