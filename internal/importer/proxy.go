package importer

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/orrery-sim/orrery/internal/textfile"
)

// directive is one of nginx: its words, and what is in its braces.
type directive struct {
	words []string
	line  int
	block []directive
}

func (d *directive) name() string { return d.words[0] }

// value returns the first parameter, or "".
func (d *directive) value() string {
	if len(d.words) < 2 {
		return ""
	}
	return d.words[1]
}

// arg returns the value of a parameter such as weight=5, or "".
func (d *directive) arg(name string) string {
	for _, w := range d.words[1:] {
		if value, ok := strings.CutPrefix(w, name+"="); ok {
			return value
		}
	}
	return ""
}

var word = regexp.MustCompile(`"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|[;{}]|#[^\n]*|\n|[^\s;{}]+`)

// parseNginx reads the grammar of nginx: words, and then a semicolon or a block.
func parseNginx(text string) ([]directive, error) {
	tokens, line := word.FindAllString(text, -1), 1
	var block func(depth int) ([]directive, error)
	block = func(depth int) (list []directive, err error) {
		var d directive
		for len(tokens) > 0 {
			t := tokens[0]
			tokens = tokens[1:]
			switch {
			case t == "\n":
				line++
			case t[0] == '#':
			case depth > textfile.MaxDepth:
				return nil, fmt.Errorf(":%d: nested deeper than the limit of %d levels", line, textfile.MaxDepth)
			case t[0] != '"' && t[0] != '\'' && textfile.FirstInvisible(t) != "":
				return nil, fmt.Errorf(":%d: %q has %s", line, t, textfile.FirstInvisible(t))
			case t == "}":
				if depth == 0 || d.words != nil {
					return nil, fmt.Errorf(":%d: unexpected }", line)
				}
				return list, nil
			case t == ";" || t == "{":
				if d.words == nil {
					return nil, fmt.Errorf(":%d: unexpected %s, expected a directive", line, t)
				}
				if t == "{" {
					if d.block, err = block(depth + 1); err != nil {
						return nil, err
					}
				}
				list, d = append(list, d), directive{}
			default:
				if d.words == nil {
					d.line = line
				}
				line += strings.Count(t, "\n")
				d.words = append(d.words, strings.Trim(t, `"'`))
			}
		}
		if depth > 0 || d.words != nil {
			return nil, fmt.Errorf(":%d: the file ends within a block or a directive", line)
		}
		return list, nil
	}
	return block(0)
}

// nginx reads a configuration of nginx: its upstreams, and the locations that pass requests to them.
func (d *draft) nginx(text []byte) error {
	list, err := parseNginx(string(text))
	if err != nil {
		return err
	}
	for _, x := range list {
		if x.name() == "http" || x.name() == "stream" {
			list = append(list, x.block...)
		}
	}
	if !slices.ContainsFunc(list, func(x directive) bool { return x.name() == "server" || x.name() == "upstream" }) {
		return errors.New(": there is no server and no upstream")
	}
	proxy := d.proxy("nginx")
	rates := map[string]string{} // by zone
	for _, x := range list {
		switch x.name() {
		case "upstream":
			d.upstream(&x)
		case "limit_req_zone":
			name, _, _ := strings.Cut(x.arg("zone"), ":")
			rates[name] = strings.ReplaceAll(x.arg("rate"), "r/", "/")
		case "server":
			d.server(proxy, "/", x.block, rates)
		}
	}
	for _, proxy := range slices.Clone(d.units) {
		for _, r := range proxy.routes {
			if r.way == nil && d.unit(r.to) == nil {
				u := d.add(&unit{name: r.to})
				u.set("replicas", "1", "")
				u.set("timeout", "60s", "proxy_read_timeout")
			}
		}
	}
	if len(proxy.routes) == 0 && len(d.units) > 1 {
		d.units = slices.DeleteFunc(d.units, func(u *unit) bool { return u == proxy })
	}
	return nil
}

// ownSettings are directives that hold only for the location in which they stand.
var ownSettings = []string{"limit_req", "proxy_cache_valid", "proxy_cache_lock"}

// proxy adds nginx, or a part of it with settings of its own.
func (d *draft) proxy(name string) *unit {
	u := d.add(&unit{name: name})
	u.set("replicas", "1", "")
	u.set("timeout", "3m", "a guess: how long users wait")
	return u
}

// upstream reads a group of servers.
func (d *draft) upstream(x *directive) {
	u := d.add(&unit{name: serviceName(x.value())})
	balance, weights, fails, pause, down := "round-robin", []string(nil), "1", "10s", 0
	for _, s := range x.block {
		switch s.name() {
		case "server":
			if slices.Contains(s.words, "down") {
				down++
				continue
			}
			weight := s.arg("weight")
			if slices.Contains(s.words, "backup") {
				weight = "0"
			} else if weight == "" {
				weight = "1"
			}
			weights = append(weights, weight)
			if s.arg("max_fails") != "" {
				fails = s.arg("max_fails")
			}
			if t := s.arg("fail_timeout"); t != "" {
				pause = seconds(t)
			}
		case "least_conn":
			balance = "least-connections"
		case "ip_hash", "hash":
			balance = "hash"
		case "random":
			balance = "two-choices"
		case "keepalive", "zone":
		default:
			d.leave(s.line, "%s", s.name())
		}
	}
	if down > 0 {
		d.leave(x.line, "%d servers of %s that are marked as down", down, u.name)
	}
	u.set("replicas", strconv.Itoa(max(1, len(weights))), "")
	u.set("balance", balance, "")
	if slices.ContainsFunc(weights, func(w string) bool { return w != "1" }) {
		u.set("weights", strings.Join(weights, ","), "0 is a backup")
	}
	u.set("outlier", fails, "max_fails")
	if fails != "0" {
		u.set("eject-for", pause, "fail_timeout")
	}
	u.set("tries", strconv.Itoa(max(1, len(weights))), "proxy_next_upstream")
	u.set("budget", "none", "nginx limits no retries")
	u.set("panic", "none", "nginx has no such threshold")
	u.set("timeout", "60s", "proxy_read_timeout")
}

// seconds turns a time of nginx, whose unit can be missing, into a duration.
func seconds(text string) string {
	if strings.Trim(text, "0123456789") == "" {
		return text + "s"
	}
	return text
}

// server reads the directives of a server and its locations.
func (d *draft) server(proxy *unit, path string, block []directive, rates map[string]string) {
	to := "" // "" is all
	if i := slices.IndexFunc(block, func(x directive) bool { return x.name() == "proxy_pass" }); i >= 0 {
		to = upstreamOf(&block[i])
	}
	for _, x := range block {
		switch x.name() {
		case "location":
			path, own := x.words[len(x.words)-1], proxy
			if slices.ContainsFunc(x.block, func(x directive) bool { return slices.Contains(ownSettings, x.name()) }) {
				own = d.proxy("nginx-" + requestName(path)) // its settings are not for other paths
			}
			d.server(own, path, x.block, rates)
		case "proxy_pass":
			if strings.Contains(x.value(), "://$") {
				d.leave(x.line, "proxy_pass %s: its value is known only to nginx", x.value())
			} else {
				proxy.route(path, to, nil)
			}
		case "limit_req":
			rate, burst := rates[x.arg("zone")], x.arg("burst")
			if rate == "" {
				d.leave(x.line, "limit_req: there is no zone %q", x.arg("zone"))
				continue
			}
			proxy.set("limit", rate, "limit_req")
			proxy.set("limit-per", "key", "")
			if n, err := strconv.Atoi(burst); err == nil {
				per, _ := strconv.Atoi(strings.TrimRight(rate, "/smh"))
				proxy.set("burst", strconv.Itoa(100*(n+1)/max(1, per))+"%", "burst="+burst)
			}
		case "proxy_cache_valid":
			if code := x.value(); len(x.words) == 2 || code == "200" || code == "any" {
				proxy.set("keep", seconds(x.words[len(x.words)-1]), "proxy_cache_valid")
			}
		case "proxy_cache_lock":
			proxy.set("collapse", strconv.FormatBool(x.words[len(x.words)-1] == "on"), "proxy_cache_lock")
		case "proxy_read_timeout", "proxy_next_upstream_tries":
			d.later = append(d.later, func() { d.tune(proxy, to, x) })
		case "listen", "server_name", "proxy_cache", "proxy_cache_key", "root", "index", "proxy_set_header", "proxy_http_version", "access_log", "error_log", "proxy_next_upstream", "proxy_connect_timeout":
		default:
			d.leave(x.line, "%s", strings.Join(x.words, " "))
		}
	}
}

// upstreamOf returns the name of the unit to which a proxy_pass such as http://backend:80/path leads.
func upstreamOf(x *directive) string {
	_, address, isURL := strings.Cut(x.value(), "://")
	if !isURL {
		address = x.value() // of a TCP proxy
	}
	address, _, _ = strings.Cut(address, "/")
	address, port, _ := strings.Cut(address, ":")
	if address == "localhost" || strings.Trim(address, "0123456789.") == "" {
		return "backend" + port
	}
	return serviceName(address)
}

// tune changes a setting of the service with this name, or of all behind a proxy.
func (d *draft) tune(proxy *unit, to string, x directive) {
	key, value := "timeout", seconds(x.value())
	if x.name() != "proxy_read_timeout" {
		key, value = "tries", x.value()
	}
	for _, r := range proxy.routes {
		if to == "" || r.to == to {
			d.unit(r.to).set(key, value, "")
		}
	}
}
