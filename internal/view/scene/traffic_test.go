package scene_test

import (
	"testing"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
)

// browser sends each request over a new connection, as bytes.
type browser struct{}

func (browser) Do(p *sim.Proc, _ workload.Op, timeout time.Duration) (checker.Value, checker.Outcome) {
	conn, err := p.Dial("web1:http", timeout)
	if err != nil {
		return checker.Nil, checker.OutcomeFailed
	}
	defer conn.Close(p)
	if conn.Send(p, []byte("GET /page?k=1 HTTP/1.1\r\n\r\n")) == nil {
		_, _ = conn.Recv(p) // the scene must read the answer itself
	}
	return checker.Nil, checker.OutcomeFailed
}

// serveHTTP answers every second request with an error.
func serveHTTP(p *sim.Proc) {
	listener := p.Listen("http")
	for i := 0; ; i++ {
		conn := listener.Accept(p)
		p.Go("serve", func(p *sim.Proc) {
			if _, err := conn.Recv(p); err == nil {
				_ = conn.Send(p, []byte([]string{"HTTP/1.1 200 OK\r\n\r\n", "HTTP/1.1 503 Busy\r\n\r\n"}[i%2])) // the client may be gone
			}
		})
	}
}

func TestBytesOnAConnectionAreCalls(t *testing.T) {
	s := load(t, "raft/calm")
	s.Nodes, s.Checks, s.Run, s.Settle, s.Knobs = 1, nil, time.Second, 0, nil
	s.System = &scenarios.System{
		Name: "program", Workloads: []string{s.Workload.Kind},
		Names:   func(int, scenarios.Values) []string { return []string{"web1"} },
		Place:   func(c *scenarios.Cluster) { c.World().Node("web1", serveHTTP) },
		Connect: func(*scenarios.Cluster, *sim.Proc) workload.Session { return browser{} },
	}
	w := watch(t, s, scenarios.Options{}, 0)
	got, requests := w.Service("web").Total, w.Clients.Total.Calls
	if requests == 0 || got.Calls != requests || got.Errors != requests/2 || got.Error != "503 Busy" || len(w.Calls) != 1 {
		t.Errorf("%+v over %d arrows, expected %d calls, half of them with 503", got, len(w.Calls), requests)
	}
	if first := w.Requests("web", 0, w.To)[0]; first.Text != "GET /page" {
		t.Errorf("%+v, expected GET /page", first)
	}
}
