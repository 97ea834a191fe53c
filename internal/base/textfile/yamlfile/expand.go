package yamlfile

import (
	"fmt"
	"strings"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/internal/base/textfile"
)

// maxCopies is the number of values that the aliases of a file may add. Nine short lines could add a billion.
const maxCopies = 250_000

var tooDeep = fmt.Sprintf("nested deeper than the limit of %d levels", textfile.MaxDepth)

// expander replaces aliases by copies, and merge keys by their fields.
type expander struct {
	file          string
	open          map[*yaml.Node]bool // the anchors that are being copied
	copies, bytes int                 // that aliases have added
}

func (e *expander) fail(n *yaml.Node, format string, args ...any) error {
	return &textfile.Error{File: e.file, Line: n.Line, Column: n.Column, Text: fmt.Sprintf(format, args...)}
}

// expand returns a tree in which no node appears twice, so that readers may change it.
func (e *expander) expand(n *yaml.Node, depth int) (*yaml.Node, error) {
	if depth > textfile.MaxDepth {
		return nil, e.fail(n, "%s", tooDeep)
	}
	if n.Kind == yaml.AliasNode {
		return e.alias(n, depth)
	}
	if len(e.open) > 0 {
		e.copies++
		e.bytes += len(n.Value)
		copied := *n
		copied.Content = append([]*yaml.Node(nil), n.Content...)
		n = &copied
	}
	n.Anchor = ""
	for i, child := range n.Content {
		var err error
		if n.Content[i], err = e.expand(child, depth+1); err != nil {
			return nil, err
		}
	}
	if n.Kind != yaml.MappingNode {
		return n, nil
	}
	if err := e.checkKeys(n); err != nil {
		return nil, err
	}
	return n, e.merge(n)
}

func (e *expander) alias(n *yaml.Node, depth int) (*yaml.Node, error) {
	if e.open[n.Alias] {
		return nil, e.fail(n, "the alias *%s is part of its own anchor", n.Value)
	}
	e.open[n.Alias] = true
	defer delete(e.open, n.Alias)
	copied, err := e.expand(n.Alias, depth)
	if err != nil {
		return nil, err
	}
	if e.copies > maxCopies || e.bytes > textfile.MaxBytes {
		return nil, e.fail(n, "aliases add more than the limit of %d values or %d MiB", maxCopies, textfile.MaxBytes>>20)
	}
	copied.Line, copied.Column = n.Line, n.Column
	return copied, nil
}

// checkKeys refuses a key with an invisible character at one end. An indentation of no-break spaces is valid YAML with
// another meaning, so a reader that skips unknown keys would lose the line.
func (e *expander) checkKeys(n *yaml.Node) error {
	for i := 0; i < len(n.Content); i += 2 {
		key := n.Content[i]
		first, _ := utf8.DecodeRuneInString(strings.TrimPrefix(key.Value, "-"))
		last, _ := utf8.DecodeLastRuneInString(key.Value)
		_, afterColon, _ := strings.Cut(key.Value, ":") // in {a: 1}, it joins the value to the key
		if name := textfile.FirstInvisible(string(first) + string(last) + afterColon); name != "" && key.Style == 0 {
			return e.fail(key, "the key %q has %s", key.Value, name)
		}
	}
	return nil
}

// merge replaces the key << of a mapping. Its own fields win, then those of the earlier sources
// (https://yaml.org/type/merge.html).
func (e *expander) merge(n *yaml.Node) error {
	if Field(n, "<<") == nil {
		return nil
	}
	has := map[string]bool{}
	for i := 0; i < len(n.Content); i += 2 {
		has[n.Content[i].Value] = true
	}
	var merged []*yaml.Node
	for i := 0; i < len(n.Content); i += 2 {
		key, value := n.Content[i], n.Content[i+1]
		if key.Tag != "!!merge" {
			merged = append(merged, key, value)
			continue
		}
		sources := []*yaml.Node{value}
		if value.Kind == yaml.SequenceNode {
			sources = value.Content
		}
		for _, source := range sources {
			if source.Kind != yaml.MappingNode {
				return e.fail(source, "<< needs a mapping or a list of mappings, such as <<: *defaults")
			}
			for j := 0; j < len(source.Content); j += 2 {
				if name := source.Content[j].Value; !has[name] {
					has[name] = true
					merged = append(merged, source.Content[j:j+2]...)
				}
			}
		}
	}
	n.Content = merged
	return nil
}
