package importer

import (
	"cmp"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// upstream is a group of servers of nginx.
type upstream struct {
	block *directive // or nil, if a location names a host
	group
	isOneAddress bool // of a Service of Kubernetes, which divides the requests itself
}

var (
	templateVariable = regexp.MustCompile(`^\$\{?([A-Z][A-Z0-9_]*?)(_SERVICE)?(_HOST|_HOSTNAME|_ADDR|_ADDRESS|_SERVER|_URL|_NAME)?\}?$`)
	nginxVariable    = regexp.MustCompile(`\$\{?\w+\}?`)
)

// hostOf returns the host of an address such as http://user:secret@backend:80/path, and a name for its service.
func hostOf(address string) (host, name string) {
	if _, rest, isURL := strings.Cut(address, "://"); isURL {
		address = rest
	}
	if socket, isSocket := strings.CutPrefix(address, "unix:"); isSocket {
		socket, _, _ = strings.Cut(socket, ":")
		return "", strings.TrimSuffix(filepath.Base(socket), filepath.Ext(socket))
	}
	address, _, _ = strings.Cut(address, "/")
	address = address[strings.LastIndex(address, "@")+1:]
	for _, path := range []string{"$request_uri", "$uri"} {
		address, _, _ = strings.Cut(address, path)
	}
	host, port, _ := strings.Cut(address, ":")
	if m := templateVariable.FindStringSubmatch(host); m != nil {
		return serviceName(m[1]), m[1]
	}
	if host == "localhost" || strings.HasPrefix(host, "[") || strings.Trim(host, "0123456789.") == "" {
		if host == "localhost" || strings.HasPrefix(host, "127.") {
			return "", "backend" + strings.TrimLeft(port, "$")
		}
		return "", "host-" + address
	}
	return host, host
}

// hostsIn returns the hosts that some directives name.
func hostsIn(list []*directive) (hosts []string) {
	for _, x := range list {
		if x.name == "server" || strings.HasSuffix(x.name, "_pass") {
			host, _ := hostOf(x.value())
			hosts = append(hosts, host)
		}
		hosts = append(hosts, hostsIn(x.block)...)
	}
	return hosts
}

func (r *nginxReader) addUpstream(x *directive) {
	if r.backends[x.value()] == nil {
		r.backends[x.value()] = &upstream{block: x}
		return
	}
	r.leaveOnce(x, "upstream "+x.value()+" is defined again, and the first definition counts")
	x.used, x.block = true, nil
}

// target returns the servers to which a directive such as proxy_pass leads, or nil.
func (r *nginxReader) target(s scope, pass *directive) *upstream {
	address := nginxVariable.ReplaceAllStringFunc(pass.value(), func(variable string) string {
		value := variable
		for _, block := range s {
			for _, x := range block.block {
				if x.name == "set" && len(x.args) == 2 && x.args[0][min(1, len(x.args[0])):] == strings.Trim(variable, "${}") {
					x.used, value = true, x.args[1]
				}
			}
		}
		return value
	})
	host, name := hostOf(address)
	if address == "" || strings.Contains(host, "$") {
		r.leaveOnce(pass, pass.name+": only nginx knows the value of its variable")
		return nil
	}
	if host != "" && host != name {
		r.leaveOnce(pass, pass.name+": the value of its variable; "+host+" is a guess from its name")
	}
	to := r.backends[name]
	if to == nil {
		to = &upstream{}
		r.backends[name] = to
	}
	if to.way.to == nil {
		r.file = printable(filepath.Base(cmp.Or(to.block, pass).path))
		if to.block == nil {
			to.group = r.groupOf(name, []string{host}, r.proxy, pass.line)
		} else {
			r.upstream(to)
		}
		if to.isOneAddress = r.kubernetes && to.counts == nil; to.isOneAddress {
			to.set("balance", "random", "kube-proxy")
			to.set("max-fails", "0", "a Service has one address")
		}
	}
	return to
}

// upstream reads a group of servers.
func (r *nginxReader) upstream(to *upstream) {
	to.block.used = true
	s := scope{to.block}
	var hosts, fails, pauses []string
	var weights []int
	for _, x := range s.own("server") {
		if slices.Contains(x.args, "down") {
			r.leaveOnce(x, "a server that is down; if only one is left, nginx would still set it aside")
			continue
		}
		host, _ := hostOf(x.value())
		weight := max(1, r.number(x, cmp.Or(x.parameter("weight"), "1"), 1))
		if slices.Contains(x.args, "backup") {
			if weight != 1 {
				r.leaveOnce(x, "the weight of a backup")
			}
			weight = 0
		}
		pause, ok := r.time(x, cmp.Or(x.parameter("fail_timeout"), "10s"))
		if ok && pause%time.Second != 0 {
			r.invalid(x, x.parameter("fail_timeout"), "whole seconds")
		}
		if !ok {
			pause = 10 * time.Second
		}
		hosts, weights = append(hosts, host), append(weights, weight)
		fails = append(fails, strconv.Itoa(min(1000, r.number(x, cmp.Or(x.parameter("max_fails"), "1"), 1))))
		pauses = append(pauses, timeText(min(pause, 1000*time.Hour).Truncate(time.Second)))
		for _, word := range x.args[min(1, len(x.args)):] {
			if name, _, _ := strings.Cut(word, "="); !slices.Contains([]string{"weight", "backup", "max_fails", "fail_timeout"}, name) {
				r.omitAt(x.place(), "nginx server "+name)
			}
		}
	}
	if hosts == nil {
		r.leaveOnce(to.block, "upstream "+to.block.value()+" has no server that is up; here it has one")
	}
	to.group = r.groupOf(to.block.value(), hosts, r.proxy, to.block.line)
	to.setEach("weights", weightTexts(weights), "1", "0 is a backup")
	to.setEach("max-fails", fails, "1", "")
	to.setEach("fail-timeout", pauses, "10s", "")
	r.balance(s, to, len(slices.Compact(weights)) > 1)
	if x := s.one("keepalive"); x != nil && x.value() != "0" {
		to.set("keepalive", "true", "")
	}
	r.forgets = s.one("zone") == nil && len(hosts) > 1 || r.forgets
}

func (r *nginxReader) balance(s scope, to *upstream, hasWeights bool) {
	if s.one("least_conn") != nil {
		to.set("balance", "least-connections", "")
	}
	x := cmp.Or(s.one("ip_hash"), s.one("hash"), s.one("random"))
	switch {
	case x == nil:
		return
	case x.name != "random":
		to.set("balance", "hash", x.name+", of the keys of the workload")
	case x.value() == "two":
		to.set("balance", "two-choices", "")
	default:
		to.set("balance", "random", "")
	}
	if hasWeights {
		r.leaveOnce(x, x.name+": the weights of its servers")
	}
}
