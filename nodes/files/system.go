package files

import (
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/nodes/files/crush"
	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
)

//go:embed doc.go scenarios
var texts embed.FS

// System is a distributed file system. Other systems can use it as a part: place it with [scenarios.Cluster.Part] and
// System.Place, and call [Open].
var System = &scenarios.System{
	Name:      "files",
	Doc:       scenarios.DocText(texts),
	Nodes:     6,
	Knobs:     kit.Knobs[settings](),
	Validate:  sound,
	Workloads: []string{"register"},
	Checks: []scenarios.Check{{Name: "intact", Claim: "no disk replaces a good copy by a damaged one",
		Chance: "further copy of a chunk", Judge: func(r *scenarios.Run) scenarios.Result {
			return of(r.Cluster).damage
		}}},
	Mutants: kit.Mutants[mutants](),
	Roles: []scenarios.Role{{Name: "primary", Help: "the primary of the group that stores the names of all files", Find: func(sc *scenarios.Cluster) []string {
		if c := of(sc); c.newest != nil && c.newest.Groups[0].primary() != crush.Hole {
			return []string{c.disks[c.newest.Groups[0].primary()]}
		}
		return nil
	}}},
	Commands: []scenarios.Command{
		{Name: "add-disk", Help: "gives a disk its share of the data", Run: weigh(crush.One)},
		{Name: "drain-disk", Help: "moves the data of a disk to the others", Run: weigh(0)},
	},
	Worlds:    worlds,
	Picture:   shapes,
	Scenarios: texts,
	Place:     place,
	Connect:   func(sc *scenarios.Cluster, p *sim.Proc) workload.Session { return &session{Open(sc)} },
	Measure:   func(r *scenarios.Run) []scenarios.Measure { return kit.Measures(of(r.Cluster).measured(r.World)) },
}

// settings are the knobs. The times are those of Ceph divided by 20.
type settings struct {
	Data     int           `default:"1" draw:"1 1 2" min:"1" max:"32" help:"chunks of data of a file; with 1, its disks have copies"`
	Parity   int           `default:"2" min:"0" max:"32" help:"parity chunks or extra copies per file; this many disks can be lost safely"`
	Spare    int           `default:"1" min:"0" help:"a placement group serves requests only while it could survive the loss of this many more disks (Ceph: min_size)"`
	Groups   int           `default:"16" draw:"1 2 4" min:"1" help:"number of placement groups; the files of a group move together"`
	Reserve  int           `default:"0" min:"0" help:"number of disks that stay empty until the command add-disk gives them data"`
	Beat     time.Duration `default:"300ms" min:"10ms" help:"interval between heartbeats"`
	Grace    time.Duration `default:"1s" draw:"700ms 1s" min:"20ms" help:"a disk is marked down when two others report it silent this long"`
	Out      time.Duration `default:"30s" draw:"1s 30s" min:"0s" help:"how long a disk can be down before its data is rebuilt on other disks"`
	Repairs  int           `default:"3" draw:"1 3" min:"1" help:"number of objects that a primary repairs at the same time"`
	Scrub    time.Duration `default:"5s" draw:"1s 5s" min:"100ms" help:"interval between scrubs, in which the disks of a group compare their objects; every seventh scrub reads all data"`
	FileSize int           `default:"100" min:"20" help:"size in bytes of each file that the scenario's clients write"`
	Work     time.Duration `default:"50us" min:"0s" help:"CPU time of a disk's server per request"`
	Fsync    time.Duration `default:"1ms" draw:"1ms 5ms 20ms" min:"1us" help:"how long an fsync takes"`
}

// mutants break the rules of the protocol.
type mutants struct {
	IgnoresIntervals bool `breaks:"F1: a replaced primary keeps writing, and disks accept its writes" scenario:"cut-off" check:"linearizable" seeds:"20"`
	AcksAlone        bool `breaks:"F1: a primary acknowledges a write when one disk has it" scenario:"cut-off" check:"linearizable" seeds:"20"`
	CopiesPrimary    bool `breaks:"F3: a repair copies the primary's chunk, even if that chunk fails its checksum" scenario:"bit-rot" check:"intact" seeds:"20"`
}

// counts become the measures of a run.
type counts struct {
	Repaired   int     `help:"chunks that disks have got because they lacked them"`
	Rotten     int     `help:"chunks whose checksum was wrong"`
	MarkedDown int     `help:"times that a disk was marked down"`
	Stored     float64 `help:"bytes on the disks at the end for each byte of the files"`
}

func (c *cluster) measured(w *sim.World) counts {
	m, objects := c.counts, map[string]bool{}
	for _, name := range c.disks {
		disk := w.Lookup(name).Disk()
		for _, file := range disk.Files() {
			if group, object, isChunk := strings.Cut(file, "/"); isChunk && group != "0" {
				data, _ := disk.Content(file)
				m.Stored += float64(len(data))
				objects[object] = true
			}
		}
	}
	m.Stored /= float64(max(1, len(objects)*c.FileSize))
	return m
}

// cluster is what all servers of a run share.
type cluster struct {
	settings
	mutants
	disks     []string
	ids       map[string]int // of the disks
	monitor   string
	clients   int
	milestone func(p *sim.Proc, text string)
	breach    func(p *sim.Proc, format string, args ...any)

	// Seen from outside:
	counts counts
	newest *Map                // of the monitor
	led    map[Interval]string // the disk that leads the group
	sums   map[string]good     // by object and chunk
	damage scenarios.Result    // violated since a good copy was lost

	servers map[string]*server // as booted last, seen from outside
}

func of(c *scenarios.Cluster) *cluster { return c.State().(*cluster) }

func place(sc *scenarios.Cluster) {
	s := kit.Settings[settings](sc.Values)
	c := &cluster{
		settings: s, mutants: kit.Injected[mutants](sc),
		disks: sc.Servers(), ids: map[string]int{}, monitor: sc.NodeName("monitor"), milestone: sc.Milestone, breach: sc.Breach,
		led: map[Interval]string{}, sums: map[string]good{}, damage: scenarios.Result{Verdict: checker.OK},
	}
	c.servers = map[string]*server{}
	sc.SetState(c)
	disk := sim.DiskConfig{Sync: sim.Constant(c.Fsync)}
	sc.World().Node(c.monitor, c.bootMonitor).SetDisk(disk)
	for i, name := range c.disks {
		c.ids[name] = i
		sc.World().Node(name, c.boot(i)).SetDisk(disk)
	}
}

func sound(v scenarios.Values, nodes int) error {
	s, wrong := kit.Settings[settings](v), scenarios.Contradictions{}
	wrong.If(s.Data+s.Parity+s.Reserve > nodes, "parity", "there are only %d disks with data, expected at least data and parity together", nodes-s.Reserve)
	wrong.If(s.Spare > s.Parity, "spare", "only %d disks can be lost, expected at most parity", s.Parity)
	wrong.If(s.Grace <= s.Beat, "grace", "every disk would be marked down, expected more than beat")
	return wrong.Err()
}

// weigh returns a command that gives a disk a weight.
func weigh(w crush.Weight) func(sc *scenarios.Cluster, p *sim.Proc) {
	return func(sc *scenarios.Cluster, p *sim.Proc) {
		c := of(sc)
		sim.Call[*Map](p, c.monitor, Weigh{c.ids[p.Node().Name()], w}, time.Minute)
	}
}

// group returns the group of an object. Names are in group 0.
func (c *cluster) group(object string) int {
	if object == "" {
		return 0
	}
	return 1 + int(kit.Hash(object)%uint64(c.Groups))
}

// data returns the number of chunks that restore an object of a group. Names are always copied.
func (c *cluster) data(group int) int {
	if group == 0 {
		return 1
	}
	return c.Data
}

// session is a client that uses files as registers.
type session struct{ *Client }

// Do implements [workload.Session].
func (s *session) Do(p *sim.Proc, op workload.Op, timeout time.Duration) (checker.Value, checker.Outcome) {
	s.Timeout = timeout
	if op.Name == "write" {
		if s.Write(p, op.Key, fmt.Appendf(nil, "%-*v", s.FileSize, op.Input)) != nil {
			return checker.Nil, checker.OutcomeUnknown
		}
		return checker.Nil, checker.OutcomeOK
	}
	data, err := s.Read(p, op.Key)
	if errors.Is(err, fs.ErrNotExist) {
		return checker.Nil, checker.OutcomeOK
	}
	value, wrong := checker.ParseValue(strings.TrimSpace(string(data)))
	if err != nil || wrong != nil {
		return checker.Nil, checker.OutcomeFailed
	}
	return value, checker.OutcomeOK
}
