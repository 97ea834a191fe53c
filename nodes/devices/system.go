package devices

import (
	"embed"
	"slices"
	"strconv"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

//go:embed doc.go scenarios
var files embed.FS

// System is a city of devices with their gateways.
var System = &scenarios.System{
	Name:  "devices",
	Doc:   scenarios.DocText(files),
	Nodes: 3,
	Knobs: kit.Knobs[settings](),
	Kinds: []workload.Kind{{Name: "switches", Help: "customers switch their devices", Next: func(c *workload.Client) workload.Op {
		return workload.Op{Name: "switch", Key: c.Key(), Input: c.Unique()}
	}}},
	Checks: []scenarios.Check{
		{Name: "back", Claim: "after an outage, every device gets a session again",
			Liveness: true, AtEnd: true, Judge: back},
		{Name: "carried-out", Claim: "an acknowledged command was carried out", Judge: carriedOut},
	},
	Mutants: kit.Mutants[mutants](),
	Roles: []scenarios.Role{
		{Name: "city", Help: "the node with all devices", OptIn: true, Find: func(c *scenarios.Cluster) []string {
			return []string{of(c).city}
		}},
	},
	Worlds:    worlds,
	Picture:   shapes,
	Scenarios: files,
	Place:     place,
	Connect: func(sc *scenarios.Cluster, _ *sim.Proc) workload.Session {
		return &session{cluster: of(sc)}
	},
	Measure: func(r *scenarios.Run) []scenarios.Measure {
		c := of(r.Cluster)
		if c.fleet.offline > 0 {
			c.counts.Recovery = max(c.counts.Recovery, r.World.Now()-c.since)
		}
		c.counts.Attempts = float64(c.total) / float64(c.Devices)
		return kit.Measures(c.counts)
	},
}

// settings are the knobs.
type settings struct {
	Devices   int           `default:"3000" draw:"30 100" min:"1" help:"number of devices; they start at the same moment"`
	Backoff   string        `default:"full-jitter" draw:"fixed exponential full-jitter" choices:"fixed exponential full-jitter" help:"pauses of a device between its attempts to connect"`
	Base      time.Duration `default:"1s" draw:"200ms 1s" min:"1ms" help:"first backoff pause; with backoff=full-jitter, its upper limit"`
	Cap       time.Duration `default:"10s" draw:"1s 2s" min:"1ms" help:"longest backoff pause"`
	Queue     int           `default:"100" draw:"0 10 100" min:"0" help:"number of devices that can wait at a gateway; 0 means no limit"`
	Handshake time.Duration `default:"5ms" min:"0s" help:"CPU time of a gateway per new session"`
	Refusal   time.Duration `default:"100us" min:"0s" help:"CPU time of a gateway to refuse a device"`
	Timeout   time.Duration `default:"1s" draw:"300ms 1s" min:"10ms" help:"how long devices and customers wait for an answer"`
	Lease     time.Duration `default:"0s" draw:"0s 0s 5s" min:"0s" help:"how long a session lasts unless the device renews it; 0s: a session lasts as long as its connection"`
	KeepAlive time.Duration `default:"5s" draw:"1s 2s" min:"100ms" help:"silence after which devices give up the connection to a gateway"`
}

// mutants break the rules.
type mutants struct {
	WaitsForever bool `breaks:"D1: a device that gets no answer from a gateway does not try again" scenario:"gateway-crash" check:"back" seeds:"5"`
	AnswersEarly bool `breaks:"D2: a gateway acknowledges a command before the device has it" scenario:"cut-off" check:"carried-out" seeds:"20"`
}

// counts become the measures of a run.
type counts struct {
	Recovery time.Duration `help:"longest time until all devices had a session again, or until the run ended"`
	Attempts float64       `help:"attempts to connect, per device"`
	Peak     int           `unit:"attempts" help:"most attempts to connect within a second"`
	Refused  int           `unit:"attempts" help:"attempts that a gateway refused, because its queue was full"`
	Wasted   int           `unit:"sessions" help:"sessions that were opened after the device had given up"`
}

// cluster is what all nodes of a run share.
type cluster struct {
	settings
	mutants
	around *scenarios.Cluster
	counts counts
	names  []string          // of the gateways
	city   string            // the node with the devices
	fleet  *fleet            // seen from outside
	since  time.Duration     // since when some device has no session
	late   scenarios.Earlier // when a gateway first opened a session for a device that had given up
	second time.Duration     // the present one
	recent int               // attempts in it
	total  int

	done map[checker.Value]bool // the commands that were carried out, also before a power cut
}

func of(c *scenarios.Cluster) *cluster { return c.State().(*cluster) }

func place(sc *scenarios.Cluster) {
	c := &cluster{around: sc, settings: kit.Settings[settings](sc.Values), mutants: kit.Injected[mutants](sc), names: sc.Servers(), city: sc.NodeName("devices"), fleet: &fleet{}}
	c.done = map[checker.Value]bool{}
	sc.SetState(c)
	for _, name := range c.names {
		sc.World().Node(name, c.gateway)
	}
	sc.World().Node(c.city, c.power)
}

func back(r *scenarios.Run) scenarios.Result {
	c := of(r.Cluster)
	i := slices.IndexFunc(c.fleet.devices, func(d device) bool { return d.gateway == "" })
	switch {
	case i < 0:
		return scenarios.Result{Verdict: checker.OK}.Counted(len(c.fleet.devices), "device")
	case c.counts.Wasted > c.Devices:
		return scenarios.Violated("%d of %d %s have no session at the end: since %v, %s and the other gateways have opened %d for devices that had given up",
			c.fleet.offline, c.Devices, c.city, c.late, c.late.Who, c.counts.Wasted)
	}
	d := c.fleet.devices[i]
	return scenarios.Violated("%d of %d devices have no session at the end: device %d has last asked %s, at %v", c.fleet.offline, c.Devices, i, d.asked, d.at)
}

// session is a customer's side. It does not know which gateway has the session of a device.
type session struct {
	*cluster
	server string
}

// Server implements [workload.Attributed].
func (s *session) Server() string { return s.server }

// Do implements [workload.Session].
func (s *session) Do(p *sim.Proc, op workload.Op, timeout time.Duration) (checker.Value, checker.Outcome) {
	number, _ := strconv.Atoi(op.Key[1:])
	device := number % s.Devices
	outcome := checker.OutcomeFailed
	for i := range s.names {
		s.server = s.names[(device+i)%len(s.names)]
		_, err := sim.Call[bool](p, s.server, Switch{device, op.Input}, timeout/time.Duration(len(s.names)))
		if err == nil {
			s.acknowledged(p, device, op.Input)
			return checker.Nil, checker.OutcomeOK
		}
		if !sim.NothingDone(err) {
			outcome = record.OutcomeOf(err)
		}
	}
	return checker.Nil, outcome
}
