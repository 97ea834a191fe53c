package deploy

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/internal/base/secret"
	"github.com/orrery-sim/orrery/internal/base/suggest"
	"github.com/orrery-sim/orrery/internal/base/textfile/yamlfile"
	"github.com/orrery-sim/orrery/internal/importer/compose"
	"github.com/orrery-sim/orrery/nodes/program/internal/standin"
)

// standInField names a stand-in in an entry of the field programs. The name alone is short for {stand-in: NAME}.
const standInField = "stand-in"

func namesStandIn(entry *yaml.Node) bool {
	return entry.Kind == yaml.ScalarNode && standin.Named(entry.Value) != nil || yamlfile.Field(entry, standInField) != nil
}

// newStandIn returns a kind with the default settings of a stand-in.
func newStandIn(name string, s *standin.StandIn, at *yaml.Node) *Kind {
	k := &Kind{Name: name, Program: &Source{Path: s.Name, standIn: s, node: at}, Replicas: 1}
	k.set("PORT", s.Port)
	switch s {
	case standin.Miniredis:
		k.set("PASSWORD", "")
	case standin.Kfake:
		k.set("TOPICS", "")
		k.set("PARTITIONS", "1") // the defaults of Kafka
		k.set("AUTO_CREATE", "true")
	}
	return k
}

// set gives a variable a value. An empty value does not replace another.
func (k *Kind) set(name, value string) {
	if i := slices.IndexFunc(k.Env, func(v Variable) bool { return v.Name == name }); i < 0 {
		k.Env = append(k.Env, Variable{Name: name, Values: []string{value}, Verbatim: true, Private: secret.IsName(name)})
	} else if value != "" {
		k.Env[i].Values = []string{value}
	}
}

// standIn returns the kind of a stand-in, or nil after an error. Either its service or its entry in the field programs can be nil.
func (r *Reader) standIn(at *yaml.Node, name string, service *compose.Service, entry *yaml.Node, d *Deployment) *Kind {
	fields := map[string]*yaml.Node{standInField: entry}
	if entry != nil && entry.Kind != yaml.ScalarNode {
		fields = r.Fields(entry, "a stand-in", standInField, "env", "hosts", "memory", "disk")
	}
	s := standin.Gofakes3
	if n := fields[standInField]; n != nil {
		if s = standin.Named(n.Value); s == nil {
			r.Fail(n, "%s: expected one of %s%s", name, strings.Join(standin.Names(), ", "), suggest.Hint(n.Value, standin.Names()))
			return nil
		}
	} else if service == nil || service.IsKafka() {
		s = standin.Kfake
	}
	k := newStandIn(name, s, at)
	if service != nil {
		r.configure(at, k, service, d)
	}
	if entry != nil {
		settings := slices.Clone(k.Env)
		r.change(k, fields, entry)
		for _, v := range k.Env {
			if !slices.ContainsFunc(settings, func(known Variable) bool { return known.Name == v.Name }) {
				r.Fail(fields["env"], "env: %s has no variable %s, only %s", s.Name, v.Name, namesOf(settings))
			}
		}
	}
	d.note("%s is %v, a stand-in for %s: %s", name, s, s.For, s.Limits)
	return k
}

func namesOf(variables []Variable) string {
	var names []string
	for _, v := range variables {
		names = append(names, v.Name)
	}
	return strings.Join(names, ", ")
}

// configure gives a stand-in the names and the settings of the service that it replaces.
func (r *Reader) configure(at *yaml.Node, k *Kind, s *compose.Service, d *Deployment) {
	k.Hosts, k.After = s.Hosts, map[string]string{}
	if k.set("PORT", s.ServerPort()); s.Replicas > 1 {
		r.Fail(at, "%s: %s: it has replicas, but stand-ins form no cluster\nhint: set replicas to 1 in a second Compose file", s.Place, s.Name)
	}
	switch k.Program.standIn {
	case standin.Kfake:
		k.set("PARTITIONS", s.KafkaSetting("NUM_PARTITIONS"))
		k.set("AUTO_CREATE", strings.ToLower(s.KafkaSetting("AUTO_CREATE_TOPICS_ENABLE")))
		k.set("TOPICS", strings.Join(d.topics, ","))
	case standin.Miniredis:
		spec, err := redisSpec(s)
		if err = cmp.Or(s.ArgsErr, err); err != nil {
			d.note("%s runs without its command", s.Name)
		}
		k.set("PASSWORD", s.Env["REDIS_PASSWORD"]) // of Bitnami's image
		for _, setting := range spec.Settings {
			value, err := strconv.Unquote(setting.Value)
			if err != nil {
				value = setting.Value
			}
			if name, known := map[string]string{"port": "PORT", "requirepass": "PASSWORD"}[setting.Name]; known {
				k.set(name, value)
			} else {
				d.note("%s runs without the setting %s", s.Name, setting.Name)
			}
		}
	}
}

// withStandIns returns the services that still run beside the stand-ins. It drops ZooKeeper, and services that only create topics
// or buckets. A service that waited for a dropped one waits for the stand-in instead. It also collects the topics in d.
func (r *Reader) withStandIns(at *yaml.Node, services []*compose.Service, changes map[string]*yaml.Node, d *Deployment) []*compose.Service {
	var kafka, s3 string
	for _, s := range services {
		if change := changes[s.Name]; change != nil && replaces(change) {
			continue
		}
		switch {
		case s.IsKafka() && kafka != "":
			r.Fail(at, "%s: %s is a second broker, but the stand-in for Kafka forms no cluster\n"+
				"hint: let one answer for both, with programs: {%[2]s: none, %s: {hosts: [%[2]s]}}", s.Place, s.Name, kafka)
		case s.IsKafka():
			kafka = s.Name
		case s.IsS3():
			s3 = s.Name
		}
		topics, complete := s.Topics()
		if d.topics = append(d.topics, topics...); !complete {
			d.note("a shell computes the names of topics in %s, so the stand-in for Kafka lacks them; its variable TOPICS adds some", s.Name)
		}
	}
	return slices.DeleteFunc(slices.Clone(services), func(s *compose.Service) bool {
		server := kafka
		if s.CreatesBuckets() {
			server = s3
		}
		if server == "" || changes[s.Name] != nil || !s.CreatesTopics() && !s.CreatesBuckets() && !s.IsZooKeeper() {
			return false
		}
		d.note("%s does not run, because the stand-in %s does not need it", s.Name, server)
		for _, other := range services {
			if other.After[s.Name] != "" {
				other.After[server] = compose.Healthy
			}
		}
		return true
	})
}

// replaces reports whether an entry of the field programs leaves its service out, or names a program for it.
func replaces(entry *yaml.Node) bool {
	return entry.Value == leftOut || yamlfile.Field(entry, "program") != nil
}
