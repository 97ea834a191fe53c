package kit

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/orrery-sim/orrery/sim"
)

// difference says what is wrong with the state of a server.
func (o *Oracle) difference(s Server, now *View) (format string, args []any) {
	o.right.Limit = s.State().Limit
	if right := o.right.Clone(); o.replay(right, &now.Log, now.Applied) {
		if format, args := s.State().difference(right); format != "" {
			return format, args
		}
	}
	if !slices.Equal(now.Members, o.members) {
		return "has the members %s, but the leader has %s", []any{strings.Join(now.Members, " "), strings.Join(o.members, " ")}
	}
	return "has another state than the first server that applied it", nil
}

// replay applies the entries of a log to a store. It returns false if the oracle lacks one of them.
func (o *Oracle) replay(s *Store, log *Epochs, upTo uint64) bool {
	for s.Applied < upTo {
		e, known := o.entries[log.At(s.Applied+1)]
		if !known && s.Applied > 0 { // all servers can have the first entry from the start
			return false
		}
		s.Apply(e.command())
	}
	return s.Applied == upTo
}

// command returns the command of a client in an entry, or a no-op.
func (e entry) command() Command {
	switch c := e.content.(type) {
	case Entry:
		return c.Command
	case interface{ Command() Command }:
		return c.Command()
	}
	return Command{}
}

// carriesOut is called when the first server has applied an entry. It records a breach if that write has taken effect before.
// A client writes each value once, unless it repeats a command. Services around a store need not.
func (o *Oracle) carriesOut(p *sim.Proc, s Server, log *Epochs, at Position) {
	if o.cluster == nil || o.cluster.IsPart() {
		return
	}
	c := o.entries[at].command()
	if c.Name != "write" || c.Input.IsNil() || s.State().Objects[c.Key].Index != at.Index {
		return
	}
	c.Seq = 0
	if first, known := o.effects[c]; known && first.Index < at.Index && log.Has(first) {
		o.cluster.Breach(p, "%s carries out %v of the same client twice, as entry %d and again as entry %d", p.Node().Name(), c.Op, first.Index, at.Index)
	}
	o.effects[c] = at
}

// Differs says what is wrong with a store if the other one is right, or returns "".
func (s *Store) Differs(right *Store) string {
	format, args := s.difference(right)
	return fmt.Sprintf(format, args...)
}

// difference is [Store.Differs] with the values apart, for the story.
func (s *Store) difference(right *Store) (format string, args []any) {
	for _, key := range keysOf(s.Objects, right.Objects) {
		has, expected := s.Read(key), right.Read(key)
		if has == expected {
			continue
		}
		for _, e := range right.Objects[key].Elements {
			if !slices.Contains(s.Objects[key].Elements, e) {
				return "lacks %v in %s, although its log adds it", []any{e, key}
			}
		}
		return "has %s=%v, but its log leads to %s=%v", []any{key, has, key, expected}
	}
	for _, client := range keysOf(s.Sessions, right.Sessions) {
		switch has, expected := s.Sessions[client].Seq, right.Sessions[client].Seq; {
		case has == 0 && expected != 0:
			return "has forgotten that it carried out command %d of session %s", []any{expected, client}
		case has != expected:
			return "takes command %d of session %s for the last, but it is command %d", []any{has, client, expected}
		}
	}
	for _, key := range keysOf(s.Objects, right.Objects) {
		if s.Objects[key].Sum != right.Objects[key].Sum {
			return "has carried out other writes to %s than those in its log", []any{key}
		}
	}
	return "", nil
}

// keysOf returns the keys of two maps, sorted.
func keysOf[V any](a, b map[string]V) []string {
	all := map[string]V{}
	maps.Copy(all, a)
	maps.Copy(all, b)
	return slices.Sorted(maps.Keys(all))
}
