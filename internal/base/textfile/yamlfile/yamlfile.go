// Package yamlfile reads users' YAML and JSON files. Readers get plain trees with the places of all values, and need
// not know about encodings, aliases or merge keys.
package yamlfile

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"
	"unicode"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/internal/base/textfile"
)

// Documents returns the root of each document of a file that is not empty. The error is a [*textfile.Error].
func Documents(file string, content []byte) ([]*yaml.Node, error) {
	text, err := textfile.Decode(file, content)
	if err != nil {
		return nil, err
	}
	text = FromJSON(text)
	if err := checkCharacters(file, text); err != nil {
		return nil, err
	}
	var roots []*yaml.Node
	e := &expander{file: file, open: map[*yaml.Node]bool{}}
	for decoder := yaml.NewDecoder(bytes.NewReader(text)); ; {
		var document yaml.Node
		if err := decoder.Decode(&document); errors.Is(err, io.EOF) {
			return roots, nil
		} else if err != nil {
			return nil, syntaxError(file, text, err)
		}
		if len(document.Content) == 0 || document.Content[0].Tag == "!!null" {
			continue
		}
		root, err := e.expand(document.Content[0], 1)
		if err != nil {
			return nil, err
		}
		roots = append(roots, root)
	}
}

// Objects is like [Documents], but replaces a list of Kubernetes, as kubectl get writes it, by its items.
func Objects(file string, content []byte) ([]*yaml.Node, error) {
	roots, err := Documents(file, content)
	return unlist(roots), err
}

func unlist(objects []*yaml.Node) (all []*yaml.Node) {
	for _, n := range objects {
		kind, items := Field(n, "kind"), Field(n, "items")
		if kind == nil || items == nil || !strings.HasSuffix(kind.Value, "List") || items.Kind != yaml.SequenceNode {
			all = append(all, n)
			continue
		}
		// The API server says the kind only once, as in DeploymentList.
		if of, version := strings.TrimSuffix(kind.Value, "List"), Field(n, "apiVersion"); of != "" && version != nil {
			for _, item := range items.Content {
				setDefault(item, "kind", of)
				setDefault(item, "apiVersion", version.Value)
			}
		}
		all = append(all, unlist(items.Content)...)
	}
	return all
}

func setDefault(n *yaml.Node, key, value string) {
	if n.Kind != yaml.MappingNode || Field(n, key) != nil {
		return
	}
	for _, text := range []string{key, value} {
		n.Content = append(n.Content, &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Value: text, Line: n.Line, Column: n.Column})
	}
}

// Field returns the value of a key. It returns nil if there is none, or if n is no mapping.
func Field(n *yaml.Node, key string) *yaml.Node {
	for i := 0; n != nil && n.Kind == yaml.MappingNode && i+1 < len(n.Content); i += 2 {
		if n.Content[i].Value == key {
			return n.Content[i+1]
		}
	}
	return nil
}

// checkCharacters finds the characters that the parser refuses without a place.
func checkCharacters(file string, text []byte) error {
	for at := 0; at < len(text); {
		r, size := utf8.DecodeRune(text[at:])
		switch {
		case r == utf8.RuneError && size == 1:
			return textfile.ErrorAfter(file, text[:at], fmt.Sprintf("byte %#x is not UTF-8: save the file in that encoding", text[at]))
		case unicode.IsControl(r) && !strings.ContainsRune("\t\n\u0085", r):
			return textfile.ErrorAfter(file, text[:at], fmt.Sprintf("control character %U, expected text in UTF-8", r))
		}
		at += size
	}
	return nil
}

// syntaxError places an error of the parser, such as "yaml: line 3: ...". For a tab, the parser can name an earlier
// line, and may not name the tab.
func syntaxError(file string, text []byte, err error) error {
	e := &textfile.Error{File: file, Line: 1, Column: 1, Text: strings.TrimPrefix(err.Error(), "yaml: ")}
	if n, _ := fmt.Sscanf(e.Text, "line %d:", &e.Line); n == 1 {
		_, e.Text, _ = strings.Cut(e.Text, ": ")
	}
	if rest, ok := strings.CutPrefix(e.Text, "unknown anchor '"); ok {
		name, _, _ := strings.Cut(rest, "'")
		before, _, _ := bytes.Cut(text, []byte("*"+name))
		return textfile.ErrorAfter(file, before, fmt.Sprintf("the alias *%s has no anchor &%s above it", name, name))
	}
	if strings.Contains(e.Text, "exceeded max depth") {
		e.Text = tooDeep
	}
	namesTab := strings.Contains(e.Text, "tab character")
	number := 0
	for line := range strings.Lines(string(text)) {
		number++
		rest := strings.TrimLeft(line, " -")
		if number <= e.Line && (strings.HasPrefix(line, "```") || strings.HasPrefix(line, "//")) {
			e.Line, e.Text = number, "a fence of Markdown or a comment with //, which YAML and JSON do not have"
			break
		}
		suspect := namesTab && number >= e.Line || number == e.Line && strings.Contains(e.Text, "cannot start any token")
		if suspect && strings.HasPrefix(rest, "\t") {
			e.Line, e.Column, e.Text = number, len(line)-len(rest)+1, "a tab in the indentation, expected spaces"
			break
		}
	}
	return e
}
