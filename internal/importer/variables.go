package importer

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// configMap is the data of a ConfigMap.
type configMap struct {
	name, namespace string
	data            map[string]string
	at              string // its place
	used            bool
}

func (d *draft) readConfigMap(o *object, n *yaml.Node) error {
	var content struct{ Data map[string]string }
	if err := n.Decode(&content); err != nil {
		return err
	}
	d.configMaps = append(d.configMaps, configMap{
		name: o.Metadata.Name, namespace: o.Metadata.Namespace, data: content.Data, at: fmt.Sprintf("%s:%d: ", d.file, n.Line),
	})
	return nil
}

// findConfigMap returns the ConfigMap with a name in a namespace, or nil.
func (d *draft) findConfigMap(name, namespace string) *configMap {
	i := slices.IndexFunc(d.configMaps, func(m configMap) bool { return m.name == name && sameNamespace(m.namespace, namespace) })
	if i < 0 {
		return nil
	}
	return &d.configMaps[i]
}

// omitUnusedConfigMaps reports the ConfigMaps from which no container takes variables.
func (d *draft) omitUnusedConfigMaps() {
	for _, m := range d.configMaps {
		if !m.used {
			d.omitAt(m.at, "ConfigMap")
		}
	}
}

// environmentOf reads the variables and arguments of a container, once all ConfigMaps are known.
func (d *draft) environmentOf(u *unit, c *container) {
	dataOf := func(name string) map[string]string {
		if m := d.findConfigMap(name, u.namespace); m != nil {
			m.used = true
			return m.data
		}
		if line := printable("the variables of the ConfigMap " + name + ", which no file has"); !slices.Contains(d.left, line) {
			d.left = append(d.left, line)
		}
		return nil
	}
	isSet := func(name string) bool {
		return slices.ContainsFunc(c.Env, func(v containerVariable) bool { return v.Name == name })
	}
	values := map[string]string{}
	set := func(name, value string) {
		values[name] = value
		u.variable(name, value)
	}
	// Kubernetes replaces $(NAME) by the variables that come before it.
	inserted := 0
	expand := func(text string) string {
		return variableReference.ReplaceAllStringFunc(text, func(found string) string {
			value := values[strings.Trim(found, "$()")]
			inserted += len(value)
			if inserted > mostInserted {
				return ""
			}
			return value
		})
	}
	for _, from := range c.EnvFrom {
		if from.ConfigMap.Name == "" {
			continue
		}
		data := dataOf(from.ConfigMap.Name)
		for _, key := range slices.Sorted(maps.Keys(data)) {
			if !isSet(from.Prefix + key) {
				set(from.Prefix+key, data[key])
			}
		}
	}
	for _, v := range c.Env {
		if ref := v.From.ConfigMap; ref.Name != "" {
			v.Value = dataOf(ref.Name)[ref.Key]
		}
		set(v.Name, expand(v.Value))
	}
	u.arguments([]string{expand(strings.Join(slices.Concat(c.Command, c.Args), " "))})
	if inserted > mostInserted {
		const text = "variables of %s, which add more than the limit of %d KiB to each other"
		d.left = append(d.left, printable(fmt.Sprintf(text, u.name, mostInserted>>10)))
	}
}

// mostInserted is the number of bytes that $(NAME) may add in one container. Linux allows no longer variable.
const mostInserted = 128 << 10

var variableReference = regexp.MustCompile(`\$\([\w.-]+\)`)
