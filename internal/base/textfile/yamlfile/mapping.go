package yamlfile

import (
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/internal/base/suggest"
)

// Fail reports an error at a node. The reader goes on, so that the user gets all errors at once.
type Fail func(n *yaml.Node, format string, args ...any)

// Pairs calls read for each entry of a mapping whose keys the user chooses. A key that occurs again is an error.
func Pairs(mapping *yaml.Node, fail Fail, read func(key, value *yaml.Node)) {
	pairs(mapping, read, func(key *yaml.Node) { fail(key, "%s is given twice", key.Value) })
}

// Fields calls read for each field of a mapping. Unknown and repeated fields are errors, and so is a node of another kind.
// Errors call the mapping by a name such as "a selector".
func Fields(n *yaml.Node, name string, known []string, fail Fail, read func(key, value *yaml.Node)) {
	if n.Kind != yaml.MappingNode {
		fail(n, "%s is %s, expected a mapping of %s", name, Describe(n), strings.Join(known, ", "))
		return
	}
	readKnown := func(key, value *yaml.Node) {
		if !slices.Contains(known, key.Value) {
			fail(key, "unknown field of %s %q%s", name, key.Value, suggest.HintOrAll(key.Value, known))
			return
		}
		read(key, value)
	}
	pairs(n, readKnown, func(key *yaml.Node) { fail(key, "field %q is given twice", key.Value) })
}

func pairs(mapping *yaml.Node, read func(key, value *yaml.Node), repeated func(key *yaml.Node)) {
	seen := map[string]bool{}
	for i := 0; i+1 < len(mapping.Content); i += 2 {
		key := mapping.Content[i]
		if seen[key.Value] {
			repeated(key)
			continue
		}
		seen[key.Value] = true
		read(key, mapping.Content[i+1])
	}
}

// Describe returns what an error calls a node: a mapping, a list, or its text in quotes.
func Describe(n *yaml.Node) string {
	switch n.Kind {
	case yaml.MappingNode:
		return "a mapping"
	case yaml.SequenceNode:
		return "a list"
	}
	return fmt.Sprintf("%q", n.Value)
}
