package maelstrom

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// The verdicts follow from the schemas in Maelstrom's workloads.
func TestSchemas(t *testing.T) {
	for _, c := range []struct{ workload, operation, body, want string }{
		{"echo", "echo", `{"type":"echo_ok","echo":null,"msg_id":7}`, ""},
		{"echo", "echo", `{"type":"echo","echo":1}`, `the type "echo_ok"`},
		{"echo", "echo", `{"type":"echo_ok","echo":1,"msg_id":null}`, `a whole number in the field "msg_id"`},
		{"broadcast", "broadcast", `{"type":"broadcast_ok","message":1}`, `no field "message"`},
		{"broadcast", "read", `{"type":"read_ok","messages":null}`, ""},
		{"broadcast", "read", `{"type":"read_ok","messages":{}}`, `the field "messages" with a list`},
		{"g-counter", "read", `{"type":"read_ok","value":1.5}`, "a whole number"},
		{"g-counter", "read", `{"type":"read_ok","value":"1"}`, "a whole number"},
		{"kafka", "poll", `{"type":"poll_ok","msgs":{"1":null,"2":[[0,"a"]]}}`, ""},
		{"kafka", "poll", `{"type":"poll_ok","msgs":null}`, "an object"},
		{"kafka", "poll", `{"type":"poll_ok","msgs":{"1":[["0",5]]}}`, "a list of [offset, message]"},
		{"kafka", "list_committed_offsets", `{"type":"list_committed_offsets_ok","offsets":{"1":null}}`, "an offset for each key"},
		{"txn-list-append", "txn", `{"type":"txn_ok","txn":[["r",1,null],["append",1,2]]}`, ""},
		{"txn-list-append", "txn", `{"type":"txn_ok","txn":[["r",1,2]]}`, `["r", key, a list]`},
		{"txn-rw-register", "txn", `{"type":"txn_ok","txn":[["append",1,2]]}`, `["w", key, value]`},
	} {
		w, err := Find(c.workload)
		var body fields
		if err != nil || json.Unmarshal([]byte(c.body), &body) != nil {
			t.Fatal(c.workload, c.body, err)
		}
		r := w.rpcs[slices.IndexFunc(w.rpcs, func(r rpc) bool { return r.operation == c.operation })]
		if got := r.expected(body); !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%s: %q, want %q", c.body, got, c.want)
		}
	}
}

// Maelstrom's demos of Raft pass a request on to the leader with the client as its source.
func TestAnyNodeCanAnswer(t *testing.T) {
	report := execute(t, "echo", "", 1, func(s *server, m message, reply func(map[string]any)) {
		if s.name == "n3" {
			reply(map[string]any{"echo": m.Body["echo"]})
			return
		}
		m.Dest = "n3"
		s.Print(s.p, string(raw(m)))
	})
	if failed := report.Phases[0].Failed + report.Phases[0].Unknown; !report.AsExpected() || failed > 0 {
		t.Errorf("%d operations fail before the faults, and the run ends with %s: %s", failed, report.Status, report.Reason)
	}
}

func TestStartOfAProgram(t *testing.T) {
	for answer, want := range map[string]string{
		`{"type":"init_ok","in_reply_to":1}`: "a has not answered with topology_ok after 10s",
		`{"type":"init_ok"}`:                 "a has not answered with init_ok after 10s",
		`{"type":"init","in_reply_to":1}`:    `a answered init with the type "init": expected "init_ok"`,
	} {
		workload, err := Find("broadcast")
		if err != nil {
			t.Fatal(err)
		}
		w := sim.New(sim.Config{})
		n := workload.Start(scenarios.NewCluster(w, &scenarios.System{}, []string{"a"}, nil))
		w.Node("a", func(p *sim.Proc) { n.Join(p, func(string) {}).Print(p, `{"src":"a","dest":"c0","body":`+answer+"}") })
		if got := w.Run(time.Minute).Reason; got != "protocol: "+want {
			t.Errorf("%s: %q, want %q", answer, got, want)
		}
		w.Close()
	}
}

func TestInitCanAskAService(t *testing.T) {
	w := sim.New(sim.Config{})
	defer w.Close()
	n := Workloads[0].Start(scenarios.NewCluster(w, &scenarios.System{}, []string{"a"}, nil))
	var got []string
	w.Node("a", func(p *sim.Proc) {
		node := n.Join(p, func(line string) { got = append(got, packet{line}.TraceName()) })
		node.Print(p, `{"src":"a","dest":"seq-kv","body":{"type":"write","msg_id":1,"key":"a","value":0}}`)
	})
	if w.Run(time.Second); !slices.Equal(got, []string{"init", "write_ok"}) {
		t.Errorf("before its init_ok, the program gets %v", got)
	}
}
