package lint

import (
	"slices"
	"strings"
)

var importRules = []rule{
	{"layers", "packages import only lower layers: cmd -> tui, telemetry, nodes -> scenarios -> checker, faults -> sim. So each layer can be read, tested and used without the layers above it", checkLayers},
	{"libraries", "simulated code may use a library only if it is deterministic, and only in the packages that need it", checkLibraries},
	{"dot-imports", "with a dot import, readers cannot see where a name comes from, and neither can the other rules", checkDotImports},
	{"browser", "orrery site builds the command line for the browser, where only Main exists: begin the file with //go:build !js", checkBrowser},
	{"seeds", "go test ./nodes/... -systest.seeds=200 needs this flag in all tests: import nodes/systest for it", checkSeeds},
	{"steady", "property tests must use a fixed seed, or they fail at random: import internal/steady for its side effect", checkSteady},
}

// core are the packages that all layers above the scenarios may import.
const core = "sim sim/record checker/... faults/... scenarios/... internal/assertion internal/former internal/locate internal/suggest " +
	"internal/budget internal/crash internal/format internal/identity internal/inventory internal/podspec internal/local internal/stalls internal/statement internal/firstnode"

// usersText are the packages that read and print users' text. Every package except the kernel may import them.
const usersText = "internal/textfile/... internal/escape"

// layers lists the packages of the project that each package may import. The first row that matches
// a package applies, and every package needs one. Tests may import anything, except that tests of
// the checker must not import the simulator.
var layers = []struct{ pkg, may, why string }{
	{"sim", "", "the kernel must be usable without the rest of the project"},
	{"sim/record", "sim checker", "it needs only events and operations, so it works with any system"},
	{"sim/simtest", "internal/assertion internal/crashpoints/points sim sim/record faults/... checker/...", "tests with simtest need neither systems nor scenarios"},
	{"checker/...", "checker/...", "the checker also checks histories of real systems, so it must not depend on the simulator"},
	{"faults/...", "sim faults/... internal/suggest", "faults must not depend on workloads or checks"},
	{"scenarios/...", core, "scenarios work with any system, so they must not depend on a particular one"},
	{"nodes", core + " nodes/*", "the list of all systems"},
	{"nodes/systest", core + " sim/simtest internal/effort internal/golden internal/steady", "systest contains tests that all systems share"},
	{"nodes/*", core + " nodes/* internal/wasm internal/deploy internal/compose internal/gomodule internal/importer", "a system may import other systems, but not the list of all systems, nor the packages that display runs"},
	{"telemetry/...", core + " telemetry/...", "telemetry is derived from the events of any system, so it must not depend on a particular one, nor on the player"},
	{"tui/...", core + " internal/digits internal/shape telemetry/... tui/... internal/scene internal/course",
		"the player gets the systems as an argument, so it must not import them"},
	{"web", core + " internal/shape web internal/importer internal/scene internal/course", "the page gets the systems as an argument, so it must not import them"},
	{"cmd", core + " internal/crashpoints internal/examples internal/serve internal/spans internal/sweep internal/vet internal/course " +
		"internal/risks internal/museum internal/class internal/lab internal/chart internal/reference nodes/echo telemetry/... tui/... web",
		"the command line gets the systems as an argument, because other modules use it with their own"},
	{"cmd/testmain", core + " sim/simtest tui/...", "it connects simtest with the player and the shrinker, because simtest must not import them"},
	{"cmd/orrery", "cmd nodes", "the command orrery only passes the list of all systems to the command line"},
	{"internal/wasm", "sim internal/local internal/identity nodes/program/maelstrom", "the host of programs needs only a machine and its network"},
	{"internal/deploy", core + " internal/wasm internal/gomodule internal/compose internal/installed " +
		"internal/collector internal/cover internal/standin", "it places programs, and knows nothing of their clients"},
	{"internal/collector internal/cover internal/spans", "sim sim/record internal/inventory", "they work with any program"},
	{"internal/standin", "", "it has the source of three programs, and knows nothing of the simulation"},
	{"internal/serve/...", "", "users copy the loop of a client program"},
	{"internal/gomodule", "", "it knows the go command, and nothing of the simulation"},
	{"internal/installed", "sim internal/statement", "an installed server needs only a machine and its network"},
	{"internal/compose", "", "it knows Compose files and Dockerfiles, and nothing of the simulation"},
	{"internal/statement", "", "it knows two protocols, and nothing of the simulation"},
	{"internal/traces", "", "it reads the files of other tools, and knows nothing of the simulation"},
	{"internal/importer", core + " internal/traces internal/compose", "it must not depend on a system or a view"},
	{"internal/risks internal/museum internal/class internal/chart internal/reference", core, "this machinery must not depend on a system or a view"},
	{"internal/course", core + " internal/scene", "both players draw it, and it gets the systems as an argument"},
	{"internal/lab", core + " web", "it gets the system of programs as an argument, and writes pages that replay failures"},
	{"internal/lab/starter", "", "learners get a copy"},
	{"internal/locate internal/examples", "", "they know files and the go command, and nothing of the simulation"},
	{"internal/crash internal/format internal/inventory internal/podspec internal/local internal/firstnode", "", "every layer above the kernel uses them"},
	{"internal/budget internal/identity internal/sweep", core, "they work with any system"},
	{"internal/digits", "", "it writes numbers"},
	{"internal/scene", core + " internal/digits internal/spans",
		"both players draw from it, so it must not depend on a system or on a player"},
	{"internal/shape", core + " internal/digits", "both players use it, for any system"},
	{"internal/stalls", "sim checker faults", "scenarios, the shrinker and stories use it"},
	{"internal/crashpoints/points", "sim faults", "simtest uses it"},
	{"internal/crashpoints", core + " internal/crashpoints/points", "it works with any system"},
	{"docs/...", "", "these are programs that know nothing of the simulation"},
	{usersText, "", "all layers use them"},
	{"internal/lint", "internal/vet", "the house rules must not depend on the code that they check"},
	{"internal/vet internal/golden internal/suggest internal/steady", "", "these packages must not depend on the code that they check"},
	{"internal/...", core + " sim/simtest nodes/... telemetry/... tui/... internal/...", "test helpers must not import the command line"},
}

func checkLayers(r *repo, report reporter) {
	for _, f := range r.goFiles() {
		row := slices.IndexFunc(layers, func(l struct{ pkg, may, why string }) bool { return in(f.dir, l.pkg) })
		if row < 0 && !f.test {
			report(f.path, 1, "package %s has no row in the table layers", f.dir)
		}
		for _, spec := range f.syntax.Imports {
			pkg, ours := strings.CutPrefix(importPath(spec), r.module+"/")
			if !ours || row < 0 {
				continue
			}
			bad := !in(pkg, layers[row].may) && (f.dir == "sim" || !in(pkg, usersText))
			if f.test {
				bad = in(f.dir, "checker/...") && in(pkg, "sim/...")
			}
			if bad {
				report(f.path, r.line(spec.Pos()), "%s may not import %s: %s", f.dir, pkg, layers[row].why)
			}
		}
	}
}

// libraries lists the other modules that each package may import. The first row that matches a
// package applies. Packages without a row, and tests, may import any module.
var libraries = []struct{ pkg, may, why string }{
	{"sim/simtest", "github.com/cockroachdb/datadriven", "it runs stories, which are text files with commands and their output"},
	{"sim/...", "", "the kernel has no dependencies"},
	{"checker/...", "github.com/anishathalye/porcupine", "porcupine checks linearizability"},
	{"faults/chaosmesh", "go.yaml.in/yaml/v3 github.com/robfig/cron/v3", "Chaos Mesh reads its rules with this library"},
	{"faults/...", "go.yaml.in/yaml/v3", "faults are read from YAML with line and column"},
	{"scenarios/gen", "pgregory.net/rapid", "it generates values for property tests with rapid"},
	{"scenarios/compare", "github.com/HdrHistogram/hdrhistogram-go", "a histogram needs less memory than the latencies of thousands of runs"},
	{"scenarios/...", "go.yaml.in/yaml/v3", "scenarios are read from YAML; use porcupine only through the checker"},
	{"nodes/raft", "go.etcd.io/raft/v3 google.golang.org/protobuf", "it runs etcd's Raft library, whose messages are protobuf"},
	{"internal/importer", "go.yaml.in/yaml/v3 github.com/tufanbarisyildirim/gonginx", "it reads YAML, and the files of nginx"},
	{"nodes/app", "go.yaml.in/yaml/v3", "an application stands in a scenario file, and its errors have a line and a column"},
	{"nodes/program", "go.yaml.in/yaml/v3 github.com/tidwall/gjson", "scenario files describe programs, and name parts of their JSON answers"},
	{"internal/wasm", "github.com/tetratelabs/wazero", "it runs users' programs as WebAssembly"},
	{"internal/deploy", "go.yaml.in/yaml/v3", "scenario files describe programs"},
	{"internal/compose", "github.com/compose-spec/compose-go go.yaml.in/yaml/v3 github.com/mattn/go-shellwords github.com/sirupsen/logrus", "it reads Compose files as Docker does"},
	{"internal/installed", "golang.org/x/sys", "it starts servers and gives them turns with system calls of Linux"},
	{"internal/collector", "golang.org/x/net", "it reads the frames of HTTP/2, in which programs export spans"},
	{"internal/spans", "go.opentelemetry.io/collector/pdata", "it decodes the spans that programs export"},
	{"internal/course", "go.yaml.in/yaml/v3", "the chapters are YAML files"},
	{"internal/chart", "gonum.org/v1/plot", "it draws charts"},
	{"nodes/...", "", "systems implement their protocol themselves; to run a real library, add a row"},
	{"internal/locate", "go.yaml.in/yaml/v3", "it changes the path of a program in a scenario file"},
	{"internal/textfile/yamlfile", "go.yaml.in/yaml/v3", "it parses YAML for all readers"},
	{"internal/textfile/yamledit", "go.yaml.in/yaml/v3", "it checks its edits against the parsed file"},
	{"internal/vet", "golang.org/x/tools", "orrery vet runs as a tool of go vet"},
	{"internal/sweep", "github.com/nats-io", "machines share the seeds of a sweep through NATS"},
	{"internal/steady", "pgregory.net/rapid", "it sets a flag of rapid"},
	{"internal/...", "", "these packages check the project, so they need few dependencies"},
}

func checkLibraries(r *repo, report reporter) {
	for _, f := range r.goFiles() {
		row := slices.IndexFunc(libraries, func(l struct{ pkg, may, why string }) bool { return in(f.dir, l.pkg) })
		if f.test || row < 0 {
			continue
		}
		for _, spec := range f.syntax.Imports {
			p := importPath(spec)
			host, _, _ := strings.Cut(p, "/")
			if !strings.Contains(host, ".") || below(p, r.module) {
				continue
			}
			known := func(module string) bool { return below(p, module) }
			if !slices.ContainsFunc(strings.Fields(libraries[row].may), known) {
				report(f.path, r.line(spec.Pos()), "%s may not import %s: %s", f.dir, p, libraries[row].why)
			}
		}
	}
}

// checkSteady checks that one file of a package's tests imports steady, since they are one program.
// Package systest imports it too.
func checkSteady(r *repo, report reporter) {
	steady := map[string]bool{}
	for _, f := range r.goFiles() {
		for _, spec := range f.syntax.Imports {
			if in(importPath(spec), r.module+"/internal/steady "+r.module+"/nodes/systest") {
				steady[f.dir] = true
			}
		}
	}
	for _, f := range r.goFiles() {
		for _, spec := range f.syntax.Imports {
			if f.test && importPath(spec) == "pgregory.net/rapid" && !steady[f.dir] {
				report(f.path, r.line(spec.Pos()), "package %s has property tests without a fixed seed", f.dir)
			}
		}
	}
}

// checkSeeds checks that one file of a package's tests imports systest, which has the flag.
func checkSeeds(r *repo, report reporter) {
	first, has := map[string]string{}, map[string]bool{"nodes/systest": true}
	var dirs []string
	for _, f := range r.goFiles() {
		if !f.test || !in(f.dir, "nodes/...") {
			continue
		}
		if first[f.dir] == "" {
			first[f.dir] = f.path
			dirs = append(dirs, f.dir)
		}
		for _, spec := range f.syntax.Imports {
			if importPath(spec) == r.module+"/nodes/systest" {
				has[f.dir] = true
			}
		}
	}
	for _, dir := range dirs {
		if !has[dir] {
			report(first[dir], 1, "the tests of %s do not know the flag", dir)
		}
	}
}

// checkBrowser checks that cmd leaves the command line out of the program that runs in a browser.
func checkBrowser(r *repo, report reporter) {
	for _, f := range r.goFiles() {
		if f.dir == "cmd" && !f.test && !strings.HasSuffix(f.path, "_js.go") && !strings.HasPrefix(f.text, "//go:build !js\n") {
			report(f.path, 1, "the browser's program would contain this file")
		}
	}
}

func checkDotImports(r *repo, report reporter) {
	for _, f := range r.goFiles() {
		for _, spec := range f.syntax.Imports {
			if spec.Name != nil && spec.Name.Name == "." {
				report(f.path, r.line(spec.Pos()), "import . %s", spec.Path.Value)
			}
		}
	}
}
