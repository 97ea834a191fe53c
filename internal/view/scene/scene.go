// Package scene describes a run for both players, the terminal and the page. It knows no system: it reads the
// events of a run, and the knobs of its scenario. Its types marshal to JSON, with times in nanoseconds.
//
//   - [Watch] measures a run while it goes on. Its [Scene] has the call graph, and the numbers of each service over time.
//   - [Scene.Requests] finds the requests of a moment, and [Scene.Trace] follows one of them.
//   - [Settings], [Source] and [Parse] serve people who change the scenario.
//   - A [Standstill] lists the pending messages, and delivers, holds or drops one.
//
// A call is measured as its caller sees it, when it ends. So a timeout is an error, and its wait is a latency.
package scene

import "time"

// Users is the name of all clients together, in calls and in questions to a scene.
const Users = "clients"

// Scene is a run as numbers over time. Each series has one value for each interval, from the time 0 on.
type Scene struct {
	Every time.Duration `json:"every_ns"` // the length of an interval
	To    time.Duration `json:"to_ns"`    // the end of the last interval
	End   time.Duration `json:"end_ns"`   // of the time axis; it is after To while the run goes on

	Clients  Clients   `json:"clients"`
	Services []Service `json:"services"` // the worst first
	Calls    []Call    `json:"calls"`    // in the order of their first use
	Faults   []Period  `json:"faults"`
	Skipped  []Period  `json:"skipped,omitempty"` // faults that could not happen, with the reason in the text

	FaultsEnd time.Duration `json:"faults_end_ns"` // no fault can begin from then on
	Worst     time.Duration `json:"worst_ns"`      // the middle of the interval that was worst for the clients

	intervals []*interval
	subjects  map[string]subject // by the name of a service or a replica
	join      joiner             // can be nil
}

// Clients are the requests of all clients. Queue is the longest queue of any node, and CPU covers all servers.
type Clients struct {
	Offered []int `json:"offered"` // requests that began
	Series
	Total Numbers `json:"total"`
}

// Series are the [Numbers] of each interval.
type Series struct {
	Calls   []int           `json:"calls"`
	Errors  []int           `json:"errors"`
	Retries []int           `json:"retries"`
	P50     []time.Duration `json:"p50_ns"`
	P99     []time.Duration `json:"p99_ns"`
	CPU     []float64       `json:"cpu"`
	Queue   []int           `json:"queue"`
}

// Worst returns the index of the interval with the most errors, or else with the highest latency.
func (s *Series) Worst() int {
	worst := 0
	for i := range s.Errors {
		if s.Errors[i] > s.Errors[worst] || s.Errors[i] == s.Errors[worst] && s.P99 != nil && s.P99[i] > s.P99[worst] {
			worst = i
		}
	}
	return worst
}

// Numbers describe a period.
type Numbers struct {
	Calls   int           `json:"calls"` // with errors and retries
	Errors  int           `json:"errors"`
	Retries int           `json:"retries"` // calls that repeat a failed one
	Rate    float64       `json:"rate"`    // calls per second
	P50     time.Duration `json:"p50_ns"`  // at most 3% too high, as is P99
	P99     time.Duration `json:"p99_ns"`
	CPU     float64       `json:"cpu"`             // the share of the time in which the cores worked
	Queue   int           `json:"queue"`           // the longest of one node, at the ends of the intervals
	Error   string        `json:"error,omitempty"` // the most frequent one
}

// Service is a group of nodes that do the same job.
type Service struct {
	Name   string `json:"name"`
	Layer  int    `json:"layer"` // greater than the layers of all its callers; 0 like the clients if it only makes calls
	Row    int    `json:"row"`   // its place in the layer, near its callers
	Health Health `json:"health"`
	Series
	Total    Numbers   `json:"total"`
	Replicas []Replica `json:"replicas"` // without its other nodes, such as monitors
}

// Replica is a node of a service.
type Replica struct {
	Name   string `json:"name"`
	Health Health `json:"health"`
	Series
	Total  Numbers `json:"total"`
	States []State `json:"states"`
}

// State is what the program of a node does from a time on.
type State struct {
	At   time.Duration `json:"at_ns"`
	Word Word          `json:"word"`
}

// Word names a [State].
type Word string

// The words for states.
const (
	NotStarted  Word = "not started"
	Running     Word = "running"
	Paused      Word = "paused"
	Stopping    Word = "stopping" // after SIGTERM
	Stopped     Word = "stopped"  // the program has exited
	Killed      Word = "killed"
	OutOfMemory Word = "out of memory"
	Crashed     Word = "crashed"
)

// Broken reports whether the node does not work, although it should.
func (w Word) Broken() bool { return w == Crashed || w == Killed || w == OutOfMemory || w == Paused }

// WordAt returns the state of a replica at a time.
func (r *Replica) WordAt(at time.Duration) Word {
	word := NotStarted
	for _, s := range r.States {
		if s.At > at {
			break
		}
		word = s.Word
	}
	return word
}

// Call is an arrow of the call graph: all calls from one service, or from [Users], to another.
type Call struct {
	From    string  `json:"from"`
	To      string  `json:"to"`
	Calls   []int   `json:"calls"`
	Errors  []int   `json:"errors"`
	Retries []int   `json:"retries"`
	Total   Numbers `json:"total"`

	Background bool `json:"background,omitempty"` // no request of a client needs these calls, or they have no answers
	Back       bool `json:"back,omitempty"`       // it closes a cycle, so it points to an earlier layer

	index   int // of the arrow
	purpose purpose
}

// Period is the time in which a fault was active.
type Period struct {
	From time.Duration `json:"from_ns"`
	To   time.Duration `json:"to_ns"`
	Text string        `json:"text"`
}

// Request is one request of a client, or one call on its behalf.
type Request struct {
	Event uint64        `json:"event"` // that began it, for [Scene.Trace]
	From  string        `json:"from"`
	To    string        `json:"to,omitempty"` // empty for the request of a client
	Text  string        `json:"text"`
	Start time.Duration `json:"start_ns"`
	Took  time.Duration `json:"took_ns"`
	Error string        `json:"error,omitempty"`
	Retry bool          `json:"retry,omitempty"`
}

// Health is a judgement of [Numbers], for a colour. Only checks give verdicts.
type Health string

// The grades of health.
const (
	Well     Health = "well"
	Strained Health = "strained"
	Failing  Health = "failing"
)

// Health is Failing from 5% errors on. It is Strained with any error, with cores that work 90% of the time, or with
// a queue of 20.
func (n Numbers) Health() Health {
	switch {
	case n.Errors > 0 && 20*n.Errors >= n.Calls:
		return Failing
	case n.Errors > 0 || n.CPU >= 0.9 || n.Queue >= longQueue:
		return Strained
	}
	return Well
}

// longQueue is the length from which a queue is worth a mention.
const longQueue = 20

// Compare sorts the worst first.
func (h Health) Compare(other Health) int { return other.rank() - h.rank() }

// rank is higher for worse health.
func (h Health) rank() int {
	switch h {
	case Failing:
		return 2
	case Strained:
		return 1
	}
	return 0
}

// Service returns the service with a name, or nil.
func (s *Scene) Service(name string) *Service {
	for i := range s.Services {
		if s.Services[i].Name == name {
			return &s.Services[i]
		}
	}
	return nil
}

// Replica returns the replica with a name, or nil.
func (s *Scene) Replica(name string) *Replica {
	for i := range s.Services {
		for k := range s.Services[i].Replicas {
			if r := &s.Services[i].Replicas[k]; r.Name == name {
				return r
			}
		}
	}
	return nil
}
