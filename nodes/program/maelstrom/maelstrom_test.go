package maelstrom

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/checker"
	_ "github.com/orrery-sim/orrery/nodes/systest" // for its flag -systest.seeds
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// server is a program for the workloads, written for the simulation so that tests are fast.
type server struct {
	*Node
	p        *sim.Proc
	bug      string
	requests int
	answers  map[int]func(fields)
	state    map[string]any
	peers    []string
}

// boot runs a server.
func boot(n *Network, bug string, handle func(s *server, m message, reply func(map[string]any))) func(p *sim.Proc) {
	return func(p *sim.Proc) {
		var lines []string
		var arrived sim.Cond
		s := &server{p: p, bug: bug, answers: map[int]func(fields){}, state: map[string]any{}}
		s.Node = n.Join(p, func(line string) {
			lines = append(lines, line)
			arrived.Signal()
		})
		for {
			for len(lines) == 0 {
				arrived.Wait(p)
			}
			m, err := packet{lines[0]}.parse()
			if err != nil {
				panic(err)
			}
			lines = lines[1:]
			reply := func(body map[string]any) {
				body["in_reply_to"] = m.Body["msg_id"]
				if body["type"] == nil {
					body["type"] = m.Body.text("type") + "_ok"
				}
				s.Print(p, encode(s.name, m.Src, body).line)
			}
			answer, isAnswer := s.answers[m.Body.number("in_reply_to")]
			switch kind := m.Body.text("type"); {
			case kind == "init" || kind == "topology":
				reply(map[string]any{})
			case isAnswer:
				delete(s.answers, m.Body.number("in_reply_to"))
				answer(m.Body)
			default:
				handle(s, m, reply)
			}
		}
	}
}

// ask sends a request to a node or a service.
func (s *server) ask(to string, body map[string]any, then func(answer fields)) {
	s.requests++
	body["msg_id"], s.answers[s.requests] = s.requests, then
	s.Print(s.p, encode(s.name, to, body).line)
}

func raw(v any) json.RawMessage {
	text, err := json.Marshal(v)
	if err != nil {
		panic(err)
	}
	return text
}

// serveSet keeps a set on each node. It sends new elements once, and all of them every second unless the bug is "sends once".
func serveSet(s *server, m message, reply func(map[string]any)) {
	all := s.state
	send := func(elements []any) {
		for _, peer := range s.network.Servers() {
			if peer != s.name {
				s.Print(s.p, encode(s.name, peer, map[string]any{"type": "gossip", "elements": elements}).line)
			}
		}
	}
	list := func() []any {
		var list []any
		for _, key := range slices.Sorted(maps.Keys(all)) {
			list = append(list, json.RawMessage(key))
		}
		return list
	}
	if s.peers == nil {
		s.peers = s.network.Servers()
		if s.bug != "sends once" {
			s.p.Go("gossip", func(p *sim.Proc) {
				for {
					p.Sleep(time.Second)
					for _, peer := range s.peers {
						s.Print(p, encode(s.name, peer, map[string]any{"type": "gossip", "elements": list()}).line)
					}
				}
			})
		}
	}
	switch m.Body.text("type") {
	case "broadcast", "add":
		element := m.Body["message"]
		if element == nil {
			element = m.Body["element"]
		}
		all[string(element)] = true
		send([]any{element})
		reply(map[string]any{})
	case "read":
		reply(map[string]any{s.network.workload.rpcs[1].output: list()})
	case "gossip":
		var elements []json.RawMessage
		if err := json.Unmarshal(m.Body["elements"], &elements); err != nil {
			panic(err)
		}
		for _, e := range elements {
			all[string(e)] = true
		}
	}
}

// serveCounter keeps a counter in a service. With the bug "no cas", it writes what it has read plus its addition.
func serveCounter(s *server, m message, reply func(map[string]any)) {
	service := "lin-kv"
	var add func()
	add = func() {
		s.ask(service, map[string]any{"type": "read", "key": "sum"}, func(now fields) {
			value := sumOf(now)
			to := value + m.Body.number("delta")
			change := map[string]any{"type": "cas", "key": "sum", "from": value, "to": to, "create_if_not_exists": true}
			if s.bug == "no cas" {
				change = map[string]any{"type": "write", "key": "sum", "value": to}
			}
			s.ask(service, change, func(done fields) {
				if done.text("type") == "error" {
					add()
				} else {
					reply(map[string]any{})
				}
			})
		})
	}
	if m.Body.text("type") == "add" {
		add()
		return
	}
	s.ask(service, map[string]any{"type": "read", "key": "sum"}, func(now fields) {
		reply(map[string]any{"value": sumOf(now)})
	})
}

// sumOf returns the value that a service has answered, or 0 if there is none.
func sumOf(answer fields) int {
	if answer.text("type") == "error" {
		return 0
	}
	return answer.number("value")
}

func serveEcho(s *server, m message, reply func(map[string]any)) {
	s.requests++
	answer := map[string]any{"echo": m.Body["echo"], "id": s.name + string(raw(s.requests))}
	if s.bug == "constant" {
		answer = map[string]any{"echo": 1, "id": 1}
	}
	field := s.network.workload.rpcs[0].output
	reply(map[string]any{field: answer[field]})
}

// serveStore passes requests to a service.
func serveStore(s *server, m message, reply func(map[string]any)) {
	service := "lin-kv"
	if s.bug != "" {
		service = s.bug
	}
	forward(s, service, m, reply)
}

// forward passes a request on, and its answer back.
func forward(s *server, to string, m message, reply func(map[string]any)) {
	request := map[string]any{}
	for name, v := range m.Body { // order-free: into a map
		request[name] = v
	}
	s.ask(to, request, func(answer fields) {
		body := map[string]any{}
		for name, v := range answer { // order-free: into a map
			body[name] = v
		}
		reply(body)
	})
}

// serveCentral lets n1 answer all requests. With the bug "local", each node answers its own.
func serveCentral(s *server, m message, reply func(map[string]any)) {
	if s.name != "n1" && s.bug != "local" {
		forward(s, "n1", m, reply)
		return
	}
	var offsets map[string]int
	json.Unmarshal(m.Body["offsets"], &offsets)
	log := func(key string) []any {
		list, _ := s.state[key].([]any)
		return list
	}
	switch m.Body.text("type") {
	case "send":
		key := m.Body.text("key")
		reply(map[string]any{"offset": len(log(key))})
		s.state[key] = append(log(key), []any{len(log(key)), m.Body["msg"]})
	case "poll":
		const most = 5
		found := map[string]any{}
		for key, from := range offsets { // order-free: into a map
			if s.bug == "first key" {
				first := slices.Min(slices.Collect(maps.Keys(offsets)))
				found[key] = log(first)[min(offsets[first], len(log(first))):]
			} else if all := log(key); from < len(all) {
				found[key] = all[from:min(from+most, len(all))]
			}
		}
		reply(map[string]any{"msgs": found})
	case "commit_offsets":
		for key, offset := range offsets { // order-free: into a map
			s.state["committed"+key] = offset
		}
		reply(map[string]any{})
	case "list_committed_offsets":
		var keys []string
		json.Unmarshal(m.Body["keys"], &keys)
		found := map[string]any{}
		for _, key := range keys {
			if offset, ok := s.state["committed"+key]; ok {
				found[key] = offset
			}
		}
		reply(map[string]any{"offsets": found})
	case "txn":
		var steps [][]any
		json.Unmarshal(m.Body["txn"], &steps)
		for _, step := range steps {
			switch key := fmt.Sprint(step[1]); step[0] {
			case "r":
				step[2] = s.state[key]
			case "w":
				s.state[key] = step[2]
			case "append":
				s.state[key] = append(slices.Clone(log(key)), step[2])
			}
		}
		reply(map[string]any{"txn": steps})
	}
}

// execute runs a workload on three nodes with two partitions.
func execute(t *testing.T, name, bug string, seed uint64, handle func(s *server, m message, reply func(map[string]any))) *scenarios.Report {
	t.Helper()
	w, err := Find(name)
	if err != nil {
		t.Fatal(err)
	}
	system := &scenarios.System{Name: "test", Nodes: 3}
	w.Extend(system)
	system.Place = func(c *scenarios.Cluster) {
		n := w.Start(c)
		for _, name := range c.Servers() {
			c.World().Node(name, boot(n, bug, handle))
		}
	}
	s, err := scenarios.Parse("x.yaml", []byte(`
scenario: x
system: test
workload: {clients: 3, every: 100ms, keys: 2}
faults: ["at 1s for 1s: isolate n1", "at 3s for 1s: isolate n2"]
run: 5s
settle: 2s
`), func(string) (*scenarios.System, []string) { return system, nil })
	if err != nil {
		t.Fatal(err)
	}
	r, err := scenarios.NewRun(s, scenarios.Options{Seed: seed, Checking: true})
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	return r.Execute(nil)
}

// Each workload accepts a correct program, and finds a typical bug.
func TestWorkloads(t *testing.T) {
	for _, c := range []struct {
		workload, bug string
		serve         func(s *server, m message, reply func(map[string]any))
		want          string
	}{
		{"echo", "constant", serveEcho, "echo: n"},
		{"unique-ids", "constant", serveEcho, "unique: n"},
		{"broadcast", "sends once", serveSet, "acknowledged values, such as "},
		{"g-set", "sends once", serveSet, "acknowledged values, such as "},
		{"g-counter", "no cas", serveCounter, ", but the additions make "},
		{"pn-counter", "no cas", serveCounter, "additions make "},
		{"kafka", "local", serveCentral, "logs: "},
		{"kafka", "first key", serveCentral, "logs: "},
		{"txn-list-append", "local", serveCentral, "isolated: "},
		{"txn-rw-register", "", serveCentral, ""},
		{"lin-kv", "seq-kv", serveStore, "linearizable: "},
	} {
		if report := execute(t, c.workload, "", 1, c.serve); !report.AsExpected() {
			t.Errorf("%s ends with %s: %s", c.workload, report.Status, report.Reason)
		}
		if report := execute(t, c.workload, c.bug, 1, c.serve); !strings.Contains(report.Reason, c.want) {
			t.Errorf("%s with the bug %q ends with %s: %s\nwant: %s", c.workload, c.bug, report.Status, report.Reason, c.want)
		}
	}
}

// The most common mistakes of programs end the run with a hint.
func TestProtocol(t *testing.T) {
	for _, c := range []struct{ line, want string }{
		{"got a message", `protocol: n`},
		{"got a message", `printed "got a message": expected a message, which is a JSON object with src, dest and body; print logs to the standard error`},
		{`{"src":"n1","dest":"n9","body":{}}`, `sent a message to "n9", which does not exist`},
		{`{"src":"n1","dest":"n0","body":{}}`, `set the knob first-node to n0`},
		{`{"src":"me","dest":"n2","body":{}}`, `sent a message from "me", which does not exist`},
		{`{"dest":"n2","body":{}}`, `a JSON object with src, dest and body`},
		{`{"src":"n1","dest":"linkv","body":{}}`, `did you mean "lin-kv"?`},
	} {
		report := execute(t, "echo", "", 1, func(s *server, _ message, _ func(map[string]any)) { s.Print(s.p, c.line) })
		if !strings.Contains(report.Reason, c.want) {
			t.Errorf("%s: the run ends with %s: %s\nwant: %s", c.line, report.Status, report.Reason, c.want)
		}
	}
	refuses := func(s *server, _ message, _ func(map[string]any)) {
		s.Print(s.p, `{"src":"n1","dest":"c0","body":{"type":"error","code":13}}`)
	}
	if report := execute(t, "echo", "", 1, refuses); !strings.Contains(report.Reason, "cannot start: it answered {") {
		t.Errorf("an error instead of init_ok: %s", report.Reason)
	}
	report := execute(t, "g-counter", "", 1, func(_ *server, _ message, reply func(map[string]any)) { reply(map[string]any{}) })
	if want := `expected the field "value"`; !strings.Contains(report.Reason, want) {
		t.Errorf("an answer without its field: %s, want %s", report.Reason, want)
	}
}

// seq-kv can be stale, but no client goes back. lin-kv and lin-tso are always current.
func TestServices(t *testing.T) {
	w := sim.New(sim.Config{})
	defer w.Close()
	s := newHistory(w.Rand("test", "service"))
	ask := func(answer func(from string, request fields) map[string]any, from, request string) string {
		m, err := packet{`{"body":` + request + `}`}.parse()
		if err != nil {
			t.Fatal(err)
		}
		return string(raw(answer(from, m.Body)))
	}
	if got := ask(s.past, "a", `{"type":"cas","key":"x","from":0,"to":0,"create_if_not_exists":true}`); got != `{"type":"cas_ok"}` {
		t.Errorf("cas creates a key: %s", got)
	}
	last, stale := 0, 0
	for i := range 100 {
		ask(s.past, "a", `{"type":"write","key":"x","value":`+strconv.Itoa(i)+`}`)
		var answer struct{ Value int }
		json.Unmarshal([]byte(ask(s.past, "b", `{"type":"read","key":"x"}`)), &answer)
		if answer.Value < last {
			t.Errorf("b reads %d after %d", answer.Value, last)
		}
		if last = answer.Value; last < i {
			stale++
		}
	}
	if stale < 10 {
		t.Errorf("%d of 100 reads were stale, expected many", stale)
	}
	s.at = s.last
	for _, c := range []struct{ request, want string }{
		{`{"type":"read","key":"x"}`, `{"type":"read_ok","value":99}`},
		{`{"type":"read","key":"y"}`, `{"code":20,"text":"key does not exist","type":"error"}`},
		{`{"type":"cas","key":"x","from":1,"to":2}`, `{"code":22,"text":"current value 99 is not 1","type":"error"}`},
		{`{"type":"delete","key":"x"}`, `{"code":10,"text":"there is no operation \"delete\", only read, write and cas","type":"error"}`},
	} {
		if got := ask(s.newest, "c", c.request); got != c.want {
			t.Errorf("lin-kv answers %s with %s, want %s", c.request, got, c.want)
		}
	}
	for _, value := range []string{"1", "2"} {
		for range 50 {
			ask(s.past, "a", `{"type":"write","key":"x","value":`+value+`}`)
		}
	}
	stale = 0
	for i := range 100 { // the cas fails, though old states would allow it
		ask(s.past, "cas "+strconv.Itoa(i), `{"type":"cas","key":"x","from":1,"to":3}`)
		if ask(s.past, "read "+strconv.Itoa(i), `{"type":"read","key":"x"}`) != `{"type":"read_ok","value":2}` {
			stale++
		}
	}
	if stale < 50 {
		t.Errorf("after a failed cas, %d of 100 reads were stale, expected most", stale)
	}
	lost, replicas := 0, newCopies(w.Rand("test", "service"))
	for range 100 {
		ask(replicas.ask, "a", `{"type":"write","key":"x","value":1}`)
		if ask(replicas.ask, "a", `{"type":"read","key":"z"}`) == ask(replicas.ask, "a", `{"type":"read","key":"x"}`) {
			lost++
		}
	}
	if lost == 0 {
		t.Error("lww-kv never lacks a write that it has acknowledged")
	}
}

// Two replicas that have accepted a write at the same Lamport time agree after they have merged.
func TestReplicas(t *testing.T) {
	a, b := &replica{entries: map[string]stamped{}}, &replica{entries: map[string]stamped{}}
	a.put("x", "1")
	b.put("x", "2")
	a.merge(b)
	b.merge(a)
	if a.entries["x"] != b.entries["x"] {
		t.Errorf("the replicas have %v and %v", a.entries["x"], b.entries["x"])
	}
}

// An offset can be committed while a client asks for it.
func TestCommitDuringList(t *testing.T) {
	list := checker.Operation{Client: "c1", Op: "list_committed_offsets", Key: "k1", Output: checker.Int(3), Call: 1, Return: 4, Outcome: checker.OutcomeOK}
	commit := checker.Operation{Client: "c2", Op: "commit_offsets", Key: "k1", Input: checker.Int(3), Call: 2, Return: 3, Outcome: checker.OutcomeOK}
	if got := judgeLogs([]checker.Operation{list, commit}); got.Verdict != checker.OK {
		t.Error(got.Reason)
	}
	if got := judgeLogs([]checker.Operation{list}); got.Verdict == checker.OK {
		t.Error("an offset that no client has committed is accepted")
	}
	if list.Output = checker.Int(0); judgeLogs([]checker.Operation{list}).Verdict != checker.OK {
		t.Error("the offset 0 is refused before the first commit")
	}
}
