package importer

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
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
	labels []string // of its name, such as api, shop and svc
	where  string   // such as "the variable DB_URL"
	why    string   // of the call
	sure   bool     // it is reported if it leads nowhere
}

var (
	// host matches a word that can be an address: its scheme, its name, and its port.
	host = regexp.MustCompile(`^([\w:+.-]*://)?(?:.*@)?([A-Za-z][\w-]*(?:\.[\w-]+)*)\.?(:\d+)?(?:$|[/?])`)
	// betweenHosts divides lists, and connection strings such as "host=db port=5432" and "ann@tcp(db:3306)/shop".
	betweenHosts   = regexp.MustCompile(`[,;()\[\]"'\s]+`)
	hostKey        = regexp.MustCompile(`(?i)^[\w.-]*(host|server|addr|address|url|uri|endpoint)s?=`)
	addressSetting = regexp.MustCompile(`HOST|ADDR|URL|URI|ENDPOINT`)
	serviceSetting = regexp.MustCompile(`(SERVICE|SERVER|BROKER|BACKEND|UPSTREAM|SVC|TARGET)S?$`)
	ownSetting     = regexp.MustCompile(`^HOSTNAME$|ALLOWED|ORIGIN|PUBLIC|EXTERNAL|ADVERTISE|LISTEN|BIND|REDIRECT|CALLBACK`)
	loadSize       = regexp.MustCompile(`^USERS$|_USERS$|_VUS$`)
	topLevel       = regexp.MustCompile(`^(com|org|net|io|co|ai|app|cloud|edu|gov|info|[a-z][a-z])$`)
)

// variable looks for the names of other services in an environment variable.
func (u *unit) variable(name, value string) {
	if n, err := strconv.Atoi(value); err == nil && n > 0 && loadSize.MatchString(name) {
		u.load = value + " users"
	}
	u.findAddresses(strings.ToUpper(name), value, address{where: "the variable " + name, why: "environment variables such as " + name})
}

// arguments looks for the names of other services in a command line.
func (u *unit) arguments(words []string) {
	flag := ""
	for _, word := range strings.Fields(strings.Join(words, " ")) {
		value := word
		if strings.HasPrefix(word, "-") {
			flag, value, _ = strings.Cut(word, "=")
		}
		if value != "" {
			u.findAddresses(strings.ToUpper(flag), value, address{where: "an argument", why: "arguments"})
			flag = ""
		}
	}
}

// findAddresses notes the hosts in a value. A word without a scheme or a port counts only if its setting is named like an address.
func (u *unit) findAddresses(setting, value string, a address) {
	if ownSetting.MatchString(setting) { // others use these addresses, such as browsers
		return
	}
	words := betweenHosts.Split(value, -1)
	for _, word := range words {
		key := hostKey.FindString(word)
		m := host.FindStringSubmatch(word[len(key):])
		if m == nil || m[2] == "localhost" || m[2] == "tcp" || m[1] == "file://" || telemetry.MatchString(m[2]) {
			continue
		}
		isWhole := m[1] != "" || m[3] != "" || key != ""
		if isWhole || addressSetting.MatchString(setting) || serviceSetting.MatchString(setting) {
			a.labels = strings.Split(m[2], ".")
			a.sure = m[1] != "" || m[3] != "" || addressSetting.MatchString(setting) && len(words) == 1
			u.addresses = append(u.addresses, a)
		}
	}
}

// find returns the name in the model for a host that a unit calls, or "". It knows the forms of Kubernetes' DNS: name,
// name.namespace, both with .svc and the domain of the cluster, and each after the name of a pod of a StatefulSet.
func (d *draft) find(labels []string, from *unit) string {
	if name := serviceName(strings.Join(labels, ".")); len(labels) > 1 && d.way(name) != nil { // Compose allows dots
		return name
	}
	end := slices.Index(labels, "svc")
	if end > 0 {
		labels = labels[:end]
	}
	if len(labels) > 1 && serviceName(labels[0]) != labels[0] { // it ends in a number
		labels = labels[1:]
	}
	namespace := from.namespace
	switch {
	case len(labels) > 2 || len(labels) == 2 && (!d.kubernetes || end < 0 && topLevel.MatchString(labels[1]) && !d.hasNamespace(labels[1])):
		return ""
	case len(labels) == 2:
		namespace = labels[1]
	}
	plain := serviceName(labels[0])
	for _, name := range []string{d.inNamespace(plain, namespace), plain} {
		if d.way(name) != nil {
			return name
		}
	}
	return ""
}

func (d *draft) hasNamespace(namespace string) bool {
	return slices.ContainsFunc(d.units, func(u *unit) bool { return u.namespace == namespace })
}

// lookUp turns the addresses of all units into calls, and reports those that lead nowhere. It names no value, which could
// be a secret.
func (d *draft) lookUp() {
	for _, u := range d.units {
		var calls, lost []string
		for _, a := range u.addresses {
			if name := d.find(a.labels, u); name != "" {
				calls, u.why = append(calls, name), printable(a.why)
			} else if a.sure && !slices.Contains(lost, a.where) {
				lost = append(lost, a.where)
			}
		}
		u.calls = append(calls, u.calls...)
		if len(lost) > 0 && u.is == "" {
			d.left = append(d.left, printable(fmt.Sprintf("addresses of %s that name no service here: %s", u.name, strings.Join(lost, ", "))))
		}
	}
}
