// Package workload simulates clients and records their operations.
//
// The kind of a workload says which operations the clients call, and which model their answers
// must follow. In a closed loop, a client waits for its answer, thinks, and calls again. In an
// open loop, operations arrive at a rate, even if earlier ones have no answer yet. Only an open
// loop can overload a system (Schroeder, Wierman and Harchol-Balter, "Open Versus Closed",
// NSDI 2006, section 2).
package workload

import (
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/sim"
)

// Spec describes the clients and their load.
type Spec struct {
	Kind    string        // see [Kinds]
	Clients int           // number of clients; 0 only for the kind "none"
	Keys    int           // number of keys: k0, k1, ...
	Every   time.Duration // closed loop: mean think time; each one is between half and one and a half of it
	Rate    float64       // open loop, if positive: operations per second of all clients
	Stages  []Stage       // open loop with a changing rate, instead of Rate; the last rate remains
	Reads   float64       // share of reads, if the kind also writes
	Zipf    float64       // skew of the keys: 0 is uniform, 1 is Zipf's law
	Timeout time.Duration // after which a client gives up

	Arrivals string // open loop: Poisson (the default) or Constant

	// Writers is the number of clients that also write; 0 means all. The others only read, so they
	// go on reading while a fault blocks the writers.
	Writers int
}

// Defaults apply to fields that a scenario leaves out.
var Defaults = Spec{
	Kind: "register", Clients: 4, Keys: 3, Every: 50 * time.Millisecond, Reads: 0.5, Timeout: time.Second,
}

// Kind is a type of workload. A system can have kinds of its own.
type Kind struct {
	Name  string
	Help  string // one line
	Model string // model of package checker for the replies; "" if nothing checks them

	// Next draws the next operation of a client.
	Next func(c *Client) Op
	// Last is the operation that the first client does on each key at the end, if any.
	Last string
	// Quiet is the time before it in which no client does anything, so that copies can become equal.
	// Without Last, it comes before the end of the run.
	Quiet time.Duration
	// Keys are the names of the keys, if the scenario cannot choose them, such as those of servers.
	Keys []string
	// Closed means that a client can have only one operation at a time, so it needs a closed loop.
	Closed bool
}

// Kinds are the built-in kinds of workload.
var Kinds = []Kind{
	{Name: "register", Help: "reads and writes of registers", Model: "register", Next: (*Client).register, Last: "read"},
	{Name: "cas-register", Help: "reads, writes and compare-and-set of registers", Model: "cas-register", Next: (*Client).casRegister, Last: "read"},
	{Name: "counter", Help: "increments that return the new count, and reads", Model: "counter", Next: (*Client).counter, Last: "read"},
	{Name: "set", Help: "additions to sets, and reads of whole sets", Model: "set", Next: (*Client).set, Last: "read"},
	{Name: "queue", Help: "each client adds to queues and takes from them", Model: "queue", Next: (*Client).queue},
	{Name: "lock", Help: "each client acquires a lock, and releases it before it acquires another", Model: "lock", Next: (*Client).lock, Closed: true},
	{Name: "transactions", Help: "transactions of one to four reads of lists and additions to them", Next: (*Client).transaction},
	{Name: "comments", Help: "transactions that add to one list, or read many", Next: (*Client).comment},
	{Name: "request", Help: "requests to a service: get can be retried, post cannot. Replies are timed, but not checked", Next: (*Client).request},
}

// Find returns the kind with a name, or nil.
func Find(name string) *Kind {
	for i := range Kinds {
		if Kinds[i].Name == name {
			return &Kinds[i]
		}
	}
	return nil
}

// Op is one operation.
type Op struct {
	Name  string // as the model calls it, such as "read" or "write"
	Key   string
	Input checker.Value
}

// Operation returns the operation itself, also for a type that embeds it.
func (o Op) Operation() Op { return o }

// String returns a text such as "write k0 17".
func (o Op) String() string {
	s := o.Name + " " + o.Key
	if !o.Input.IsNil() {
		s += " " + o.Input.String()
	}
	return s
}

// Session is the connection of one client to a system.
type Session interface {
	// Do carries out one operation and returns its outcome, after the timeout at the latest.
	// There is no output unless the outcome is ok.
	Do(p *sim.Proc, op Op, timeout time.Duration) (checker.Value, checker.Outcome)
}

// Attributed is a session that knows which server answered its last operation. Reports and sweeps
// then show who served what.
type Attributed interface {
	Session
	Server() string
}

// Spread is a session that can also reach each server by itself. The last reads then go through every server too,
// because a replica that has lost data shows it only to its own clients.
type Spread interface {
	Attributed
	// Servers returns the servers for the last reads.
	Servers() []string
	// Through calls use with a session that asks only one server, unless there is no way to do so. The timeout is that
	// of an operation.
	Through(p *sim.Proc, server string, timeout time.Duration, use func(Session))
}

// clientsBound is greater than the number of any client.
const clientsBound = 1000

// Client draws the operations of one client.
type Client struct {
	Rand *sim.Rand
	// Seen is the value of each key that the client last read or wrote. Held are the locks that it
	// probably holds.
	Seen map[string]checker.Value
	Held map[string]bool

	spec   *Spec
	kind   *Kind
	keys   *sim.Zipf
	number int
	count  int64
}

func newClient(spec *Spec, kind *Kind, number int, keys *sim.Zipf, rand *sim.Rand) *Client {
	return &Client{Rand: rand, Seen: map[string]checker.Value{}, Held: map[string]bool{}, spec: spec, kind: kind, number: number, keys: keys}
}

// Unique returns a value that no other operation writes. So each read identifies the
// write that it returned. The last three digits are the client. The others count its
// writes.
func (c *Client) Unique() checker.Value {
	c.count++
	return checker.Int(c.count*clientsBound + int64(c.number))
}

// Key draws a key.
func (c *Client) Key() string { return c.kind.key(c.keys.Draw(c.Rand)) }

// Reads draws whether the operation is a read, with the share that the scenario asks for.
func (c *Client) Reads() bool {
	return c.Rand.Bool(c.spec.Reads) || c.spec.Writers > 0 && c.number >= c.spec.Writers
}

func (k *Kind) key(i int) string {
	if k.Keys != nil {
		return k.Keys[i]
	}
	return "k" + strconv.Itoa(i)
}

func (c *Client) register() Op {
	if key := c.Key(); c.Reads() {
		return Op{Name: "read", Key: key}
	} else {
		return Op{"write", key, c.Unique()}
	}
}

func (c *Client) casRegister() Op {
	op := c.register()
	if op.Name == "write" && c.Rand.Bool(0.5) {
		return Op{"cas", op.Key, checker.List(c.Seen[op.Key], op.Input)}
	}
	return op
}

func (c *Client) counter() Op {
	op := c.register()
	if op.Name == "write" {
		op.Name, op.Input = "add-and-get", checker.Int(1)
	}
	return op
}

func (c *Client) set() Op {
	op := c.register()
	if op.Name == "write" {
		op.Name = "add"
	}
	return op
}

func (c *Client) queue() Op {
	if key := c.Key(); c.Reads() {
		return Op{Name: "dequeue", Key: key}
	} else {
		return Op{"enqueue", key, c.Unique()}
	}
}

func (c *Client) lock() Op {
	for i := range c.spec.Keys {
		if key := c.kind.key(i); c.Held[key] {
			return Op{Name: "release", Key: key}
		}
	}
	return Op{Name: "acquire", Key: c.Key()}
}

// request has no input. The service decides what a request does.
func (c *Client) request() Op {
	if key := c.Key(); c.Reads() {
		return Op{Name: "get", Key: key}
	} else {
		return Op{Name: "post", Key: key}
	}
}

// learn updates what the client knows of a key.
func (c *Client) learn(op Op, output checker.Value, outcome checker.Outcome) {
	refused, isBool := output.Bool()
	refused = isBool && !refused
	switch {
	case op.Name == "release" && outcome == checker.OutcomeOK:
		delete(c.Held, op.Key)
	case op.Name == "acquire" && outcome == checker.OutcomeUnknown:
		c.Held[op.Key] = true // perhaps; releasing it will tell
	case outcome != checker.OutcomeOK:
	case op.Name == "read" || op.Name == "poll":
		c.Seen[op.Key] = output
	case op.Name == "write":
		c.Seen[op.Key] = op.Input
	case op.Name == "acquire" && !refused:
		c.Held[op.Key] = true
	}
}

// Error is an error in a field of a [Spec].
type Error struct {
	Field string // as in YAML
	Text  string
}

// Error returns the text, which names the field.
func (e *Error) Error() string { return e.Text }

// longest is the maximum for durations. Sums of such durations cannot overflow.
const (
	longest     = 1000 * time.Hour
	longestText = "1000h"
)

// Check returns a joined [Error] for each impossible field. It does not check the kind, because
// systems can have their own.
func (s *Spec) Check() error {
	var errs []error
	check := func(ok bool, field, format string, args ...any) {
		if !ok {
			errs = append(errs, &Error{field, fmt.Sprintf(format, args...)})
		}
	}
	check(s.Clients >= 1 && s.Clients < clientsBound || s.Clients == 0 && s.Kind == "none",
		"clients", "clients is %d, expected 1 to %d", s.Clients, clientsBound-1)
	check(s.Keys >= 1 && s.Keys <= 1_000_000, "keys", "keys is %d, expected 1 to 1000000", s.Keys)
	check(s.Every > 0 && s.Every <= longest || s.Every == 0 && s.Open(), "every", "every is %v, expected a positive duration of at most %s", s.Every, longestText)
	s.checkLoop(check)
	check(s.Reads >= 0 && s.Reads <= 1, "reads", "reads is %v, expected a share from 0 to 1", s.Reads)
	check(s.Writers >= 0, "writers", "writers is %d, expected a number of clients, or 0 for all", s.Writers)
	check(s.Zipf >= 0 && s.Zipf <= 10, "zipf", "zipf is %v, expected 0 to 10", s.Zipf)
	check(s.Timeout > 0 && s.Timeout <= longest, "timeout", "timeout is %v, expected a positive duration of at most %s", s.Timeout, longestText)
	return errors.Join(errs...)
}
