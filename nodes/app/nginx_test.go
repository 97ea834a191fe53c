//go:build unix

package app

import (
	"cmp"
	"fmt"
	"math"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/internal/dev/effort"
)

// experiment is a configuration of nginx, and what its servers do. Requests go one after the other, and no setting
// expires meanwhile. So the result depends on their number, and not on the speed of the machine.
type experiment struct {
	name     string
	servers  []string // "ok", "refuse", "reset", "hang" or "503", and then the parameters of the server
	upstream string
	http     string
	location string
	from, to int // the requests for which the servers misbehave; 0 and 0 are all
	requests int // 0 is 60
}

const (
	aside   = " fail_timeout=1h"
	kept    = " max_fails=0"
	noNext  = "proxy_next_upstream off;"
	on503   = "proxy_next_upstream error timeout http_503;"
	limited = "limit_req_zone $server_port zone=all:1m rate=1r/m;"
	pages   = "proxy_cache_path cache keys_zone=pages:1m;"
	brief   = "proxy_read_timeout 1s;"
)

var experiments = []experiment{
	{name: "all is well", servers: []string{"ok", "ok"}},
	{name: "one refuses", servers: []string{"refuse" + aside, "ok"}},
	{name: "one refuses, no retry", servers: []string{"refuse" + aside, "ok"}, location: noNext},
	{name: "one refuses, no retry, never set aside", servers: []string{"refuse" + kept, "ok"}, location: noNext},
	{name: "max_fails=8", servers: []string{"refuse max_fails=8" + aside, "ok"}, location: noNext},
	{name: "weights 3 and 1", servers: []string{"refuse weight=3" + kept, "ok"}, location: noNext},
	{name: "failures lower a weight", servers: []string{"reset weight=12 max_fails=12" + aside, "ok weight=4"}, location: noNext, to: 14},
	{name: "least_conn", servers: []string{"503", "ok", "ok weight=2"}, upstream: "least_conn;"},
	{name: "two refuse, two tries", servers: []string{"refuse" + kept, "refuse" + kept, "ok"}, location: "proxy_next_upstream_tries 2;"},
	{name: "two refuse, any tries", servers: []string{"refuse" + kept, "refuse" + kept, "ok"}, location: "proxy_next_upstream_tries 0;"},
	{name: "a lone server recovers", servers: []string{"reset" + aside}, from: 10, to: 20},
	{name: "two servers do not", servers: []string{"reset" + aside, "reset" + aside}, from: 20, to: 25},
	{name: "unless max_fails=0", servers: []string{"reset" + kept, "reset" + kept}, from: 20, to: 30},
	{name: "a backup", servers: []string{"refuse" + aside, "refuse" + aside, "ok backup"}, location: "proxy_next_upstream_tries 2;"},
	{name: "a backup after each failure", servers: []string{"refuse" + kept, "ok backup"}},
	{name: "a backup ends the rule for lone servers", servers: []string{"reset" + aside, "reset backup" + aside}, from: 30, to: 35},
	{name: "a status is passed on", servers: []string{"503" + aside, "ok"}},
	{name: "http_503", servers: []string{"503" + aside, "ok"}, location: on503},
	{name: "http_500 is not http_503", servers: []string{"503" + aside, "ok"}, location: "proxy_next_upstream error http_500;"},
	{name: "the last status does not count", servers: []string{"503" + aside, "503" + aside}, location: on503, from: 10, to: 20},
	{name: "a reset is no timeout", servers: []string{"reset" + kept, "ok"}, location: "proxy_next_upstream timeout;"},
	{name: "an inherited timeout", servers: []string{"hang" + aside, "ok"}, http: brief},
	{name: "a timeout is no error", servers: []string{"hang" + kept, "ok"}, location: brief + "proxy_next_upstream error;",
		to: 8, requests: 20},
	{name: "a location replaces what it inherits", servers: []string{"refuse" + kept, "ok"}, http: noNext, location: on503},
	{name: "a burst", servers: []string{"ok"}, http: limited, location: "limit_req zone=all burst=14 nodelay;", requests: 30},
	{name: "a cache", servers: []string{"503"}, http: pages, location: "proxy_cache pages; proxy_cache_valid 1h;", from: 10, to: 40},
	{name: "no cache", servers: []string{"503"}, http: pages, location: "proxy_cache_valid 1h;", from: 10, to: 40},
}

func TestRealNginx(t *testing.T) {
	if !effort.All() {
		t.Skip("only with ORRERY_TESTS=all")
	}
	t.Setenv("PATH", os.Getenv("PATH")+":/usr/sbin")
	program := effort.Program(t, "nginx", "nginx-light")
	for _, e := range experiments {
		t.Run(e.name, func(t *testing.T) {
			e.requests = cmp.Or(e.requests, 60)
			e.to = cmp.Or(e.to, e.requests)
			config, measured := e.measure(t, program)
			simulated := e.simulate(t, config)
			t.Logf("of %d requests, %d fail with nginx and %.0f in the model", e.requests, measured, simulated.failed)
			if simulated.all != float64(e.requests) || math.Abs(simulated.share()-float64(measured)/float64(e.requests)) > 0.05 {
				t.Errorf("%+v, expected the share of nginx within 5 points\n%s", simulated, config)
			}
		})
	}
}

// measure returns the configuration with which it has run nginx, and the number of failed requests.
func (e *experiment) measure(t *testing.T, program string) (config string, failed int) {
	var misbehave atomic.Bool
	upstream := e.upstream
	for _, server := range e.servers {
		does, parameters, _ := strings.Cut(server, " ")
		upstream += " server " + startServer(t, does, &misbehave) + " " + parameters + ";"
	}
	listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	must(t, err)
	defer func() { must(t, listener.Close()) }()
	own := "access_log off;"
	for _, kind := range []string{"client_body", "proxy", "fastcgi", "uwsgi", "scgi"} {
		own += kind + "_temp_path " + kind + ";"
	}
	config = configuration(t, "nginx.conf", parts{"UPSTREAM": upstream, "HTTP": own + e.http, "LOCATION": e.location})
	config = strings.Replace(config, "127.0.0.1:8080", listener.Addr().String(), 1)
	startNginx(t, program, config, listener)
	client := &http.Client{Timeout: 20 * time.Second, Transport: &http.Transport{DisableKeepAlives: true}}
	for i := range e.requests {
		misbehave.Store(i >= e.from && i < e.to)
		answer, err := client.Get("http://" + listener.Addr().String())
		must(t, err)
		must(t, answer.Body.Close())
		failed += boolInt(answer.StatusCode != http.StatusOK)
	}
	return config, failed
}

// startNginx hands nginx an open socket, as its own upgrades do. So the port is taken, and no test waits for it.
func startNginx(t *testing.T, program, config string, listener *net.TCPListener) {
	dir := t.TempDir()
	must(t, os.WriteFile(filepath.Join(dir, "nginx.conf"), []byte(config), 0o600))
	socket, err := listener.File()
	must(t, err)
	global := "daemon off; pid nginx.pid;"
	if os.Getuid() == 0 {
		global += "user root;" // else the worker cannot write its cache
	}
	c := exec.Command(program, "-p", dir, "-c", "nginx.conf", "-e", "error.log", "-g", global)
	c.Env, c.ExtraFiles, c.Stderr = []string{"NGINX=3;"}, []*os.File{socket}, t.Output()
	must(t, c.Start())
	must(t, syscall.SetNonblock(int(socket.Fd()), true)) // nginx expects it, and starting a command has undone it
	must(t, socket.Close())
	t.Cleanup(func() {
		must(t, c.Process.Signal(syscall.SIGTERM))
		must(t, c.Wait())
	})
}

// startServer returns the address of a server behind nginx.
func startServer(t *testing.T, does string, misbehave *atomic.Bool) string {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case !misbehave.Load():
		case does == "503":
			w.WriteHeader(http.StatusServiceUnavailable)
		case does == "hang":
			<-r.Context().Done()
		case does == "reset":
			panic(http.ErrAbortHandler)
		}
	}))
	t.Cleanup(server.Close)
	if does != "refuse" {
		return server.Listener.Addr().String()
	}
	holder, err := net.Dial("tcp", server.Listener.Addr().String()) // its own port refuses connections, and nobody else gets it
	must(t, err)
	t.Cleanup(func() { must(t, holder.Close()) })
	return holder.LocalAddr().String()
}

// simulate runs the draft of a configuration with the same requests, one in each step.
func (e *experiment) simulate(t *testing.T, config string) window {
	step := 100 * time.Millisecond
	if strings.Contains(config, brief) {
		step = 2 * time.Second
	}
	rate := strconv.FormatFloat(1/step.Seconds(), 'f', -1, 64)
	text := strings.Replace(drafted(t, "nginx.conf", config), "10/s", rate+"/s", 1)
	text += fmt.Sprintf("workload: {clients: 1, keys: 1, arrivals: constant}\nrun: %v\nfaults:\n", time.Duration(e.requests+2)*step)
	first := seenFirst(t, text+"  []")
	for i, server := range e.servers {
		does, _, _ := strings.Cut(server, " ")
		fault := map[string]string{"refuse": "kill", "reset": "request abort *", "hang": "request delay 1m *", "503": "errors 100%"}[does]
		if from := max(0, first+time.Duration(e.from)*step-step/4); fault != "" {
			text += fmt.Sprintf("  - at %v for %v: %s app-%d\n", from, first+time.Duration(e.to)*step-step/4-from, fault, i+1)
		}
	}
	_, report := execute(t, strings.TrimSuffix(text, "faults:\n"), nil)
	return seen(report, "", 0, first+time.Duration(e.requests)*step-step/2)
}

// seenFirst returns the time of the first request.
func seenFirst(t *testing.T, text string) time.Duration {
	_, report := execute(t, text, nil)
	return time.Duration(report.History().Ops[0].Call)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
