package importer

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/internal/base/textfile/yamlfile"
)

// patch is a strategic merge patch or a JSON patch of a kustomization, in a file or in the entry itself.
type patch struct {
	Path, Patch yaml.Node
	Target      *target
	Options     noEffect
}

// target selects the objects that a patch changes. Its kind and name are regular expressions.
type target struct {
	Group, Version        noEffect
	Kind, Name, Namespace string
	Labels                string `yaml:"labelSelector"`
	Annotations           string `yaml:"annotationSelector"`
}

func (o *overlay) applyAll(patches []patch) error {
	for _, p := range patches {
		line := cmp.Or(p.Path.Line, p.Patch.Line)
		documents, err := yamlfile.Objects(o.path, []byte(p.Patch.Value))
		if p.Path.Value != "" {
			documents, err = o.objects(o.beside(p.Path.Value))
		}
		if err != nil {
			return fmt.Errorf("%s:%d: this patch: %w", o.path, line, err)
		}
		for _, change := range documents {
			if err := o.apply(change, p.Target); err != nil {
				o.report(line, "a patch, because "+err.Error())
			}
		}
	}
	return nil
}

func (o *overlay) apply(change *yaml.Node, t *target) error {
	if t == nil {
		t = &target{
			Kind:      regexp.QuoteMeta(textAt(change, "kind")),
			Name:      regexp.QuoteMeta(textAt(change, "metadata", "name")),
			Namespace: textAt(change, "metadata", "namespace"),
		}
		if t.Kind == "" || t.Name == "" {
			return errors.New("it names no object")
		}
	}
	selected, err := t.selectFrom(o.manifests)
	if err != nil {
		return err
	}
	for _, m := range selected {
		change := copyAt(change, m.root.Line) // reports name the file of the object
		if change.Kind == yaml.SequenceNode {
			err = errors.Join(err, applyOperations(m.root, change))
			continue
		}
		if metadata := nodeAt(change, "metadata"); metadata != nil {
			setAt(change, yamlfile.With(yamlfile.With(metadata, "name", nil), "namespace", nil), "metadata")
		}
		m.root = merge(m.root, yamlfile.With(yamlfile.With(change, "kind", nil), "apiVersion", nil), "")
	}
	o.manifests = slices.DeleteFunc(o.manifests, func(m *manifest) bool { return m.root == nil })
	return err
}

func (t *target) selectFrom(all []*manifest) (selected []*manifest, err error) {
	kind, badKind := regexp.Compile("^(" + cmp.Or(t.Kind, ".*") + ")$")
	name, badName := regexp.Compile("^(" + cmp.Or(t.Name, ".*") + ")$")
	if badKind != nil || badName != nil || strings.Contains(t.Labels+t.Annotations, "(") {
		return nil, errors.New("its target cannot be read")
	}
	for _, m := range all {
		if kind.MatchString(m.kind()) && slices.ContainsFunc(append(slices.Clip(m.formers), m.name()), name.MatchString) &&
			sameNamespace(t.Namespace, textAt(m.root, "metadata", "namespace")) &&
			hasAll(nodeAt(m.root, "metadata", "labels"), t.Labels) && hasAll(nodeAt(m.root, "metadata", "annotations"), t.Annotations) {
			selected = append(selected, m)
		}
	}
	if selected == nil {
		return nil, errors.New("no object matches it")
	}
	return selected, nil
}

// hasAll reports whether labels match a selector such as "app=web,tier!=db,canary,!old".
func hasAll(labels *yaml.Node, selector string) bool {
	for term := range strings.SplitSeq(strings.ReplaceAll(selector, " ", ""), ",") {
		key, value, hasValue := strings.Cut(strings.Replace(term, "==", "=", 1), "=")
		label := yamlfile.Field(labels, strings.Trim(key, "!"))
		if has := label != nil && (!hasValue || label.Value == value); term != "" && has == strings.Contains(key, "!") {
			return false
		}
	}
	return true
}

// mergeKeys are the fields by which the items of lists are merged (patchMergeKey in Kubernetes' core/v1/types.go). A patch
// replaces all other lists.
var mergeKeys = map[string][]string{
	"containers": {"name"}, "initContainers": {"name"}, "env": {"name"}, "volumes": {"name"}, "imagePullSecrets": {"name"},
	"volumeMounts": {"mountPath"}, "ports": {"containerPort", "port"}, "topologySpreadConstraints": {"topologyKey"},
}

// merge returns the value of a field after a strategic merge patch, or nil if the patch deletes it. Old can be nil.
func merge(old, change *yaml.Node, field string) *yaml.Node {
	directive := textAt(change, "$patch")
	switch change = yamlfile.With(change, "$patch", nil); {
	case change.Tag == "!!null" || directive == "delete":
		return nil
	case old == nil || old.Kind != change.Kind || directive == "replace":
		return change
	case change.Kind == yaml.MappingNode:
		for i := 0; i+1 < len(change.Content); i += 2 {
			key := change.Content[i].Value
			old = yamlfile.With(old, key, merge(yamlfile.Field(old, key), change.Content[i+1], key))
		}
		return old
	case change.Kind == yaml.SequenceNode && mergeKeys[field] != nil:
		return mergeItems(old, change, mergeKeys[field])
	}
	return change
}

// mergeItems merges two lists. As in Kustomize, the items of the patch come first.
func mergeItems(old, change *yaml.Node, keys []string) *yaml.Node {
	id := func(item *yaml.Node) (id string) {
		for _, key := range keys {
			id += textAt(item, key)
		}
		return id
	}
	merged, rest := *old, slices.Clone(old.Content)
	merged.Content = nil
	for _, item := range change.Content {
		if id(item) == "" && textAt(item, "$patch") == "replace" {
			rest = nil
			continue
		}
		var before *yaml.Node
		if i := slices.IndexFunc(rest, func(other *yaml.Node) bool { return id(other) == id(item) }); i >= 0 {
			before = rest[i]
			rest = slices.Delete(rest, i, i+1)
		}
		if after := merge(before, item, ""); after != nil {
			merged.Content = append(merged.Content, after)
		}
	}
	merged.Content = append(merged.Content, rest...)
	return &merged
}

var pointerEscapes = strings.NewReplacer("~1", "/", "~0", "~")

// applyOperations applies a JSON patch (RFC 6902).
func applyOperations(root, operations *yaml.Node) error {
	for _, operation := range operations.Content {
		op, value := textAt(operation, "op"), nodeAt(operation, "value")
		if op == "test" {
			continue // if it failed, there would be no deployment
		}
		if op != "remove" && (value == nil || op != "add" && op != "replace") {
			return errors.New("only add, replace and remove are read")
		}
		path := strings.Split(strings.TrimPrefix(textAt(operation, "path"), "/"), "/")
		parent, last := root, pointerEscapes.Replace(path[len(path)-1])
		for _, key := range path[:len(path)-1] {
			if i, err := strconv.Atoi(key); err == nil && parent.Kind == yaml.SequenceNode && i >= 0 && i < len(parent.Content) {
				parent = parent.Content[i]
			} else if parent = yamlfile.Field(parent, pointerEscapes.Replace(key)); parent == nil {
				return errors.New("its path leads nowhere")
			}
		}
		if op == "remove" {
			value = nil
		}
		if parent.Kind == yaml.MappingNode {
			*parent = *yamlfile.With(parent, last, value)
		} else if !changeItem(parent, op, last, value) {
			return errors.New("its path leads nowhere")
		}
	}
	return nil
}

func changeItem(list *yaml.Node, op, index string, value *yaml.Node) (ok bool) {
	i, err := strconv.Atoi(index)
	if index == "-" {
		i, err = len(list.Content), nil
	}
	switch {
	case list.Kind != yaml.SequenceNode || err != nil || i < 0 || i > len(list.Content) || i == len(list.Content) && op != "add":
		return false
	case op == "add":
		list.Content = slices.Insert(list.Content, i, value)
	case op == "remove":
		list.Content = slices.Delete(list.Content, i, i+1)
	default:
		list.Content[i] = value
	}
	return true
}

// nodeAt returns the value at the end of some keys, or nil.
func nodeAt(n *yaml.Node, keys ...string) *yaml.Node {
	for _, key := range keys {
		n = yamlfile.Field(n, key)
	}
	return n
}

// textAt returns the text at the end of some keys, or "".
func textAt(n *yaml.Node, keys ...string) string {
	if n = nodeAt(n, keys...); n == nil {
		return ""
	}
	return n.Value
}

// setAt sets the value at the end of some keys, and adds the mappings on the way.
func setAt(n, value *yaml.Node, keys ...string) {
	if len(keys) > 1 {
		below := yamlfile.Field(n, keys[0])
		if below == nil || below.Kind != yaml.MappingNode {
			below = &yaml.Node{Kind: yaml.MappingNode, Line: n.Line}
		}
		setAt(below, value, keys[1:]...)
		value = below
	} else {
		value = copyAt(value, n.Line)
	}
	*n = *yamlfile.With(n, keys[0], value)
}

func scalar(text string) *yaml.Node {
	return &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Value: text}
}

// copyAt returns a deep copy whose nodes all stand in one line.
func copyAt(n *yaml.Node, line int) *yaml.Node {
	copied := *n
	copied.Line, copied.Content = line, nil
	for _, child := range n.Content {
		copied.Content = append(copied.Content, copyAt(child, line))
	}
	return &copied
}
