package compose

// This file has what a [Project] and an [Outline] both need of the library compose-go.

import (
	"io"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/template"
	"github.com/compose-spec/compose-go/v2/types"
	"github.com/sirupsen/logrus"
)

// muteLibrary drops the library's warnings of obsolete fields, which have a format of their own, until the caller calls restore.
func muteLibrary() (restore func()) {
	out := logrus.StandardLogger().Out
	logrus.SetOutput(io.Discard)
	return func() { logrus.SetOutput(out) }
}

// unsetIn returns the variables of a text that have neither a value nor a default.
func unsetIn(text string, lookup template.Mapping) (names []string) {
	for name, v := range template.ExtractVariables(map[string]any{"": text}, nil) {
		if _, ok := lookup(name); !ok && v.DefaultValue == "" && v.PresenceValue == "" && !strings.Contains(text, name+":-") {
			names = append(names, name)
		}
	}
	return names
}

// hostsOf returns the further names of a service.
func hostsOf(project *types.Project, c *types.ServiceConfig) []string {
	hosts := []string{c.ContainerName, c.Hostname}
	for _, network := range c.Networks {
		if network != nil {
			hosts = append(hosts, network.Aliases...)
		}
	}
	for _, other := range project.Services {
		for _, link := range other.Links {
			if to, alias, _ := strings.Cut(link, ":"); to == c.Name {
				hosts = append(hosts, alias)
			}
		}
	}
	slices.Sort(hosts)
	return slices.DeleteFunc(slices.Compact(hosts), func(name string) bool { return name == "" || name == c.Name })
}
