package edge

import (
	"maps"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// measures is called when a reading is on the disk of its site, which wanted a certain flow.
func (c *cluster) measures(p *sim.Proc, s *site, r Reading, wanted string) {
	now := p.World().Now()
	c.measured[s.name][r.Number] = reading{r, now}
	if r.Flow == wanted {
		s.obeyed = now
	}
	c.counts.Ignored = max(c.counts.Ignored, now-s.obeyed)
}

// arrives is called when the cloud has stored a report.
func (c *cluster) arrives(p *sim.Proc, e entry) {
	for _, r := range e.Readings {
		if m, ok := c.measured[e.Site][r.Number]; ok {
			c.counts.Delay = max(c.counts.Delay, p.World().Now()-m.at)
		}
	}
}

// acknowledges is called before an operator learns that a setting is stored.
func (c *cluster) acknowledges(p *sim.Proc, site string, s Setting) {
	c.changes[site] = append(c.changes[site], change{s, p.World().Now()})
}

// soon returns until when something must have happened to be known everywhere at the end.
func (c *cluster) soon(r *scenarios.Run) time.Duration { return r.World.Now() - 10*c.Every - c.Timeout }

func judgeReadings(r *scenarios.Run) scenarios.Result {
	c, readings := of(r.Cluster), 0
	for _, site := range c.names {
		t, last := c.twins[site], 0
		readings += len(t.readings)
		for _, stored := range t.readings {
			m, ok := c.measured[site][stored.Number]
			switch {
			case stored.Number <= last:
				return scenarios.Violated("the cloud has reading %d of %s twice", stored.Number, site)
			case ok && m.At != stored.At:
				return scenarios.Violated("%s measured reading %d at %v, but the cloud has the time %v", site, m.Number, short(m.At), short(stored.At))
			}
			last = stored.Number
		}
		for _, n := range slices.Sorted(maps.Keys(c.measured[site])) {
			if m := c.measured[site][n]; n > last && m.at < c.soon(r) {
				return scenarios.Violated("%s measured reading %d at %v, and the cloud still does not have it", site, n, short(m.At))
			}
		}
	}
	return scenarios.Result{Verdict: checker.OK}.Counted(readings, "reading")
}

func short(d time.Duration) time.Duration { return d.Round(10 * time.Millisecond) }

func judgeSettings(r *scenarios.Run) scenarios.Result {
	c, changed := of(r.Cluster), 0
	for _, site := range c.names {
		var want change
		for _, x := range c.changes[site] {
			if x.at < c.soon(r) && newer(want.Setting, x.Setting) != want.Setting {
				want = x
			}
		}
		if want.at > 0 {
			changed++
		}
		for i, has := range []Setting{c.sites[site].setting, c.twins[site].setting, c.open[site].Setting} {
			if newer(has, want.Setting) != has {
				return scenarios.Violated("%s has setting %s of version %d for %s, although %s of version %d was acknowledged at %v",
					[]string{site, c.cloud, "the valve"}[i], has.Open, has.Number, site, want.Open, want.Number, short(want.at))
			}
		}
	}
	return scenarios.Result{Verdict: checker.OK}.Counted(changed, "site with a new setting")
}
