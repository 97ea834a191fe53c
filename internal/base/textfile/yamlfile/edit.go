package yamlfile

import (
	"slices"

	"go.yaml.in/yaml/v3"
)

// Key returns the node of a key, which has its line. It returns nil if there is none, or if n is no mapping.
func Key(n *yaml.Node, key string) *yaml.Node {
	for i := 0; n != nil && n.Kind == yaml.MappingNode && i+1 < len(n.Content); i += 2 {
		if n.Content[i].Value == key {
			return n.Content[i]
		}
	}
	return nil
}

// With returns a copy of a mapping in which a key has a value. A nil value removes the key. A node that is no mapping is
// returned unchanged.
func With(n *yaml.Node, key string, value *yaml.Node) *yaml.Node {
	if n.Kind != yaml.MappingNode {
		return n
	}
	changed := *n
	changed.Content = slices.Clone(n.Content)
	switch i := slices.Index(n.Content, Key(n, key)); {
	case i >= 0 && value == nil:
		changed.Content = slices.Delete(changed.Content, i, i+2)
	case i >= 0:
		changed.Content[i+1] = value
	case value != nil:
		changed.Content = append(changed.Content, &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Value: key, Line: value.Line}, value)
	}
	return &changed
}
