// Package toolchain finds and runs the Go that builds a program, and adapts its standard library to the simulation.
//
// That Go is the one which the go command selects in the folder of the program. It need not be the one that has built Orrery.
package toolchain

import (
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"go/build"
	"go/version"
	"iter"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// Tested has a version of each release with which the gate runs the tests of programs, the oldest first. The file .ci/other-go reads it.
var Tested = []string{"go1.26.8", "go1.27.3"}

// Recipe is the code that decides what becomes of the standard library.
//
//go:embed std toolchain.go adapt.go declarations.go stallpoints.go
var Recipe embed.FS

// Go is an installation of Go, as seen from the folder of one program.
type Go struct {
	Settings

	dir, command string
	env          []string
	experiments  []string // as build tags; nil until [Go.Adapt]
}

// Settings are the variables of go env on which a build depends.
type Settings struct {
	GOROOT, GOVERSION, GOMODCACHE, GOMOD, GOWORK         string
	GOEXPERIMENT, GOWASM, GOFIPS140, GO111MODULE, GOPATH string
}

// File is a file of a Go package.
type File struct {
	ImportPath, Path string
	Text             []byte `json:"-"`
}

// Find returns the Go that the go command selects in a folder. That can download it.
func Find(dir string) (*Go, error) { return find(dir) }

func find(dir string, env ...string) (*Go, error) {
	g := &Go{dir: dir, command: "go", env: append(env, "GOOS=wasip1", "GOARCH=wasm", "CGO_ENABLED=0", "GOFLAGS=-trimpath")}
	out, err := g.Run("env", "-json",
		"GOROOT", "GOVERSION", "GOMODCACHE", "GOMOD", "GOWORK", "GOEXPERIMENT", "GOWASM", "GOFIPS140", "GO111MODULE", "GOPATH")
	if errors.Is(err, exec.ErrNotFound) {
		return nil, fmt.Errorf("the Go compiler is needed: %w\nhint: https://go.dev/dl has it", err)
	}
	if err != nil {
		return nil, err
	}
	if err := json.Unmarshal(out, &g.Settings); err != nil {
		return nil, fmt.Errorf("go env: %w", err)
	}
	if oldest := version.Lang(Tested[0]); !g.IsAtLeast(oldest) {
		return nil, fmt.Errorf("%s is too old for the simulation\nhint: install Go %s or later, or write \"toolchain %s\" in go.mod",
			g.GOVERSION, strings.TrimPrefix(oldest, "go"), Tested[0])
	}
	return g, nil
}

// minor returns 26 for go1.26.8, go1.26rc1 and "devel go1.26-abcdef". It is 0 if the version has no number.
func (g *Go) minor() (minor int) {
	_, number, _ := strings.Cut(g.GOVERSION, "go1.")
	_, _ = fmt.Sscanf(number, "%d", &minor) // it stays 0
	return minor
}

func (g *Go) release() string { return fmt.Sprintf("go1.%d", g.minor()) }

// IsAtLeast reports whether g belongs to a release such as go1.27, or to a later one.
func (g *Go) IsAtLeast(release string) bool { return version.Compare(g.release(), release) >= 0 }

// IsTested reports whether g belongs to one of the releases in [Tested].
func (g *Go) IsTested() bool {
	return slices.ContainsFunc(Tested, func(tested string) bool { return version.Lang(tested) == g.release() })
}

// With returns a Go whose commands have more variables.
func (g *Go) With(env ...string) *Go {
	other := *g
	other.env = slices.Concat(g.env, env)
	return &other
}

// Run returns the output of a go command. The error is what the command printed, if it printed any.
func (g *Go) Run(args ...string) ([]byte, error) {
	c := exec.Command(g.command, args...)
	c.Dir, c.Env = g.dir, append(os.Environ(), g.env...)
	var problems strings.Builder
	c.Stderr = &problems
	out, err := c.Output()
	if text := strings.TrimSpace(problems.String()); err != nil && text != "" {
		err = errors.New(text)
	}
	return out, err
}

// Context selects files as g does for a system. [Go.Adapt] must come first.
func (g *Go) Context(goos, goarch string, tags []string) *build.Context {
	if g.experiments == nil {
		panic("toolchain: the experiments of this Go are not known yet")
	}
	c := &build.Context{GOOS: goos, GOARCH: goarch, Compiler: "gc", BuildTags: tags, ToolTags: g.experiments}
	for minor := range g.minor() {
		c.ReleaseTags = append(c.ReleaseTags, fmt.Sprintf("go1.%d", minor+1))
	}
	return c
}

func (g *Go) readExperiments() error {
	out, err := g.Run("list", "-f", `{{join context.ToolTags " "}}`, "unsafe")
	g.experiments = []string{}
	for tag := range strings.FieldsSeq(string(out)) {
		if strings.HasPrefix(tag, "goexperiment.") {
			g.experiments = append(g.experiments, tag)
		}
	}
	return err
}

// InModuleCache reports whether a file or folder is in Go's module cache. It never changes then, and no overlay may replace it.
func (g *Go) InModuleCache(path string) bool {
	within, err := filepath.Rel(g.GOMODCACHE, path) // on Windows, it ignores the case
	return err == nil && filepath.IsLocal(within)
}

// Source returns the place of a file of the standard library, such as runtime/proc.go.
func (g *Go) Source(file string) string {
	return filepath.Join(g.GOROOT, "src", filepath.FromSlash(file))
}

// Root returns the file that selects the versions of modules, and the go command that edits it: work or mod.
// The file is "" outside of a module.
func (g *Go) Root() (file, command string) {
	if filepath.IsAbs(g.GOWORK) {
		return g.GOWORK, "work"
	}
	if filepath.Base(g.GOMOD) == "go.mod" {
		return g.GOMOD, "mod"
	}
	return "", "mod"
}

// Substitutes yields the other tested versions of Go that the module allows: the installed one, and then those that the go command
// must download, the newest first. If one cannot be had, it yields the reason.
func (g *Go) Substitutes() iter.Seq2[*Go, error] {
	return func(yield func(*Go, error) bool) {
		least, err := g.required()
		if err != nil {
			yield(nil, err)
			return
		}
		tried := []string{g.GOROOT}
		for _, name := range slices.Backward(append(slices.Clone(Tested), "local")) {
			if name != "local" && version.Compare(name, least) < 0 {
				continue
			}
			other, err := find(g.dir, "GOROOT=", "GOTOOLCHAIN="+name)
			if err != nil {
				if name != "local" && !yield(nil, err) {
					return
				}
				continue
			}
			number, _, _ := strings.Cut(other.GOVERSION, " ")
			if slices.Contains(tried, other.GOROOT) || !other.IsTested() || version.Compare(number, least) < 0 {
				continue
			}
			tried = append(tried, other.GOROOT)
			if !yield(other, nil) {
				return
			}
		}
	}
}

// required returns the version in the line go of the module, such as go1.21. That of a workspace is at least as new.
func (g *Go) required() (string, error) {
	file, command := g.Root()
	if file == "" {
		return "go1", nil
	}
	out, err := g.Run(command, "edit", "-json", file)
	if err != nil {
		return "", err
	}
	parsed := struct{ Go string }{"1"}
	err = json.Unmarshal(out, &parsed)
	return "go" + parsed.Go, err
}

// Unix returns the text of a Go file as editors on Linux save it: without carriage returns and a byte order mark.
func Unix(text []byte) []byte {
	return []byte(strings.ReplaceAll(strings.TrimPrefix(string(text), "\ufeff"), "\r\n", "\n"))
}
