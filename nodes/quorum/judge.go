package quorum

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

var ok = scenarios.Result{Verdict: checker.OK}

// readsLastWrite is the promise of a regular register (Lamport, "On Interprocess Communication", 1986): a read
// returns a value that no acknowledged write had replaced before the read began.
func readsLastWrite(r *scenarios.Run) scenarios.Result {
	if r.Workload.Model() == "set" {
		return readsElements(r)
	}
	initial := checker.Operation{Call: -1, Return: -1, Outcome: checker.OutcomeOK}
	writes := map[string][]checker.Operation{}
	for _, op := range r.Workload.Ops() {
		if op.Op == "write" && op.Outcome != checker.OutcomeFailed {
			writes[op.Key] = append(writes[op.Key], op)
		}
	}
	for _, read := range r.Workload.Ops() {
		if read.Op != "read" || read.Outcome != checker.OutcomeOK {
			continue
		}
		by := &initial // the write that had replaced the value, if any
		for _, w := range append([]checker.Operation{initial}, writes[read.Key]...) {
			if by != nil && w.Input == read.Output && w.Call < read.Return {
				by = replaced(&w, writes[read.Key], read.Call)
			}
		}
		if by != nil {
			res := scenarios.Violated("%v, but %v had replaced that", read, *by)
			if by == &initial {
				res = scenarios.Violated("%v, but no client had written that", read)
			}
			res.Event = read.ReturnEvent
			return res
		}
	}
	return ok
}

// readsElements is the same promise for sets: a read has every element that was acknowledged before it began.
func readsElements(r *scenarios.Run) scenarios.Result {
	added := map[string][]checker.Operation{}
	for _, op := range r.Workload.Ops() {
		if op.Outcome != checker.OutcomeOK {
			continue
		}
		if op.Op == "add" {
			added[op.Key] = append(added[op.Key], op)
			continue
		}
		elements, _ := op.Output.Elems()
		for _, add := range added[op.Key] {
			if add.Return < op.Call && !slices.Contains(elements, add.Input) {
				res := scenarios.Violated("%v lacks the element of the earlier %v", op, add)
				res.Event = op.ReturnEvent
				return res
			}
		}
	}
	return ok
}

type version struct {
	key   string
	value checker.Value
}

// stamps is called when a write gets its timestamp. If the last write wins, a clock that is behind lets it lose.
func (c *cluster) stamps(p *sim.Proc, key string, v Version) {
	c.written[version{key, v.Value}] = v.Time
	if last, known := c.confirmed[key]; known && last.Time > v.Time && c.Merge == "last-write" {
		const text = "gives %s=%v a time from its own clock. That is %v before the time of the earlier %s=%v, which therefore wins"
		by := record.Duration(time.Duration(last.Time - v.Time))
		c.Remark(scenarios.Subject{Name: key, Value: v.Value.String()}, scenarios.Now(p, fmt.Sprintf(text, key, v.Value, by, key, last.Value)))
	}
}

// confirms is called when a write is acknowledged.
func (c *cluster) confirms(p *sim.Proc, key string, v Version) {
	if v.after(c.confirmed[key]) {
		c.confirmed[key] = v
	}
	c.demand(p, key, v, c.W)
	if c.Sloppy && !c.wantsOverlap {
		return
	}
	var behind []string
	for _, name := range c.replicas(key) {
		if v.after(c.servers[name].cells[key].newest()) {
			behind = append(behind, name)
		}
	}
	if has := c.N - len(behind); has < c.W && c.Merge == "last-write" { // else several versions count
		c.Breach(p, "%s confirms %s=%v with %d of the %d replicas of %s, expected at least %d: %s lack it",
			p.Node().Name(), key, v.Value, has, c.N, key, c.W, strings.Join(behind, " and "))
	}
}

// buildsOn is called when a client adds to the set that it has seen. The set must have the client's own last addition.
func (c *cluster) buildsOn(p *sim.Proc, key string, seen Cell, own Version) {
	set, _ := own.Value.Elems()
	if len(set) > 0 && !seen.clock().includes(own.Clock) && !slices.Contains(seen.elements(), set[len(set)-1]) {
		const text = "builds the next set of %s on a stale read without its own %v, although the new vector clock covers that addition"
		last := set[len(set)-1]
		c.Remark(scenarios.Subject{Name: key, Value: last.String()}, scenarios.Now(p, fmt.Sprintf(text, key, last)))
	}
}

// stores is called when a replica stores a version. Its time must be that of the write.
func (c *cluster) stores(p *sim.Proc, key string, v Version) {
	if written, known := c.written[version{key, v.Value}]; known && written != v.Time && !v.Value.IsNil() {
		by := record.Duration(time.Duration(v.Time - written))
		c.Breach(p, "%s stores %s=%v with a new timestamp, %v after that of the write", p.Node().Name(), key, v.Value, by)
	}
}

// replaces is called when a replica stores a cell in place of another one. A set can lose elements then.
func (c *cluster) replaces(p *sim.Proc, key string, old, merged Cell) {
	if _, isSet := merged.newest().Value.Elems(); !isSet || c.Merge == "union" {
		return
	}
	kept := map[checker.Value]bool{}
	for _, v := range merged {
		elements, _ := v.Value.Elems()
		for _, e := range elements {
			kept[e] = true
		}
	}
	for _, v := range old {
		elements, _ := v.Value.Elems()
		for _, e := range elements {
			if !kept[e] {
				text := fmt.Sprintf("replaces its set %s by one that counts as newer, but lacks %v", key, e)
				c.Remark(scenarios.Subject{Name: key, Value: e.String()}, scenarios.Now(p, text))
			}
		}
	}
}

// forgets is called when a replica drops the tombstone of a key. A replica or a hint that still has the value can bring it back.
func (c *cluster) forgets(p *sim.Proc, key string, tombstone Version) {
	remark := func(cell Cell, holder string) {
		if v := cell.newest(); !v.Value.IsNil() && tombstone.after(v) {
			text := fmt.Sprintf("forgets the deletion of %s after its grace period, although %s still has the old value", key, holder)
			c.Remark(scenarios.Subject{Name: key}, scenarios.Now(p, text))
		}
	}
	for _, replica := range c.replicas(key) {
		for _, name := range c.names {
			if s := c.servers[name]; s != nil && name == replica {
				remark(s.cells[key], name)
			} else if s != nil {
				remark(s.hints[replica][key].Cell, "a hint on "+name+" for "+replica)
			}
		}
	}
}

// replaced returns a write that began after another one had been acknowledged, and was acknowledged itself before a
// time. It returns nil if there is none.
func replaced(w *checker.Operation, writes []checker.Operation, before int64) *checker.Operation {
	for i := range writes {
		next := &writes[i]
		if w.Outcome == checker.OutcomeOK && next.Outcome == checker.OutcomeOK && next.Call > w.Return && next.Return < before {
			return next
		}
	}
	return nil
}

// lostElements returns the acknowledged additions to sets that no server has any more, and how many there were.
func lostElements(r *scenarios.Run) (lost []checker.Operation, added int) {
	for _, op := range r.Workload.Ops() {
		if op.Op == "add" && op.Outcome == checker.OutcomeOK {
			added++
			if !slices.Contains(of(r.Cluster).everywhere(op.Key).elements(), op.Input) {
				lost = append(lost, op)
			}
		}
	}
	return lost, added
}

func keepsElements(r *scenarios.Run) scenarios.Result {
	if lost, added := lostElements(r); len(lost) > 0 {
		return scenarios.ViolatedBy(lost[0], "%d of %d acknowledged elements are lost", len(lost), added)
	}
	return ok
}

// everywhere merges the cells of all servers.
func (c *cluster) everywhere(key string) (cell Cell) {
	for _, name := range c.names {
		cell = merge(c.Merge, cell, c.servers[name].cells[key])
	}
	return cell
}

// converged compares the replicas of each key. Some may have dropped a tombstone already.
func converged(r *scenarios.Run) scenarios.Result {
	c, keys := of(r.Cluster), map[string]bool{}
	for _, op := range r.Workload.Ops() {
		keys[op.Key] = true
	}
	for _, key := range slices.Sorted(maps.Keys(keys)) {
		want := c.everywhere(key)
		for _, name := range c.replicas(key) {
			if has := c.servers[name].cells[key]; has.sum() != want.sum() && !(has.newest().Value.IsNil() && want.newest().Value.IsNil()) {
				return scenarios.Violated("%s has %v for %s at the end, but the newest value is %v", name, has.newest().Value, key, want.newest().Value)
			}
		}
	}
	return ok
}

// readsAfterWrites counts the reads that could have been stale.
func readsAfterWrites(r *scenarios.Run) (n int) {
	since := map[string]int64{} // by key: the first acknowledgement
	for _, op := range r.Workload.Ops() {
		switch at, written := since[op.Key]; {
		case op.Outcome != checker.OutcomeOK:
		case op.Op != "read" && (!written || op.Return < at):
			since[op.Key] = op.Return
		case op.Op == "read" && written && at < op.Call:
			n++
		}
	}
	return n
}

// replicatedKeys counts the keys whose replicas could differ.
func replicatedKeys(r *scenarios.Run) int {
	keys := map[string]bool{}
	if c := of(r.Cluster); c.N > 1 {
		for v := range c.written { // order-free: a set
			keys[v.key] = true
		}
	}
	return len(keys)
}
