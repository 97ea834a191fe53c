package release

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/scenarios"
)

// This file finds the fields of scenario files by asking the parser. A field is there if the parser does not refuse it
// as it refuses nonsense. The names to try come from its errors, from the system's manual and from the releases.

const (
	nonsense = "qqqqqqqq"
	hole     = "@" // stands for the entries of a mapping
)

// A mapping is a place in a scenario file.
type mapping struct {
	path string // a star stands for a name that users choose, and [] for the items of a list
	file string // with a hole
}

// The error in the field date keeps the parser from building the program.
const (
	program = "scenario: a\nprogram: .\ndate: wrong\n"
	compose = "scenario: a\ncompose: testdata/fields/compose.yaml\ndate: wrong\n"
	app     = "scenario: a\nusers: {web.get: 1/s}\n"
	web     = app + "services: {web: {get: [1ms]}, db: {is: database}"
)

// mappings are the top of a file, and the places that only a file with the right content has. The search goes on from these.
var mappings = []mapping{
	{"scenario ", "{scenario: a, system: echo, @}"},
	{"scenario .storm", "{scenario: a, system: echo, run: 10ms, storm: {budget: {down: all}, dense: true, @}}"},
	{"program .stubs.*", program + "stubs: {POST bank/pay: {@}}"},
	{"program .users.*[]", program + "users: {pay: [GET :80/, {@}]}"},
	{"program .programs.*(stand-in)", compose + "programs: {cache: {stand-in: miniredis, @}}"},
	{"program .always.*", compose + "always: {sold once: {db: SELECT 1, @}}"},
	{"program .finally.*", compose + "finally: {sold once: {db: SELECT 1, @}}"},
	{"app .defaults", web + "}\ndefaults: {@}"},
	{"app .kubernetes", web + "}\nkubernetes: {@}"},
	{"app .services.*", web + ", x: {get: [1ms], @}}"},
	{"app .services.*.*[](call)", web + ", x: {get: [{call: web.get, @}]}}"},
	{"app .services.*.*[](limit)", web + ", x: {get: [{limit: 1/s, @}, 1ms]}}"},
	{"app .services.*.*[](keep)", web + ", x: {get: [{keep: 1s, @}, 1ms]}}"},
}

// prober collects the lines "accepts PATH", "reads PATH" if a wrong value is an error, and "value PATH WORD".
type prober struct {
	t        *testing.T
	released map[string][]string // the names in a mapping, or the values of a field
	lines    []string
}

func acceptedFields(t *testing.T, released map[string]string) []string {
	p := &prober{t: t, released: map[string][]string{}}
	for line := range released {
		if path, ok := strings.CutPrefix(line, "accepts "); ok {
			dot := strings.LastIndex(path, ".")
			p.released[path[:dot]] = append(p.released[path[:dot]], path[dot+1:])
		} else if choice, ok := strings.CutPrefix(line, "value "); ok {
			path, word, _ := strings.Cut(choice, " = ")
			p.released[path+" ="] = append(p.released[path+" ="], word)
		}
	}
	for _, m := range slices.Concat(mappings, p.stores()) {
		if !p.explore(m) {
			t.Errorf("the parser does not refuse an unknown field in %s, or does not get there: %q", m.path, m.file)
		}
	}
	programs, err := systems.System("program")
	must(t, err)
	for _, name := range programs.Fields {
		if name != "program" && name != "date" && name != "compose" {
			p.field(mapping{"program ", "{scenario: a, program: ., date: wrong, @}"}, name)
		}
	}
	return p.lines
}

// stores returns a mapping for each kind of store in an application.
func (p *prober) stores() (list []mapping) {
	anyService := mapping{"app .services.*", web + ", x: {@}}"}
	for _, kind := range p.choices(anyService, "is", "%s") {
		needs := map[string]string{"cache": "of: db, ", "queue": "to: web.get, "}[kind]
		list = append(list, mapping{anyService.path + "(" + kind + ")", web + ", x: {is: " + kind + ", " + needs + "@}}"})
	}
	return list
}

func errorsIn(file string) string {
	_, err := scenarios.Parse("a.yaml", []byte(file), func(name string) (*scenarios.System, []string) {
		s, _ := systems.System(name) // nil if there is none
		return s, systems.Names()
	})
	return fmt.Sprint(err)
}

// try returns the errors about the key and about the value of one entry in a mapping.
func (p *prober) try(m mapping, key, value string) (ofKey, ofValue string) {
	before, after, _ := strings.Cut(m.file, hole)
	keyLine := strings.Count(before, "\n") + 2
	for line := range strings.Lines(errorsIn(fmt.Sprintf("%s\n  %s:\n  %s\n  %s", before, key, value, after))) {
		if _, message, ok := strings.Cut(line, " "); ok && strings.HasPrefix(line, fmt.Sprintf("a.yaml:%d:", keyLine)) {
			ofKey += message
		} else if ok && strings.HasPrefix(line, fmt.Sprintf("a.yaml:%d:", keyLine+1)) {
			ofValue += message
		}
	}
	return ofKey, ofValue
}

var (
	word      = regexp.MustCompile(`\b[a-z][a-z0-9]*(-[a-z0-9]+)*\b`)
	keyInDoc  = regexp.MustCompile(`\b([a-z][a-z0-9-]*): `)
	listsKeys = regexp.MustCompile(`expected one of [^(]*$`)
)

// explore adds the fields of a mapping, and reports whether it has a fixed set of them.
func (p *prober) explore(m mapping) bool {
	refusal, _ := p.try(m, nonsense, "~")
	opening, rest, isRefused := strings.Cut(refusal, `"`+nonsense+`"`)
	if !isRefused {
		return false
	}
	names := slices.Concat(word.FindAllString(rest, -1), p.released[m.path])
	if system, err := systems.System(strings.Fields(m.path)[0]); err == nil && !listsKeys.MatchString(rest) {
		names = append(names, word.FindAllString(errorsIn(strings.Replace(m.file, hole, "", 1)), -1)...)
		for _, match := range keyInDoc.FindAllStringSubmatch(system.Doc, -1) {
			names = append(names, match[1])
		}
	}
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		if ofKey, _ := p.try(m, name, "~"); !strings.Contains(ofKey, opening+`"`+name+`"`) {
			p.field(m, name)
		}
	}
	return true
}

// field adds a field that a mapping accepts, and all that is in it.
func (p *prober) field(m mapping, name string) {
	path := m.path + "." + name
	p.lines = append(p.lines, "accepts "+path)
	if _, ofValue := p.try(m, name, "{[]: [[]]}"); ofValue != "" {
		p.lines = append(p.lines, "reads "+path)
	}
	for _, choice := range slices.Concat(p.choices(m, name, "%s"), p.choices(m, name, "[%s]")) {
		p.lines = append(p.lines, "value "+path+" = "+choice)
	}
	if strings.HasPrefix(path, "app ") {
		return // settings have no fields, and a list is a request
	}
	for _, inner := range []mapping{{"", "{@}"}, {"[]", "[{@}]"}, {".*", "{x: {@}}"}} {
		if p.explore(mapping{path + inner.path, strings.Replace(m.file, hole, name+": "+inner.file, 1)}) {
			return
		}
	}
}

// choices returns the words that a field accepts, if it refuses others. The form puts a word into a value.
func (p *prober) choices(m mapping, name, form string) (accepted []string) {
	_, refusal := p.try(m, name, fmt.Sprintf(form, nonsense))
	if !strings.Contains(refusal, nonsense) && !strings.Contains(refusal, " or ") && !strings.Contains(refusal, "one of") {
		return nil
	}
	words := slices.Concat(word.FindAllString(refusal, -1), p.released[m.path+"."+name+" ="])
	slices.Sort(words)
	for _, w := range slices.Compact(words) {
		if _, ofValue := p.try(m, name, fmt.Sprintf(form, w)); ofValue == "" {
			accepted = append(accepted, w)
		}
	}
	return accepted
}
