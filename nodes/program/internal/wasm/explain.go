package wasm

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/orrery-sim/orrery/nodes/program/internal/toolchain"
)

// A build failure names packages in two ways: before their compile errors, or because no file of theirs
// is for this system.
var brokenPackage = regexp.MustCompile(`(?m)^# (\S+)|^\s*(?:imports |package )(\S+): build constraints exclude all Go files`)

// explain adds to the output of a failed build how the program comes to import the broken package.
func (b *linuxBuild) explain(problems string) error {
	if line := b.problemOfLibrary(problems); line != "" {
		return &toolchain.Unadaptable{Version: b.tool.GOVERSION, Reason: line}
	}
	pkg, m := b.name, brokenPackage.FindStringSubmatch(problems)
	var chain []string
	if m != nil {
		chain = b.importChain(m[1] + m[2])
	}
	if len(chain) < 2 {
		if m != nil && m[2] != "" {
			problems += "\nhint: all its files need cgo or another system, but programs are built from the files for Linux without cgo"
		}
		return fmt.Errorf("%s does not build for WebAssembly:\n%s", pkg, problems)
	}
	return fmt.Errorf("%s imports %s, which does not build for WebAssembly:\n  %s\n%s\nhint: import %s only in files with the line //go:build !wasip1, and give the program something else in its place",
		pkg, m[1]+m[2], strings.Join(chain, "\n  -> "), problems, chain[1])
}

var (
	compileError = regexp.MustCompile(`(?m)^# (\S+)\n(.*\.(?:go|s):\d+.*)`)
	linkError    = regexp.MustCompile(`(?m)^(?:link: )?([^\s:]+)(?:: relocation target .*|: invalid reference to .*)`)
)

// problemOfLibrary returns the first error of the compiler or the linker that is about the standard library, or "".
func (b *linuxBuild) problemOfLibrary(problems string) string {
	for _, m := range compileError.FindAllStringSubmatch(problems, -1) {
		if b.isStandard(m[1]) {
			return "package " + m[1] + " does not compile: " + m[2]
		}
	}
	for _, m := range linkError.FindAllStringSubmatch(problems, -1) {
		if pkg, _, _ := strings.Cut(m[1], "."); b.isStandard(pkg) {
			return "it does not link: " + m[0]
		}
	}
	return ""
}

func (b *linuxBuild) isStandard(importPath string) bool {
	isUsers := func(p *listed) bool { return p.ImportPath == importPath && !p.Standard }
	return toolchain.IsStandard(importPath) && !slices.ContainsFunc(b.all, isUsers)
}

// importChain returns the shortest chain of imports from the program to a package.
func (b *linuxBuild) importChain(to string) []string {
	all, err := b.list(".")
	if err != nil {
		return nil
	}
	importers := map[string][]string{}
	root := "" // go list prints it last
	for _, p := range all {
		root = p.ImportPath
		for _, imported := range p.Imports {
			importers[imported] = append(importers[imported], p.ImportPath)
		}
	}
	next := map[string]string{to: ""} // the import that leads to the package
	for queue := []string{to}; len(queue) > 0; queue = queue[1:] {
		for _, importer := range importers[queue[0]] {
			if _, seen := next[importer]; !seen {
				next[importer] = queue[0]
				queue = append(queue, importer)
			}
		}
	}
	if _, found := next[root]; !found {
		return nil
	}
	chain := []string{root}
	for at := root; at != to; {
		at = next[at]
		chain = append(chain, at)
	}
	return slices.Clip(chain)
}
