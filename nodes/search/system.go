package search

import (
	"embed"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/nodes/kit/insync"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

//go:embed doc.go scenarios
var files embed.FS

// System is a search index with replicas.
var System = &scenarios.System{
	Name:      "search",
	Doc:       scenarios.DocText(files),
	Nodes:     3,
	Knobs:     kit.Knobs[settings](),
	Validate:  sound,
	Workloads: []string{"set"},
	Checks: []scenarios.Check{
		{Name: "acknowledged-writes", Claim: "no acknowledged document is lost", Judge: keepsDocuments, AtEnd: true,
			Lost: func(r *scenarios.Run) (int, bool) { lost, added := lostDocuments(r); return len(lost), added > 0 }},
		{Name: "searchable", Claim: "a search finds every document that was acknowledged a refresh interval earlier", Judge: searchable},
		{Name: "convergence", Claim: "at the end, all copies of a shard are equal",
			Liveness: true, Judge: converged, AtEnd: true},
	},
	Mutants: kit.Mutants[mutants](),
	Roles: []scenarios.Role{
		{Name: "master", Help: "the server that decides which copies are in sync", Find: func(c *scenarios.Cluster) []string { return c.ByField("role", "master") }},
	},
	Worlds:    worlds,
	Picture:   shapes,
	Scenarios: files,
	Place:     place,
	Connect:   func(sc *scenarios.Cluster, p *sim.Proc) workload.Session { return of(sc).connect() },
	Measure:   func(r *scenarios.Run) []scenarios.Measure { return kit.Measures(of(r.Cluster).measured()) },
}

// settings are the knobs.
type settings struct {
	Shards     int           `default:"2" draw:"1 2" min:"1" help:"number of parts of the index"`
	Replicas   int           `default:"2" draw:"1 2" min:"0" help:"copies of each shard besides the primary"`
	Refresh    time.Duration `default:"1s" draw:"200ms 1s" min:"1ms" help:"interval at which new documents become visible to searches"`
	Beat       time.Duration `default:"100ms" min:"1ms" help:"interval between the heartbeats of the master"`
	Silence    time.Duration `default:"600ms" draw:"400ms 600ms" min:"10ms" help:"silence after which a server or the master counts as dead"`
	Work       time.Duration `default:"200us" min:"0s" help:"CPU time to index a document"`
	SearchWork time.Duration `default:"500us" min:"0s" help:"CPU time to search a shard"`
	Fsync      time.Duration `default:"1ms" draw:"1ms 5ms 20ms" min:"1us" help:"how long an fsync takes"`
	Timeout    time.Duration `default:"300ms" draw:"150ms 300ms" min:"1ms" help:"how long a server waits for another one"`
}

// mutants break the rules of the protocol.
type mutants struct {
	ObeysOldPrimaries      bool `breaks:"S1: a copy accepts writes of a primary that was replaced" scenario:"bridge" check:"acknowledged-writes" seeds:"20"`
	PromotesAnyCopy        bool `breaks:"S1: a server without all documents can become a primary" scenario:"last-copy" check:"acknowledged-writes" seeds:"20"`
	FollowsTwoMasters      bool `breaks:"S1: a server that sees both sides of a partition obeys a master on each side" scenario:"bridge" check:"acknowledged-writes" seeds:"20"`
	IgnoresRivals          bool `breaks:"progress: a server does not adopt the higher term of a candidate that it rejects, so it never wins that candidate's vote" scenario:"rivals" check:"objectives" seeds:"5"`
	AcknowledgesUnreported bool `breaks:"S1: the primary acknowledges a write that a copy missed, before the master has removed that copy" scenario:"storm" check:"acknowledged-writes" seeds:"20"`
	ForgetsOwnVote         bool `breaks:"S1: a candidate does not remember its vote for itself, and can vote for a rival in the same term" scenario:"twin-candidates" check:"acknowledged-writes" seeds:"100"`
}

// counts become the measures of a run.
type counts struct {
	Busiest kit.Share `help:"share of all searches of shards that the busiest server answered"`
}

// cluster is what all servers of a run share.
type cluster struct {
	settings
	mutants
	names       []string
	load        map[string]int // searches of shards, by server
	clients     int
	servers     map[string]*server // seen from outside
	replication *insync.Config[Document]
}

func place(sc *scenarios.Cluster) {
	s, m := kit.Settings[settings](sc.Values), kit.Injected[mutants](sc)
	c := &cluster{settings: s, mutants: m, names: sc.Servers(), load: map[string]int{}, servers: map[string]*server{}}
	c.replication = &insync.Config[Document]{
		Cluster: sc, Master: "master", Shards: s.Shards, Copies: 1 + s.Replicas, Beat: s.Beat, Silence: s.Silence, Timeout: s.Timeout,
		Unclean: m.PromotesAnyCopy, ObeysOldPrimaries: m.ObeysOldPrimaries, FollowsTwoMasters: m.FollowsTwoMasters,
		IgnoresRivals: m.IgnoresRivals, AcknowledgesUnreported: m.AcknowledgesUnreported, ForgetsOwnVote: m.ForgetsOwnVote,
	}
	for _, name := range c.names {
		sc.World().Node(name, c.boot(name)).SetDisk(sim.DiskConfig{Sync: sim.Constant(c.Fsync)})
	}
	sc.SetState(c)
}

func of(c *scenarios.Cluster) *cluster { return c.State().(*cluster) }

func (c *cluster) measured() (m counts) {
	for _, name := range c.names {
		m.Busiest.Part = max(m.Busiest.Part, c.load[name])
		m.Busiest.Of += c.load[name]
	}
	return m
}

func sound(v scenarios.Values, nodes int) error {
	s := kit.Settings[settings](v)
	switch {
	case s.Replicas >= nodes:
		return &scenarios.KnobError{Knob: "replicas", Text: "each copy needs a server of its own, expected fewer replicas than servers"}
	case s.Silence <= s.Beat:
		return &scenarios.KnobError{Knob: "silence", Text: "every server would be taken for dead, expected more than beat"}
	}
	return nil
}

// shard returns the shard of a document.
func (c *cluster) shard(d Document) int { return int(kit.Hash(d.Value.String()) % uint64(c.Shards)) }

func lostDocuments(r *scenarios.Run) (lost []checker.Operation, added int) {
	c := of(r.Cluster)
	for _, op := range r.Workload.Ops() {
		if op.Op != "add" || op.Outcome != checker.OutcomeOK {
			continue
		}
		added++
		d := Document{op.Key, op.Input}
		if !has(c.replication.Log(c.shard(d)), d) {
			lost = append(lost, op)
		}
	}
	return lost, added
}

func keepsDocuments(r *scenarios.Run) scenarios.Result {
	lost, added := lostDocuments(r)
	return of(r.Cluster).replication.Judge(lost, added, func(op checker.Operation) Document { return Document{op.Key, op.Input} })
}

func searchable(r *scenarios.Run) scenarios.Result {
	refresh, ops := int64(of(r.Cluster).Refresh), r.Workload.Ops()
	searches := 0
	for _, read := range ops {
		if read.Op != "read" || read.Outcome != checker.OutcomeOK {
			continue
		}
		found, _ := read.Output.Elems()
		mustFind := false
		for _, add := range ops {
			if add.Op != "add" || add.Outcome != checker.OutcomeOK || add.Key != read.Key || add.Return+refresh >= read.Call {
				continue
			}
			mustFind = true
			if !slices.Contains(found, add.Input) {
				res := scenarios.Violated("%v does not find the document of %v", read, add)
				res.Event = read.ReturnEvent
				return res
			}
		}
		if mustFind {
			searches++
		}
	}
	return scenarios.Result{Verdict: checker.OK}.Counted(searches, "search that had to find a document")
}

func converged(r *scenarios.Run) scenarios.Result {
	c, compared := of(r.Cluster), 0
	for i, sh := range c.replication.Newest().Shards {
		for _, name := range sh.InSync[1:] {
			compared += len(c.servers[name].Copies[i].Entries)
			if has, want := c.servers[name].Copies[i].Entries, c.servers[sh.InSync[0]].Copies[i].Entries; !slices.Equal(has, want) {
				return scenarios.Violated("%s has %d documents of shard %d at the end, but its primary %s has %d", name, len(has), i, sh.InSync[0], len(want))
			}
		}
	}
	return scenarios.Result{Verdict: checker.OK}.Counted(compared, "document on a replica")
}

// session is a client's side. It sends its requests to one server, and to the next one if that fails.
type session struct {
	*cluster
	*kit.Route
}

func (c *cluster) connect() *session {
	c.clients++
	return &session{c, kit.NewRoute(c.names, c.clients)}
}

// Do implements [workload.Session].
func (s *session) Do(p *sim.Proc, op workload.Op, timeout time.Duration) (checker.Value, checker.Outcome) {
	var found []checker.Value
	var err error
	if op.Name == "read" {
		found, err = kit.Along[[]checker.Value](p, s.Route, Search{op.Key}, timeout)
	} else {
		_, err = kit.Along[bool](p, s.Route, Index{Document{op.Key, op.Input}}, timeout)
	}
	if err != nil {
		return checker.Nil, record.OutcomeOf(err)
	}
	if op.Name == "add" {
		return checker.Nil, checker.OutcomeOK
	}
	return checker.List(found...), checker.OutcomeOK
}
