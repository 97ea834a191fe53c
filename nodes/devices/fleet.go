package devices

import (
	"time"

	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// fleet is the node with all devices.
type fleet struct {
	*cluster
	devices []device
	offline int // devices without a session
	random  *sim.Rand

	stuck         bool          // a device has waited for too long, as seen from outside
	looked, awake time.Duration // the last look at that, and the end of the last pause
}

type device struct {
	gateway string // of its session, or ""
	start   uint64 // of that gateway when it opened the session
	attempt int    // number of all attempts to connect
	failed  int    // number of those since the last session
	timer   sim.Timer
	renews  bool              // it has a session, and asks for the next one
	lapse   sim.Timer         // ends the session
	open    bool              // it waits for the answer to the last attempt
	asked   string            // the gateway of the last attempt
	at      scenarios.Earlier // when that was
}

func (c *cluster) power(p *sim.Proc) {
	f := &fleet{cluster: c, devices: make([]device, c.Devices), offline: c.Devices, random: p.Rand("backoff")}
	c.fleet = f
	p.Show(func() []sim.Field { return kit.Fields("offline", f.offline) })
	p.Handle(f.handle)
	for i := range f.devices {
		f.connect(p, i)
	}
	for _, g := range c.names {
		p.Go("beat "+g, func(p *sim.Proc) { f.beat(p, g) })
	}
}

// connect sends the next attempt of a device, to the next gateway.
func (f *fleet) connect(p *sim.Proc, i int) {
	d := &f.devices[i]
	d.attempt++
	f.watchAttempt(p)
	d.asked = f.names[(i+d.failed)%len(f.names)]
	p.Send(d.asked, Connect{i, d.attempt})
	d.at, d.open = scenarios.Now(p, ""), true
	if !f.WaitsForever {
		d.timer = p.After(f.Timeout, func(p *sim.Proc) { f.retry(p, i) })
	}
}

// retry connects a device again after a pause.
func (f *fleet) retry(p *sim.Proc, i int) {
	d := &f.devices[i]
	d.attempt++ // an answer that comes now is too late
	d.open = false
	d.timer = p.After(pause(f.Backoff, f.Base, f.Cap, d.failed, f.random), func(p *sim.Proc) { f.connect(p, i) })
	d.failed++
}

// pause returns the time before a retry, after a number of earlier retries.
func pause(backoff string, base, most time.Duration, retries int, random *sim.Rand) time.Duration {
	if backoff == "fixed" {
		return base
	}
	d := min(base<<min(retries, 20), most)
	if backoff == "full-jitter" {
		return random.Duration(0, d)
	}
	return d
}

func (f *fleet) handle(p *sim.Proc, m sim.Message) {
	switch r := m.Body.(type) {
	case Accepted:
		d := &f.devices[r.Device]
		if d.attempt != r.Attempt || d.gateway != "" && !d.renews {
			if f.counts.Wasted++; f.counts.Wasted == 1 {
				f.late = scenarios.Now(p, "opens a session for a device that has given up")
				f.late.Who = m.From
			}
			return
		}
		d.timer.Stop()
		d.open = false
		d.gateway, d.start, d.failed = m.From, r.start, 0
		if f.Lease > 0 {
			d.lapse.Stop()
			f.renew(p, r.Device)
		}
		if d.renews {
			d.renews = false
		} else if f.offline--; f.offline == 0 {
			f.counts.Recovery = max(f.counts.Recovery, p.World().Now()-f.since)
		}
	case Full:
		f.counts.Refused++
		if d := &f.devices[r.Device]; d.attempt == r.Attempt && (d.gateway == "" || d.renews) {
			d.timer.Stop()
			f.retry(p, r.Device)
		}
	case Switch:
		if f.devices[r.Device].gateway != m.From {
			p.Reply(m, nil, sim.ErrUnavailable)
			return
		}
		f.done[r.Command] = true
		p.Reply(m, true, nil)
	default:
		p.Reply(m, nil, sim.ErrRefused)
	}
}

// renew asks for the next session at some time in the second half of this one. A device whose session ends
// first is offline, and goes on asking.
func (f *fleet) renew(p *sim.Proc, i int) {
	d := &f.devices[i]
	d.timer = p.After(f.random.Duration(f.Lease/2, f.Lease*3/4), func(p *sim.Proc) {
		d.renews = true
		f.connect(p, i)
	})
	d.lapse = p.After(f.Lease, func(p *sim.Proc) { f.lose(p, d) })
}

// beat notices that a gateway has lost its sessions. All devices there notice it at the same time, as when TCP
// connections are reset.
func (f *fleet) beat(p *sim.Proc, gateway string) {
	const every = 500 * time.Millisecond
	known, heard := uint64(0), p.Elapsed()
	for ; ; p.Sleep(every) {
		f.waits(p)
		start, err := sim.Call[uint64](p, gateway, Beat{}, f.Timeout)
		if err != nil && !sim.NothingDone(err) && p.Elapsed()-heard < f.KeepAlive {
			continue
		}
		if known != 0 || start != 0 {
			f.disconnect(p, gateway, start)
		}
		known, heard = start, p.Elapsed()
	}
}

// disconnect ends the sessions that a gateway has opened in another start. A start of 0 means that it does not answer.
func (f *fleet) disconnect(p *sim.Proc, gateway string, start uint64) {
	for i := range f.devices {
		if d := &f.devices[i]; d.gateway == gateway && d.start != start {
			d.timer.Stop()
			d.lapse.Stop()
			f.lose(p, d)
			f.connect(p, i)
		}
	}
}

// lose ends the session of a device.
func (f *fleet) lose(p *sim.Proc, d *device) {
	if f.offline == 0 {
		f.since = p.World().Now()
	}
	d.gateway, d.renews = "", false
	f.offline++
}

// watchAttempt counts the attempts of each second.
func (f *fleet) watchAttempt(p *sim.Proc) {
	if second := p.World().Now() / time.Second; second != f.second {
		f.second, f.recent = second, 0
	}
	f.recent++
	f.total++
	f.counts.Peak = max(f.counts.Peak, f.recent)
}
