package scenarios

import (
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/scenarios/picture"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
)

// System is a simulated system with its scenarios, checks and mutants.
type System struct {
	Name     string
	Doc      string // what it promises and survives: the package documentation, see [DocText]
	Nodes    int    // default number of servers
	MinNodes int    // 0 means 1
	// Names returns the names of the servers, such as db, app1 and app2 for 3 nodes. If it is nil, they are
	// n1, n2, ...
	Names func(nodes int, v Values) []string

	// Fields are the fields of a scenario file that describe such a system, besides the fields that
	// all scenarios have. Describe reads those that are given, at least one. The file then needs no
	// field "system".
	Fields   []string
	Describe func(fields map[string]*yaml.Node) Description
	// DescribeFile replaces Describe, unless it is nil. It also gets the path of the scenario file, so that
	// fields can name files beside it.
	DescribeFile func(file string, fields map[string]*yaml.Node) Description
	// Import drafts a scenario file from files of other tools, such as Kubernetes manifests. A path can be a
	// folder. The result is nil if it knows none of them. It can be nil.
	Import func(paths ...string) ([]byte, error)
	// ImportCompose is like Import, but drafts a scenario that runs the code of a Compose project. The path is its file or
	// its folder, which Import could take for a program. It can be nil.
	ImportCompose func(path string) ([]byte, error)

	// Code is a digest of code under test that is not part of this executable, such as a compiled program, or "".
	// Results with different digests are never counted together.
	Code string

	// Mask hides the secrets of the system in a text, such as passwords from the environment of a service. Reports and recorded
	// answers pass through it. For events, see [sim.World.MaskEvents]. It can be nil.
	Mask func(text string) string

	// Notes stand in each report, such as the version of a real server.
	Notes []string

	Knobs []Knob
	// Validate finds knobs that contradict each other or the number of servers, see
	// [Contradictions]. It can be nil. Ranges are checked before.
	Validate func(v Values, nodes int) error
	// ValidateWorkload finds knobs that contradict the kind of workload. It can be nil.
	ValidateWorkload func(v Values, kind string) error
	// Worlds are the settings that dense storms draw, and the conditions of the promises.
	Worlds Worlds

	Workloads []string        // built-in kinds that it supports; without Kinds, the first is the default
	Kinds     []workload.Kind // of its own; the first is the default
	Checks    []Check         // besides those in [Common]
	Mutants   []Mutant
	Roles     []Role
	Commands  []Command
	Scenarios fs.FS // with scenarios/*.yaml
	Forgets   bool  // only checks with AllOperations, and no measure, read client operations that ended long ago
	// Tiers names the tiers of the system, the outermost first. Reports then show the time
	// that requests spend in each, see [Tier].
	Tiers []string

	// Place adds the servers to the world, with the names that c.Servers returns.
	Place func(c *Cluster)
	// Connect returns the connection of one client.
	Connect func(c *Cluster, p *sim.Proc) workload.Session
	// Ready reports whether the system has started and all clients can begin. Faults and [Scenario.Run] count from
	// the next whole second, which a run without faults finds first. With nil, they count from 0.
	Ready func(c *Cluster) bool
	// Memory returns the real bytes that one run can take, if these are many. It can be nil. See [Scenario.Workers].
	Memory func(s *Scenario) int64
	// Controls returns the faults that a proof of the scenario plants. It can be nil.
	Controls func(s *Scenario) []Control
	// Services returns measures of each service of a finished run, for a system that consists of
	// several. It can be nil.
	Services func(r *Run) []Service
	// Measure returns the system's own measures of a finished run, always with the same
	// names in the same order. It can be nil.
	Measure func(r *Run) []Measure
	// Evidence returns the claims of the scenario file with their chances, after a run. It can be nil.
	Evidence func(r *Run) Evidence
	// Picture returns the state of the system now, in the shapes that players draw, the most telling first. All calls of a
	// run must return the same kinds in the same order. It can mark what the story follows, and must not change anything.
	// Only players call it, at any moment, also before the servers have started. It can be nil.
	Picture func(c *Cluster, follows Subject) []picture.Shape

	// Defaults are rules of the system for what files and options leave open.
	Defaults Defaults

	// Replaces has systems of earlier releases that this one has replaced. A catalog finds them by name, so that
	// their scenario files still run, but does not list them.
	Replaces Catalog

	// Deprecated: Use MinNodes. The greater number counts.
	Least int
	// Deprecated: Use Validate. Both are called.
	Sound func(v Values, nodes int) error
}

// Mutant is an injected bug in a system that a check must catch.
type Mutant struct {
	Name     string
	Breaks   string // describes the bug in one line
	Scenario string // in which it is caught
	Check    string // that catches it
	Seeds    int    // the check catches it with one of the seeds 1 to Seeds
	Knobs    Values // that it needs to have an effect
	Storm    string // a scenario whose storm also finds it, by any check; "" is "storm"
}

// Role is a name for servers in faults, such as leader. Its servers can change in a run.
type Role struct {
	Name string
	Help string
	Find func(c *Cluster) []string // returns the servers that have the role now, see [Cluster.ByField]

	// Serves reports whether clients use such servers if the knobs have these values. A run in which
	// none answered an operation then gets a note. It can be nil.
	Serves func(v Values) bool

	// OptIn keeps the role out of sparse storms that do not list it. Set it for a role that a system gets later,
	// so that stored files keep their faults.
	OptIn bool
}

// Command is something that an operator does with a system, such as adding a member. Faults use it, as in
// "at 5s: do add-member n4".
type Command struct {
	Name string
	Help string
	Run  func(c *Cluster, p *sim.Proc) // a process on the server that the command is about
}

// Cluster is the system in one run, for its own code, its checks and the faults.
type Cluster struct {
	Values   // the knobs
	system   *System
	world    *sim.World
	servers  []string
	mutant   string
	log      []Milestone
	state    any
	load     func(factor float64)
	around   *Cluster // the system that this one is a part of, or nil
	name     string   // of the part
	breaches []Breach
	remarks  remarks
}

// NewCluster returns a cluster for a world of your own, outside of any scenario:
//
//	c := scenarios.NewCluster(w, replica.System, []string{"db1", "db2", "db3"}, nil)
//	replica.System.Place(c)
//	... session := replica.System.Connect(c, p) // in a client
//
// Knobs that are left out have their defaults. NewCluster panics if a knob is invalid.
func NewCluster(w *sim.World, s *System, servers []string, knobs Values) *Cluster {
	values, wrong := fill(s.Knobs, knobs)
	if len(wrong) > 0 {
		panic("scenarios: " + joined(wrong).Error())
	}
	return &Cluster{Values: values, system: s, world: w, servers: servers}
}

// Part is [NewCluster] for a system inside this one, such as the database of an application. It ignores
// knobs that the inner system does not have.
func (c *Cluster) Part(name string, s *System, servers []string, knobs Values) *Cluster {
	values, _ := fill(s.Knobs, knobs)
	return &Cluster{Values: values, system: s, world: c.world, servers: servers, around: c, name: name}
}

// IsPart reports whether the system is part of another one.
func (c *Cluster) IsPart() bool { return c.around != nil }

// NodeName returns the name of a node that the system adds besides its servers. Inside a part, the name
// of the part stands before it, because a world can have several parts of one kind.
func (c *Cluster) NodeName(name string) string {
	if c.name == "" {
		return name
	}
	return c.name + "-" + name
}

// OfPart returns the run as the checks of a part see it. Its operations are those of ops, sorted by
// their calls.
func (r *Run) OfPart(part *Cluster, ops func() []checker.Operation) *Run {
	run := *r
	run.Cluster, run.Workload = part, workload.Recorded(ops)
	return &run
}

// Milestone is an event in the system that reports show, such as the election of a leader.
type Milestone struct {
	At    time.Duration
	Event uint64
	Node  string
	Text  string

	mentions *[]any
}

var (
	_ faults.Loader   = (*Cluster)(nil)
	_ faults.Operator = (*Cluster)(nil)
)

// World returns the world that the cluster is in.
func (c *Cluster) World() *sim.World { return c.world }

// Servers returns the names of the servers. The caller must not change the slice.
func (c *Cluster) Servers() []string { return c.servers }

// SetServers replaces the names of the servers, for a system that adds and removes nodes during a run.
func (c *Cluster) SetServers(names []string) { c.servers = names }

// Surge multiplies the load of the clients by a factor.
func (c *Cluster) Surge(factor float64) { c.load(factor) }

// Mutant reports whether the mutant is active in this run.
func (c *Cluster) Mutant(name string) bool {
	for i := range c.system.Mutants {
		if c.system.Mutants[i].Name == name {
			return c.mutant == name
		}
	}
	panic("scenarios: mutant " + name + " is not in the list of the system")
}

// Milestone records and logs what the node of a process has just done.
func (c *Cluster) Milestone(p *sim.Proc, text string) { c.milestone(p, Now(p, text)) }

// Milestonef is [Cluster.Milestone] with arguments that stories can read, such as an [Era].
func (c *Cluster) Milestonef(p *sim.Proc, format string, args ...any) {
	c.milestone(p, Now(p, "").Saying(format, args...))
}

func (c *Cluster) milestone(p *sim.Proc, m Earlier) {
	if c.around != nil {
		c.around.milestone(p, m)
		return
	}
	p.Log("%s", m.Text)
	c.log = append(c.log, Milestone{c.world.Now(), c.world.Events(), m.Who, m.Text, m.mentions})
}

// Milestones returns all so far. The caller must not change the slice.
func (c *Cluster) Milestones() []Milestone { return c.log }

// SetState stores data about the run for the system's checks. The servers must not use it.
func (c *Cluster) SetState(state any) { c.state = state }

// State returns the data that SetState stored, or nil.
func (c *Cluster) State() any { return c.state }

// Role returns the servers that have a role now.
func (c *Cluster) Role(name string) []string {
	for i := range c.system.Roles {
		if r := &c.system.Roles[i]; r.Name == name {
			return r.Find(c)
		}
	}
	return nil
}

// Roles returns the names of the system's roles.
func (c *Cluster) Roles() []string {
	var names []string
	for i := range c.system.Roles {
		names = append(names, c.system.Roles[i].Name)
	}
	return names
}

// Commands returns the names of the system's commands.
func (c *Cluster) Commands() []string {
	var names []string
	for i := range c.system.Commands {
		names = append(names, c.system.Commands[i].Name)
	}
	return names
}

// Command starts a command about a server, which must be up.
func (c *Cluster) Command(name, server string) {
	i := slices.Index(c.Commands(), name)
	c.world.Lookup(server).Go(name, func(p *sim.Proc) { c.system.Commands[i].Run(c, p) })
}

// Up returns those of some nodes that are up.
func (c *Cluster) Up(names []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !c.world.Lookup(name).Up() })
}

// ByField returns the running servers whose field has a value. Most roles are found this way.
func (c *Cluster) ByField(name, value string) []string {
	return slices.DeleteFunc(c.Up(c.servers), func(s string) bool { return c.world.Lookup(s).Field(name) != value })
}

// DocText returns the text of the file doc.go without its comment marks. So the package
// documentation of a system is also its help text. The source is an [fs.FS] with that file, or the file's
// content as a string. DocText panics on anything else.
func DocText[Source any](source Source) string {
	var docGo string
	switch source := any(source).(type) {
	case string:
		docGo = source
	case fs.FS:
		content, err := fs.ReadFile(source, "doc.go")
		if err != nil {
			panic(fmt.Sprintf("scenarios: the files of the system lack its text: %v", err))
		}
		docGo = string(content)
	default:
		panic(fmt.Sprintf("scenarios: DocText of a %T, expected an fs.FS or a string", source))
	}
	var b strings.Builder
	for line := range strings.Lines(docGo) {
		if text, ok := strings.CutPrefix(line, "//"); ok {
			b.WriteString(strings.TrimPrefix(text, " "))
		}
	}
	return b.String()
}

// kind returns the kind of workload of that name, or nil if the system cannot serve it.
func (s *System) kind(name string) *workload.Kind {
	for i := range s.Kinds {
		if s.Kinds[i].Name == name {
			return &s.Kinds[i]
		}
	}
	if contains(s.Workloads, name) {
		return workload.Find(name)
	}
	return nil
}

// kindNames returns the kinds of workload that the system can serve, its own first.
func (s *System) kindNames() []string {
	var names []string
	for _, k := range s.Kinds {
		names = append(names, k.Name)
	}
	return append(names, s.Workloads...)
}

// Claim is the first sentence of the system's text, in one line.
func (s *System) Claim() string {
	text, _, _ := strings.Cut(s.Doc, "\n\n")
	text = strings.Join(strings.Fields(text), " ")
	if i := strings.Index(text, ". "); i >= 0 {
		text = text[:i+1]
	}
	return strings.TrimPrefix(text, "Package "+s.Name+" is ")
}
