package importer

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/internal/base/textfile"
	"github.com/orrery-sim/orrery/internal/base/textfile/yamlfile"
	"github.com/orrery-sim/orrery/internal/importer/compose"
)

// documents reads the YAML or JSON documents of a file.
func (d *draft) documents(path string, text []byte) error {
	objects, err := yamlfile.Objects(path, text)
	if err != nil {
		return err
	}
	for _, n := range objects {
		if err := d.document(path, n); err != nil {
			return explain(err)
		}
	}
	return nil
}

var yamlError = regexp.MustCompile("line (\\d+): (?:cannot unmarshal !!\\w+ (`.*`)? ?into (\\S+))?(.*)")

// explain turns an error of the YAML library into one that begins with its line.
func explain(err error) error {
	if placed := new(textfile.Error); err == nil || errors.As(err, &placed) {
		return err
	}
	m := yamlError.FindStringSubmatch(err.Error())
	if m == nil {
		return fmt.Errorf(": %w", err)
	}
	if m[3] == "" {
		return fmt.Errorf(":%s: %s", m[1], m[4])
	}
	want := "a mapping"
	switch kind := strings.TrimPrefix(m[3], "*"); {
	case strings.HasPrefix(kind, "int") || strings.HasPrefix(kind, "float"):
		want = "a number"
	case kind == "string":
		want = "a text"
	case kind == "bool":
		want = "true or false"
	case strings.HasPrefix(kind, "["):
		want = "a list"
	}
	return fmt.Errorf(":%s: %s, expected %s", m[1], cmp.Or(strings.Trim(m[2], "`"), "this value"), want)
}

func (d *draft) document(path string, n *yaml.Node) error {
	keys := map[string]bool{}
	for i := 0; n.Kind == yaml.MappingNode && i < len(n.Content); i += 2 {
		keys[n.Content[i].Value] = true
	}
	switch {
	case keys["apiVersion"] && keys["kind"]:
		var o object
		if err := n.Decode(&o); err != nil {
			return err
		}
		return d.object(&o, n)
	case compose.Is(n):
		d.addCompose(path, n)
	case keys["static_resources"] || keys["staticResources"] || keys["listeners"] || keys["clusters"] || keys["resources"]:
		return d.envoy(n)
	case keys["dynamic_resources"]:
		d.leave(n.Line, "dynamic_resources: the clusters are in other files, expected a folder with all of them")
	}
	return nil
}
