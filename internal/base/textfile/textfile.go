// Package textfile reads users' text files in the forms in which editors, shells and spreadsheets save them.
// Every reader of such files uses it, so that all accept the same forms and have the same limits.
// Package yamlfile adds YAML and JSON.
package textfile

import (
	"bytes"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"unicode/utf8"

	"github.com/orrery-sim/orrery/internal/base/inputs"
)

// MaxBytes is the size of the largest file that is read as a whole.
const MaxBytes = 16 << 20

// MaxDepth is how deeply the values or blocks of a file may be nested.
const MaxDepth = 100

// Error is a problem at a place of a file. Lines and columns begin at 1.
type Error struct {
	File         string
	Line, Column int
	Text         string
}

// Error renders "file:line:column: text".
func (e *Error) Error() string { return fmt.Sprintf("%s:%d:%d: %s", e.File, e.Line, e.Column, e.Text) }

// ErrorAfter returns an error at the place that follows the beginning of a file.
func ErrorAfter(file string, before []byte, text string) *Error {
	line := before[bytes.LastIndexByte(before, '\n')+1:]
	return &Error{file, 1 + bytes.Count(before, []byte("\n")), 1 + utf8.RuneCount(line), text}
}

// Read returns the content of a file as [Decode] does.
func Read(path string) ([]byte, error) { return ReadFrom(Machine{}, path) }

// Machine is the files of this machine. Unlike other file systems, it takes every path that the operating system takes.
// It notes each path as an input.
type Machine struct{}

// Open opens a file for reading.
func (Machine) Open(path string) (fs.File, error) {
	inputs.Note(path)
	return os.Open(path)
}

// Stat does not open the file, which would block on a pipe.
func (Machine) Stat(path string) (fs.FileInfo, error) {
	inputs.Note(path)
	return os.Stat(path)
}

// ReadFrom is [Read] for a file of a file system.
func ReadFrom(files fs.FS, path string) ([]byte, error) {
	f, err := files.Open(path)
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }()
	content, err := io.ReadAll(io.LimitReader(f, MaxBytes+1))
	if err != nil {
		return nil, err
	}
	return Decode(path, content)
}

// Decode returns the content of a file as [NewReader] does. It refuses archives and files above [MaxBytes].
func Decode(file string, content []byte) ([]byte, error) {
	if what := Foreign(content); what != "" {
		return nil, ErrorAfter(file, nil, what)
	}
	if len(content) > MaxBytes {
		return nil, ErrorAfter(file, nil, fmt.Sprintf("the file is longer than the limit of %d MiB", MaxBytes>>20))
	}
	text, err := io.ReadAll(NewReader(bytes.NewReader(content)))
	if err != nil {
		return nil, ErrorAfter(file, text, err.Error())
	}
	return text, nil
}

var foreign = []struct{ start, what string }{
	{"\x1f\x8b", "compressed, unpack it first: gunzip"},
	{"\x28\xb5\x2f\xfd", "compressed, unpack it first: unzstd"},
	{"PK\x03\x04", "a ZIP archive or a workbook: unzip it, or save it as text"},
	{utf32Mark, "UTF-32, expected UTF-8 or UTF-16"},
	{"\x00\x00\xfe\xff", "UTF-32, expected UTF-8 or UTF-16"},
	{`{\rtf`, "rich text, save it as plain text"},
}

// Foreign says why a file with this beginning cannot be read as text, or returns "".
func Foreign(start []byte) string {
	for _, f := range foreign {
		if bytes.HasPrefix(start, []byte(f.start)) {
			return "the file is " + f.what
		}
	}
	return ""
}

// Ext returns the ending of a file's name in lower case, such as ".yaml" for SHOP.YAML.
func Ext(path string) string { return strings.ToLower(filepath.Ext(path)) }

// IsYAML reports whether the name of a file ends in .yaml or .yml.
func IsYAML(path string) bool { return Ext(path) == ".yaml" || Ext(path) == ".yml" }
