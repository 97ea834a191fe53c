package importer

import (
	"fmt"
	"maps"
	"math"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/internal/base/textfile/yamlfile"
	"github.com/orrery-sim/orrery/internal/importer/compose"
	"github.com/orrery-sim/orrery/internal/importer/podspec"
)

// composeFile is a Compose file that waits until the others of its folder are known.
type composeFile struct {
	compose.Document
	named bool // by the user, and not found in a folder
}

func (d *draft) addCompose(path string, n *yaml.Node) {
	d.composeFiles = append(d.composeFiles, composeFile{compose.NewDocument(path, n), slices.Contains(d.named, path)})
}

// readCompose reads the Compose files. Those that the user has named are merged in their order, as with docker compose -f.
// Of a folder, it reads those that docker compose takes without -f.
func (d *draft) readCompose() error {
	named := d.composeReader()
	byFolder := map[string][]compose.Document{}
	for _, f := range d.composeFiles {
		if folder := filepath.Dir(f.Path); f.named {
			named.AddDocuments(f.Document)
		} else {
			byFolder[folder] = append(byFolder[folder], f.Document)
		}
	}
	if len(named.Documents()) > 0 {
		if err := d.project(named); err != nil {
			return err
		}
	}
	for _, path := range d.named { // COMPOSE_FILE can name files that are all elsewhere
		if folder := filepath.Clean(path); byFolder[folder] == nil && d.composeReader().ListsFiles(folder) {
			byFolder[folder] = []compose.Document{}
		}
	}
	for _, folder := range slices.Sorted(maps.Keys(byFolder)) {
		if len(byFolder[folder]) > 0 && slices.Contains(d.composeInputs, d.disk.identify(byFolder[folder][0].Path)) {
			continue // it is a part of an earlier project
		}
		if err := d.composeFolder(folder, byFolder[folder]); err != nil {
			d.leaveError(err)
		}
	}
	return nil
}

func (d *draft) composeReader() *compose.Reader {
	_, onMachine := d.disk.(machine)
	return compose.NewReader(d.disk, onMachine)
}

// composeFolder reads the project of a folder, and reports its other Compose files.
func (d *draft) composeFolder(folder string, all []compose.Document) error {
	r := d.composeReader()
	if err := r.Add(folder); err != nil {
		return err
	}
	for _, f := range all {
		if !slices.ContainsFunc(r.Documents(), func(used compose.Document) bool { return used.Path == f.Path }) {
			first := filepath.Base(r.Documents()[0].Path)
			d.leaveAt(compose.Place{Path: f.Path, Line: 1}, "another Compose file; to merge it, name it after %s", first)
		}
	}
	return d.project(r)
}

// usedFields are the fields of a service that the model uses, and those that cannot change who calls whom and how calls fail.
var usedFields = strings.Fields(`name image environment env_file command entrypoint depends_on links ports profiles scale cpus
	container_name hostname networks deploy.replicas deploy.resources.limits.cpus
	build pull_policy platform working_dir user tty stdin_open init logging expose develop secrets read_only tmpfs
	cap_add cap_drop security_opt privileged`)

func (d *draft) project(r *compose.Reader) error {
	_, onMachine := d.disk.(machine)
	outline, err := r.Outline()
	if err != nil {
		return err
	}
	d.composed = true
	for _, path := range outline.Settings.Paths() {
		d.composeInputs = append(d.composeInputs, d.disk.identify(path))
	}
	for _, note := range outline.Notes {
		d.left = append(d.left, printable(note))
		d.unlike = append(d.unlike, printable(note)+".")
	}
	for _, f := range r.Documents() {
		d.sources = append(d.sources, printable(filepath.Base(f.Path)))
		if key := yamlfile.Key(f.Root, "include"); key != nil && !onMachine {
			d.leaveAt(compose.Place{Path: f.Path, Line: key.Line}, "include, which works only on the command line")
		}
	}
	if len(outline.Unset) > 0 {
		d.left = append(d.left, printable("variables without a value in .env, which count as empty: "+strings.Join(outline.Unset, ", ")))
	}
	for _, s := range outline.Services {
		switch name := serviceName(s.Name); {
		case s.Profile != "":
			d.leaveAt(s.Place, "%s: it starts only with COMPOSE_PROFILES=%s in .env", s.Name, s.Profile)
			note := fmt.Sprintf("%s is not in the model: it starts only with COMPOSE_PROFILES=%s.", s.Name, s.Profile)
			d.unlike = append(d.unlike, printable(note))
		case s.Replicas == 0:
			d.leaveAt(s.Place, "%s: it has no replicas", s.Name)
		case s.IsJob:
			d.leaveAt(s.Place, "%s: it ends before others start", s.Name)
		case isTelemetry(name, s.Image):
			d.leaveAt(s.Place, "%s: telemetry", s.Name)
		case d.unit(name) != nil && d.unit(name).composed:
			d.leaveAt(s.Place, "%s is defined again, and the first definition counts", s.Name)
		default:
			u := d.add(&unit{name: name})
			d.composeService(u, s)
			for _, field := range slices.Sorted(maps.Keys(s.Fields)) {
				isMerged := field == "extends" && onMachine
				if !slices.Contains(usedFields, field) && !strings.HasPrefix(field, "x-") && field != "#extensions" && !isMerged {
					d.omitAt(placeText(s.Fields[field]), field)
				}
			}
		}
	}
	return nil
}

func (d *draft) composeService(u *unit, s *compose.Sketch) {
	u.composed = true
	for _, host := range s.Hosts {
		d.aliases[serviceName(host)] = u.name
	}
	for _, file := range s.Missing {
		d.leaveAt(s.Fields["env_file"], "the variables of %s, which is missing", file)
	}
	for _, name := range slices.Sorted(maps.Keys(s.Env)) {
		u.variable(name, s.Env[name])
	}
	u.arguments(s.Words)
	for _, name := range s.Needs {
		if u.calls = append(u.calls, serviceName(name)); u.why == "" {
			u.why = "depends_on"
		}
	}
	if u.store(s.Image, s.Replicas) {
		return // its port is for its operators
	}
	if isBroker(s.Image) {
		d.leaveAt(s.Place, "the queues of %s: here it is a service that answers at once", s.Name)
	} else if s.HasPorts {
		d.entries[u.name] = ", through its port"
	}
	u.set("replicas", strconv.Itoa(s.Replicas), "")
	if s.CPUs > 0 {
		u.limitCPU(podspec.CPU(math.Ceil(float64(min(s.CPUs, 1024) * 1000))))
	}
}

func placeText(at compose.Place) string {
	return printable(fmt.Sprintf("%s:%d: ", filepath.Base(at.Path), at.Line))
}

func (d *draft) leaveAt(at compose.Place, format string, args ...any) {
	d.left = append(d.left, placeText(at)+printable(fmt.Sprintf(format, args...)))
}
