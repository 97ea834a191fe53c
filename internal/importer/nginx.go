package importer

import (
	"cmp"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// placeNginx adds each main configuration. Parts that no file includes belong to it if it misses an include, as when a
// container mounts them into conf.d. Without a main file, the parts of a folder belong together.
func (d *draft) placeNginx() error {
	var mains, parts []*nginxFile
	for _, f := range d.proxies.nginx {
		switch {
		case slices.Contains(d.proxies.included, d.disk.identify(f.path)):
		case hasDirective(f.top, "http", "stream"):
			mains = append(mains, f)
		case hasDirective(f.top, "server", "upstream", "limit_req_zone"):
			parts = append(parts, f)
		case hasDirective(f.top, "location"):
			parts = append(parts, &nginxFile{f.path, []*directive{{name: "server", block: f.top, path: f.path, line: 1}}})
		case slices.Contains(d.named, f.path):
			return fmt.Errorf("%s: there is no server and no upstream", f.path)
		default:
			d.omitAt(printable(filepath.Base(f.path))+":1: ", "a configuration without a server, which no other includes")
		}
	}
	whole := slices.Clone(mains)
	for _, f := range parts {
		folder := filepath.Dir(d.disk.identify(f.path))
		i := slices.IndexFunc(whole, func(main *nginxFile) bool {
			above := filepath.Dir(d.disk.identify(main.path))
			return folder == above || slices.Contains(mains, main) && (above == "." || strings.HasPrefix(folder, above+string(filepath.Separator)))
		})
		if i < 0 {
			whole = append(whole, &nginxFile{f.path, []*directive{{name: "http", block: f.top, path: f.path, line: 1}}})
			continue
		}
		at := slices.IndexFunc(whole[i].top, func(x *directive) bool { return x.name == "http" })
		if at < 0 || slices.Contains(mains, whole[i]) && !missesServers(whole[i].top[at]) {
			d.omitAt(printable(filepath.Base(f.path))+":1: ", "a configuration that "+filepath.Base(whole[i].path)+" does not include")
			continue
		}
		whole[i].top[at].block = append(whole[i].top[at].block, f.top...)
		d.source(printable(filepath.Base(f.path)))
	}
	for _, f := range whole {
		d.file = printable(filepath.Base(f.path))
		d.source(d.file)
		r := &nginxReader{draft: d, backends: map[string]*upstream{}}
		if r.read(f.top); r.err != nil && slices.Contains(d.named, f.path) {
			return r.err
		} else if r.err != nil {
			d.leaveError(r.err)
		}
	}
	return nil
}

// missesServers reports whether a block includes files that were not found and can have servers.
func missesServers(http *directive) bool {
	return slices.ContainsFunc(http.block, func(x *directive) bool { return x.name == "include" && strings.Contains(x.value(), "*") })
}

// nginxReader turns one configuration into a unit with routes.
type nginxReader struct {
	*draft
	proxy    *unit
	backends map[string]*upstream
	forgets  bool  // an upstream has several servers and no zone, so each worker counts its own failures
	err      error // the first invalid value
}

// scope is a block and the blocks around it, the outermost first.
type scope []*directive

// all returns the directives with a name from the innermost block that has any. So nginx inherits nearly all directives.
func (s scope) all(name string) (found []*directive) {
	for _, block := range s {
		if own := (scope{block}).own(name); own != nil {
			found = own
		}
	}
	return found
}

// own returns the directives with a name in the innermost block, and marks them as used.
func (s scope) own(name string) (found []*directive) {
	for _, x := range s[len(s)-1].block {
		if x.name == name {
			x.used, found = true, append(found, x)
		}
	}
	return found
}

// one returns the directive that holds in the scope, or nil.
func (s scope) one(name string) *directive {
	if all := s.all(name); all != nil {
		return all[len(all)-1]
	}
	return nil
}

func (s scope) isOn(name string) bool {
	x := s.one(name)
	return x != nil && x.value() != "off"
}

func (s scope) with(block *directive) scope { return append(slices.Clone(s), block) }

// invalid handles a value that cannot be read. A variable of a template is reported, and anything else is an error.
func (r *nginxReader) invalid(x *directive, text, expected string) {
	if strings.Contains(text, "$") {
		r.leaveOnce(x, x.name+": its value is a variable, so the default holds")
	} else if r.err == nil {
		r.err = x.errorf("%s: %q, expected %s", x.name, text, expected)
	}
}

// leaveOnce reports a part of a directive, which several locations can inherit.
func (r *nginxReader) leaveOnce(x *directive, what string) {
	if line := x.place() + printable(what); !slices.Contains(r.left, line) {
		r.left = append(r.left, line)
	}
}

func (r *nginxReader) time(x *directive, text string) (time.Duration, bool) {
	t, ok := nginxTime(text)
	if !ok {
		r.invalid(x, text, "a time such as 30s")
	}
	return t, ok
}

func (r *nginxReader) number(x *directive, text string, fallback int) int {
	n, err := strconv.ParseUint(text, 10, 31)
	if err != nil {
		r.invalid(x, text, "a whole number")
		return fallback
	}
	return int(n)
}

func (r *nginxReader) read(top []*directive) {
	main := scope{{block: top}}
	r.proxy = r.proxyUnit("nginx", "nginx", hostsIn(top))
	for _, protocol := range slices.Concat(main.own("http"), main.own("stream")) {
		s := scope{protocol}
		for _, x := range protocol.block {
			if x.name == "upstream" {
				r.addUpstream(x)
			}
		}
		for _, server := range s.own("server") {
			r.location(s.with(server), "/")
		}
	}
	if len(r.proxy.routes) == 0 {
		r.leave(1, "%s passes no request on, so it answers itself", r.proxy.name)
	} else {
		r.proxy.calls, r.proxy.addresses = nil, nil // the routes know better
	}
	if x := main.one("worker_processes"); x != nil && x.value() != "1" && r.forgets {
		r.leaveOnce(x, "worker_processes: here one worker counts all failures, as if each upstream had a zone")
	}
	main.own("events")
	r.report(top)
}

// withoutEffect matches the directives that cannot change who calls whom, how long calls take, or how they fail.
var withoutEffect = regexp.MustCompile(`^(listen|server_name|root|alias|index|user|pid|daemon|include_subdomains|charset.*|types.*|` +
	`default_type|server_tokens|sendfile|tcp_no.*|log_.*|(access|error)_log|expires|etag|add_header|gzip.*|brotli.*|http2|autoindex|` +
	`ssl_(certificate.*|protocols|ciphers|prefer_server_ciphers|session_.*|dhparam|ecdh_curve|stapling.*|trusted_certificate)|` +
	`.*_hash_(bucket|max)_size|.*_temp_path|.*_cache_path|load_module|use|multi_accept|real_ip_.*|set_real_ip_from|` +
	`(proxy|fastcgi|uwsgi|scgi|grpc)_(set_header|hide_header|pass_header|param|index|split_path_info|http_version|redirect|` +
	`cookie_.*|buffers|buffer_size|busy_buffers_size))$`)

// report lists the directives that were not used. It names no argument, which could be a secret.
func (r *nginxReader) report(list []*directive) {
	for _, x := range list {
		switch {
		case x.used:
			r.report(x.block)
		case x.name == "include":
			r.leaveOnce(x, "include "+x.value()+": no such file is here")
		case x.name == "upstream":
			r.leaveOnce(x, "upstream "+x.value()+": no location leads to it")
		case !withoutEffect.MatchString(x.name):
			r.omitAt(x.place(), "nginx "+x.name)
		}
	}
}

// modules pass requests on. Each has directives such as proxy_pass and proxy_read_timeout.
var modules = []string{"proxy", "fastcgi", "uwsgi", "scgi", "grpc"}

// location adds the route of a server or a location, and those of the locations in it.
func (r *nginxReader) location(s scope, path string) {
	block := s[len(s)-1]
	if hasDirective(block.block, "return") && block.name == "server" {
		block.block = nil
		r.omitAt(block.place(), "nginx server that answers with return")
		return
	}
	isInternal := s.own("internal") != nil
	switch w := r.pass(s); {
	case w != nil && !isInternal:
		r.guard(s, w)
		r.proxy.route(path, w)
	case w == nil && block.name == "location" && !hasDirective(block.block, "location"):
		r.omitAt(block.place(), "nginx location that passes no request on")
		block.block = nil
	}
	for _, inner := range s.own("location") {
		if len(inner.args) > 0 {
			r.location(s.with(inner), inner.args[len(inner.args)-1])
		}
	}
}

// pass returns the way on which a location passes its requests on, or nil.
func (r *nginxReader) pass(s scope) *way {
	for _, module := range modules {
		pass := s.own(module + "_pass")
		if pass == nil || hasDirective(s[len(s)-1].block, "return") {
			continue
		}
		to := r.target(s, pass[0])
		if to == nil {
			return nil
		}
		w := &way{to: to.way.to}
		r.retries(s, module, w)
		if to.isOneAddress {
			w.set("tries", "1", "a Service has one address")
		}
		r.cache(s, module, w)
		return w
	}
	return nil
}

// retries reads the timeouts of a location, and when it tries the next server.
func (r *nginxReader) retries(s scope, module string, w *way) {
	times := [][2]string{{"_connect_timeout", "connect-timeout"}, {"_read_timeout", "timeout"}, {"_next_upstream_timeout", "retry-for"}}
	isStream := s[0].name == "stream"
	if isStream { // src/stream/ngx_stream_proxy_module.c
		w.set("timeout", "10m", "proxy_timeout")
		w.set("retry-on", "refused unreachable", "a stream is not sent again")
		times[1][0] = "_timeout"
	}
	for _, names := range times {
		if x := s.one(module + names[0]); x != nil {
			if t, ok := r.time(x, x.value()); ok && names[1] == "retry-for" {
				w.set(names[1], timeText(t), x.name)
			} else if ok {
				w.set(names[1], timeText(min(max(t, time.Millisecond), 1000*time.Hour)), x.name)
			}
		}
	}
	if x := s.one(module + "_next_upstream_tries"); x != nil {
		if n := r.number(x, x.value(), 0); n > 0 {
			w.set("tries", triesText(n), x.name)
		}
	}
	if x := s.one(module + "_next_upstream"); x != nil && (!isStream || x.value() != "on") {
		w.set("retry-on", r.failures(x), x.name)
	}
}

// failures returns the kinds of failures that a directive such as proxy_next_upstream lists.
func (r *nginxReader) failures(x *directive) string {
	var kinds []string
	for _, word := range x.args {
		status, isStatus := strings.CutPrefix(word, "http_")
		switch {
		case word == "off":
			return "none"
		case word == "error":
			kinds = append(kinds, "refused", "reset")
		case word == "timeout":
			kinds = append(kinds, "unreachable", "timeout")
		case isStatus && slices.Contains(strings.Fields("500 502 503 504 403 404 429"), status):
			kinds = append(kinds, status)
		case word == "invalid_header" || word == "denied": // no replica sends one
		case word == "non_idempotent" || word == "updating":
			r.leaveOnce(x, x.name+" "+word)
		default:
			r.invalid(x, word, "error, timeout, a status such as http_503, or off")
			kinds = append(kinds, "refused", "reset", "unreachable", "timeout")
		}
	}
	return kindsText(kinds)
}

// kindsText returns the value of a setting such as retry-on.
func kindsText(kinds []string) string {
	order := []string{"timeout", "reset", "unreachable", "refused"}
	slices.SortFunc(kinds, func(a, b string) int { return cmp.Or(slices.Index(order, b)-slices.Index(order, a), cmp.Compare(a, b)) })
	return cmp.Or(strings.Join(slices.Compact(kinds), " "), "none")
}

// cache reads how long a location keeps its answers.
func (r *nginxReader) cache(s scope, module string, w *way) {
	valid, locks, stale := s.all(module+"_cache_valid"), s.isOn(module+"_cache_lock"), s.one(module+"_cache_use_stale")
	if s.one(module + "_cache_key"); !s.isOn(module + "_cache") {
		return
	}
	keep := time.Duration(0)
	for _, x := range valid {
		if len(x.args) == 0 {
			r.invalid(x, "", "a time such as 10m")
			continue
		}
		codes := x.args[:len(x.args)-1]
		if t, ok := r.time(x, x.args[len(codes)]); ok && keep == 0 && (len(codes) == 0 || slices.Contains(codes, "200") || codes[0] == "any") {
			keep = min(t, 1000*time.Hour)
		}
		if slices.ContainsFunc(codes, func(code string) bool { return code == "any" || strings.HasPrefix(code, "5") }) {
			r.leaveOnce(x, x.name+": failures are not kept")
		}
	}
	if keep == 0 {
		r.leaveOnce(s.one(module+"_cache"), module+"_cache: only the headers of the answers say how long they are kept")
		return
	}
	step := "{keep: " + timeText(keep)
	if locks {
		step += ", collapse: true"
	}
	if stale != nil {
		step += ", stale-on: " + r.failures(stale)
	}
	w.after = append(w.after, step+"}")
}

// guard adds what happens before a request is passed on, in the order of nginx's phases.
func (r *nginxReader) guard(s scope, w *way) {
	limits, isDry := s.all("limit_req"), s.isOn("limit_req_dry_run")
	for _, x := range limits {
		if step := r.limit(s, x); step != "" && !isDry {
			w.before = append(w.before, step)
		}
	}
	if len(w.before) > 1 {
		r.leaveOnce(limits[1], "limit_req: here a request that this limit rejects has counted for the earlier ones")
	}
	if x := s.one("auth_request"); x != nil {
		if to := r.subrequest(s, x); to != nil {
			if to.after != nil {
				r.leaveOnce(x, "auth_request: the cache of its location")
			}
			w.asks, to.after = append(w.asks, to), nil
		}
	}
	for _, x := range s.all("mirror") {
		if to := r.subrequest(s, x); to != nil {
			w.mirror = append(w.mirror, to.to...)
		}
	}
}

// subrequest returns the way of the location that a directive such as auth_request names, or nil.
func (r *nginxReader) subrequest(s scope, x *directive) *way {
	if x.value() == "off" {
		return nil
	}
	for _, to := range s[1].block {
		if to.name == "location" && len(to.args) > 0 && to.args[len(to.args)-1] == x.value() {
			if w := r.pass(s[:2].with(to)); w != nil {
				return w
			}
		}
	}
	r.leaveOnce(x, x.name+": no location with its path passes requests on")
	return nil
}

var (
	nginxRate = regexp.MustCompile(`^([1-9]\d{0,8})(?:r/([sm]))?$`)
	// sameForAll matches the keys of limits that all requests of a server share.
	sameForAll = regexp.MustCompile(`^([^$]|\$\{?(server_name|server_port|server_addr|host|http_host|scheme|hostname)\b)+$`)
	perClient  = regexp.MustCompile(`^\$(binary_remote_addr|remote_addr|http_\w+|cookie_\w+|arg_\w+|request_uri|uri)$`)
)

// limit returns the step for a limit_req, or "".
func (r *nginxReader) limit(s scope, x *directive) string {
	zones := s[:1].own("limit_req_zone")
	i := slices.IndexFunc(zones, func(z *directive) bool { return strings.HasPrefix(z.parameter("zone"), x.parameter("zone")+":") })
	if i < 0 {
		r.leaveOnce(x, "limit_req: no file has its zone")
		return ""
	}
	zone := zones[i]
	rate := nginxRate.FindStringSubmatch(cmp.Or(zone.parameter("rate"), "1"))
	if rate == nil {
		r.invalid(zone, zone.parameter("rate"), "a rate such as 10r/s")
		return ""
	}
	per := time.Second
	if rate[2] == "m" {
		per = time.Minute
	}
	step := "{limit: " + rateText(r.number(zone, rate[1], 1), per)
	if burst := r.number(x, cmp.Or(x.parameter("burst"), "0"), 0); burst > 0 {
		step += ", burst: " + strconv.Itoa(min(burst, 1_000_000))
		if !slices.Contains(x.args, "nodelay") {
			step += ", delay-after: " + strconv.Itoa(r.number(x, cmp.Or(x.parameter("delay"), "0"), 0))
		}
	}
	if !sameForAll.MatchString(zone.value()) {
		if step += ", per: key"; !perClient.MatchString(zone.value()) {
			r.leaveOnce(zone, "limit_req_zone: the values of its key; here each key of the workload has its own limit")
		}
	}
	return step + ", zone: " + serviceName(x.parameter("zone")) + "}"
}

// parameter returns the value of an argument such as weight=5, or "".
func (x *directive) parameter(name string) string {
	for _, word := range x.args {
		if value, ok := strings.CutPrefix(word, name+"="); ok {
			return value
		}
	}
	return ""
}
