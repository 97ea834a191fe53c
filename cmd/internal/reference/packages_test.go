package reference

import (
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// importable returns the folders of all packages that another module can import.
func importable(t *testing.T, project fs.FS) (dirs []string) {
	t.Helper()
	err := fs.WalkDir(project, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || name == "." {
			return err
		}
		if d.IsDir() {
			_, noModule := fs.Stat(project, name+"/go.mod")
			if noModule == nil || d.Name()[0] == '.' || slices.Contains([]string{"internal", "testdata", "node_modules"}, d.Name()) {
				return fs.SkipDir
			}
			return nil
		}
		if path.Ext(name) != ".go" || strings.HasSuffix(name, "_test.go") || slices.Contains(dirs, path.Dir(name)) {
			return nil
		}
		text, err := fs.ReadFile(project, name)
		if err != nil {
			return err
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, text, parser.PackageClauseOnly)
		if err == nil && file.Name.Name != "main" {
			dirs = append(dirs, path.Dir(name))
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return dirs
}

func TestEachPackageHasOneClass(t *testing.T) {
	project := os.DirFS("../../..")
	page, err := fs.ReadFile(project, "docs/reference/packages.md")
	if err != nil {
		t.Fatal(err)
	}
	listed := map[string]int{}
	for _, firstCell := range regexp.MustCompile("(?m)^\\| `([^|]+)` \\|").FindAllStringSubmatch(string(page), -1) {
		for dir := range strings.SplitSeq(firstCell[1], "`, `") {
			listed[dir]++
		}
	}
	for _, dir := range importable(t, project) {
		if listed[dir] != 1 {
			t.Errorf("docs/reference/packages.md lists %s %d times: give it one class, or move it below internal", dir, listed[dir])
		}
		delete(listed, dir)
	}
	for dir := range listed {
		t.Errorf("docs/reference/packages.md lists %s, which cannot be imported", dir)
	}
}
