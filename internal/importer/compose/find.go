package compose

// This file finds the files of a project, as the package cli of compose-go does.

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/internal/base/inputs"
	"github.com/orrery-sim/orrery/internal/base/textfile"
	"github.com/orrery-sim/orrery/internal/base/textfile/yamlfile"
)

// The files that docker compose takes without -f, in the order of its preference.
var (
	mainNames     = []string{"compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml"}
	overrideNames = []string{"compose.override.yml", "compose.override.yaml", "docker-compose.override.yml", "docker-compose.override.yaml"}
)

// Document is a parsed Compose file.
type Document struct {
	Path string
	Root *yaml.Node
}

// NewDocument moves the services of a file in the first format of Compose into the field services.
func NewDocument(path string, root *yaml.Node) Document {
	if isOld(root) {
		root = yamlfile.With(&yaml.Node{Kind: yaml.MappingNode, Line: root.Line}, "services", root)
	}
	return Document{path, root}
}

// Is reports whether a YAML document is a Compose file. Scenarios and the pipelines of GitLab have some of the same fields.
func Is(root *yaml.Node) bool {
	has := func(key string) bool { return yamlfile.Field(root, key) != nil }
	return (has("services") || has("include") && !has("stages")) && !has("users") && !has("scenario") || isOld(root)
}

// isOld reports whether all fields of a file are services, as in the first version of Compose.
func isOld(root *yaml.Node) bool {
	for i := 1; i < len(root.Content); i += 2 {
		if yamlfile.Field(root.Content[i], "image") == nil && yamlfile.Field(root.Content[i], "build") == nil {
			return false
		}
	}
	return root.Kind == yaml.MappingNode && len(root.Content) > 0 && yamlfile.Field(root, "services") == nil
}

// IsProject reports whether a path of this machine is a Compose file, or a folder with a project.
func IsProject(path string) bool {
	r := NewReader(textfile.Machine{}, true)
	if !r.isFolder(path) {
		return r.isFile(path)
	}
	found, err := r.filesOf(path)
	return len(found) > 0 || err != nil // [Load] reports the error
}

// Reader reads one project.
type Reader struct {
	files     fs.FS
	onMachine bool // otherwise, the shell does not count, and include and extends reach no other file

	documents []Document
	folder    string   // that stands for the project, or "" if its files were named
	envFiles  []string // that replace .env
	settings  inputs.Settings
	notes     []string

	variables []variable // of all files
	unset     []string   // variables without a value
	shadowed  []string   // variables that have another value in the shell
	inserted  allowance
}

// NewReader returns a reader for the files of this machine, or for files that were handed over.
func NewReader(files fs.FS, onMachine bool) *Reader {
	return &Reader{files: files, onMachine: onMachine, settings: inputs.Settings{}}
}

// Documents returns the Compose files that have been added.
func (r *Reader) Documents() []Document { return r.documents }

// AddDocuments adds parsed files. A later one overrides an earlier one, as with docker compose -f.
func (r *Reader) AddDocuments(documents ...Document) { r.documents = append(r.documents, documents...) }

// Add adds a Compose file, a file with variables, or the files that docker compose takes in a folder.
func (r *Reader) Add(path string) error {
	paths := []string{path}
	switch {
	case r.isFolder(path):
		var err error
		if paths, err = r.filesOf(path); err != nil {
			return err
		}
		if len(paths) == 0 {
			return fmt.Errorf("the folder %s has no Compose file, such as compose.yaml", path)
		}
		if len(r.documents) == 0 {
			r.folder = path
		}
	case !textfile.IsYAML(path):
		r.envFiles = append(r.envFiles, path)
		return nil
	}
	for _, path := range paths {
		documents, err := r.parse(path)
		if err != nil {
			return err
		}
		if len(documents) == 0 && len(r.documents) == 0 {
			return fmt.Errorf("%s is empty, expected services", path)
		}
		r.AddDocuments(documents...)
	}
	return nil
}

func (r *Reader) parse(path string) (documents []Document, err error) {
	text, err := r.read(path)
	if err != nil {
		return nil, err
	}
	roots, err := yamlfile.Documents(path, text) // its errors have places, and it limits aliases
	for _, root := range roots {
		documents = append(documents, NewDocument(path, root))
	}
	return documents, err
}

// read returns the text of a file with settings.
func (r *Reader) read(path string) ([]byte, error) {
	text, err := textfile.ReadFrom(r.files, path)
	if err == nil {
		r.settings.Add(path, text)
	}
	return text, err
}

func (r *Reader) has(path string) bool {
	info, err := fs.Stat(r.files, path)
	return err == nil && info.Mode().IsRegular()
}

func (r *Reader) isFolder(path string) bool {
	info, err := fs.Stat(r.files, path)
	return err == nil && info.IsDir()
}

func (r *Reader) isFile(path string) bool {
	if !textfile.IsYAML(path) {
		return false
	}
	text, err := textfile.ReadFrom(r.files, path)
	if err != nil {
		return false
	}
	roots, err := yamlfile.Documents(path, text)
	return err == nil && slices.ContainsFunc(roots, Is)
}

// filesOf returns the files that docker compose takes in a folder. If it would find none, the result is the first
// Compose file with another name.
func (r *Reader) filesOf(folder string) ([]string, error) {
	listed, err := r.listedFiles(folder)
	if listed != nil || err != nil {
		return listed, err
	}
	if main := r.firstOf(folder, mainNames); main != "" {
		if override := r.firstOf(folder, overrideNames); override != "" {
			return []string{main, override}, nil
		}
		return []string{main}, nil
	}
	entries, err := fs.ReadDir(r.files, folder)
	for _, entry := range entries {
		if path := filepath.Join(folder, entry.Name()); r.isFile(path) {
			return []string{path}, nil
		}
	}
	return nil, err
}

// listedFiles returns the files in the variable COMPOSE_FILE. The shell's value counts only in the current folder.
func (r *Reader) listedFiles(folder string) (paths []string, err error) {
	variables := map[string]string{}
	if path := filepath.Join(folder, ".env"); r.has(path) {
		if err := NewReader(r.files, r.onMachine).readVariables(variables, path, "", nil); err != nil {
			return nil, err
		}
	}
	if r.onMachine && inputs.Resolved(folder) == inputs.Resolved(".") {
		r.takeFromShell(variables, "COMPOSE_FILE")
		r.takeFromShell(variables, "COMPOSE_PATH_SEPARATOR")
	}
	if variables["COMPOSE_FILE"] == "" {
		return nil, nil
	}
	separator := cmp.Or(variables["COMPOSE_PATH_SEPARATOR"], string(os.PathListSeparator))
	for name := range strings.SplitSeq(variables["COMPOSE_FILE"], separator) {
		path := within(folder, name)
		if !r.has(path) {
			return nil, errors.New("COMPOSE_FILE names " + path + ", which is no file")
		}
		paths = append(paths, path)
	}
	return paths, nil
}

// ListsFiles reports whether a path is a folder whose variable COMPOSE_FILE names files.
func (r *Reader) ListsFiles(path string) bool {
	if !r.isFolder(path) {
		return false
	}
	listed, _ := r.listedFiles(path) // a folder without a project can have a .env for another tool
	return listed != nil
}

// firstOf returns the path of the first name that a folder has, or "".
func (r *Reader) firstOf(folder string, names []string) string {
	for _, name := range names {
		if path := filepath.Join(folder, name); r.has(path) {
			return path
		}
	}
	return ""
}

// noteUnread names the files that docker compose up would add to a main file that the user has named.
func (r *Reader) noteUnread() {
	first := r.documents[0].Path
	if r.folder != "" {
		return
	}
	probe := NewReader(r.files, r.onMachine)
	usual, _ := probe.filesOf(filepath.Dir(first)) // the named files work without these
	if len(usual) == 0 || filepath.Clean(usual[0]) != filepath.Clean(first) {
		return
	}
	for _, path := range usual[1:] {
		if !slices.ContainsFunc(r.documents, func(d Document) bool { return filepath.Clean(d.Path) == path }) {
			r.note("%s is not read, although docker compose up reads it: name it after %s, or name their folder",
				filepath.Base(path), filepath.Base(first))
		}
	}
}

func (r *Reader) note(format string, args ...any) {
	r.notes = append(r.notes, fmt.Sprintf(format, args...))
}

// within returns a path that a file in a folder names.
func within(folder, path string) string {
	if filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(folder, path)
}
