package play

import (
	"path"
	"strconv"

	"github.com/orrery-sim/orrery/internal/base/locate"
	"github.com/orrery-sim/orrery/scenarios"
)

// source says where a saved test goes, and how it gets its system.
type source struct {
	Dir     string
	Package string
	Import  string // as in an import declaration, or ""
	Catalog string // an expression of type scenarios.Catalog, or "" if no test can get the system
}

// sourceOf returns the source for a test of a system. The test goes into the folder dir. If it could not import
// the system from there, it goes into the system's own package, but never into another module.
func sourceOf(system *scenarios.System, dir string) (source, error) {
	pack, err := packageName(dir)
	if err != nil {
		return source{}, err
	}
	from := source{Dir: dir, Package: pack}
	if locate.BuiltIn(system.Name, system.Place) {
		from.Import, from.Catalog = `"github.com/orrery-sim/orrery/nodes"`, "nodes.All"
		if system.Code != "" { // it runs code from the user's machine
			from.Catalog = "nodes.Local"
		}
		return from, nil
	}
	declared, ok := locate.System(system.Name, system.Place, dir)
	switch {
	case !ok:
	case declared.InModuleOf(dir) && (!declared.Exported() || declared.HiddenFrom(dir)):
		from.Dir, from.Package = path.Clean(locate.Relative(".", declared.Dir)), declared.Name
		from.Catalog = "scenarios.Catalog{" + declared.Expression + "}"
	case declared.Exported():
		// The name of the user's package could be that of another import.
		from.Import = "system " + strconv.Quote(declared.ImportPath)
		from.Catalog = "scenarios.Catalog{system." + declared.Expression + "}"
	}
	return from, nil
}
