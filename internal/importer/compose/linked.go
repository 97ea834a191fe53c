package compose

// This file follows the fields include and extends before the library does. The library tells nobody which files it opens,
// and has no limit for their variables.

import (
	"cmp"
	"fmt"
	"maps"
	"path/filepath"

	"github.com/compose-spec/compose-go/v2/types"
	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/internal/base/textfile/yamlfile"
)

// mostLinked is the number of times that files may be included or extended.
const mostLinked = 1000

// linker reads the files to which Compose files refer. It leaves missing files and circles to the library, which reports them.
type linker struct {
	*Reader
	open  map[string]bool // the files that lead to the current one
	count int
}

// follow reads the files to which a document refers. Its paths begin in a folder.
func (l *linker) follow(root *yaml.Node, folder string, variables types.Mapping) error {
	if include := yamlfile.Field(root, "include"); include != nil && include.Kind == yaml.SequenceNode {
		for _, entry := range include.Content {
			if err := l.include(entry, folder, variables); err != nil {
				return err
			}
		}
	}
	seen := map[string]bool{}
	services := yamlfile.Field(root, "services")
	for i := 1; services != nil && i < len(services.Content); i += 2 {
		for _, path := range l.paths(yamlfile.Field(yamlfile.Field(services.Content[i], "extends"), "file"), folder, variables) {
			if seen[path] {
				continue
			}
			seen[path] = true
			if err := l.file(path, filepath.Dir(path), variables); err != nil {
				return err
			}
		}
	}
	return nil
}

// include reads one entry of the field include. Its project has variables of its own, which those of the outer one override.
func (l *linker) include(entry *yaml.Node, folder string, outer types.Mapping) error {
	paths := l.paths(cmp.Or(yamlfile.Field(entry, "path"), entry), folder, outer)
	if len(paths) == 0 {
		return nil
	}
	inner := append(l.paths(yamlfile.Field(entry, "project_directory"), folder, outer), filepath.Dir(paths[0]))[0]
	envFiles := l.paths(yamlfile.Field(entry, "env_file"), folder, outer)
	if len(envFiles) == 0 {
		envFiles = []string{filepath.Join(inner, ".env")}
	}
	variables := types.Mapping{}
	for _, path := range envFiles {
		if !l.has(path) {
			continue
		}
		if err := l.readVariables(variables, path, "", outer); err != nil {
			return err
		}
	}
	maps.Copy(variables, outer)
	for _, path := range paths {
		if err := l.file(path, inner, variables); err != nil {
			return err
		}
	}
	return nil
}

func (l *linker) file(path, folder string, variables types.Mapping) error {
	if l.open[path] || !l.has(path) {
		return nil
	}
	if l.count++; l.count > mostLinked {
		return fmt.Errorf("%s: include and extends lead to more than the limit of %d files", path, mostLinked)
	}
	l.open[path] = true
	defer delete(l.open, path)
	documents, err := l.parse(path)
	for _, d := range documents {
		if err := l.follow(d.Root, folder, variables); err != nil {
			return err
		}
	}
	return err
}

// paths returns the paths in a value, which is one path or a list. It can be nil.
func (l *linker) paths(n *yaml.Node, folder string, variables types.Mapping) (paths []string) {
	if n == nil || n.Kind == yaml.MappingNode {
		return nil
	}
	for _, item := range append([]*yaml.Node{n}, n.Content...) {
		path, err := l.inserted.substitute(item.Value, variables.Resolve)
		if err == nil && path != "" {
			paths = append(paths, within(folder, path))
		}
	}
	return paths
}
