package deploy

// This file keeps the values of the services' environments out of all outputs. The programs and the checks get the real ones.

import (
	"bytes"
	"compress/gzip"
	"io"
	"maps"
	"slices"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/internal/base/inventory"
	"github.com/orrery-sim/orrery/internal/base/secret"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// hiddenValue is the default of a knob for a private variable. It stands for the value that the Compose project gives.
const hiddenValue = "(hidden)"

// shown returns the default of the variable's knob.
func (v Variable) shown() string {
	if v.Private && v.Values[0] != "" {
		return hiddenValue
	}
	return v.Values[0]
}

// revealed returns the knobs of a run with the real values of the private variables.
func (d *Deployment) revealed(knobs scenarios.Values) scenarios.Values {
	values := maps.Clone(knobs)
	for _, k := range d.Kinds {
		for _, v := range k.Env {
			if name := k.knob(v.Name); v.Private && values[name] == hiddenValue {
				values[name] = v.Values[0]
			}
		}
	}
	return values
}

// writtenIn returns the texts that the user has written into some fields of a scenario. It leaves out the paths that change when
// a run is saved, because the saved run must hide the same values.
func writtenIn(fields map[string]*yaml.Node) (texts []string) {
	var add func(key string, n *yaml.Node)
	add = func(key string, n *yaml.Node) {
		if slices.Contains([]string{"compose", "program", "upgrade"}, key) {
			return
		}
		texts = append(texts, n.Value)
		for i, child := range n.Content {
			if n.Kind == yaml.MappingNode && i%2 == 1 {
				add(n.Content[i-1].Value, child)
			} else {
				add("", child)
			}
		}
	}
	for _, key := range slices.Sorted(maps.Keys(fields)) {
		add(key, fields[key])
	}
	return texts
}

// maskEvent hides the secrets in what a program prints or sends.
func (d *Deployment) maskEvent(e *sim.Event) {
	if e.Kind != sim.KindSend && e.Kind != sim.KindDeliver && e.Kind != sim.KindRefuse { // their text is a port
		e.Text = d.Secrets.Mask(e.Text)
	}
	switch body := e.Body.(type) {
	case []byte:
		e.Body = d.Secrets.MaskBytes(body)
	case string, []sim.Field:
		e.Body = secret.In(body, d.Secrets.Mask, "Name")
	}
	if e.ChangedFiles() != nil {
		e.Body = secret.In(e.Body, d.Secrets.Mask)
	}
}

// maskExport hides the secrets in the spans of a program.
func (d *Deployment) maskExport(e inventory.Export) inventory.Export {
	const mostBytes = 256 << 20
	if e.Gzip {
		packed, err := gzip.NewReader(bytes.NewReader(e.Body))
		if err != nil {
			return e // the watcher reports it
		}
		plain, err := io.ReadAll(io.LimitReader(packed, mostBytes))
		if err != nil {
			return e
		}
		e.Body, e.Gzip = plain, false
	}
	e.Body = d.Secrets.MaskBytes(e.Body)
	return e
}
