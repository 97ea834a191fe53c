package wasm

import (
	"bytes"
	"errors"
	"fmt"
	"go/scanner"
	"go/token"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strconv"

	"github.com/orrery-sim/orrery/nodes/program/internal/toolchain"
)

// The go command reads a file twice: for the key in its own cache, and to compile it. An edit between the two would leave the wrong
// code in that cache for good. So it gets copies, made from the same bytes as the digest of the inputs.

// freeze reads the inputs of the packages, and returns the texts to compile by their paths.
func (b *linuxBuild) freeze() (texts map[string][]byte, err error) {
	if b.result.Inputs, err = b.inputsOf(b.all); err != nil {
		return nil, err
	}
	b.before = b.result.Inputs.read()
	b.result.InputsDigest, texts = b.before.digest, b.before.texts
	if b.edit == nil {
		return texts, nil
	}
	var files []toolchain.File
	for _, p := range b.all {
		if p.Standard || !p.Module.own() {
			continue
		}
		for _, name := range p.GoFiles {
			files = append(files, toolchain.File{ImportPath: p.ImportPath, Path: filepath.Join(p.Dir, name)})
		}
	}
	b.result.Edited = files
	b.result.EditedDigest, err = applyEdit(b.selected, b.edit, files, texts)
	return texts, err
}

// isUndisturbed reports whether no input has changed since it was read, not even for a moment. The packages were listed before
// that, so they are listed again.
func (b *linuxBuild) isUndisturbed() bool {
	if b.before.digest == "" {
		return true // the build has failed earlier
	}
	all, err := b.packages()
	if err != nil || !reflect.DeepEqual(all, b.all) {
		return false
	}
	in, err := b.inputsOf(all)
	if err != nil {
		return false
	}
	after := in.read()
	return after.digest == b.before.digest && slices.Equal(after.times, b.before.times)
}

// showFrozen replaces the files of a package by their copies.
func (b *linuxBuild) showFrozen(p *listed, frozen map[string][]byte) (err error) {
	for _, name := range p.GoFiles {
		path := filepath.Join(p.Dir, name)
		if text, ok := frozen[path]; ok {
			err = errors.Join(err, b.putGo(path, path, text))
		}
	}
	for _, name := range p.EmbedFiles {
		if path := filepath.Join(p.Dir, name); b.replace[path] == "" {
			err = errors.Join(err, b.putEmbedded(path, path, frozen))
		}
	}
	return err
}

func (b *linuxBuild) putEmbedded(path, origin string, frozen map[string][]byte) error {
	if text, ok := frozen[origin]; ok {
		return b.put(path, origin, text)
	}
	b.replace[path] = origin
	return nil
}

func (b *linuxBuild) putGo(path, origin string, text []byte) error {
	if b.tool.IsAtLeast("go1.27") {
		text = withAbsoluteLines(text, filepath.Dir(path))
	}
	return b.put(path, origin, text)
}

// put gives a path of the overlay a content, which is made from the file origin.
func (b *linuxBuild) put(path, origin string, text []byte) error {
	b.replace[path] = filepath.Join(b.scratch, fmt.Sprintf("copy%d%s", len(b.origins), filepath.Ext(path)))
	b.origins = append(b.origins, origin)
	return os.WriteFile(b.replace[path], text, 0o644)
}

// withOrigins returns the output of go build with the names of the user's files in place of their copies. It shortens them as
// the go command does.
func (b *linuxBuild) withOrigins(output string) string {
	end := filepath.Join(filepath.Base(filepath.Dir(b.scratch)), filepath.Base(b.scratch)) // the output can have a relative path
	folders := regexp.QuoteMeta(b.scratch) + `|\S*` + regexp.QuoteMeta(end)
	copied := regexp.MustCompile(`(?:` + folders + `)[\\/]copy(\d+)\.\w+`)
	return copied.ReplaceAllStringFunc(output, func(name string) string {
		i, err := strconv.Atoi(copied.FindStringSubmatch(name)[1])
		if err != nil || i >= len(b.origins) {
			return name
		}
		near, err := filepath.Rel(b.dir, b.origins[i])
		switch {
		case err != nil || len(near) >= len(b.origins[i]):
			return b.origins[i]
		case filepath.Dir(near) == ".":
			return "." + string(filepath.Separator) + near
		}
		return near
	})
}

// lineDirective matches a comment such as //line parser.y:10. The groups are its start, and the file.
var lineDirective = regexp.MustCompile(`^(/[/*]line )(.*?)(?::\d+){1,2}(?:\*/|\r)?$`)

// withAbsoluteLines puts a folder before the relative names in line directives. Since Go 1.27, the compiler would put the folder
// of the copy there. The program would contain that name, and be another one after each build.
func withAbsoluteLines(text []byte, dir string) []byte {
	if !bytes.Contains(text, []byte("//line ")) && !bytes.Contains(text, []byte("/*line ")) {
		return text
	}
	var s scanner.Scanner
	file := token.NewFileSet().AddFile("", -1, len(text))
	s.Init(file, text, nil, scanner.ScanComments)
	var out []byte
	copied := 0
	for {
		at, kind, comment := s.Scan()
		if kind == token.EOF {
			return append(out, text[copied:]...)
		}
		m := lineDirective.FindStringSubmatch(comment)
		if kind != token.COMMENT || m == nil || m[2] == "" || filepath.IsAbs(m[2]) {
			continue
		}
		name := file.Offset(at) + len(m[1])
		out = append(append(out, text[copied:name]...), dir...)
		out, copied = append(out, filepath.Separator), name
	}
}
