package deploy

import (
	"encoding/base64"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"
	"unicode"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/internal/base/inputs"
)

// mostCopied is the size of all files of a scenario. A saved run contains them, and must not exceed textfile.MaxBytes.
const mostCopied = 2 << 20

// files reads the field files. It replaces the paths in the node by the contents. So a saved run needs no other file
// wherever it lies, and the digest of the scenario covers the contents.
func (r *Reader) files(n *yaml.Node) []File {
	var all []File
	r.entries(n, "files", "{/etc/server.conf: ./server.conf}", func(key, value *yaml.Node) {
		found, err := r.contents(path.Join("/", key.Value), value)
		if err != nil {
			r.Fail(value, "files: %v", err)
			return
		}
		for _, f := range found {
			if err := conflict(all, f); err != nil {
				r.Fail(key, "files: %v", err)
			}
			if all = append(all, f); !f.Verbatim {
				r.templates = append(r.templates, template{value, f.Content, false})
			}
		}
	})
	if len(all) > 0 {
		n.Style, n.Content = 0, nil
	}
	for _, f := range all {
		n.Content = append(n.Content, &yaml.Node{Kind: yaml.ScalarNode, Value: f.Path}, f.node())
	}
	return all
}

// conflict says why a disk cannot have a file besides others.
func conflict(others []File, f File) error {
	switch f.Path {
	case "/", "/tmp":
		return fmt.Errorf("%s is a folder, expected the path of a file", f.Path)
	case "/etc/hosts", "/etc/hostname", "/etc/nsswitch.conf":
		return fmt.Errorf("the simulation writes %s\nhint: the field hosts adds names", f.Path)
	}
	for _, other := range others {
		if strings.HasPrefix(f.Path+"/", other.Path+"/") || strings.HasPrefix(other.Path, f.Path+"/") {
			return fmt.Errorf("%s is in the way of %s", other.Path, f.Path)
		}
	}
	return nil
}

// node returns the value that stands for the file in a saved run.
func (f File) node() *yaml.Node {
	key, value := "text", &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Value: f.Content}
	first, _ := utf8.DecodeRuneInString(f.Content)
	switch unusual := func(r rune) bool { return r != '\n' && !unicode.IsPrint(r) }; {
	case f.Verbatim:
		key, value.Value = "base64", base64.StdEncoding.EncodeToString([]byte(f.Content))
	case unicode.IsSpace(first) || strings.ContainsFunc(f.Content, unusual): // a block would not keep these
		value.Style = yaml.DoubleQuotedStyle
	}
	return &yaml.Node{Kind: yaml.MappingNode, Content: []*yaml.Node{{Kind: yaml.ScalarNode, Value: key}, value}}
}

// contents returns the files that one entry puts at a path.
func (r *Reader) contents(to string, n *yaml.Node) ([]File, error) {
	isEntry := func(key string) bool {
		return n.Kind == yaml.MappingNode && len(n.Content) == 2 && n.Content[0].Value == key && n.Content[1].Kind == yaml.ScalarNode
	}
	switch {
	case isEntry("text"):
		return []File{{Path: to, Content: n.Content[1].Value}}, nil
	case isEntry("base64"):
		content, err := base64.StdEncoding.DecodeString(n.Content[1].Value)
		return []File{{Path: to, Content: string(content), Verbatim: true}}, err
	case n.Kind != yaml.ScalarNode || n.Value == "":
		return nil, errors.New("expected a path such as ./server.conf, a text of several lines, {text: ...} or {base64: ...}")
	case strings.Contains(n.Value, "\n"):
		return []File{{Path: to, Content: n.Value}}, nil
	}
	return r.copy(n.Value, to)
}

// copy reads a file or a folder, whose path is relative to the scenario file. Links cannot lead out of the allowed folder.
func (r *Reader) copy(from, to string) (files []File, err error) {
	folder, err := filepath.Abs(filepath.Dir(r.File))
	if err != nil {
		return nil, err
	}
	allowed := moduleOf(folder)
	within, err := filepath.Rel(allowed, filepath.Join(folder, from))
	if err != nil || filepath.IsAbs(from) || !filepath.IsLocal(within) {
		return nil, fmt.Errorf("%s is not a relative path into the folder or the Go module of this file\nhint: copy it there", from)
	}
	root, err := os.OpenRoot(allowed)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, root.Close()) }()
	top := filepath.ToSlash(within)
	err = fs.WalkDir(root.FS(), top, func(name string, entry fs.DirEntry, err error) error {
		inputs.Note(filepath.Join(allowed, name))
		if err != nil || entry.IsDir() {
			return err
		}
		content, err := r.read(root.FS(), name)
		if name == top {
			files = append(files, File{Path: to, Content: content, Verbatim: !utf8.ValidString(content) || strings.Contains(content, "\x00")})
		} else {
			files = append(files, File{Path: path.Join(to, strings.TrimPrefix(name, top+"/")), Content: content, Verbatim: true})
		}
		return err
	})
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, fmt.Errorf("there is no file %s beside this file\nhint: write a text of one line as {text: ...}", from)
	case err != nil:
		return nil, fmt.Errorf("cannot copy %s: %w", from, err)
	case len(files) == 0:
		return nil, fmt.Errorf("the folder %s has no files", from)
	}
	return files, nil
}

// read returns the exact bytes of a file, because the server must get what it would get on Linux.
func (r *Reader) read(root fs.FS, name string) (string, error) {
	info, err := fs.Stat(root, name)
	if err != nil {
		return "", err
	}
	if !info.Mode().IsRegular() {
		return "", fmt.Errorf("%s is not a regular file", name)
	}
	if r.copied += int(min(info.Size(), mostCopied+1)); r.copied > mostCopied {
		return "", fmt.Errorf("the files of a scenario may have %s in all\nhint: let the client create large data", sizeText(mostCopied))
	}
	content, err := fs.ReadFile(root, name)
	return string(content), err
}

// moduleOf returns the root of the Go module that a folder is in, or else the folder.
func moduleOf(folder string) string {
	for dir := folder; ; dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return dir
		}
		if dir == filepath.Dir(dir) {
			return folder
		}
	}
}
