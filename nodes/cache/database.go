package cache

import (
	"strconv"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/sim"
)

// remote is a [Store] on another node, see [database].
type remote string

func (r remote) Read(p *sim.Proc, key string, timeout time.Duration) (Row, error) {
	if timeout <= 0 {
		return Row{}, sim.ErrTimeout
	}
	return sim.Call[Row](p, string(r), Query{key}, timeout)
}

func (r remote) Write(p *sim.Proc, u Update, timeout time.Duration) error {
	if timeout <= 0 {
		return sim.ErrRefused
	}
	_, err := sim.Call[Done](p, string(r), u, timeout)
	return err
}

// database is a key-value store with a table in memory and a log on disk. Each request takes
// a core for some time. The queue for the cores is unbounded, so the database can be
// overloaded. A read sees the row as it was when the read arrived, as with multi-version
// concurrency control.
type database struct {
	*Tier
	rows    map[string]Update // by key; rows that were never written are missing
	reading map[string]int    // by key: the queries in progress, until the first overload
	log     *kit.Journal[Update]
	writing sim.Mutex // table and log have the writes in the same order
	rand    *sim.Rand
	pending int // requests
}

func (t *Tier) bootDatabase(p *sim.Proc) {
	d := &database{Tier: t, rows: map[string]Update{}, reading: map[string]int{}, rand: p.Rand("service")}
	d.log = kit.OpenJournal(p, "log", func(u Update) { d.rows[u.Key] = u })
	t.db = d
	p.Show(func() []sim.Field {
		return kit.Fields("rows", len(d.rows), "requests", d.pending)
	})
	p.Serve(d.serve)
}

func (d *database) row(key string) Row {
	if u, ok := d.rows[key]; ok {
		return Row{u.Value, true}
	}
	number, err := strconv.Atoi(strings.TrimPrefix(key, "k"))
	return Row{Found: err == nil && number < d.Rows}
}

func (d *database) serve(p *sim.Proc, request sim.Message) (any, error) {
	d.pending++
	d.Count.DatabasePeak = max(d.Count.DatabasePeak, d.pending)
	defer func() { d.pending-- }()
	if m, reads := request.Body.(Query); reads && d.overloaded == 0 {
		d.reading[m.Key]++
		defer func() { d.reading[m.Key]-- }()
	}
	if d.pending > d.MaxLoad && d.overloaded == 0 {
		d.overloaded = p.World().Events()
		d.overloads(p)
	}
	switch m := request.Body.(type) {
	case Query:
		d.Count.DatabaseReads++
		row := d.row(m.Key)
		p.Work(sim.Exponential(d.DBRead).Sample(d.rand))
		return row, nil
	case Update:
		d.Count.DatabaseWrites++
		p.Work(sim.Exponential(d.DBWrite).Sample(d.rand))
		d.write(p, m)
		return Done{}, nil
	}
	return nil, sim.ErrRefused
}

func (d *database) write(p *sim.Proc, u Update) {
	d.writing.Lock(p)
	defer d.writing.Unlock()
	if last := d.rows[u.Key]; u.Writer != "" && last.Writer == u.Writer && u.Number <= last.Number {
		return // it was sent twice, or a later one has overtaken it
	}
	d.log.Append(u)
	if !d.Unsynced {
		d.log.Sync(p)
	}
	d.rows[u.Key] = u
}
