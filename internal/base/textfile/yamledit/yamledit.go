// Package yamledit changes one value of a YAML file, and leaves the rest of the text as its author wrote it.
//
// Each edit is made twice: in the text, and in the parsed tree. If the edited text does not parse to the edited tree,
// the tree is written anew. That keeps the comments, but not the layout.
package yamledit

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/internal/base/textfile/yamlfile"
)

// Set gives a value to the scalar at a path of keys and list indexes. It adds the keys that are missing.
func Set(text string, path []string, value string) (string, error) {
	d, err := parse(text)
	if err != nil {
		return "", err
	}
	n, rest, err := descend(d.root, path)
	switch {
	case err != nil:
		return "", err
	case len(rest) > 0:
		return d.insert(n, rest, scalar(value))
	case n.Kind != yaml.ScalarNode && n.Kind != yaml.AliasNode:
		return "", fmt.Errorf("line %d: %s is not a single value", n.Line, strings.Join(path, "."))
	case n.Anchor != "":
		return "", fmt.Errorf("line %d: other places refer to %s, so change it in the text", n.Line, strings.Join(path, "."))
	}
	from := d.offset(n)
	to := min(from+len(written(n)), len(text))
	n.Kind, n.Tag, n.Style, n.Value, n.Alias = yaml.ScalarNode, "", 0, value, nil
	return d.checked(text[:from] + inline(scalar(value)) + text[to:])
}

// Append adds a text to the list in a field of the file. It adds the field if that is missing.
func Append(text, field, item string) (string, error) {
	d, err := parse(text)
	if err != nil {
		return "", err
	}
	added := scalar(item)
	list, rest, err := descend(d.root, []string{field})
	switch {
	case err != nil:
		return "", err
	case len(rest) > 0:
		return d.insert(d.root, rest, &yaml.Node{Kind: yaml.SequenceNode, Content: []*yaml.Node{added}})
	case list.Tag == "!!null":
		*list = yaml.Node{Kind: yaml.SequenceNode, Content: []*yaml.Node{added}}
		return d.anew()
	case list.Kind != yaml.SequenceNode:
		return "", fmt.Errorf("line %d: %s is not a list", list.Line, field)
	}
	end, separator := d.end(list), ", "
	if len(list.Content) == 0 {
		separator = ""
	}
	list.Content = append(list.Content, added)
	if list.Style&yaml.FlowStyle == 0 {
		return d.checked(text[:end] + "\n" + indent(list) + "- " + inline(added) + text[end:])
	}
	end = max(strings.LastIndex(text[:end], "]"), 0)
	return d.checked(text[:end] + separator + inline(added) + text[end:])
}

// Has reports whether a file has a value at a path.
func Has(text string, path ...string) bool {
	d, err := parse(text)
	if err != nil {
		return false
	}
	_, rest, err := descend(d.root, path)
	return err == nil && len(rest) == 0
}

type document struct {
	text  string
	lines []string // with their line breaks
	root  *yaml.Node
}

func parse(text string) (*document, error) {
	documents, err := yamlfile.Documents("the file", []byte(text))
	if err != nil {
		return nil, err
	}
	if len(documents) != 1 || documents[0].Kind != yaml.MappingNode {
		return nil, errors.New("the file is not one mapping of fields")
	}
	var tree yaml.Node // with its aliases, which Documents resolves
	if err := yaml.Unmarshal([]byte(text), &tree); err != nil {
		return nil, err
	}
	if len(tree.Content) != 1 || tree.Content[0].Kind != yaml.MappingNode {
		return nil, errors.New("the file begins with an empty document")
	}
	root := tree.Content[0]
	root.HeadComment, root.FootComment = tree.HeadComment+root.HeadComment, root.FootComment+tree.FootComment
	return &document{text: text, lines: strings.SplitAfter(text, "\n"), root: root}, nil
}

// descend follows a path as far as it exists. If keys are left, the node is a mapping.
func descend(n *yaml.Node, path []string) (*yaml.Node, []string, error) {
	for i, key := range path {
		next := -1
		switch n.Kind {
		case yaml.MappingNode:
			for k := 0; k+1 < len(n.Content); k += 2 {
				if n.Content[k].Value == key {
					next = k + 1
				}
			}
		case yaml.SequenceNode:
			if index, err := strconv.Atoi(key); err == nil && index >= 0 && index < len(n.Content) {
				next = index
			}
		}
		if n.Anchor != "" || n.Kind == yaml.AliasNode {
			return nil, nil, fmt.Errorf("line %d: several places share %s, so change it in the text", n.Line, strings.Join(path[:i], "."))
		}
		if next < 0 && n.Kind == yaml.MappingNode {
			return n, path[i:], nil
		} else if next < 0 {
			return nil, nil, fmt.Errorf("line %d: %s has no %s", n.Line, strings.Join(path[:i], "."), key)
		}
		n = n.Content[next]
	}
	return n, nil, nil
}

// insert adds keys to a mapping. A new field of the file comes second, after its name, and other keys come first.
func (d *document) insert(m *yaml.Node, keys []string, value *yaml.Node) (string, error) {
	for _, key := range slices.Backward(keys[1:]) {
		value = &yaml.Node{Kind: yaml.MappingNode, Style: yaml.FlowStyle, Content: []*yaml.Node{scalar(key), value}}
	}
	key, empty := scalar(keys[0]), len(m.Content) == 0
	entry, position := inline(key)+": "+inline(value), 0
	if m.Style&yaml.FlowStyle != 0 {
		m.Content = slices.Insert(m.Content, 0, key, value)
		at := min(d.offset(m)+1, len(d.text))
		if !empty {
			entry += ", "
		}
		return d.checked(d.text[:at] + entry + d.text[at:])
	}
	at, entry := d.offset(m.Content[0]), entry+"\n"+indent(m)
	if m == d.root {
		at, position, entry = d.end(m.Content[1]), 2, "\n"+indent(m)+strings.TrimRight(entry, "\n ")
	}
	m.Content = slices.Insert(m.Content, position, key, value)
	return d.checked(d.text[:at] + entry + d.text[at:])
}

// offset returns where a node begins in the text. Columns count letters, not bytes.
func (d *document) offset(n *yaml.Node) int {
	line := min(max(n.Line, 1), len(d.lines)) - 1
	letters := []rune(d.lines[line])
	before := string(letters[:min(max(n.Column, 1)-1, len(letters))])
	return min(len(strings.Join(d.lines[:line], ""))+len(before), len(d.text))
}

// end returns where the last line of the value of a field of the file ends.
func (d *document) end(value *yaml.Node) int {
	last := len(d.lines)
	if next := slices.Index(d.root.Content, value) + 1; next < len(d.root.Content) {
		last = min(last, d.root.Content[next].Line-1)
	}
	for ; last > value.Line; last-- {
		if line := strings.TrimSpace(d.lines[last-1]); line != "" && line[0] != '#' {
			break
		}
	}
	return len(strings.TrimRight(strings.Join(d.lines[:last], ""), "\r\n"))
}

// checked returns an edited text if it means the same as the edited tree.
func (d *document) checked(text string) (string, error) {
	if d.means(text) {
		return text, nil
	}
	return d.anew()
}

// means reports whether a text has the same values as the tree.
func (d *document) means(text string) bool {
	var got, want any
	return yaml.Unmarshal([]byte(text), &got) == nil && d.root.Decode(&want) == nil && reflect.DeepEqual(got, want)
}

func (d *document) anew() (string, error) {
	var b strings.Builder
	e := yaml.NewEncoder(&b)
	e.SetIndent(2)
	err := errors.Join(e.Encode(d.root), e.Close())
	return b.String(), err
}

func scalar(text string) *yaml.Node { return &yaml.Node{Kind: yaml.ScalarNode, Value: text} }

func indent(n *yaml.Node) string { return strings.Repeat(" ", max(n.Column, 1)-1) }

// written returns how a scalar of one line probably stands in the text.
func written(n *yaml.Node) string {
	if n.Style&(yaml.DoubleQuotedStyle|yaml.SingleQuotedStyle) != 0 {
		return `"` + n.Value + `"`
	}
	return n.Value
}

// inline returns a value as it can stand anywhere, also between brackets.
func inline(n *yaml.Node) string {
	text, err := yaml.Marshal(&yaml.Node{Kind: yaml.SequenceNode, Style: yaml.FlowStyle, Content: []*yaml.Node{n}})
	if err != nil {
		return "" // the check of the text then fails
	}
	return strings.TrimSuffix(strings.TrimPrefix(string(text), "["), "]\n")
}
