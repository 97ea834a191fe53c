package jobs

import (
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/nodes/files"
	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

//go:embed doc.go scenarios
var texts embed.FS

// System is MapReduce with a pipeline for a shop.
var System = &scenarios.System{
	Name:  "jobs",
	Doc:   scenarios.DocText(texts),
	Nodes: 6,
	Knobs: kit.Knobs[settings](),
	Kinds: []workload.Kind{{Name: "shop", Help: "servers of a shop store logs, and ask for recommendations", Next: func(c *workload.Client) workload.Op {
		if c.Reads() {
			return workload.Op{Name: "recommend", Key: sim.Pick(c.Rand, sim.Pick(c.Rand, recipes))}
		}
		return workload.Op{Name: "report", Input: c.Unique()}
	}}},
	Checks: []scenarios.Check{
		{Name: "exact", Claim: "the output of each job equals that of a sequential program", Judge: exact},
		{Name: "processed", Claim: "each acknowledged log is processed exactly once", AtEnd: true, Judge: processed},
	},
	Mutants: kit.Mutants[mutants](),
	Roles: []scenarios.Role{
		{Name: "scheduler", Help: "the master", Find: func(c *scenarios.Cluster) []string { return []string{of(c).manager} }},
		{Name: "mappers", Help: "the workers that hold finished map output for the current job", Find: mappers},
		{Name: "storage", Help: "the disks of the file system", Find: func(c *scenarios.Cluster) []string { return of(c).storage.Servers() }},
	},
	Worlds:    worlds,
	Scenarios: texts,
	Place:     place,
	Connect: func(sc *scenarios.Cluster, p *sim.Proc) workload.Session {
		return &session{Open(sc), p.Rand("visits")}
	},
	Measure: func(r *scenarios.Run) []scenarios.Measure {
		c := of(r.Cluster)
		c.counts.Rounds, c.counts.Delay = len(c.rounds), scenarios.Latencies{}
		for _, op := range r.Workload.Ops() {
			if rounds := c.roundsOf(op); len(rounds) > 0 {
				c.counts.Delay.Add(c.rounds[rounds[0]].at - time.Duration(op.Return))
			}
		}
		return kit.Measures(c.counts)
	},
}

// settings are the knobs.
type settings struct {
	Reducers int           `default:"3" draw:"1 2" min:"1" help:"number of reduce tasks of a job"`
	Split    int           `default:"4" draw:"2 4" min:"1" help:"number of files that a map task reads"`
	Backup   time.Duration `default:"400ms" draw:"0s 100ms 400ms" min:"0s" help:"time after which an unfinished task is also given to a second worker, if one is idle; 0s: never"`
	Silence  time.Duration `default:"1s" draw:"500ms 1s" min:"10ms" help:"silence after which the master considers a worker dead"`
	Every    time.Duration `default:"1s" min:"1ms" help:"shortest time between two rounds of the pipeline"`
	Poll     time.Duration `default:"50ms" draw:"50ms 100ms" min:"1ms" help:"how long an idle worker waits before it asks for a task again"`
	Map      time.Duration `default:"2ms" min:"0s" help:"CPU time of a map task per line of its input"`
	Reduce   time.Duration `default:"2ms" min:"0s" help:"CPU time of a reduce task per key-value pair"`
	Disks    int           `default:"4" draw:"3 4" min:"3" help:"number of disks of the file system"`
	Disk     time.Duration `default:"5ms" min:"0s" help:"how long a worker's disk takes to read or write a file"`
	Timeout  time.Duration `default:"1s" min:"1ms" help:"how long nodes wait for each other"`
}

// mutants break the rules of the protocol.
type mutants struct {
	KeepsLostOutput bool `breaks:"J2: the master does not rerun a dead worker's finished map tasks, although their output is lost" scenario:"crashes" check:"processed" seeds:"5"`
	BothPublish     bool `breaks:"J1: each attempt of a reduce task publishes under a different file name, so output can appear twice" scenario:"slow-worker" check:"exact" seeds:"5"`
	SkipsLate       bool `breaks:"J2: a round of the pipeline skips input logs that arrive late" scenario:"wrong-clock" check:"processed" seeds:"3"`
}

// counts become the measures of a run.
type counts struct {
	Delay    scenarios.Latencies `help:"time from the end of an upload until the recommendations take the log into account"`
	Rounds   int                 `help:"times that the recommendations were renewed"`
	Tasks    int                 `help:"tasks that workers got"`
	Backups  int                 `help:"tasks that were given to a second worker, because the first one was slow"`
	Repeated int                 `help:"finished map tasks that ran again, because their output was lost"`
}

// cluster is what all nodes of a run share.
type cluster struct {
	settings
	mutants
	counts   counts
	manager  string             // the node of the master
	storage  *scenarios.Cluster // the file system
	programs map[string]Program
	drafts   int                          // number of unique names so far; real programs use a UUID
	plan     func(p *sim.Proc, m *master) // the jobs that the master runs

	// Seen from outside:
	milestone func(p *sim.Proc, text string)
	master    *master
	written   map[string]file
	jobs      []Job                    // that the master has begun
	rounds    []batch                  // of the pipeline
	reports   map[checker.Value]string // the log of each report
}

type file struct {
	text string
	at   scenarios.Earlier
}

// batch is the input of a round.
type batch struct {
	logs []string
	at   time.Duration // when its recommendations were complete
}

func of(c *scenarios.Cluster) *cluster { return c.State().(*cluster) }

func place(sc *scenarios.Cluster) {
	c := &cluster{
		settings: kit.Settings[settings](sc.Values), mutants: kit.Injected[mutants](sc), manager: sc.NodeName("master"), programs: programs, plan: recommend, milestone: sc.Milestone,
		written: map[string]file{}, reports: map[checker.Value]string{},
	}
	sc.SetState(c)
	var disks []string
	for i := range c.Disks {
		disks = append(disks, sc.NodeName(fmt.Sprintf("disk%d", i+1)))
	}
	c.storage = sc.Part(sc.NodeName("files"), files.System, disks, nil)
	files.System.Place(c.storage)
	sc.World().Node(c.manager, c.manage)
	for _, name := range sc.Servers() {
		sc.World().Node(name, c.work).SetDisk(sim.DiskConfig{Read: sim.Constant(c.Disk), Write: sim.Constant(c.Disk)})
	}
}

// part returns the reduce task that gets a key.
func (c *cluster) part(key string) int { return int(kit.Hash(key) % uint64(c.Reducers)) }

// mappers returns the workers that would take output with them.
func mappers(sc *scenarios.Cluster) (names []string) {
	if c := of(sc); c.master != nil {
		for _, t := range c.master.maps {
			if t.done && !slices.Contains(names, node(t.workers[0])) {
				names = append(names, node(t.workers[0]))
			}
		}
	}
	return names
}

// publish writes a file that appears at once. If several processes publish it, one of them wins.
func (c *cluster) publish(p *sim.Proc, disk *files.Client, name, text string) error {
	c.drafts++
	draft := fmt.Sprint("drafts/", c.drafts)
	if err := disk.Write(p, draft, []byte(text)); err != nil {
		return err
	}
	if _, isKnown := c.written[name]; !isKnown { // noted before, because the worker can crash after it
		c.written[name] = file{text, scenarios.Now(p, "writes "+name)}
	}
	if err := disk.Rename(p, draft, name); !errors.Is(err, fs.ErrExist) {
		return err
	}
	return nil
}

// session is a server of the shop.
type session struct {
	*Client
	random *sim.Rand
}

// recipes are products that customers like to buy together.
var recipes = [][]string{{"pasta", "tomatoes", "cheese"}, {"tea", "milk", "biscuits"}, {"rice", "beans", "salsa"}, {"flour", "eggs", "milk", "sugar"}}

// Do implements [workload.Session].
func (s *session) Do(p *sim.Proc, op workload.Op, timeout time.Duration) (checker.Value, checker.Outcome) {
	s.Timeout = timeout
	if op.Name == "recommend" {
		products, err := s.Recommend(p, op.Key)
		return checker.String(strings.Join(products, " ")), record.OutcomeOf(err)
	}
	var lines []string
	for i := range 5 {
		recipe := sim.Pick(s.random, recipes)
		for range 5 {
			lines = append(lines, fmt.Sprint(op.Input, ".", i, " ", sim.Pick(s.random, []string{"buy", "view"}), " ", sim.Pick(s.random, recipe)))
		}
	}
	log, err := s.Report(p, lines...)
	s.reports[op.Input] = log
	return checker.Nil, record.OutcomeOf(err)
}
