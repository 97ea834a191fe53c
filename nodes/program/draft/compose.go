package draft

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/orrery-sim/orrery/internal/base/escape"
	"github.com/orrery-sim/orrery/internal/base/format"
	"github.com/orrery-sim/orrery/internal/base/locate"
	"github.com/orrery-sim/orrery/internal/importer/compose"
)

// Compose drafts a scenario that runs the code of a Compose project. The path is a Compose file, or a folder in which
// docker compose finds one. The result is nil if it is neither.
func Compose(path string) ([]byte, error) {
	if !compose.IsProject(path) {
		return nil, nil
	}
	return forCompose(path)
}

// forCompose writes the draft. Its clients only read, because a guess about the meaning of a request could report a bug
// where there is none.
func forCompose(path string) ([]byte, error) {
	project, err := compose.Load(path)
	if err != nil {
		return nil, err
	}
	folder, err := filepath.Abs(path)
	if err != nil {
		return nil, err
	}
	if !locate.IsFolder(path) {
		folder = filepath.Dir(folder)
	}
	l := &lines{}
	l.add("scenario: "+cmp.Or(strings.Trim(notInNames.ReplaceAllString(filepath.Base(folder), "-"), "-."), "services"), "")
	l.add(fmt.Sprintf("format: %d", format.Scenario.Number), "")
	l.add("shows: The services start, and survive a storm. No check judges their data yet.", "")
	l.add("compose: "+plainOrQuoted(filepath.ToSlash(path)), "")
	for _, note := range project.Notes {
		l.add("# "+escape.Line(note), "")
	}
	var others []string
	for _, s := range project.Services {
		if (s.Package == "" || s.ArgsErr != nil) && !s.IsPostgres() && !s.IsRedis() && !s.IsObserver() && !s.HasStandIn() {
			others = append(others, s.Name+": none")
		}
	}
	if len(others) > 0 {
		l.add("# programs: {"+strings.Join(others, ", ")+"}", "Orrery cannot run these; {program: PATH} replaces one")
	}
	if err := l.addClients(project); err != nil {
		return nil, err
	}
	if slices.ContainsFunc(project.Services, (*compose.Service).IsPostgres) {
		l.add("# always: {no stock is negative: SELECT * FROM stock WHERE n < 0}", "no rows after any transaction")
		l.add("# finally: {all orders are paid: SELECT * FROM orders WHERE NOT paid}", "no rows at the end")
	}
	l.add("storm: {dense: true, budget: {down: 1, loss: 10%, delay: 200ms}, for: 100ms-2s}", "random faults")
	l.add("run: 5s", "")
	return l.text(), nil
}

func plainOrQuoted(path string) string {
	if notInNames.MatchString(strings.ReplaceAll(path, "/", "")) {
		return fmt.Sprintf("%q", path)
	}
	return path
}

// addClients adds requests for the first Go service with a published port and a route that only reads.
func (l *lines) addClients(project *compose.Project) error {
	for _, service := range project.Services {
		if service.Package == "" || len(service.Ports) == 0 {
			continue
		}
		s, err := read(service.Package)
		if err != nil {
			return err
		}
		if s == nil {
			continue
		}
		i := slices.IndexFunc(s.routes, func(r route) bool { return r.method == "GET" || r.method == "" && r.path == "/health" })
		if i < 0 {
			continue
		}
		path := strings.Replace(s.routes[i].path, "{$}", "", 1)
		if strings.ContainsAny(path, "{:") {
			path = strings.ReplaceAll(parameter.ReplaceAllString(path, "/{key}"), "//", "/")
		}
		port := fmt.Sprint(":", service.Ports[0])
		l.add("front: "+service.Name, "the service that clients talk to")
		l.add("http:", "")
		l.add("  get: GET "+port+path, "guess; answers to get and post are not checked")
		l.add("  post: GET "+port+path, "")
		l.add("  # read: GET "+port+"/stock/{key}", "answers to these are, as are those to read and write")
		l.add("  # add-and-get: POST "+port+"/stock/{key} {value}", "")
		l.add("workload: {clients: 3, every: 100ms}", "")
		return nil
	}
	l.add("# http: {read: GET :8080/kv/{key}, write: PUT :8080/kv/{key} {value}}", "without requests, there are no clients")
	return nil
}
