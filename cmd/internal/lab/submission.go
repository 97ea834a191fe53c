package lab

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/orrery-sim/orrery/internal/base/textfile"
	"github.com/orrery-sim/orrery/internal/result/identity"
)

// submission is the source of a student. Nothing else of the student's folder is read: a go.mod could replace modules by
// the teacher's folders, and a link could lead to the teacher's files.
type submission struct {
	student string
	files   map[string][]byte
	problem error // why it cannot be graded
}

// mostSource limits the bytes of a submission, and with them the work of the compiler.
const mostSource = 1 << 20

// readSubmissions reads a folder with a folder or a Go file for each student, except for the folder of the results.
func readSubmissions(folder, results string) ([]submission, error) {
	entries, err := os.ReadDir(folder)
	if err != nil {
		return nil, err
	}
	out, _ := os.Stat(results) // it may not exist yet
	var all []submission
	for _, e := range entries {
		path := filepath.Join(folder, e.Name())
		if info, err := e.Info(); isHidden(e.Name()) || err == nil && out != nil && os.SameFile(info, out) {
			continue
		}
		s := submission{student: e.Name()}
		switch {
		case e.IsDir():
			s.files, s.problem = readSources(os.DirFS(path))
		case e.Type().IsRegular() && isSource(e.Name()):
			text, err := textfile.Read(path)
			s = submission{strings.TrimSuffix(e.Name(), ".go"), map[string][]byte{"main.go": text}, err}
		default:
			s.problem = errors.New("expected a folder or a Go file; unpack archives, and copy what links lead to")
		}
		if slices.ContainsFunc(all, func(other submission) bool { return strings.EqualFold(other.student, s.student) }) {
			return nil, fmt.Errorf("%s: there are two submissions of %s\nhint: remove or rename one of them", folder, s.student)
		}
		all = append(all, s)
	}
	if len(all) == 0 {
		return nil, fmt.Errorf("%s is empty, expected a folder for each student", folder)
	}
	return all, nil
}

func isHidden(name string) bool { return strings.HasPrefix(name, ".") || name == "__MACOSX" }

func isSource(name string) bool {
	return strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go") && !isHidden(name)
}

// readSources returns the Go files of the topmost folder that has any, because archives often add a level.
func readSources(root fs.FS) (map[string][]byte, error) {
	const deepest = 4
	level := []string{"."}
	for range deepest {
		var found, below []string
		for _, dir := range level {
			entries, err := fs.ReadDir(root, dir)
			if err != nil {
				return nil, err
			}
			for _, e := range entries {
				if path := strings.TrimPrefix(dir+"/"+e.Name(), "./"); e.IsDir() && !isHidden(e.Name()) {
					below = append(below, path)
				} else if e.Type().IsRegular() && isSource(e.Name()) {
					found = append(found, path)
				}
			}
		}
		if len(found) > 0 {
			return readFiles(root, found)
		}
		level = below
	}
	return nil, errors.New("there is no Go file")
}

func readFiles(root fs.FS, paths []string) (map[string][]byte, error) {
	files, size := map[string][]byte{}, 0
	for _, path := range paths {
		if filepath.Dir(path) != filepath.Dir(paths[0]) {
			return nil, fmt.Errorf("%s and %s both have Go files, expected one solution", filepath.Dir(paths[0]), filepath.Dir(path))
		}
		text, err := textfile.ReadFrom(root, path)
		if err != nil {
			return nil, err
		}
		if size += len(text); size > mostSource {
			return nil, fmt.Errorf("the Go files are larger than the limit of %d MiB", mostSource>>20)
		}
		files[filepath.Base(path)] = text
	}
	return files, nil
}

// digest changes with the source.
func (s *submission) digest() string {
	var parts []string
	for _, name := range slices.Sorted(maps.Keys(s.files)) {
		parts = append(parts, name, string(s.files[name]))
	}
	return identity.Digest(append(parts, fmt.Sprint(s.problem))...)
}

// writeTo writes a module with the source. A student who has handed in only main.go gets the node.go of the starter code.
func (s *submission) writeTo(dir string, l *Lab) error {
	all := maps.Clone(s.files)
	all["go.mod"] = l.goMod()
	declaresRun := func(text []byte) bool { return strings.Contains(string(text), "func Run(") }
	hasRun := slices.ContainsFunc(slices.Collect(maps.Values(all)), declaresRun)
	if all["node.go"] == nil && !hasRun && strings.Contains(string(all["main.go"]), "Run(") {
		all["node.go"] = embedded("starter/node.go")
	}
	return writeAll(dir, all)
}
