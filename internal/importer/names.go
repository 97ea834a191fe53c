package importer

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"
)

// claim returns the name of a workload or a Service in the model. The first namespace with a name keeps it.
func (d *draft) claim(name, namespace string) string {
	if _, taken := d.owners[name]; !taken {
		d.owners[name] = namespace
	}
	return d.inNamespace(name, namespace)
}

// inNamespace returns the name in the model for a name in a namespace.
func (d *draft) inNamespace(name, namespace string) string {
	if sameNamespace(d.owners[name], namespace) {
		return name
	}
	return serviceName(name + "-" + namespace)
}

// sameNamespace allows for objects without a namespace, which get the one of kubectl.
func sameNamespace(a, b string) bool { return a == b || a == "" || b == "" }

// address is a host that the settings of a unit name.
type address struct {
	name, namespace string
	where           string // such as "the variable DB_URL"
}

var (
	host           = regexp.MustCompile(`(?:^|[/@])([a-z][a-z0-9-]*)((?:\.[a-z0-9-]+)*)(:\d+)?(?:$|[/?])`)
	clusterDomain  = regexp.MustCompile(`^\.([a-z0-9-]+)(?:\.svc(?:\..*)?)?$`)
	addressSetting = regexp.MustCompile(`HOST|ADDR|URL|URI|ENDPOINT`)
	loadSize       = regexp.MustCompile(`^USERS$|_USERS$|_VUS$`)
)

// variable looks for the names of other services in an environment variable.
func (u *unit) variable(name, value string) {
	if n, err := strconv.Atoi(value); err == nil && n > 0 && loadSize.MatchString(name) {
		u.load = value + " users"
	}
	if u.findAddresses(name, value, "the variable "+name) {
		u.why = "environment variables such as " + printable(name)
	}
}

// arguments looks for the names of other services in a command line.
func (u *unit) arguments(words []string) {
	flag := ""
	for _, word := range strings.Fields(strings.Join(words, " ")) {
		value := word
		if strings.HasPrefix(word, "-") {
			flag, value, _ = strings.Cut(word, "=")
		}
		if value == "" {
			continue
		}
		if u.findAddresses(strings.ToUpper(flag), value, "an argument") {
			u.why = cmp.Or(u.why, "arguments")
		}
		flag = ""
	}
}

// findAddresses notes the hosts in a value. A bare word counts only if its setting has the name of an address.
func (u *unit) findAddresses(setting, value, where string) (found bool) {
	for item := range strings.SplitSeq(value, ",") {
		m := host.FindStringSubmatch(strings.TrimSpace(item))
		if m == nil || m[1] == "localhost" || telemetry.MatchString(m[1]) {
			continue
		}
		if m[3] == "" && !strings.Contains(item, "://") && (!addressSetting.MatchString(setting) || strings.HasPrefix(item, "/")) {
			continue
		}
		a := address{name: serviceName(m[1]), where: where}
		if n := clusterDomain.FindStringSubmatch(m[2]); n != nil {
			a.namespace = n[1]
		}
		u.addresses, u.calls, found = append(u.addresses, a), append(u.calls, a.name), true
	}
	return found
}

// lookUp puts the calls of all units into their namespaces, and reports the addresses that lead nowhere. It names no
// value, which could be a secret.
func (d *draft) lookUp() {
	for _, u := range d.units {
		var lost []string
		for _, a := range u.addresses {
			name := d.inNamespace(a.name, cmp.Or(a.namespace, u.namespace))
			if d.way(name) == nil {
				name = a.name
			}
			if i := slices.Index(u.calls, a.name); i >= 0 {
				u.calls[i] = name
			}
			if d.way(name) == nil && !slices.Contains(lost, a.where) {
				lost = append(lost, a.where)
			}
		}
		if len(lost) > 0 && u.is == "" {
			d.left = append(d.left, printable(fmt.Sprintf("addresses of %s that name no service here: %s", u.name, strings.Join(lost, ", "))))
		}
	}
}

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
		i := slices.IndexFunc(d.configMaps, func(m configMap) bool { return m.name == name && sameNamespace(m.namespace, u.namespace) })
		if i >= 0 {
			d.configMaps[i].used = true
			return d.configMaps[i].data
		}
		if line := printable("the variables of the ConfigMap " + name + ", which no file has"); !slices.Contains(d.left, line) {
			d.left = append(d.left, line)
		}
		return nil
	}
	isSet := func(name string) bool {
		return slices.ContainsFunc(c.Env, func(v containerVariable) bool { return v.Name == name })
	}
	for _, from := range c.EnvFrom {
		if from.ConfigMap.Name == "" {
			continue
		}
		data := dataOf(from.ConfigMap.Name)
		for _, key := range slices.Sorted(maps.Keys(data)) {
			if !isSet(from.Prefix + key) {
				u.variable(from.Prefix+key, data[key])
			}
		}
	}
	for _, v := range c.Env {
		if ref := v.From.ConfigMap; ref.Name != "" {
			v.Value = dataOf(ref.Name)[ref.Key]
		}
		u.variable(v.Name, v.Value)
	}
	u.arguments(slices.Concat(c.Command, c.Args))
}
