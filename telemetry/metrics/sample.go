package metrics

import (
	"slices"
	"strconv"
	"time"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim/record"
)

// tick reads all gauges and stores the values of all series. The number is that of the last event until then.
func (m *Meter) tick(at time.Duration, event uint64) {
	m.tables[events].get().now[0] = float64(event)
	m.addNodes()
	open := 0
	for _, n := range m.order {
		open += n.open
		if _, s := m.record.State(n.index, event); s != nil {
			m.sample(n, s, at)
			m.scraper.Look(n.Node, s, n.cpuTime(s, at))
		}
	}
	m.scraper.Scrape()
	m.set(operationsInFlight, float64(open))
	m.roles()
	m.faults()
	tick := len(m.ticks)
	m.ticks = append(m.ticks, at)
	for i := range m.tables {
		m.tables[i].record(tick)
	}
}

// sample sets the gauges of a node.
func (m *Meter) sample(n *node, s *record.State, at time.Duration) {
	name := n.Name()
	m.set(nodeUp, number(s.Up), name)
	m.set(nodePaused, number(s.Paused), name)
	m.set(clockError, s.ClockErrorAt(at).Seconds(), name)
	m.set(inboxLength, float64(s.Inbox), name)
	m.set(cpuCores, float64(s.Cores), name)
	m.set(cpuBusy, float64(s.Busy), name)
	m.set(cpuQueue, float64(s.WorkQueue), name)
	m.tables[cpuTime].get(name).now[0] = float64(n.cpuTime(s, at))
	if n.disk {
		m.set(diskQueue, float64(s.DiskQueue), name)
	}
	if !s.Up {
		return
	}
	for _, f := range s.Fields {
		if v, err := strconv.ParseFloat(f.Value, 64); err == nil {
			m.set(nodeField, v, name, f.Name)
		}
	}
}

// roles reads which servers have which role.
func (m *Meter) roles() {
	c := m.run.Cluster
	for _, role := range c.Roles() {
		now := c.Role(role)
		for _, server := range c.Servers() {
			m.set(nodeRole, number(slices.Contains(now, server)), server, role)
		}
	}
}

// faults reads which faults are active, and counts new ones.
func (m *Meter) faults() {
	if m.run.Faults == nil { // the run has not started
		return
	}
	log := m.run.Faults.Log()
	for _, d := range log[m.log:] {
		if !d.Undo && d.Skipped == "" {
			m.add(faultsBegun, 1, d.Text)
			m.set(faultActive, 0, d.Text)
		}
	}
	m.log = len(log)
	for _, s := range m.tables[faultActive].order {
		s.now[0], s.has = 0, true
	}
	for _, f := range m.run.Faults.Active() {
		m.set(faultActive, 1, f.Text)
	}
}

func number(yes bool) float64 {
	if yes {
		return 1
	}
	return 0
}

// Finish takes the last sample and adds the measures of the system. Call it when the run is
// over, before it is closed.
func (m *Meter) Finish(report *scenarios.Report) {
	end, last := m.run.World.Now(), m.run.World.Events()
	m.record.Finish()
	for m.due < end {
		m.tick(m.due, last)
		m.due += m.every
	}
	for _, v := range report.Measures {
		switch v.Unit {
		case scenarios.UnitTime:
			m.set(measureTime, v.Value/float64(time.Second), v.Name)
		case scenarios.UnitShare:
			m.set(measureShare, v.Value, v.Name)
		default:
			m.set(measure, v.Value, v.Name, v.Unit)
		}
	}
	m.now = end
	m.tick((end + Least - 1).Truncate(Least), last) // nothing happens after the end
}
