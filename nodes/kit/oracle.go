package kit

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// Server gives the oracle access to a server: a [Replica], or a log of another kind.
type Server interface {
	View() View
	// Content returns an entry that is kept, as a comparable value.
	Content(index uint64) any
	State() *Store
}

// View is the state of a server.
type View struct {
	Epoch   uint64 // the newest that the server knows
	Leader  string // whom it votes for or follows in that epoch, or ""
	Leads   bool
	Log     Epochs
	First   uint64 // index of the first entry that is kept
	Durable uint64 // index of the last entry on the disk

	Committed uint64 // index of the last entry that the server considers committed
	Applied   uint64 // index of the last entry that it has applied
	Sum       uint64 // digest of the state after that entry

	Members []string // the members of the cluster, as seen by the leader; nil means all servers
}

// Oracle compares the servers of a replicated log from outside the cluster. It detects a broken
// invariant at the event that breaks it. The servers cannot see its data.
type Oracle struct {
	Epoch string              // the protocol's word for an epoch, such as "term"
	Lags  scenarios.Latencies // time from the first write of an entry to a disk until a follower applies it

	cluster   *scenarios.Cluster // or nil
	enforced  []Promise          // the promises that the scenario checks
	servers   map[string]*observed
	leaders   []leader
	entries   map[Position]entry
	states    map[Position]uint64
	effects   map[Command]Position // writes that took effect, without their numbers, and their entries
	committed Epochs
	commits   []commitment
	right     Store               // the state after the committed entries that are forgotten
	acked     map[Position]uint64 // acknowledged writes, with the event of the acknowledgement
	writes    int                 // number of acknowledged writes, also of forgotten ones
	enough    int                 // number of entries at which to forget some
	members   []string            // as the newest leader knows
	mark      mark
	chances   chances
}

// commitment is the last entry that was committed in an epoch. The entry itself can be of an older epoch.
type commitment struct {
	epoch uint64
	last  Position
}

// binds reports whether the leader of an epoch must have the entry when it is elected. A leader between the epoch of the
// entry and the epoch of its commit need not (Ongaro and Ousterhout, figure 8).
func (c commitment) binds(epoch uint64) bool { return epoch >= c.epoch && epoch > c.last.Epoch }

// mark is an entry that every server must have applied at the end.
type mark struct {
	Position
	members []string // all other servers are exempt
}

// observed is the oracle's data about a server. It survives crashes.
type observed struct {
	Server
	node     *sim.Node
	boot     int
	log      Epochs   // the part that was compared
	first    uint64   // index of the first entry that its log keeps
	at       Position // the entry that it applied last
	sum      uint64   // digest of its state after that entry
	applied  uint64   // the most entries that it ever applied
	commits  uint64   // the most entries that it ever took for committed
	promised View     // the state that the server has promised to remember
	told     Position // the last entry that the server has acknowledged
	when     struct{ promised, told scenarios.Earlier }
	again    scenarios.Earlier // when it first applied an entry that its state included
}

// leader is the first leader of an epoch, with its log at that time.
type leader struct {
	epoch uint64
	name  string
	log   Epochs
	event uint64
}

// entry is the content of a log position, which must be the same in all logs.
type entry struct {
	content any
	before  uint64 // epoch of the entry before it
	born    time.Duration
	by      *observed // the first server with this entry on its disk
	event   uint64    // at which it was there
}

// Age returns for how long some server has had an entry on its disk, or 0 if the oracle has forgotten it.
func (o *Oracle) Age(p *sim.Proc, at Position) time.Duration {
	if e, ok := o.entries[at]; ok {
		return p.World().Now() - e.born
	}
	return 0
}

// stored returns the moment at which the first server had an entry on its disk.
func (o *Oracle) stored(at Position, e entry) scenarios.Earlier {
	var content any = e.content
	if strings.TrimSpace(fmt.Sprint(content)) == "" {
		content = "a no-op"
	}
	when := scenarios.Earlier{At: e.born, Event: e.event, Who: e.by.node.Name()}
	return when.Saying("has %v of %v on its disk: %v", scenarios.Entry(at.Index), o.era(at.Epoch), content)
}

func (o *Oracle) era(epoch uint64) scenarios.Era { return scenarios.Era{Name: o.Epoch, Number: epoch} }

// NewOracle returns an oracle for one cluster.
func NewOracle() *Oracle {
	return &Oracle{
		Epoch: "epoch", servers: map[string]*observed{},
		entries: map[Position]entry{}, states: map[Position]uint64{}, effects: map[Command]Position{}, acked: map[Position]uint64{}, enough: 4096,
	}
}

func (o *Oracle) fail(p *sim.Proc, broken Invariants, format string, args ...any) {
	for _, promise := range o.enforced {
		if promise.Invariants&broken != 0 {
			p.Fail(promise.Name, format, args...)
			return
		}
	}
}

// Look checks what has changed on a server since the last time. A server calls it after
// every change of its log, role or state; a [Replica] does so itself.
func (o *Oracle) Look(p *sim.Proc, s Server) {
	name, now := p.Node().Name(), s.View()
	was := o.servers[name]
	if was == nil {
		was = &observed{}
		o.servers[name] = was
	}
	boots := was.Server != s
	if boots {
		o.booted(p, was, &now)
		was.Server, was.node, was.boot = s, p.Node(), p.Node().Incarnation()
	}
	if !now.Log.Has(was.told) { // it was truncated, because the leader does not have it
		was.told = now.Log.At(was.log.Common(&now.Log))
	}
	o.compareLog(p, was, &now)
	if now.Leads {
		o.members = now.Members
		o.lead(p, name, &now)
	}
	if now.Committed > was.commits && now.Committed <= o.committed.Length {
		o.chances.commits++
	}
	was.commits = max(was.commits, now.Committed)
	o.commit(p, name, &now)
	at := now.Log.At(now.Applied)
	if at == was.at && now.Sum == was.sum {
		return
	}
	was.at, was.sum = at, now.Sum
	if sum, ok := o.states[at]; ok && sum != now.Sum {
		wrong, values := o.difference(s, &now)
		format, args := "after %v of %v, %s "+wrong, append([]any{scenarios.Entry(at.Index), o.era(at.Epoch), name}, values...)
		if next := now.Log.At(at.Index + 1); o.states[next] == now.Sum {
			format, args = format+": its state already includes entry %d, which it applies next", append(args, next.Index)
		}
		switch loaded := scenarios.Now(p, fmt.Sprintf("loads the state after entry %d from its snapshot", at.Index)); {
		case was.again.Event != 0:
			format, args = format+", after it applied an old entry at %v", append(args, was.again)
		case boots:
			format, args = format+". The snapshot that it loaded at %v is wrong", append(args, loaded)
		}
		o.fail(p, SameState, format, args...)
	}
	if _, known := o.states[at]; !known {
		o.carriesOut(p, s, &now.Log, at)
	} else if at.Index > 0 {
		o.chances.states++
	}
	o.states[at] = now.Sum
	if e, ok := o.entries[at]; ok && now.Applied > was.applied && !now.Leads {
		o.Lags.Add(p.World().Now() - e.born)
	}
	was.applied = max(was.applied, now.Applied)
}

// Apply records that a server is about to apply an entry.
func (o *Oracle) Apply(p *sim.Proc, index uint64) {
	if was := o.known(p.Node().Name()); index <= was.at.Index && was.again.Event == 0 {
		was.again = scenarios.Now(p, fmt.Sprintf("applies entry %d again, although its state includes all entries up to %d", index, was.at.Index))
	}
}

// booted compares the data on a restarted server's disk with its promises from before the crash.
func (o *Oracle) booted(p *sim.Proc, was *observed, now *View) {
	name := p.Node().Name()
	if was.told.Index > 0 || was.promised.Epoch > 0 {
		o.chances.restarts++
	}
	switch then := was.promised; {
	case !now.Log.Has(was.told):
		was.when.told = was.when.told.Saying("acknowledges %v of %v", scenarios.Entry(was.told.Index), o.era(was.told.Epoch))
		o.fail(p, Persistence, "%s acknowledged %v of %v at %v, crashed, and lost it",
			name, scenarios.Entry(was.told.Index), o.era(was.told.Epoch), was.when.told)
	case now.Epoch < then.Epoch:
		was.when.promised = was.when.promised.Saying("promises %v", o.era(then.Epoch))
		o.fail(p, Persistence, "%s promised %v at %v, crashed, and restarted in %v",
			name, o.era(then.Epoch), was.when.promised, o.era(now.Epoch))
	case now.Epoch == then.Epoch && then.Leader != "" && now.Leader != then.Leader:
		was.when.promised = was.when.promised.Saying("votes for %s in %v", then.Leader, o.era(then.Epoch))
		o.fail(p, Persistence, "%s voted for %s in %v at %v, crashed, and lost its vote",
			name, then.Leader, o.era(then.Epoch), was.when.promised)
	}
	was.log = Epochs{}
}

// compareLog compares new entries on the disk with those of other servers. If two logs have the
// same entry, and the entry before it has the same epoch, then all earlier entries are equal too,
// by induction.
func (o *Oracle) compareLog(p *sim.Proc, was *observed, now *View) {
	for i := max(was.log.Common(&now.Log)+1, now.First); i <= now.Durable; i++ {
		at, here := now.Log.At(i), entry{was.Content(i), now.Log.Epoch(i - 1), p.World().Now(), was, p.World().Events()}
		there, known := o.entries[at]
		if known {
			o.chances.entries++
		}
		switch name, first := p.Node().Name(), there.by; {
		case !known:
			o.entries[at] = here
		case here.content != there.content:
			o.fail(p, LogMatching, "%s has %v as %v of %v, but %s had %v there at %v",
				name, here.content, scenarios.Entry(i), o.era(at.Epoch), first.node.Name(), there.content, o.stored(at, there))
		case here.before != there.before && first == was:
			o.fail(p, LogMatching, "%s keeps %v of %v, which it had at %v, but has replaced %v by one of %v",
				name, scenarios.Entry(i), o.era(at.Epoch), o.stored(at, there), scenarios.Entry(i-1), o.era(here.before))
		case here.before != there.before:
			o.fail(p, LogMatching, "%s has %v of %v after one of %v, but in the log of %s, it came after one of %v at %v",
				name, scenarios.Entry(i), o.era(at.Epoch), o.era(here.before), first.node.Name(), o.era(there.before), o.stored(at, there))
		}
	}
	was.log, was.first = now.Log, now.First
	was.log.Truncate(now.Durable)
	if len(o.entries) >= o.enough {
		o.forget()
	}
}

// forget removes the entries that all servers have compacted, so that the memory of the oracle does not
// grow with the run. A leader that has lost such an entry has also lost all later ones. So it is enough
// to remember the acknowledged writes that are still in a log, or that were never committed.
func (o *Oracle) forget() {
	compacted := func(at Position) bool {
		for _, s := range o.servers { // order-free: all of them
			if at.Index+1 >= s.first && at.Index <= s.log.Length {
				return false
			}
		}
		return true
	}
	first := o.committed.Length + 1
	for _, s := range o.servers { // order-free: the smallest
		first = min(first, max(s.first, 1))
	}
	o.replay(&o.right, &o.committed, first-1)
	maps.DeleteFunc(o.entries, func(at Position, _ entry) bool { return compacted(at) })
	maps.DeleteFunc(o.states, func(at Position, _ uint64) bool { return compacted(at) })
	maps.DeleteFunc(o.effects, func(_ Command, at Position) bool { return at.Index < first })
	maps.DeleteFunc(o.acked, func(at Position, _ uint64) bool { return compacted(at) && o.committed.Has(at) })
	o.enough = max(o.enough, 2*len(o.entries))
}

func (o *Oracle) lead(p *sim.Proc, name string, now *View) {
	for _, l := range o.leaders {
		if l.epoch == now.Epoch {
			if l.name != name {
				o.fail(p, OneLeader, "%s and %s both lead in %v", l.name, name, o.era(now.Epoch))
			}
			return
		}
	}
	if len(o.leaders) > 0 && o.committed.Length > 0 {
		o.chances.elections++
	}
	// A server can win an old epoch when later ones have begun, if the votes took long to arrive.
	for _, c := range slices.Backward(o.commits) {
		if c.binds(now.Epoch) && !now.Log.Has(c.last) {
			o.fail(p, LeaderCompleteness, "%s leads in %v without %v of %v, which is committed",
				name, o.era(now.Epoch), scenarios.Entry(c.last.Index), o.era(c.last.Epoch))
			break
		}
	}
	o.leaders = append(o.leaders, leader{now.Epoch, name, now.Log, p.World().Events()})
}

// commit compares the committed entries of a server with those of the others.
func (o *Oracle) commit(p *sim.Proc, name string, now *View) {
	last := now.Log.At(now.Committed)
	if last.Index <= o.committed.Length {
		if !o.committed.Has(last) {
			first := o.committed.At(last.Index)
			format := "%s takes %v of %v for committed, but the committed one is of %v"
			args := []any{name, scenarios.Entry(last.Index), o.era(last.Epoch), o.era(first.Epoch)}
			if e, known := o.entries[first]; known {
				format, args = format+", which %s had at %v", append(args, e.by.node.Name(), o.stored(first, e))
			}
			o.fail(p, SameCommits, format, args...)
		}
		return
	}
	o.committed = now.Log
	o.committed.Truncate(last.Index)
	c := commitment{now.Epoch, last}
	if n := len(o.commits); n > 0 && o.commits[n-1].epoch == c.epoch {
		o.commits = o.commits[:n-1]
	}
	o.commits = append(o.commits, c)
	for _, l := range o.leaders {
		if c.binds(l.epoch) && !l.log.Has(last) {
			o.fail(p, LeaderCompleteness, "%s leads in %v without %v of %v, which is committed now",
				l.name, o.era(l.epoch), scenarios.Entry(last.Index), o.era(last.Epoch))
		}
	}
}

// Promise records that a server confirms to others its epoch, its vote, and its log up to an index.
// It must still have them after a crash.
func (o *Oracle) Promise(p *sim.Proc, s Server, last uint64) {
	was, now := o.known(p.Node().Name()), s.View()
	when := scenarios.Now(p, "")
	when.Pledge = scenarios.Promised
	if now.Epoch != was.promised.Epoch || now.Leader != was.promised.Leader {
		was.when.promised = when
	}
	was.promised = now
	if at := now.Log.At(last); at.After(was.told) {
		was.told, was.when.told = at, when
	}
}

// Serve records that a server answers a client as the leader of its epoch, which it may do
// only until a newer epoch has a leader.
func (o *Oracle) Serve(p *sim.Proc, s Server, action func() string) {
	if newest, now := o.newest(), s.View(); now.Epoch < newest.epoch {
		o.fail(p, Fenced, "%s %s as leader of %v, but %s already leads in %v",
			p.Node().Name(), action(), o.era(now.Epoch), newest.name, o.era(newest.epoch))
	}
}

// Acknowledge records that a write was acknowledged to its client.
func (o *Oracle) Acknowledge(p *sim.Proc, at Position) {
	o.acked[at] = p.World().Events()
	o.writes++
}

// Acknowledged reports whether the write with this position was acknowledged to its client.
func (o *Oracle) Acknowledged(at Position) bool { return o.acked[at] != 0 }

// newest is the leader of the newest epoch that had one.
func (o *Oracle) newest() (newest leader) {
	for _, l := range o.leaders {
		if l.epoch > newest.epoch {
			newest = l
		}
	}
	return newest
}

// lostTo returns the first leader without an acknowledged write, and the event since which the write was
// lost: the election, or the acknowledgement if that came later.
func (o *Oracle) lostTo(at Position) (name string, event uint64) {
	for _, l := range o.leaders {
		if l.epoch > at.Epoch && !l.log.Has(at) {
			return l.name, max(l.event, o.acked[at])
		}
	}
	return "", 0
}

// Epochs returns the number of epochs that had a leader.
func (o *Oracle) Epochs() int { return len(o.leaders) }

// Leader returns the leader of the newest epoch and its name. If it does not run or lead any more, they are
// nil and "".
func (o *Oracle) Leader() (Server, string) {
	newest := o.newest()
	if s := o.servers[newest.name]; s != nil && s.runs() {
		if now := s.View(); now.Leads && now.Epoch == newest.epoch {
			return s.Server, newest.name
		}
	}
	return nil, ""
}

// Server returns the server that runs on a node, or ran there last.
func (o *Oracle) Server(node string) Server { return o.known(node).Server }

// known returns the data about a server, which must have called Look.
func (o *Oracle) known(node string) *observed {
	s := o.servers[node]
	if s == nil {
		panic(fmt.Sprintf("kit: the oracle has not seen %s: call Look when the server starts", node))
	}
	return s
}

// runs reports whether the server is running, and not only its machine.
func (s *observed) runs() bool {
	return s.node.Up() && s.node.Incarnation() == s.boot
}

// Lost returns the acknowledged writes that the leader does not have, the first acknowledged one first.
func (o *Oracle) Lost() (lost []Position) {
	if s, _ := o.Leader(); s != nil {
		log := s.View().Log
		for at := range o.acked { // order-free: sorted below
			if !log.Has(at) {
				lost = append(lost, at)
			}
		}
	}
	slices.SortFunc(lost, func(a, b Position) int {
		return cmp.Or(cmp.Compare(o.acked[a], o.acked[b]), cmp.Compare(a.Index, b.Index))
	})
	return lost
}
