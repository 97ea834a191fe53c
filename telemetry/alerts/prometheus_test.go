package alerts

import (
	"encoding/json"
	"fmt"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/internal/dev/effort"
)

// Times are counted in scrapes. The target is dead from the first of these to the second.
const dies, returns, ends = 8, 24, 33

// tenRules are written with the unit u, the time between two scrapes. Those that fire do so at least three scrapes apart.
// Absent needs up, because Prometheus evaluates rules for some seconds before its first scrape.
var tenRules = []string{
	`{alert: Down, expr: up == 0}`,
	`{alert: Absent, expr: 'absent(http_requests_total{job="web"}) and on () up', for: 3u}`,
	`{alert: NoRate, expr: 'up unless on (job) rate(http_requests_total[5u])', for: 3u}`,
	`{alert: LongDown, expr: up == 0, for: 10u}`,
	`{alert: MostlyDown, expr: 'count_over_time(up[40u]) - sum_over_time(up[40u]) >= 14'}`,
	`{alert: Restarted, expr: 'resets(http_requests_total[40u]) > 0'}`,
	`{alert: Flapped, expr: 'changes(up[40u]) >= 2', for: 3u}`,
	`{alert: TooLong, expr: up == 0, for: 20u}`,
	`{alert: NoTraffic, expr: 'sum(rate(http_requests_total[4u])) == 0'}`,
	`{alert: Zombie, expr: 'http_requests_total and on (instance) up == 0'}`,
}

func inUnits(unit time.Duration) (lines []string) {
	for _, line := range tenRules {
		lines = append(lines, regexp.MustCompile(`\d+u\b`).ReplaceAllStringFunc(line, func(text string) string {
			n, _ := strconv.ParseInt(strings.TrimSuffix(text, "u"), 10, 64) // it has only digits
			return fmt.Sprint(n*unit.Milliseconds(), "ms")
		}))
	}
	return lines
}

// TestRealPrometheus lets Prometheus scrape a target that dies and returns. The same alerts must fire, in the same order.
//
// Prometheus lives in real time. If its own record shows that a busy machine has delayed it, the attempt says nothing, and
// a slower one follows.
func TestRealPrometheus(t *testing.T) {
	if !effort.All() {
		t.Skip("it waits for 20 seconds")
	}
	program, err := exec.LookPath("prometheus")
	if err != nil {
		effort.Missing(t, "there is no prometheus here: apt-get install prometheus")
	}
	app := fmt.Sprintf("users: {web.page: 50/s}\nservices: {web: {page: [1ms]}}\nfaults: ['at %ds for %ds: kill web']\nrun: %ds",
		dies, returns-dies, ends)
	got := fired(simulate(t, app, time.Second).grade(t, rulesOf(t, inUnits(time.Second)...)))
	for _, unit := range []time.Duration{300 * time.Millisecond, time.Second, 3 * time.Second, 8 * time.Second} {
		p := startPrometheus(t, program, unit)
		want, punctual := p.fired(t, unit)
		if p.stop(); !punctual {
			t.Logf("Prometheus could not keep an interval of %v", unit)
			continue
		}
		if !slices.Equal(got, want) || len(want) != 7 {
			t.Errorf("Orrery fires %v, and Prometheus %v", got, want)
		}
		return
	}
	t.Error("Prometheus could not keep any interval")
}

type prometheus struct {
	url  string
	done chan struct{} // closed after the last scrape
	stop func()
}

func startPrometheus(t *testing.T, program string, unit time.Duration) *prometheus {
	p := &prometheus{done: make(chan struct{})}
	var scrapes atomic.Int64
	target := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Connection", "close") // or else the client repeats a request that breaks
		n := scrapes.Add(1) - 1
		switch {
		case n < dies:
			fmt.Fprintln(w, "http_requests_total", 1000+50*n)
		case n < returns:
			panic(http.ErrAbortHandler)
		default:
			fmt.Fprintln(w, "http_requests_total", 50*(n-returns))
		}
		if n == ends {
			close(p.done)
		}
	}))
	probe, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	address := probe.Addr().String()
	_ = probe.Close() // Prometheus ends if the port is still taken
	rules := append(inUnits(unit), `{record: evaluated, expr: vector(1)}`)
	config := fmt.Sprintf("global: {scrape_interval: %dms, scrape_timeout: %[1]dms, evaluation_interval: %[1]dms}\nrule_files: [%q]\n"+
		"scrape_configs: [{job_name: web, static_configs: [{targets: [%q]}]}]",
		unit.Milliseconds(), tempFile(t, "groups: [{name: ten, rules: ["+strings.Join(rules, ", ")+"]}]"), target.Listener.Addr())
	command := exec.CommandContext(t.Context(), program,
		"--config.file", tempFile(t, config), "--storage.tsdb.path", t.TempDir(), "--web.listen-address", address)
	var log strings.Builder
	command.Stderr = &log
	if err := command.Start(); err != nil {
		t.Fatal(err)
	}
	ended := make(chan error)
	go func() { ended <- command.Wait() }()
	p.url, p.stop = "http://"+address, func() {
		_ = command.Process.Kill() // it fails only if the process has ended
		<-ended
		target.Close()
	}
	select {
	case <-p.done:
	case err := <-ended:
		t.Fatalf("Prometheus has ended: %v\n%s", err, &log)
	}
	return p
}

// stored is a series in an answer of Prometheus. Each value is a time in seconds and a text.
type stored struct {
	Metric map[string]string
	Values [][2]any
}

func (p *prometheus) query(t *testing.T, expr string) []stored {
	answer, err := http.Get(p.url + "/api/v1/query?query=" + url.QueryEscape(expr))
	if err != nil {
		t.Fatal(err)
	}
	defer answer.Body.Close()
	var body struct{ Data struct{ Result []stored } }
	if err := json.NewDecoder(answer.Body).Decode(&body); err != nil {
		t.Fatal(err)
	}
	return body.Data.Result
}

// fired returns the alerts in the order of their first alarms, and whether all scrapes and evaluations were on time.
func (p *prometheus) fired(t *testing.T, unit time.Duration) (names []string, punctual bool) {
	for _, name := range []string{"up", "evaluated"} {
		series := p.query(t, name+"[1h]")
		if len(series) != 1 || len(series[0].Values) < ends-1 {
			return nil, false
		}
		values := series[0].Values
		for i, v := range values {
			late := v[0].(float64) - values[0][0].(float64) - float64(i)*unit.Seconds()
			if max(late, -late) > unit.Seconds()/4 || name == "up" && (v[1] == "0") != (i >= dies && i < returns) {
				return nil, false
			}
		}
	}
	first := map[string]float64{}
	for _, s := range p.query(t, `ALERTS{alertstate="firing"}[1h]`) {
		first[s.Metric["alertname"]] = s.Values[0][0].(float64)
	}
	return slices.SortedFunc(maps.Keys(first), func(a, b string) int { return int(1000 * (first[a] - first[b])) }), true
}
