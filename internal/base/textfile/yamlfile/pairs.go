package yamlfile

import "go.yaml.in/yaml/v3"

// Pairs calls read for each entry of a mapping. For a key that occurs again, it calls repeated instead.
func Pairs(mapping *yaml.Node, read func(key, value *yaml.Node), repeated func(key *yaml.Node)) {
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
