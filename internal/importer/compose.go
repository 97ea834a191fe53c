package importer

import (
	"errors"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/internal/textfile"
)

// composed is what matters here of a service of Compose.
type composed struct {
	Image       string
	Environment yaml.Node
	DependsOn   yaml.Node `yaml:"depends_on"`
	Links       []string
	Profiles    []string
	Ports       yaml.Node
	Scale       int
	CPUs        float64 `yaml:"cpus"`
	Deploy      struct {
		Replicas  int
		Resources struct {
			Limits struct {
				CPUs string `yaml:"cpus"`
			}
		}
	}
}

// compose reads a Compose file, with the variables in the file .env beside it, or in one that has its name.
func (d *draft) compose(path string, n *yaml.Node) error {
	variables, err := d.environment(path)
	if err != nil {
		return err
	}
	expandAll(n, variables)
	d.composed = true
	file := struct{ Services yaml.Node }{*n} // the oldest version has no field for them
	if !isOldCompose(n) {
		if err := n.Decode(&file); err != nil {
			return err
		}
	}
	for i := 0; i+1 < len(file.Services.Content); i += 2 {
		key := file.Services.Content[i]
		var c composed
		if err := file.Services.Content[i+1].Decode(&c); err != nil {
			return err
		}
		name := serviceName(key.Value)
		if telemetry.MatchString(name) || telemetry.MatchString(c.Image) {
			d.leave(key.Line, "%s: telemetry", key.Value)
			continue
		}
		d.omitKeys(file.Services.Content[i+1], "healthcheck", "restart", "mem_limit", "stop_grace_period")
		if len(c.Profiles) > 0 {
			d.leave(key.Line, "%s: it starts only with the profile %s", key.Value, c.Profiles[0])
			continue
		}
		u := d.add(&unit{name: name})
		if len(c.Ports.Content) > 0 {
			d.entries[name] = ", through its port"
		}
		for _, v := range pairsOf(&c.Environment) {
			if v.value == "" {
				v.value = expand(variables[v.key], variables)
			}
			u.variable(v.key, v.value)
		}
		for _, v := range pairsOf(&c.DependsOn) {
			if u.calls = append(u.calls, serviceName(v.key)); u.why == "" {
				u.why = "depends_on"
			}
		}
		for _, link := range c.Links {
			to, _, _ := strings.Cut(link, ":")
			u.calls = append(u.calls, serviceName(to))
		}
		replicas := max(1, c.Scale, c.Deploy.Replicas)
		if u.store(c.Image, replicas) {
			continue
		}
		u.set("replicas", strconv.Itoa(replicas), "")
		if cores := (milli(c.Deploy.Resources.Limits.CPUs) + 999) / 1000; cores > 1 || c.CPUs > 1 {
			u.set("cores", strconv.Itoa(max(cores, int(c.CPUs))), "")
		}
	}
	return nil
}

// pairsOf returns the entries of a mapping, or of a list whose items have the form KEY=VALUE or KEY.
func pairsOf(n *yaml.Node) (list []setting) {
	for i := 0; i < len(n.Content); i++ {
		s := setting{key: n.Content[i].Value}
		if n.Kind == yaml.MappingNode {
			i++
			s.value = n.Content[i].Value
		} else {
			s.key, s.value, _ = strings.Cut(s.key, "=")
		}
		list = append(list, s)
	}
	return list
}

// environment returns the variables for a Compose file.
func (d *draft) environment(path string) (map[string]string, error) {
	variables := map[string]string{}
	dir := path[:strings.LastIndex(path, "/")+1]
	for _, name := range []string{dir + ".env", strings.TrimSuffix(path, filepath.Ext(path)) + ".env"} {
		text, err := d.text(name)
		if placed := new(textfile.Error); errors.As(err, &placed) {
			return nil, err
		}
		if err != nil {
			continue // there is none
		}
		for line := range strings.Lines(string(text)) {
			if name, value, ok := strings.Cut(strings.TrimSpace(line), "="); ok && !strings.HasPrefix(name, "#") {
				variables[name] = value
			}
		}
	}
	return variables, nil
}

// isOldCompose reports whether all fields of a file are services, as in the first version of Compose.
func isOldCompose(n *yaml.Node) bool {
	for i := 1; i < len(n.Content); i += 2 {
		var service struct{ Image, Build yaml.Node }
		if n.Content[i].Decode(&service) != nil || service.Image.IsZero() && service.Build.IsZero() {
			return false
		}
	}
	return n.Kind == yaml.MappingNode && len(n.Content) > 0
}

// expandAll replaces the variables in all values.
func expandAll(n *yaml.Node, variables map[string]string) {
	for _, child := range n.Content {
		expandAll(child, variables)
	}
	if n.Kind == yaml.ScalarNode && strings.Contains(n.Value, "$") {
		n.Value, n.Tag, n.Style = expand(n.Value, variables), "", 0 // it may be a number now
	}
}

var reference = regexp.MustCompile(`\$\{?(\w+)(?::?[-?+]([^}]*))?\}?`)

// expand replaces ${NAME} and ${NAME:-default}, also in the values of variables.
func expand(text string, variables map[string]string) string {
	const deep = 4
	for range deep {
		text = reference.ReplaceAllStringFunc(text, func(found string) string {
			m := reference.FindStringSubmatch(found)
			if value, ok := variables[m[1]]; ok {
				return value
			}
			return m[2]
		})
	}
	return text
}
