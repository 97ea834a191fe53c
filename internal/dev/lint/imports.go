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
	{"steady", "property tests must use a fixed seed, or they fail at random: import internal/dev/steady for its side effect", checkSteady},
}

// core are the packages that the scenarios and all layers above them may import.
const core = "sim sim/record checker/... faults/... scenarios/... internal/search/..."

// aboveCore are the packages that all layers above the scenarios may import.
const aboveCore = core + " internal/result/..."

// base are the packages that import no layer. Every package except the kernel and users' own programs may import them.
const base = "internal/base/..."

// standalone are the packages that may not even import the base: the kernel, and programs that users copy.
const standalone = "sim docs/... internal/base/serve/loop cmd/internal/lab/starter"

// layers lists the packages of the project that each package may import. The first row that matches
// a package applies, and every package needs one. Tests may import anything, except that tests of
// the checker must not import the simulator. The compiler keeps the folder internal of a layer to that layer.
var layers = []struct{ pkg, may, why string }{
	{standalone, "", "the kernel, and the programs that users copy, must be usable without the rest of the project"},
	{base, "", "all layers use them"},
	{"sim/record", "sim checker", "it needs only events and operations, so it works with any system"},
	{"sim/simtest", "sim sim/record faults/... checker/... internal/search/...", "tests with simtest need neither systems nor scenarios"},
	{"checker/...", "checker/...", "the checker also checks histories of real systems, so it must not depend on the simulator"},
	{"faults/...", "sim faults/...", "faults must not depend on workloads or checks"},
	{"internal/search/...", "sim checker faults", "both simtest and scenarios search with them"},
	{"scenarios/compare", core + " internal/result/former", "a comparison works with any system"},
	{"scenarios/...", core, "scenarios work with any system, so they must not depend on a particular one"},
	{"internal/result/...", aboveCore, "they describe the result of any system"},
	{"internal/importer/...", aboveCore + " internal/importer/...", "readers of other tools' files must not depend on a system or a view"},
	{"nodes", aboveCore + " nodes/*", "the list of all systems"},
	{"nodes/systest", aboveCore + " sim/simtest internal/dev/...", "systest contains tests that all systems share"},
	{"nodes/*", aboveCore + " nodes/* internal/importer/...", "a system may import other systems, but not the list of all systems, nor the packages that display runs"},
	{"telemetry/...", aboveCore + " telemetry/...", "telemetry is derived from the events of any system, so it must not depend on a particular one, nor on the player"},
	{"internal/view/...", aboveCore + " internal/view/...", "both players draw from them, so they must not depend on a system or on a player"},
	{"tui/...", aboveCore + " telemetry/... internal/view/... tui/...", "the player gets the systems as an argument, so it must not import them"},
	{"web", aboveCore + " internal/view/... internal/importer/...", "the page gets the systems as an argument, so it must not import them"},
	{"cmd/testmain", aboveCore + " sim/simtest tui/...", "it connects simtest with the player and the shrinker, because simtest must not import them"},
	{"cmd/orrery", "cmd nodes", "the command orrery only passes the list of all systems to the command line"},
	{"cmd cmd/internal/...", aboveCore + " cmd/internal/... internal/view/... nodes/echo telemetry/... tui/... web",
		"the command line gets the systems as an argument, because other modules use it with their own"},
	{"internal/dev/hunt internal/dev/toy", aboveCore + " nodes", "they run systems, and need no view"},
	{"internal/dev/...", "", "the tools of tests must not depend on the code that they check"},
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
			bad := !in(pkg, layers[row].may) && (in(f.dir, standalone) || !in(pkg, base))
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
	{"nodes/program/internal/wasm", "github.com/tetratelabs/wazero", "it runs users' programs as WebAssembly"},
	{"nodes/program/internal/deploy", "go.yaml.in/yaml/v3", "scenario files describe programs"},
	{"internal/importer/compose", "github.com/compose-spec/compose-go go.yaml.in/yaml/v3 github.com/mattn/go-shellwords " +
		"github.com/sirupsen/logrus github.com/moby/patternmatcher", "it reads Compose files as Docker does"},
	{"nodes/program/internal/installed", "golang.org/x/sys", "it starts servers and gives them turns with system calls of Linux"},
	{"nodes/program/internal/collector", "golang.org/x/net", "it reads the frames of HTTP/2, in which programs export spans"},
	{"internal/view/spans", "go.opentelemetry.io/collector/pdata", "it decodes the spans that programs export"},
	{"internal/view/course", "go.yaml.in/yaml/v3", "the chapters are YAML files"},
	{"cmd/internal/chart", "gonum.org/v1/plot", "it draws charts"},
	{"nodes/...", "", "systems implement their protocol themselves; to run a real library, add a row"},
	{"internal/base/local", "golang.org/x/sys", "it asks macOS and Windows for their free memory"},
	{"internal/base/locate", "go.yaml.in/yaml/v3", "it changes the path of a program in a scenario file"},
	{"internal/base/textfile/yamlfile", "go.yaml.in/yaml/v3", "it parses YAML for all readers"},
	{"internal/base/textfile/yamledit", "go.yaml.in/yaml/v3", "it checks its edits against the parsed file"},
	{"internal/base/vet", "golang.org/x/tools", "orrery vet runs as a tool of go vet"},
	{"cmd/internal/sweep", "github.com/nats-io", "machines share the seeds of a sweep through NATS"},
	{"internal/dev/steady", "pgregory.net/rapid", "it sets a flag of rapid"},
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
			if in(importPath(spec), r.module+"/internal/dev/steady "+r.module+"/nodes/systest") {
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
