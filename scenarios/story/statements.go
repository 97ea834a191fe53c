package story

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/internal/base/assertion"
	"github.com/orrery-sim/orrery/internal/base/statement"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// executed is a statement that PostgreSQL or Redis has logged.
type executed struct {
	statement.Statement
	event          uint64
	client, server string
	transaction    uint64 // the event of its BEGIN, or its own
	visible        uint64 // the event from which others can see its writes
	undone         bool   // it has failed, or its transaction has
}

var (
	beginsTransaction = regexp.MustCompile(`(?i)^(begin|start transaction)\b`)
	endsTransaction   = regexp.MustCompile(`(?i)^(commit|end|rollback|abort)\s*;?$`)
	readsData         = regexp.MustCompile(`(?i)^(select|[hm]?get|hgetall|hmget|exists|smembers|sismember|lrange|zscore)\b`)
	writesData        = regexp.MustCompile(`(?i)^(update|insert|delete|merge|[hm]?set|p?setex|setnx|del|unlink|h?(in|de)cr(by)?)\b`)
	changedNothing    = regexp.MustCompile(`^(ERR|FATAL|(UPDATE|DELETE|MERGE|INSERT 0) 0$|nil$)`)
	takesLock         = regexp.MustCompile(`(?i)^(SETNX |SET .* NX\b)`)
	notInValue        = regexp.MustCompile(`[^\pL\pN_.-]+`)
)

func (s *executed) reads() bool { return readsData.MatchString(s.Text) && !s.undone }

func (s *executed) writes() bool {
	return writesData.MatchString(s.Text) && !s.undone && !changedNothing.MatchString(s.Result) && !takesLock.MatchString(s.Text)
}

func (s *executed) mentions(value string) bool {
	return value != "" && slices.Contains(notInValue.Split(s.Text, -1), value)
}

// executedUntil returns the recorded statements up to an event, without those that begin and end transactions.
func (t *telling) executedUntil(end uint64) (all []*executed) {
	const most = 200_000 // events
	type connection struct {
		server string
		number int
	}
	begun, members := map[connection]uint64{}, map[connection][]*executed{}
	t.find(end-min(end-1, most), end, func(e *sim.Event) bool {
		if e.Kind == sim.KindBoot { // its connections get the same numbers again
			maps.DeleteFunc(begun, func(c connection, _ uint64) bool { return c.server == e.Node })
			maps.DeleteFunc(members, func(c connection, _ []*executed) bool { return c.server == e.Node })
		}
		if e.Kind != sim.KindNote {
			return false
		}
		line, _ := statement.ParseLine(e.Text)
		c := connection{e.Node, line.Connection}
		for _, s := range line.Statements {
			switch {
			case beginsTransaction.MatchString(s.Text) && s.Result == "":
				begun[c], members[c] = e.Number, nil
			case endsTransaction.MatchString(s.Text):
				committed := s.Result == "" && strings.ContainsAny(s.Text[:1], "cCeE")
				for _, member := range members[c] {
					member.undone, member.visible = !committed, e.Number
				}
				delete(begun, c)
				delete(members, c)
			default:
				x := &executed{Statement: s, event: e.Number, client: line.Client, server: e.Node, transaction: e.Number, visible: e.Number}
				if begun[c] != 0 { // until it commits
					x.transaction, x.undone, members[c] = begun[c], true, append(members[c], x)
				}
				all = append(all, x)
			}
		}
		return false
	})
	return all
}

// statements tells a violation by the statements about one key. It reports whether the run has any.
func (t *telling) statements(c *scenarios.Result) bool {
	keys := storedKeys(c)
	if len(keys) == 0 {
		return false
	}
	end := cmp.Or(c.Event, t.run.Events())
	about := statementsAbout(t.executedUntil(end), keys)
	if len(about) == 0 {
		return false
	}
	ops, from := t.named(c.Operations), uint64(0)
	if len(ops) > 0 {
		from = slices.MinFunc(ops, func(a, b checker.Operation) int { return cmp.Compare(a.CallEvent, b.CallEvent) }).CallEvent
	}
	told := overtaken(about, from)
	if told == nil {
		const most = 4
		told = about[max(len(about)-most, 0):]
	}
	t.end = end
	for i, s := range told {
		t.say(95, s.event, []string{s.client, s.server}, "%s%s runs %s on %s%s.", s.client, another(told, i), s.Text, s.server, s.gets())
	}
	if len(ops) > 0 {
		t.result(&ops[0], nil, 100)
	} else {
		t.say(100, end, c.Nodes, "%s.", c.Reason)
	}
	t.causes(told[0].event, told[len(told)-1].client, told[len(told)-1].server, told[0].client)
	return true
}

// another distinguishes two transactions of one client, which its name cannot.
func another(told []*executed, i int) string {
	s := told[i]
	first := told[slices.IndexFunc(told, func(x *executed) bool { return x.client == s.client })]
	if first.transaction != first.event && s.transaction != first.transaction {
		return ", in another transaction,"
	}
	return ""
}

// storedKeys returns the values by which statements can name the subject of a violation: the key of its operation, the
// values in the row of a query, or those in the details of the user's own assertion, such as id=7.
func storedKeys(c *scenarios.Result) (keys []string) {
	if len(c.Operations) > 0 {
		return []string{c.Operations[0].Key}
	}
	for _, row := range ofType[statement.Row](c.Mentions) {
		keys = append(keys, row.Values...)
	}
	if !assertion.IsAlways(c.Check) {
		return keys
	}
	for _, details := range ofType[string](c.Mentions) {
		for _, field := range strings.Split(details, "=")[1:] {
			value, _, _ := strings.Cut(field, ",")
			keys = append(keys, value)
		}
	}
	return keys
}

// statementsAbout returns the statements that name the first of some keys that a write has named.
func statementsAbout(all []*executed, keys []string) []*executed {
	for _, key := range keys {
		about := slices.DeleteFunc(slices.Clone(all), func(s *executed) bool { return !s.mentions(key) })
		if slices.ContainsFunc(about, (*executed).writes) {
			return about
		}
	}
	return nil
}

// overtaken returns the statements of the last race from an event on, or nil: a client reads, another writes, and then
// the first writes what it has made of the old value. That is a lost update, or an old value that returns to a cache.
func overtaken(about []*executed, from uint64) []*executed {
	const most = 2 // writes between
	for i, late := range slices.Backward(about) {
		read := basis(about, i)
		if late.event < from || read < 0 {
			continue
		}
		var between []int
		for j, s := range about[:i] { // a write before the read counts if its commit comes later
			if (j > read || s.visible > about[read].event) && s.writes() && s.transaction != late.transaction {
				between = append(between, j)
			}
		}
		if len(between) == 0 {
			continue
		}
		race := []int{read, between[0], i}
		if other := basis(about, between[0]); other >= 0 && other != read {
			race = append(race, other)
		} else {
			race = append(race, between[1:min(len(between), most)]...)
		}
		slices.Sort(race)
		var told []*executed
		for _, j := range race {
			told = append(told, about[j])
		}
		return told
	}
	return nil
}

// basis returns the index of the read that a write follows from, or -1: the last one of its transaction. Outside of
// transactions, it is the last read of the same client whose first value the write names.
func basis(about []*executed, write int) int {
	w := about[write]
	for i := write - 1; i >= 0 && w.writes(); i-- {
		r := about[i]
		switch {
		case !r.reads() || r.client != w.client:
		case w.transaction != w.event && r.transaction == w.transaction:
			return i
		case w.transaction == w.event && w.mentions(notInValue.Split(strings.TrimLeft(r.Result, "('"), 2)[0]):
			return i
		}
	}
	return -1
}
