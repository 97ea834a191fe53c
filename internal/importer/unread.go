package importer

import (
	"reflect"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// noEffect is the type of a field that cannot change who calls whom, how long calls take, or how they fail, such as
// imagePullPolicy. Such a field counts as read.
type noEffect struct{}

// UnmarshalYAML accepts any value.
func (*noEffect) UnmarshalYAML(*yaml.Node) error { return nil }

// decode decodes a node, and reports each key for which the value has no field. So a reader marks a field as used by
// declaring it. The reports begin with owner, as in "Deployment spec.paused". A field that is a yaml.Node or that decodes
// itself counts as read, with all that is below it.
func (d *draft) decode(n *yaml.Node, value any, owner string) error {
	if err := n.Decode(value); err != nil {
		return err
	}
	for _, key := range unread(n, reflect.TypeOf(value), "") {
		d.omit(key.line, strings.TrimSpace(owner+" "+key.path))
	}
	return nil
}

// unreadKey is a key that no field takes. Its path has no indexes of lists and no keys of maps, which could be secret.
type unreadKey struct {
	path string
	line int
}

func unread(n *yaml.Node, t reflect.Type, path string) (keys []unreadKey) {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if t == reflect.TypeFor[yaml.Node]() || reflect.PointerTo(t).Implements(reflect.TypeFor[yaml.Unmarshaler]()) {
		return nil
	}
	switch {
	case t.Kind() == reflect.Slice && n.Kind == yaml.SequenceNode:
		for _, item := range n.Content {
			keys = append(keys, unread(item, t.Elem(), path)...)
		}
	case t.Kind() == reflect.Map && n.Kind == yaml.MappingNode:
		for i := 1; i < len(n.Content); i += 2 {
			keys = append(keys, unread(n.Content[i], t.Elem(), path)...)
		}
	case t.Kind() == reflect.Struct && n.Kind == yaml.MappingNode:
		for i := 0; i+1 < len(n.Content); i += 2 {
			key, value := n.Content[i], n.Content[i+1]
			below := strings.TrimPrefix(path+"."+key.Value, ".")
			if field := fieldFor(t, key.Value); field != nil {
				keys = append(keys, unread(value, field, below)...)
			} else if !saysNothing(value) {
				keys = append(keys, unreadKey{below, key.Line})
			}
		}
	}
	return keys
}

// fieldFor returns the type of the field into which the YAML library decodes a key, or nil.
func fieldFor(t reflect.Type, key string) reflect.Type {
	for i := range t.NumField() {
		field := t.Field(i)
		tag := strings.Split(field.Tag.Get("yaml"), ",")
		switch {
		case slices.Contains(tag[1:], "inline") && field.Type.Kind() == reflect.Map:
			continue // it keeps the keys, but that does not show that they are used
		case slices.Contains(tag[1:], "inline"):
			if found := fieldFor(field.Type, key); found != nil {
				return found
			}
		case !field.IsExported():
		case tag[0] == key || tag[0] == "" && strings.ToLower(field.Name) == key:
			return field.Type
		}
	}
	return nil
}

// saysNothing reports whether a value is null or an empty list. An empty mapping can switch something on, as in Envoy.
func saysNothing(n *yaml.Node) bool {
	return n.Tag == "!!null" || n.Kind == yaml.SequenceNode && len(n.Content) == 0
}
