package maelstrom

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/internal/base/suggest"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

// Workload is one of Maelstrom's workloads.
type Workload struct {
	Name string
	Help string // one line

	kind     workload.Kind
	servers  bool // the key of an operation is the server that gets it, so that the last reads ask all servers
	topology bool
	checks   []scenarios.Check
	rpcs     []rpc

	isLab bool
	// serversFor returns the servers that a client tries while they are unavailable. With nil, it stays with one until that is silent.
	serversFor func(s *session, op workload.Op) []string
}

// An rpc is an operation as the protocol has it. The names of fields are "" if there are none.
type rpc struct {
	operation string // as the history calls it
	key       string // field with the key
	input     string // field with the input, or two fields if the input is a list of two
	output    string // field of the answer with the output
	form      form   // of the output
	byKey     bool   // input and output are in an object, by key
}

// quiet is how long Maelstrom waits before the last reads.
const quiet = 10 * time.Second

// Workloads are all workloads of Maelstrom.
var Workloads = []Workload{
	{
		Name: "echo", Help: "nodes send back what they get", servers: true,
		kind: workload.Kind{Next: func(c *workload.Client) workload.Op {
			return workload.Op{Name: "echo", Key: c.Key(), Input: checker.String("Please echo " + c.Unique().String())}
		}},
		rpcs: []rpc{{operation: "echo", input: "echo", output: "echo", form: anything}}, checks: []scenarios.Check{echoes},
	},
	{
		Name: "unique-ids", Help: "nodes generate IDs that differ from all others", servers: true,
		kind: workload.Kind{Next: func(c *workload.Client) workload.Op { return workload.Op{Name: "generate", Key: c.Key()} }},
		rpcs: []rpc{{operation: "generate", output: "id", form: anything}}, checks: []scenarios.Check{uniqueIDs},
	},
	{
		Name: "broadcast", Help: "each message reaches all nodes", servers: true, topology: true,
		kind: workload.Kind{Next: readsOr("broadcast", (*workload.Client).Unique), Last: "read", Quiet: quiet},
		rpcs: []rpc{{operation: "broadcast", input: "message"}, {operation: "read", output: "messages", form: list}}, checks: []scenarios.Check{complete},
	},
	{
		Name: "g-set", Help: "all nodes add to one set", servers: true,
		kind: workload.Kind{Next: readsOr("add", (*workload.Client).Unique), Last: "read", Quiet: quiet},
		rpcs: []rpc{{operation: "add", input: "element"}, {operation: "read", output: "value", form: list}}, checks: []scenarios.Check{complete},
	},
	{
		Name: "g-counter", Help: "all nodes add to one counter", servers: true,
		kind: workload.Kind{Next: readsOr("add", func(c *workload.Client) checker.Value { return checker.Int(int64(c.Rand.IntN(5))) }), Last: "read", Quiet: quiet},
		rpcs: []rpc{{operation: "add", input: "delta"}, {operation: "read", output: "value", form: integer}}, checks: []scenarios.Check{sum},
	},
	{
		Name: "pn-counter", Help: "all nodes add to one counter, and subtract from it", servers: true,
		kind: workload.Kind{Next: readsOr("add", func(c *workload.Client) checker.Value { return checker.Int(int64(c.Rand.IntN(11) - 5)) }), Last: "read", Quiet: quiet},
		rpcs: []rpc{{operation: "add", input: "delta"}, {operation: "read", output: "value", form: integer}}, checks: []scenarios.Check{sum},
	},
	{
		Name: "lin-kv", Help: "a linearizable key-value store",
		kind: casRegister(),
		rpcs: []rpc{
			{operation: "read", key: "key", output: "value", form: anything}, {operation: "write", key: "key", input: "value"}, {operation: "cas", key: "key", input: "from to"},
		},
	},
	{
		Name: "kafka", Help: "logs to which clients append, and from which they read in order",
		kind: workload.Kind{Next: useLog, Last: "poll", Quiet: quiet},
		rpcs: []rpc{
			{operation: "send", key: "key", input: "msg", output: "offset", form: integer}, {operation: "poll", input: "offsets", output: "msgs", form: messages, byKey: true},
			{operation: "commit_offsets", input: "offsets", byKey: true}, {operation: "list_committed_offsets", output: "offsets", form: offsets, byKey: true},
		},
		checks: []scenarios.Check{logs},
	},
	{
		Name: "txn-list-append", Help: "transactions that read lists and append to them",
		kind: workload.Kind{Next: transaction("append")},
		rpcs: []rpc{{operation: "txn", input: "txn", output: "txn", form: transactionOf("append", list)}}, checks: []scenarios.Check{isolated},
	},
	{
		Name: "txn-rw-register", Help: "transactions that read and write registers",
		kind: workload.Kind{Next: transaction("w")},
		rpcs: []rpc{{operation: "txn", input: "txn", output: "txn", form: transactionOf("w", anything)}}, checks: []scenarios.Check{isolated},
	},
}

// Find returns the workload with a name. The error suggests another name.
func Find(name string) (*Workload, error) {
	if i := slices.IndexFunc(labs, func(w Workload) bool { return w.Name == name }); i >= 0 {
		return &labs[i], nil
	}
	var names []string
	for i := range Workloads {
		if Workloads[i].Name == name {
			return &Workloads[i], nil
		}
		names = append(names, Workloads[i].Name)
	}
	return nil, fmt.Errorf("%q is not a workload of Maelstrom: expected %s%s", name, strings.Join(names, ", "), suggest.Hint(name, names))
}

// readsOr draws a read, or another operation.
func readsOr(name string, input func(c *workload.Client) checker.Value) func(c *workload.Client) workload.Op {
	return func(c *workload.Client) workload.Op {
		if c.Reads() {
			return workload.Op{Name: "read", Key: c.Key()}
		}
		return workload.Op{Name: name, Key: c.Key(), Input: input(c)}
	}
}

// casRegister compares with 0 where the client knows no value, because Maelstrom sends only numbers. No client writes 0.
func casRegister() workload.Kind {
	kind := *workload.Find("cas-register")
	next := kind.Next
	kind.Next = func(c *workload.Client) workload.Op {
		op := next(c)
		if pair, _ := op.Input.Elems(); op.Name == "cas" && pair[0].IsNil() {
			op.Input = checker.List(checker.Int(0), pair[1])
		}
		return op
	}
	return kind
}

// useLog sends a message, or polls from the place where the client's last poll ended.
func useLog(c *workload.Client) workload.Op {
	const commits, restarts = 0.1, 0.1
	key := c.Key()
	if !c.Reads() {
		return workload.Op{Name: "send", Key: key, Input: c.Unique()}
	}
	last := int64(-1)
	if seen := entries(c.Seen[key]); len(seen) > 0 {
		last = seen[len(seen)-1].offset
	}
	switch {
	case last >= 0 && c.Rand.Bool(commits):
		return workload.Op{Name: "commit_offsets", Key: key, Input: checker.Int(last)}
	case c.Rand.Bool(restarts):
		return workload.Op{Name: "list_committed_offsets", Key: key}
	}
	return workload.Op{Name: "poll", Key: key, Input: checker.Int(last + 1)}
}

// transaction draws one to four reads and writes.
func transaction(write string) func(c *workload.Client) workload.Op {
	return func(c *workload.Client) workload.Op {
		op := workload.Find("transactions").Next(c)
		op.Input = steps(op.Input, func(_ int, s []checker.Value) {
			if s[0].String() != ":r" {
				s[0] = keyword(":" + write)
			}
		})
		return op
	}
}

func keyword(text string) checker.Value {
	v, err := checker.ParseValue(text)
	if err != nil {
		panic(fmt.Sprintf("maelstrom: %v", err)) // the text is constant
	}
	return v
}

// steps returns a transaction after a function has changed each step, such as [:r k1 nil].
func steps(transaction checker.Value, change func(i int, step []checker.Value)) checker.Value {
	all, _ := transaction.Elems()
	for i := range all {
		step, _ := all[i].Elems()
		change(i, step)
		all[i] = checker.List(step...)
	}
	return checker.List(all...)
}

// Spec returns the clients that a scenario has by default: one for each node, as in Maelstrom.
func (w *Workload) Spec(nodes int) workload.Spec {
	spec := workload.Defaults
	spec.Kind, spec.Clients, spec.Every = w.Name, nodes, 200*time.Millisecond
	if spec.Timeout = 5 * time.Second; w.Name == "lin-kv" { // default-timeout in Maelstrom's client.clj, and its lin_kv.clj
		spec.Timeout = time.Second
	}
	if w.servers {
		spec.Keys = 1
	}
	return spec
}

// Extend gives a system the clients and checks of the workload. Its [scenarios.System.Place] must call
// [Workload.Start].
func (w *Workload) Extend(s *scenarios.System) {
	kind := w.kind
	kind.Name, kind.Help = w.Name, w.Help
	if w.servers {
		for i := range s.Nodes {
			kind.Keys = append(kind.Keys, "n"+strconv.Itoa(i+1))
		}
	}
	s.Kinds = []workload.Kind{kind}
	if w.isLab {
		s.MinNodes = s.Nodes // a solution may rely on the number of its handout
	}
	s.Checks = append(slices.Clone(w.checks), scenarios.Check{
		Name: Protocol, Claim: "programs follow the protocol of Maelstrom", Chance: "message", Liveness: true,
	})
	if w.rpcs[0].operation == "txn" {
		s.Knobs = append(s.Knobs, level)
	}
	s.Connect = func(c *scenarios.Cluster, p *sim.Proc) workload.Session {
		n := networkOf(c)
		n.sessions++
		for _, server := range c.Servers() { // clients are close to the servers, because delays hide anomalies
			near := sim.Link{Latency: sim.Constant(100 * time.Microsecond)}
			c.World().SetLink(p.Node().Name(), server, near)
			c.World().SetLink(server, p.Node().Name(), near)
		}
		return &session{
			Network: n, client: p.Node().Name(), at: n.sessions,
			offsets: map[string]map[string]any{}, silent: map[string]time.Duration{},
		}
	}
	s.Measure = measure
}

// networkOf returns the network of a run. The state of the cluster is that network, or a struct that embeds it.
func networkOf(c *scenarios.Cluster) *Network {
	return c.State().(interface{ network() *Network }).network()
}

func (n *Network) network() *Network { return n }

// Start creates the network of a run.
func (w *Workload) Start(c *scenarios.Cluster) *Network {
	n := &Network{Cluster: c, workload: w, asked: map[string]int{}, open: map[request]sim.Message{}}
	c.SetState(n)
	return n
}

// session sends the operations of a client to one server, and turns to the next one after a failure.
type session struct {
	*Network
	client string
	at     int
	server string
	silent map[string]time.Duration // when each server last gave no answer

	offsets map[string]map[string]any // of kafka, by operation and key: what the client has sent last
}

// addKeys lets a request of kafka name all keys that the client has used, as apply-mop! in Maelstrom's kafka.clj does. The
// operation is about one of them, and only this part of the answer is judged.
func (s *session) addKeys(op workload.Op, body map[string]any) {
	if own, ok := body["offsets"].(map[string]any); ok {
		if s.offsets[op.Name] == nil {
			s.offsets[op.Name] = map[string]any{}
		}
		maps.Copy(s.offsets[op.Name], own)
		body["offsets"] = s.offsets[op.Name]
	} else if own, ok := body["keys"].([]string); ok {
		keys := slices.AppendSeq(own, maps.Keys(s.offsets["poll"])) // order-free: they are sorted
		slices.Sort(keys)
		body["keys"] = slices.Compact(keys)
	}
}

// Server implements [workload.Attributed].
func (s *session) Server() string { return s.server }

// Do implements [workload.Session].
func (s *session) Do(p *sim.Proc, op workload.Op, timeout time.Duration) (checker.Value, checker.Outcome) {
	r := s.workload.rpcs[slices.IndexFunc(s.workload.rpcs, func(r rpc) bool { return r.operation == op.Name })]
	servers := []string{s.Servers()[s.at%len(s.Servers())]}
	if s.workload.servers {
		servers = []string{op.Key}
	} else if s.workload.serversFor != nil {
		servers = s.workload.serversFor(s, op)
	}
	if op.Name == "poll" && op.Input.IsNil() {
		return s.pollAll(p, op, timeout)
	}
	body := r.body(op)
	s.addKeys(op, body)
	body["type"] = op.Name
	line, m, err := s.ask(p, servers, body, timeout)
	if err != nil {
		s.at++
		s.silent[s.server] = p.World().Now()
		return checker.Nil, record.OutcomeOf(err)
	}
	if m.Body.text("type") == "error" {
		code := m.Body.number("code")
		p.SetErr(fmt.Errorf("error code %v", code))
		switch {
		case code == keyDoesNotExist && op.Name == "read" && r.key != "":
			return checker.Nil, checker.OutcomeOK
		case code == preconditionFailed && op.Name == "cas":
			return checker.Bool(false), checker.OutcomeOK
		case definite[code]:
			return checker.Nil, checker.OutcomeFailed
		}
		return checker.Nil, checker.OutcomeUnknown
	}
	output, ok := r.answer(op, m.Body)
	expected := r.expected(m.Body)
	if expected == "" && !ok {
		expected = "the steps of the request, in their order"
	}
	if expected != "" {
		p.Fail(Protocol, "%s answered %s with %s: expected %s", s.server, op.Name, clip(line.line), expected)
		return checker.Nil, checker.OutcomeUnknown
	}
	return output, checker.OutcomeOK
}

// ask sends a request to one server after another, until one is not unavailable.
func (s *session) ask(p *sim.Proc, servers []string, body map[string]any, timeout time.Duration) (line packet, m message, err error) {
	for _, s.server = range servers {
		s.asked[s.client]++
		id := request{s.client, s.asked[s.client]}
		body["msg_id"] = id.id
		line, err = sim.Call[packet](p, s.server, encode(s.client, s.server, body), timeout)
		if delete(s.open, id); err != nil {
			return line, m, err
		}
		if m, err = line.parse(); err != nil {
			panic(fmt.Sprintf("maelstrom: %v", err)) // Print has checked it
		}
		if m.Body.text("type") != "error" || m.Body.number("code") != unavailable {
			break
		}
	}
	return line, m, nil
}

// pollAll reads a log to its end.
func (s *session) pollAll(p *sim.Proc, op workload.Op, timeout time.Duration) (checker.Value, checker.Outcome) {
	var all []checker.Value
	for next := int64(0); ; {
		op.Input = checker.Int(next)
		output, outcome := s.Do(p, op, timeout)
		found := entries(output)
		if outcome != checker.OutcomeOK || len(found) == 0 || found[len(found)-1].offset < next {
			return checker.List(all...), outcome
		}
		part, _ := output.Elems()
		all, next = append(all, part...), found[len(found)-1].offset+1
	}
}

// id returns the number in a key such as k2. Maelstrom's keys are numbers.
func id(key string) int {
	n, _ := strconv.Atoi(strings.TrimLeft(key, "kn"))
	return n
}

// body returns the request for an operation, without its type and number.
func (r *rpc) body(op workload.Op) map[string]any {
	body := map[string]any{}
	text := strconv.Itoa(id(op.Key))
	if r.key != "" {
		if body[r.key] = id(op.Key); op.Name == "send" {
			body[r.key] = text
		}
	}
	inputs, value := strings.Fields(r.input), jsonOf(op.Input)
	switch {
	case len(inputs) == 2:
		body[inputs[0]], body[inputs[1]] = value.([]any)[0], value.([]any)[1]
	case op.Name == "txn":
		for _, step := range value.([]any) {
			step.([]any)[1] = id(step.([]any)[1].(string))
		}
		body[r.input] = value
	case op.Name == "list_committed_offsets":
		body["keys"] = []string{text}
	case r.byKey:
		body[r.input] = map[string]any{text: value}
	case r.input != "":
		body[r.input] = value
	}
	return body
}

// answer returns the output in an answer.
func (r *rpc) answer(op workload.Op, body fields) (output checker.Value, ok bool) {
	if r.output == "" {
		return checker.Nil, true
	}
	text := body[r.output]
	if r.byKey {
		var byKey map[string]json.RawMessage
		if json.Unmarshal(text, &byKey) != nil {
			return checker.Nil, false
		}
		if text = byKey[strconv.Itoa(id(op.Key))]; text == nil {
			return checker.Nil, true
		}
	}
	v, err := decode(text)
	if err != nil {
		return checker.Nil, false
	}
	if op.Name != "txn" {
		return valueOf(v), true
	}
	done, ok := v.([]any)
	if asked, _ := op.Input.Elems(); !ok || len(done) != len(asked) {
		return checker.Nil, false
	}
	return steps(op.Input, func(i int, s []checker.Value) {
		if step, isStep := done[i].([]any); isStep && len(step) == len(s) && isSameStep(step, s) {
			s[2] = valueOf(step[2])
		} else {
			ok = false
		}
	}), ok
}

// isSameStep reports whether a step of an answer has the verb and the key of a step of the request.
func isSameStep(done []any, asked []checker.Value) bool {
	key, _ := asked[1].Text()
	return done[0] == jsonOf(asked[0]) && done[1] == json.Number(strconv.Itoa(id(key)))
}
