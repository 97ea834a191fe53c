package wasm

// This file has the files of a container's image and of its mounts. As with overlayfs, they lie below the disk, and the first
// write to a file copies it to the disk. So a file that the program never opens causes no event, and cannot change a run.

import (
	"maps"
	"slices"
	"strings"
)

// image has the files of one node. The name of a directory ends with a slash, as on the disk.
type image struct {
	contents map[string]string
	gone     map[string]bool // removed, or copied to the disk
}

// AddToImage adds a file that reaches the disk only when the program changes it.
func (in *Installation) AddToImage(name, content string) {
	if in.image.contents == nil {
		in.image = image{contents: map[string]string{}, gone: map[string]bool{}}
	}
	name = nameOf(name)
	in.image.contents[name] = content
	for dir := parent(name); !slices.Contains(fixedDirs, dir); dir = parent(dir) {
		in.image.contents[dir+"/"] = ""
	}
}

// image returns the image of the node, which can be empty.
func (g *guest) image() image {
	if g.options.Files == nil {
		return image{}
	}
	return g.options.Files.image
}

func (im image) has(name string) bool {
	_, ok := im.contents[name]
	return ok && !im.gone[name]
}

// names returns the names that begin with a prefix, sorted.
func (im image) names(prefix string) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(im.contents)), func(name string) bool {
		return !strings.HasPrefix(name, prefix) || im.gone[name]
	})
}

// copyUp moves a file, or a directory with all its files, from the image to the disk. Other names stay as they are. The image
// keeps a file until its copy is durable, so a crash cannot damage it.
func (g *guest) copyUp(name string) {
	im := g.image()
	if im.has(name) {
		g.copyOne(name)
	} else if im.has(name + "/") {
		for _, inside := range im.names(name + "/") {
			g.copyOne(inside)
		}
	}
}

func (g *guest) copyOne(name string) {
	im, f := g.image(), g.onDisk(name)
	if content := im.contents[name]; content != "" {
		must(numberOf(f.WriteAt(g.p, []byte(content), 0)))
		must(numberOf(f.Sync(g.p)))
	}
	must(numberOf(g.p.SyncDir()))
	im.gone[name] = true
}

// copiedUp returns the copy on the disk of a file that was opened in the image. It returns other files as they are.
func (g *guest) copiedUp(f file) file {
	opened, ok := f.(*systemFile)
	if !ok {
		return f
	}
	g.copyUp(opened.name)
	if !g.p.Exists(opened.name) {
		return f
	}
	return &diskFile{f: g.onDisk(opened.name), at: opened.at}
}

// remove removes a name from the disk and from the image.
func (g *guest) remove(name string) error {
	im := g.image()
	if !im.has(name) {
		return g.p.Remove(name)
	}
	if g.p.Exists(name) { // a directory, or a copy that a crash has interrupted
		if err := g.p.Remove(name); err != nil {
			return err
		}
	}
	im.gone[name] = true
	return nil
}
