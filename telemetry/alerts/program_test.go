package alerts

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/internal/dev/effort"
	"github.com/orrery-sim/orrery/scenarios"
)

// TestProgram grades rules over the metrics that a program serves.
func TestProgram(t *testing.T) {
	if !effort.All() {
		t.Skip("building a program takes too long")
	}
	folder, err := filepath.Abs("testdata/orders")
	if err != nil {
		t.Fatal(err)
	}
	file := "programs: {shop: {program: " + folder + "}}\nhttp: {get: GET :8080/orders, post: POST :8080/orders}\n" +
		"workload: {clients: 1, every: 100ms}\nfaults: ['at 10s for 5s: kill shop']\nrun: 24s\nsettle: 1s\n"
	r := rulesOf(t,
		`{alert: Down, expr: 'up{job="shop"} == 0'}`,
		`{alert: Absent, expr: 'absent(orders_total{exported_job="own"})'}`,
		`{alert: Restarted, expr: 'resets(order_seconds_bucket{le="1.0"}[1h]) > 0'}`,
		`{alert: Idle, expr: 'rate(orders_total[1h]) < 4'}`,
		`{alert: Unknown, expr: 'absent(http_requests_total)'}`)
	s := simulate(t, file+"metrics: GET :8080/metrics", time.Second)
	sum := s.grade(t, r)
	if got := strings.Join(fired(sum), " "); got != "Down Absent Restarted" || sum.Scores[0].False != 0 || len(sum.Skipped) != 1 {
		t.Errorf("%s fired, %d are false; skipped are %v", got, sum.Scores[0].False, sum.Skipped)
	}
	var exported strings.Builder
	if _, err := s.meter.WriteTo(&exported); err != nil || !strings.Contains(exported.String(), "# TYPE orders counter\norders_total{run=") {
		t.Errorf("the export lacks the program's counter: %v", err)
	}
	unwatched, err := scenarios.NewRun(s.run.Scenario, scenarios.Options{Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	defer unwatched.Close()
	if hash := unwatched.Execute(nil).Hash; hash != s.report.Hash {
		t.Errorf("the hash is %s with metrics, and %s without", s.report.Hash, hash)
	}
	for path, want := range map[string]string{"/broken": "cannot be read", "/missing": "has the status 404"} {
		s := simulate(t, file+"metrics: {request: {shop: 'GET :8080"+path+"'}, every: 2s}", time.Second)
		if g := r.Grade(t.Context(), s.run, s.report, s.meter, nil); !strings.Contains(g.Problems, want) {
			t.Errorf("%s: the problems are %q, expected %q", path, g.Problems, want)
		}
	}
}
