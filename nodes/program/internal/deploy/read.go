package deploy

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/internal/base/locate"
	"github.com/orrery-sim/orrery/internal/base/suggest"
	"github.com/orrery-sim/orrery/internal/base/textfile/yamlfile"
	"github.com/orrery-sim/orrery/nodes/program/internal/gomodule"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// ProgramFields describe any program, including the client program.
var ProgramFields = []string{"program", "args", "env", "restart", "files", "build-tags", "memory"}

// kindFields describe a kind of server. They stand at the top of the file, or under a name in the field programs.
var kindFields = slices.Concat(ProgramFields, []string{"replicas", "upgrade", "disk", "hosts"})

// FieldNames are the fields of a scenario file that [Reader.Deployment] reads.
var FieldNames = slices.Concat(kindFields, []string{"programs", "front", "roles", "date", "compose", "always", "finally"})

// Reader reads fields of a scenario file, and collects all errors.
type Reader struct {
	File     string // its path
	Errors   []scenarios.Finding
	Warnings []scenarios.Finding

	templates []template // they can refer to kinds and knobs that come later
	copied    int        // bytes in files
}

type template struct {
	node   *yaml.Node
	text   string
	strict bool
}

// Fail adds an error.
func (r *Reader) Fail(n *yaml.Node, format string, args ...any) {
	r.Errors = append(r.Errors, scenarios.Finding{Node: n, Text: fmt.Sprintf(format, args...)})
}

// Deployment reads the servers. An error that concerns no field has the place at.
func (r *Reader) Deployment(fields map[string]*yaml.Node, at *yaml.Node) *Deployment {
	d := &Deployment{Date: sim.Epoch}
	if n := fields["compose"]; n != nil {
		r.compose(n, fields, d)
	} else if n := fields["programs"]; n == nil {
		d.Kinds = []*Kind{r.Kind("", fields, at)}
		d.sizes = r.replicas(fields["replicas"])
		d.Kinds[0].Replicas = d.sizes[0]
	} else {
		for _, name := range kindFields {
			if fields[name] != nil {
				r.Fail(fields[name], "%s: with the field programs, each kind has this field of its own", name)
			}
		}
		r.programs(n, d)
	}
	if n := fields["front"]; n != nil && len(d.Kinds) > 0 {
		for _, item := range alternatives(n) {
			if d.Front = append(d.Front, item.Value); item.Value == "" || d.kind(item.Value) == nil {
				r.Fail(item, "front: expected kinds of the field programs%s", suggest.Hint(item.Value, d.kindNames()))
			}
		}
	}
	if n := fields["roles"]; n != nil {
		d.Roles = r.roles(n)
	}
	for _, role := range d.Roles {
		if d.kind(role.Name) != nil {
			r.Fail(fields["roles"], "roles: %s is already the name of a kind", role.Name)
		}
	}
	if n := fields["date"]; n != nil {
		d.Date = r.date(n)
	}
	for _, field := range []string{"always", "finally"} {
		if n := fields[field]; n != nil {
			r.promises(n, field, d)
		}
	}
	return d
}

func (d *Deployment) kindNames() []string {
	var names []string
	for _, k := range d.Kinds {
		names = append(names, k.Name)
	}
	return names
}

func (r *Reader) programs(n *yaml.Node, d *Deployment) {
	var taken []string
	r.entries(n, "programs", "{api: {program: ./api}, store: {program: ./store, replicas: 3}}", func(key, value *yaml.Node) {
		k := r.entry(key, value, d)
		if k == nil {
			return
		}
		for _, name := range slices.Compact(append(k.servers(), k.Name)) {
			if slices.Contains(taken, name) || reserved.MatchString(name) {
				r.Fail(key, "the name %s is already taken: choose another one for this kind", name)
				break
			}
			taken = append(taken, name)
		}
		d.Kinds = append(d.Kinds, k)
	})
}

// entry reads one entry of the field programs. It returns nil after some errors.
func (r *Reader) entry(key, value *yaml.Node, d *Deployment) *Kind {
	if namesStandIn(value) {
		return r.standIn(key, r.name(key), nil, value, d)
	}
	fields := r.Fields(value, "a program", kindFields...)
	k := r.Kind(r.name(key), fields, key)
	sizes := r.replicas(fields["replicas"])
	if k.Replicas = sizes[0]; len(sizes) > 1 {
		r.Fail(fields["replicas"], "replicas: expected one number, because the file has several kinds")
	}
	return k
}

// Kind reads the fields of a kind, except replicas.
func (r *Reader) Kind(name string, fields map[string]*yaml.Node, at *yaml.Node) *Kind {
	k := &Kind{Name: name}
	if fields["program"] == nil {
		r.Fail(at, `field "program" is missing, a program needs it`)
	}
	for _, field := range kindFields {
		n := fields[field]
		if n == nil {
			continue
		}
		switch field {
		case "program":
			k.Program = r.source(n, field, nil)
		case "upgrade":
			k.Upgrade = r.source(n, field, k.Program)
		case "args":
			for _, arg := range r.list(n, field, "[-port, 8080]") {
				k.Args = append(k.Args, r.template(arg))
			}
		case "env":
			r.env(n, k)
		case "restart":
			r.restart(n, k)
		case "files":
			k.Files = r.files(n)
		case "build-tags":
			for _, tag := range r.list(n, field, "[netgo, debug]") {
				k.Tags = append(k.Tags, r.matching(tag, buildTag, field, "a word such as netgo"))
			}
		case "hosts":
			for _, host := range r.list(n, field, `[db.example.com, "{name}.db"]`) {
				r.matching(host, hostName, field, "a name such as db.example.com")
				k.Hosts = append(k.Hosts, r.template(host))
			}
		case "memory":
			k.Memory = r.size(n, field, 16<<20, 2<<30)
		case "disk":
			k.Disk = r.size(n, field, 64<<10, 64<<30)
		}
	}
	var knobs []string
	for _, knob := range k.Knobs() {
		if slices.Contains(knobs, knob.Name) {
			r.Fail(fields["env"], "env: %s is already the knob for the version of the program", knob.Name)
		}
		knobs = append(knobs, knob.Name)
	}
	return k
}

// CheckPlaceholders checks the texts that have been read. The system must have all its knobs.
func (r *Reader) CheckPlaceholders(d *Deployment, s *scenarios.System) {
	var knobs []string
	for i := range s.Knobs {
		knobs = append(knobs, s.Knobs[i].Name)
	}
	for _, t := range r.templates {
		if err := checkTemplate(t.text, t.strict, d.kindNames(), knobs); err != nil {
			r.Fail(t.node, "%v", err)
		}
	}
}

// Build finds and builds the programs of a kind. It reports whether that succeeded.
func (r *Reader) Build(k *Kind) bool {
	for _, s := range []*Source{k.Program, k.Upgrade} {
		if s == nil {
			continue
		}
		if s.isOwn() {
			var hidden string
			if s.Path, hidden = locate.Program(s.Path, r.File); hidden != "" {
				text := fmt.Sprintf("the program is %s in the current folder, not %s beside this file", s.Path, hidden)
				r.Warnings = append(r.Warnings, scenarios.Finding{Node: s.node, Text: text})
			}
			if _, err := os.Stat(s.Path); err != nil && gomodule.IsImportPath(s.Path) {
				r.Fail(s.node, "there is no folder %s\nhint: an import path needs a version, as in %[1]s@v1.2.3", s.Path)
				return false
			}
		}
		if err := s.Build(k.Tags); err != nil {
			r.Fail(s.node, "%v", err)
			return false
		}
	}
	return true
}

// source reads the name of a program. A version alone stands for another version of the program base, which can be nil.
func (r *Reader) source(n *yaml.Node, field string, base *Source) *Source {
	const expected = "a main package, such as ./cmd/server or example.com/server@v1.2.3, or a WebAssembly file"
	text := r.text(n, field, expected)
	if base != nil && base.Version != "" && gomodule.CheckVersion(text) == nil {
		return &Source{Path: base.Path, Version: text, node: n}
	}
	pkg, version, found := strings.Cut(text, "@")
	if _, err := os.Stat(text); err == nil || !found || !gomodule.IsImportPath(pkg) {
		return &Source{Path: text, node: n}
	}
	if err := gomodule.CheckVersion(version); err != nil {
		r.Fail(n, "%s: %v\nhint: go list -m -versions MODULE lists the versions of a module", field, err)
	}
	return &Source{Path: pkg, Version: version, node: n}
}

func (r *Reader) replicas(n *yaml.Node) []int {
	const most = 100
	if n == nil {
		return []int{1}
	}
	var sizes []int
	for _, item := range alternatives(n) {
		size := 1
		if item.Decode(&size) != nil || size < 1 || size > most {
			r.Fail(item, "replicas: expected a number from 1 to %d", most)
			size = 1
		}
		sizes = append(sizes, size)
	}
	return sizes
}

func (r *Reader) env(n *yaml.Node, k *Kind) {
	if n.Kind == yaml.MappingNode && len(n.Content) == 0 {
		return
	}
	r.entries(n, "env", "{LOG_LEVEL: info}", func(key, value *yaml.Node) {
		v := Variable{Name: key.Value}
		for _, item := range alternatives(value) {
			v.Values = append(v.Values, r.template(item))
		}
		k.Env = append(k.Env, v)
	})
}

func (r *Reader) restart(n *yaml.Node, k *Kind) {
	policies := []string{"no", "on-failure", "always"}
	policy, after, timed := strings.Cut(n.Value, " ")
	if !slices.Contains(policies, policy) {
		r.Fail(n, "restart: %q is not one of %s%s", policy, strings.Join(policies, ", "), suggest.Hint(policy, policies))
	}
	k.RestartOnSuccess, k.RestartOnFailure = policy == "always", policy != "no"
	if timed {
		var err error
		if k.RestartAfter, err = time.ParseDuration(after); err != nil || k.RestartAfter <= 0 {
			r.Fail(n, "restart: %q is not a time such as 1s", after)
		}
	}
}

func (r *Reader) date(n *yaml.Node) time.Time {
	for _, layout := range []string{time.DateOnly, time.RFC3339} {
		if t, err := time.Parse(layout, n.Value); err == nil && t.Year() > 1970 && t.Year() <= 2200 {
			return t
		}
	}
	r.Fail(n, "date: expected a day or a time in the years 1971 to 2200, such as 2026-03-29 or 2026-03-29T00:59:50Z")
	return time.Time{}
}

var (
	sizeForm = regexp.MustCompile(`^(\d{1,9}) ?([kKMG])(i?)B$`)
	buildTag = regexp.MustCompile(`^[\w.]+$`)
	hostName = regexp.MustCompile(`^([\w.-]|\{[^{}]+\})+$`)
	lowWord  = regexp.MustCompile(`^[a-z][a-z0-9-]*$`)
	reserved = regexp.MustCompile(`^(c\d+|client|localhost)$`)
)

// size reads a number of bytes, such as 64MiB or 1GB.
func (r *Reader) size(n *yaml.Node, field string, least, most int64) int64 {
	var size int64
	if m := sizeForm.FindStringSubmatch(n.Value); m != nil {
		size, _ = strconv.ParseInt(m[1], 10, 64) // nine digits
		unit := int64(1000)
		if m[3] == "i" {
			unit = 1024
		}
		for range strings.Index("KMG", strings.ToUpper(m[2])) + 1 {
			size *= unit
		}
	}
	if size < least || size > most {
		r.Fail(n, "%s: expected a size from %s to %s, such as 512MiB", field, sizeText(least), sizeText(most))
	}
	return size
}

func sizeText(size int64) string {
	unit := 0
	for size >>= 10; size >= 1024; size >>= 10 {
		unit++
	}
	return fmt.Sprintf("%d%ciB", size, "KMG"[unit])
}

// name reads the name of a kind or a role.
func (r *Reader) name(n *yaml.Node) string {
	if !lowWord.MatchString(n.Value) || !faults.IsName(n.Value) {
		r.Fail(n, "%q cannot be a name in faults: expected another word of small letters, digits and hyphens", n.Value)
	}
	return n.Value
}

func (r *Reader) template(n *yaml.Node) string {
	r.templates = append(r.templates, template{n, n.Value, true})
	return n.Value
}

func (r *Reader) text(n *yaml.Node, field, expected string) string {
	if n.Kind != yaml.ScalarNode || n.Value == "" {
		r.Fail(n, "%s: expected %s", field, expected)
	}
	return n.Value
}

func (r *Reader) matching(n *yaml.Node, form *regexp.Regexp, field, expected string) string {
	if !form.MatchString(n.Value) {
		r.Fail(n, "%s: expected %s", field, expected)
	}
	return n.Value
}

func (r *Reader) list(n *yaml.Node, field, example string) []*yaml.Node {
	if n.Kind != yaml.SequenceNode {
		r.Fail(n, "%s: expected a list, such as %s", field, example)
		return nil
	}
	return n.Content
}

// entries calls a function for each entry of a mapping, which must have some.
func (r *Reader) entries(n *yaml.Node, field, example string, read func(key, value *yaml.Node)) {
	if r.isMapping(n, field, example) {
		yamlfile.Pairs(n, r.Fail, read)
	}
}

// isMapping reports whether a node is a mapping with entries. Anything else is an error.
func (r *Reader) isMapping(n *yaml.Node, field, example string) bool {
	if n.Kind != yaml.MappingNode || len(n.Content) == 0 {
		r.Fail(n, "%s: expected a mapping, such as %s", field, example)
		return false
	}
	return true
}

// Fields returns the fields of a mapping by their names. Others than the known ones are errors.
func (r *Reader) Fields(n *yaml.Node, what string, known ...string) map[string]*yaml.Node {
	fields := map[string]*yaml.Node{}
	if r.isMapping(n, what, "{"+known[0]+": ...}") {
		yamlfile.Fields(n, what, known, r.Fail, func(key, value *yaml.Node) { fields[key.Value] = value })
	}
	return fields
}

// alternatives returns the items of a list, or else the value itself.
func alternatives(n *yaml.Node) []*yaml.Node {
	if n.Kind == yaml.SequenceNode && len(n.Content) > 0 {
		return n.Content
	}
	return []*yaml.Node{n}
}
