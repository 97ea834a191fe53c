// Package importer drafts an application from files that people already have: manifests of Kubernetes and Istio, Compose
// files, configurations of nginx and Envoy, and traces.
//
// Configurations say which services there are, but rarely who calls whom, and never how long the work takes. Without
// traces, the package guesses these, and marks each guess with a comment.
package importer

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing/fstest"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/orrery-sim/orrery/internal/base/format"
	"github.com/orrery-sim/orrery/internal/base/textfile"
	"github.com/orrery-sim/orrery/internal/importer/podspec"
	"github.com/orrery-sim/orrery/internal/importer/traces"
	"github.com/orrery-sim/orrery/scenarios"
)

// Files returns a scenario file for the application that some files describe. A path can be a folder, or - for
// standard input. The result is nil if no file is of a known kind.
func Files(paths ...string) ([]byte, error) { return filesFor(nil, machine{}, paths) }

// For returns [Files] for the system that runs the drafts. A draft from traces then shows the latencies of its model
// beside the recorded ones.
func For(system *scenarios.System) func(paths ...string) ([]byte, error) {
	return func(paths ...string) ([]byte, error) { return filesFor(system, machine{}, paths) }
}

// Texts is like [For], but gets the contents of files by their names, which can have folders. It reads no other file.
func Texts(system *scenarios.System, files map[string][]byte) ([]byte, error) {
	m := memory{fstest.MapFS{}}
	var paths []string
	for _, name := range slices.Sorted(maps.Keys(files)) {
		m.files[m.identify(name)] = &fstest.MapFile{Data: files[name]}
		if top, _, _ := strings.Cut(m.identify(name), "/"); !slices.Contains(paths, top) && !strings.HasPrefix(top, ".") {
			paths = append(paths, top)
		}
	}
	return filesFor(system, m, paths)
}

func filesFor(system *scenarios.System, files disk, paths []string) ([]byte, error) {
	if len(paths) == 0 {
		return nil, nil
	}
	d := &draft{
		services: map[string]*way{}, routes: map[string]*way{}, entries: map[string]string{}, paths: map[string]*way{},
		subsets: map[string]map[string]string{}, others: map[string]*other{},
	}
	d.disk, d.named, d.owners, d.aliases = files, paths, map[string]string{}, map[string]string{}
	for _, path := range paths {
		if err := d.readPath(path); err != nil {
			return nil, err
		}
	}
	if err := errors.Join(d.readKustomizations(), d.readCompose()); err != nil {
		return nil, err
	}
	for _, f := range slices.Concat(d.environments, d.later) {
		f()
	}
	if err := d.placeProxies(); err != nil {
		return nil, err
	}
	d.omitUnusedConfigMaps()
	name := strings.TrimSuffix(filepath.Base(paths[0]), ".gz")
	d.title = strings.Trim(notInName.ReplaceAllString(strings.ToLower(strings.TrimSuffix(name, filepath.Ext(name))), "-"), "-")
	switch {
	case !d.spans.Empty():
		d.settleForTraces()
		return d.writeTraced(system)
	case len(d.units) == 0 && len(d.left) > 0:
		return nil, fmt.Errorf("no service is left: %s", strings.Join(d.left, "\n  "))
	case len(d.units) == 0:
		return nil, nil
	}
	return d.write(), nil
}

const machines = 3 // of Kubernetes

// draft is an application in the making.
type draft struct {
	disk         disk
	named        []string // the paths that the user has given
	title, file  string
	sources      []string
	units        []*unit
	spans        traces.Reader
	services     map[string]*way   // of Kubernetes, by their names
	routes       map[string]*way   // of a mesh, by the names that its services call
	later        []func()          // what needs all units
	entries      map[string]string // units that users call, and why
	paths        map[string]*way   // of ingresses
	kubernetes   bool
	composed     bool              // one of the files is a Compose file
	unlike       []string          // how the project differs from what docker compose up may start
	seen         []string          // files and folders that were read
	owners       map[string]string // the first namespace of each name
	configMaps   []configMap
	environments []func()          // they need all ConfigMaps
	left         []string          // what was left out, and where
	others       map[string]*other // kinds and fields that were left out, perhaps often

	skippedPods    []map[string]string // the labels of workloads that were left out
	composeFiles   []composeFile
	composeInputs  []string // the files of the projects that were read
	kustomizations []string
	aliases        map[string]string // further names of units

	subsets map[string]map[string]string // labels of Istio's subsets, by host and name
	virtual []virtual                    // services of Istio, with all their routes
	proxies proxies
}

type other struct {
	at    string // of the first one
	count int
}

// unit is a service or a store.
type unit struct {
	name     string
	is       string // of a store
	labels   map[string]string
	settings []setting
	calls    []string // names of others, in the order of the file
	ways     []*way   // of these calls
	routes   []route  // of a proxy; each is a request of its own
	secret   bool     // it turns away users without a certificate
	part     float64  // of the users' requests, if other versions get the rest
	load     string   // it plays the users, such as "10 users"
	account  string   // of Kubernetes, by which a mesh knows it
	allowed  []string // its callers, or nil if there is no policy
	why      string   // of the calls

	composed  bool // a Compose file describes it
	namespace string
	addresses []address // from which calls come

	request      podspec.CPU   // of all containers of a pod
	lacksRequest bool          // a container has none
	startTime    time.Duration // the longest time until a new pod is ready, if its probes delay that
}

// requests returns the names of what the unit can be asked for.
func (u *unit) requests() []string {
	if u.is != "" {
		return []string{"read"}
	}
	if len(u.routes) == 0 {
		return []string{"serve"}
	}
	var names []string
	for _, r := range u.routes {
		names = append(names, r.name)
	}
	return names
}

// setting is a line of a service.
type setting struct{ key, value, why string }

// set adds a setting, or replaces the one with this key.
func (u *unit) set(key, value, why string) {
	i := slices.IndexFunc(u.settings, func(s setting) bool { return s.key == key })
	if i < 0 {
		i = len(u.settings)
		u.settings = append(u.settings, setting{})
	}
	u.settings[i] = setting{key, printable(value), cmp.Or(why, u.settings[i].why)}
}

// replicas returns the setting replicas.
func (u *unit) replicas() int {
	i := slices.IndexFunc(u.settings, func(s setting) bool { return s.key == "replicas" })
	if i < 0 {
		return 1
	}
	n, _ := strconv.Atoi(u.settings[i].value)
	return n
}

var notInName = regexp.MustCompile(`[^a-z0-9]+`)

// serviceName makes a name that a service can have.
func serviceName(text string) string {
	text = strings.Trim(notInName.ReplaceAllString(strings.ToLower(text), "-"), "-")
	for {
		i := strings.LastIndex(text, "-")
		if i < 0 || strings.Trim(text[i+1:], "0123456789") != "" {
			break
		}
		text = text[:i] + text[i+1:] // replicas have such names
	}
	if text == "" || text[0] >= '0' && text[0] <= '9' {
		text = "s" + text
	}
	return text
}

func (d *draft) leave(line int, format string, args ...any) {
	d.left = append(d.left, printable(fmt.Sprintf("%s:%d: ", d.file, line)+fmt.Sprintf(format, args...)))
}

// inFile returns a function that calls f as a part of the file that is read now, so that its reports name this file.
func (d *draft) inFile(f func()) func() {
	file := d.file
	return func() {
		d.file = file
		f()
	}
}

// omit reports something that many files have. Only its first line is shown, and how often it comes.
func (d *draft) omit(line int, what string) { d.omitAt(fmt.Sprintf("%s:%d: ", d.file, line), what) }

func (d *draft) omitAt(place, what string) {
	if what = printable(what); d.others[what] == nil {
		d.others[what] = &other{at: place}
	}
	d.others[what].count++
}

// printable replaces what could end a line or a comment of the draft.
func printable(text string) string {
	return strings.Map(func(r rune) rune {
		if !unicode.IsPrint(r) || r == utf8.RuneError {
			return '?'
		}
		return r
	}, text)
}

// unit returns the unit with a name, or the first one behind a service of Kubernetes.
func (d *draft) unit(name string) *unit {
	if i := slices.IndexFunc(d.units, func(u *unit) bool { return u.name == name }); i >= 0 {
		return d.units[i]
	}
	if w := d.services[name]; w != nil {
		return w.to[0].unit
	}
	if i := slices.IndexFunc(d.units, func(u *unit) bool { return u.name == d.aliases[name] }); i >= 0 {
		return d.units[i]
	}
	return nil
}

func (d *draft) add(u *unit) *unit {
	delete(d.aliases, u.name)
	if old := d.unit(u.name); old != nil {
		return old
	}
	d.units = append(d.units, u)
	return u
}

// read adds what a file describes, if it is of a known kind.
func (d *draft) read(path string, text []byte) error {
	return textfile.Explain(d.readWith(path, func() error {
		if isNginx(path, text) {
			return d.nginx(path, text)
		}
		if err := checkRendered(path, text); err != nil {
			return err
		}
		return d.documents(path, text)
	}), path, text)
}

// readWith calls a reader of a file, and notes the file as a source if it had something to say.
func (d *draft) readWith(path string, read func() error) error {
	d.file = printable(filepath.Base(path))
	before := len(d.units) + len(d.later) + len(d.environments)
	err := read()
	if len(d.units)+len(d.later)+len(d.environments) > before {
		d.source(d.file)
	}
	if placed := new(textfile.Error); err != nil && !errors.As(err, &placed) {
		return fmt.Errorf("%s%w", path, err)
	}
	return err
}

// leaveError reports a file of a folder that cannot be read. It can belong to another program. The report has no
// line of the file, which could be a secret.
func (d *draft) leaveError(err error) {
	lines := slices.DeleteFunc(strings.Split(err.Error(), "\n"), func(line string) bool { return strings.HasPrefix(line, "    here: ") })
	d.left = append(d.left, printable(strings.Join(lines, "; ")))
}

// write returns the scenario file.
func (d *draft) write() []byte {
	d.lookUp()
	d.resolve()
	b := &bytes.Buffer{}
	fmt.Fprint(b, "users:\n")
	victim := d.writeUsers(b)
	d.settle()
	slow := time.Duration(0)
	for _, u := range d.units {
		for _, w := range u.all() {
			slow = max(slow, w.slow)
		}
	}
	if slow > time.Second {
		fmt.Fprintf(b, "workload: {timeout: %v}    # users wait for the delays\n", slow+5*time.Second)
	}
	if d.kubernetes {
		writeCluster(b, setting{"balance", "random", "as kube-proxy does"})
	}
	fmt.Fprint(b, "services:\n")
	for _, u := range d.units {
		if u.allowed != nil && !slices.Contains(u.allowed, "any") {
			u.set("allow", cmp.Or(strings.Join(u.allowed, ","), "nobody"), "AuthorizationPolicy")
		}
		if u.load == "" {
			u.write(b)
		}
	}
	for _, u := range d.units { // a service with replicas shows more
		if u.is == "" && u.load == "" && u.replicas() > victim.replicas() {
			victim = u
		}
	}
	if d.kubernetes {
		fmt.Fprintf(b, "faults:\n  - at 10s for 1s: kill random 1 of %s\n  - at 20s for 15s: crash machine-1\n", victim.name)
	} else {
		fmt.Fprintf(b, "faults:\n  - at 10s for 3s: kill random 1 of %s\n", victim.name)
	}
	fmt.Fprint(b, "run: 40s\n")
	d.writeSettle(b)
	head := d.head()
	d.writeLeft(b)
	return append([]byte(head), b.Bytes()...)
}

// head returns the first fields of the scenario file, once all that was left out is known.
func (d *draft) head() string {
	shows := fmt.Sprintf("The services of %s, a crash, and how they recover. Load and CPU times are guesses.", d.sourceList())
	if d.composed {
		shows = fmt.Sprintf("No code runs. This is a model of the services of %s, with guessed load and CPU times. --real runs the code.",
			d.sourceList())
	}
	return fmt.Sprintf("# Drafted from %s. Comments say what is a guess.\nscenario: %s\nformat: %d\n%s",
		d.sourceList(), cmp.Or(d.title, "app"), format.Scenario.Number, showsField(append([]string{shows}, d.summary()...)))
}

// writeLeft lists what was left out.
func (d *draft) writeLeft(b *bytes.Buffer) {
	if left := d.leftOut(); len(left) > 0 {
		fmt.Fprintf(b, "\n# Left out:\n#   %s\n", strings.Join(left, "\n#   "))
	}
}

// leftOut returns a line for each thing that was left out.
func (d *draft) leftOut() []string {
	left := slices.Clone(d.left)
	for _, kind := range slices.Sorted(maps.Keys(d.others)) {
		text := d.others[kind].at + kind
		if n := d.others[kind].count; n > 1 {
			text += fmt.Sprintf(", and %d more", n-1)
		}
		left = append(left, text)
	}
	return left
}

// writeUsers writes who uses the services, and returns the first service that they use.
func (d *draft) writeUsers(b *bytes.Buffer) (first *unit) {
	i := slices.IndexFunc(d.units, func(u *unit) bool { return u.load != "" && len(u.ways) > 0 })
	d.openGateway(i < 0)
	if i >= 0 {
		target := d.widest(d.units[i].ways)
		u, request := d.door(d.units[i].calls[target], d.units[i].ways[target])
		fmt.Fprintf(b, "  %s.%s: %s    # as %s does\n", u.name, request, d.units[i].load, d.units[i].name)
		return u
	}
	called := d.called()
	var unused []string
	for _, u := range d.units {
		why, isEntry := d.entries[u.name]
		if !isEntry && (called[u] || slices.Contains(d.proxies.idle, u)) {
			continue
		}
		if u.is != "" && slices.ContainsFunc(d.units, func(other *unit) bool { return other.is == "" && other.load == "" }) {
			if !called[u] {
				unused = append(unused, u.name)
			}
			continue
		}
		for i, request := range u.requests() {
			if i < len(u.routes) && u.routes[i].way.alwaysFails() {
				d.left = append(d.left, fmt.Sprintf("users of %s.%s, because it always fails", u.name, request))
				continue
			}
			strangers := ""
			if u.secret {
				strangers = " and 2/s without certificate"
			}
			rate := strconv.FormatFloat(float64(10*cmp.Or(u.part, 1)), 'g', 3, 64)
			fmt.Fprintf(b, "  %s.%s: %s/s%s    # nothing says the load: 10 requests per second%s\n", u.name, request, rate, strangers, why)
		}
		first = cmp.Or(first, u)
	}
	if len(unused) > 0 {
		d.left = append(d.left, "the callers of these stores, which no file names: "+strings.Join(unused, ", "))
	}
	return first
}

// widest returns the index of the way that leads to the most units.
func (d *draft) widest(ways []*way) (index int) {
	most := 0
	for i, w := range ways {
		reached := map[*unit]bool{}
		if w.leadsTo(nil, reached); len(reached) > most {
			index, most = i, len(reached)
		}
	}
	return index
}

func (u *unit) writeSettings(b *bytes.Buffer) {
	fmt.Fprintf(b, "  %s:\n", u.name)
	if u.is != "" {
		fmt.Fprintf(b, "    is: %s    # by its image\n", u.is)
	}
	for _, s := range u.settings {
		if fmt.Fprintf(b, "    %s: %s", s.key, s.value); s.why != "" {
			fmt.Fprintf(b, "    # %s", s.why)
		}
		fmt.Fprintln(b)
	}
}

func (u *unit) write(b *bytes.Buffer) {
	if u.writeSettings(b); u.is != "" {
		return
	}
	for _, r := range u.routes {
		r.write(b)
	}
	if len(u.routes) > 0 {
		return
	}
	steps := []string{"1ms"}
	for _, w := range u.ways {
		steps = append(steps, w.steps()...)
	}
	why := "# a guess"
	if u.why != "" && len(u.ways) > 0 {
		why += "; calls by " + u.why
	}
	fmt.Fprintf(b, "    serve: [%s]    %s\n", strings.Join(steps, ", "), why)
}
