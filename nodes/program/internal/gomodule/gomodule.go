// Package gomodule gets the source of a program that is named by an import path and a version.
//
// The go command ignores the replace lines of a dependency, and go install refuses a module that has any. Servers often
// need theirs. So this package copies the module into the user's cache, where it is built as the main module.
package gomodule

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/orrery-sim/orrery/internal/result/identity"
	"github.com/orrery-sim/orrery/nodes/program/internal/cache"
)

var exactVersion = regexp.MustCompile(`^v\d+\.\d+\.\d+(-[0-9A-Za-z.-]+)?(\+incompatible)?$`)

// CheckVersion accepts only versions whose content never changes, so that a seed always gives the same run.
func CheckVersion(version string) error {
	if !exactVersion.MatchString(version) {
		return fmt.Errorf("%q is not an exact version, such as v1.2.3", version)
	}
	return nil
}

var importPath = regexp.MustCompile(`^[a-z0-9][a-z0-9-]*(\.[a-z0-9-]+)+(/[\w~-][\w.~-]*)+$`)

// IsImportPath reports whether a text has the form of example.com/server, without a version.
func IsImportPath(text string) bool { return importPath.MatchString(text) }

// Folder returns a folder in which the go command builds a package in a version. Only the first call downloads it.
func Folder(pkg, version string) (string, error) {
	if !IsImportPath(pkg) {
		return "", fmt.Errorf("%q is not an import path, such as example.com/server", pkg)
	}
	if err := CheckVersion(version); err != nil {
		return "", err
	}
	for _, module := range candidates(pkg) {
		if dir, ok := cache.Sources.Find(entryOf(module, version)); ok {
			folder := filepath.Join(dir, strings.TrimPrefix(pkg, module))
			if _, err := os.Stat(folder); err == nil {
				return folder, nil
			}
		}
	}
	outside, err := cache.Sources.Scratch()
	if err != nil {
		return "", err
	}
	defer outside.Remove()
	fmt.Fprintf(os.Stderr, "downloading %s@%s\n", pkg, version)
	m, err := download(outside.Dir, pkg, version)
	if err != nil {
		return "", err
	}
	dir, err := cache.Sources.Folder(entryOf(m.Path, version), m.copyTo)
	return filepath.Join(dir, strings.TrimPrefix(pkg, m.Path)), err
}

// entryOf returns the name of a module in the cache. The digest tells paths apart even if the file system ignores the case.
func entryOf(module, version string) string {
	return path.Base(module) + "-" + version + "-" + identity.Digest(module, version)
}

// candidates returns the modules that can contain a package, the longest path first.
func candidates(pkg string) []string {
	var modules []string
	for ; strings.Contains(pkg, "/"); pkg = path.Dir(pkg) {
		modules = append(modules, pkg)
	}
	return modules
}

// module is what go mod download prints.
type module struct{ Path, Version, Dir, GoMod, Error string }

// download fetches the module of a package into Go's module cache. The folder dir is in no module.
func download(dir, pkg, version string) (module, error) {
	var refusals []string
	for _, name := range candidates(pkg) {
		out, err := goCommand(dir, "mod", "download", "-json", name+"@"+version)
		var m module
		if json.Unmarshal(out, &m) != nil {
			return m, fmt.Errorf("cannot download %s@%s: %w", pkg, version, err)
		}
		if m.Error != "" {
			refusals = append(refusals, m.Error)
			continue
		}
		if _, err := os.Stat(filepath.Join(m.Dir, strings.TrimPrefix(pkg, name))); err != nil {
			return m, fmt.Errorf("module %s@%s has no package %s", name, version, pkg)
		}
		return m, nil
	}
	const hint = "hint: go list -m -versions MODULE lists the versions of a module"
	return module{}, fmt.Errorf("cannot download %s@%s:\n  %s\n%s", pkg, version, strings.Join(refusals, "\n  "), hint)
}

// copyTo makes a main module of m.
func (m module) copyTo(dir string) error {
	if err := os.CopyFS(dir, os.DirFS(m.Dir)); err != nil {
		return err
	}
	if err := m.detach(dir); err != nil {
		return fmt.Errorf("cannot prepare %s@%s: %w", m.Path, m.Version, err)
	}
	return nil
}

// unreleased are the versions that stand in a require line only because a replace line overrides it.
var unreleased = regexp.MustCompile(`^v\d+\.0\.0(-00010101000000-000000000000)?$`)

// detach makes the copy of a module independent of its repository. Other modules of the repository, to which its
// replace lines point, are downloaded instead. The installed Go builds it.
func (m module) detach(dir string) error {
	goMod, err := os.ReadFile(m.GoMod) // the go command invents it for old modules
	if err != nil {
		return err
	}
	if err := os.WriteFile(filepath.Join(dir, "go.mod"), goMod, 0o644); err != nil {
		return err
	}
	for _, name := range []string{"go.work", "go.work.sum", "vendor"} { // a download has only parts of vendor
		if err := os.RemoveAll(filepath.Join(dir, name)); err != nil {
			return err
		}
	}
	out, err := goCommand(dir, "mod", "edit", "-json")
	if err != nil {
		return err
	}
	var file struct {
		Require []module
		Replace []struct{ Old, New module }
	}
	if err := json.Unmarshal(out, &file); err != nil {
		return err
	}
	edit := []string{"mod", "edit", "-toolchain=none"}
	for _, r := range file.Replace {
		_, missing := os.Stat(filepath.Join(dir, r.New.Path, "go.mod"))
		if r.New.Version != "" || filepath.IsLocal(r.New.Path) && missing == nil {
			continue
		}
		edit = append(edit, "-dropreplace="+strings.TrimSuffix(r.Old.Path+"@"+r.Old.Version, "@"))
		for _, required := range file.Require {
			if required.Path == r.Old.Path && unreleased.MatchString(required.Version) {
				edit = append(edit, "-require="+required.Path+"@"+m.Version)
			}
		}
	}
	if _, err := goCommand(dir, edit...); err != nil {
		return err
	}
	_, err = goCommand(dir, "list", "-mod=mod", "-deps", "./...") // downloads the dependencies, and completes go.sum
	return err
}

// goCommand returns the output of the go command. The error has what the command printed.
func goCommand(dir string, args ...string) ([]byte, error) {
	c := exec.Command("go", args...)
	c.Dir, c.Env = dir, append(os.Environ(), "GOWORK=off", "GOOS=linux", "CGO_ENABLED=0")
	out, err := c.Output()
	var exit *exec.ExitError
	if !errors.As(err, &exit) {
		return out, err
	}
	var problems strings.Builder
	for line := range strings.Lines(string(exit.Stderr)) {
		if !strings.HasPrefix(line, "go: downloading ") {
			problems.WriteString(line)
		}
	}
	return out, fmt.Errorf("go %s: %w\n%s", args[0], err, strings.TrimSpace(problems.String()))
}
