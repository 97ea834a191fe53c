package wasm

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/orrery-sim/orrery/internal/base/local"
	"github.com/orrery-sim/orrery/internal/result/identity"
)

// Edit returns the text with which a file of the user is compiled.
type Edit func(importPath, file string) ([]byte, error)

// BuildEdited is [Build] for the package in a folder, with changes to the files of the user's modules.
func BuildEdited(folder string, tags []string, edit Edit) (*Program, error) {
	wasm, err := compileEdited(folder, tags, edit)
	if err != nil {
		return nil, fmt.Errorf("cannot build %s: %w", folder, err)
	}
	prepared, err := prepare(wasm, ownBuild)
	if err != nil {
		return nil, err
	}
	prog := programOf(identity.AddProgram(wasm), prepared, true)
	return prog, prog.Translate()
}

func compileEdited(folder string, tags []string, edit Edit) ([]byte, error) {
	b, _, err := newBuild(folder, folder, tags)
	if err != nil {
		return nil, err
	}
	if _, err := b.compile(folder); err != nil { // it chooses the files of each package
		return nil, err
	}
	defer local.Meanwhile(os.Stderr, "building "+folder)()
	overlay, err := b.editedOverlay(edit)
	if err != nil {
		return nil, err
	}
	to := filepath.Join(b.cache, fmt.Sprintf("edited-%016x.wasm", hash(b.dir+b.tagsFlag())))
	args := []string{"build", "-overlay", overlay, b.tagsFlag(), "-buildvcs=false", "-ldflags=-s -w", "-o", to, b.target}
	if _, err := run(b.dir, b.env, b.command, args...); err != nil {
		return nil, err
	}
	return os.ReadFile(to)
}

// editedOverlay returns the name of a file with the overlay of the last build, and the changed files of the user.
func (b *linuxBuild) editedOverlay(edit Edit) (string, error) {
	all, err := b.packages()
	if err != nil {
		return "", err
	}
	for _, p := range all {
		if p.Standard || !p.Module.own() {
			continue
		}
		for _, name := range p.GoFiles {
			text, err := edit(p.ImportPath, filepath.Join(p.Dir, name))
			if err != nil {
				return "", err
			}
			if b.changed[p.ImportPath] {
				name, text = neutralName(name), withoutConstraints(text)
			}
			if err := b.put(filepath.Join(p.Dir, name), text); err != nil {
				return "", err
			}
		}
	}
	list, err := json.Marshal(map[string]any{"Replace": b.replace})
	name := filepath.Join(b.cache, "overlay", fmt.Sprintf("%016x.json", hash(string(list))))
	return name, errors.Join(err, write(name, list))
}
