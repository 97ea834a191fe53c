package locate

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// sourcesFormat makes go list print the folders and files of a package that its author can change.
const sourcesFormat = `{{if and .Module (or .Module.Main .Module.Replace)}}{{.Dir}}
{{.Module.GoMod}}
{{range .EmbedFiles}}{{$.Dir}}/{{.}}
{{end}}{{end}}`

// TellTest tells go test that the result of the running test depends on a program: a folder with package main, or
// a WebAssembly file. Otherwise go test would repeat a cached "ok" after the program has changed. TellTest does
// nothing outside a test that can be cached.
func TellTest(program string) error {
	if log := flag.Lookup("test.testlogfile"); log == nil || log.Value.String() == "" {
		return nil
	}
	if filepath.Ext(program) == ".wasm" {
		return touch(program)
	}
	c := exec.Command("go", "list", "-e", "-deps", "-f", sourcesFormat)
	c.Dir, c.Env = program, append(os.Environ(), "GOOS=linux", "GOARCH=amd64", "CGO_ENABLED=0")
	out, err := c.Output()
	if err != nil {
		return fmt.Errorf("cannot list the source files of %s: %w", program, err)
	}
	for line := range strings.Lines(string(out)) {
		if err := touch(strings.TrimSpace(line)); err != nil {
			return err
		}
	}
	return nil
}

// testFolder is the folder in which a test starts, which is inside its module.
var testFolder = absolute(".")

// touch opens a file or folder, which go test notes. It notes only paths that begin inside the test's module. So the
// path begins in the folder of the test, and keeps its steps "..".
func touch(path string) error {
	from, err := filepath.EvalSymlinks(testFolder)
	if err != nil || path == "" {
		return err
	}
	if path = Relative(from, path); !filepath.IsAbs(path) {
		path = testFolder + string(filepath.Separator) + path
	}
	f, err := os.Open(path)
	if err != nil {
		return nil // a vendored module has no go.mod
	}
	return f.Close()
}
