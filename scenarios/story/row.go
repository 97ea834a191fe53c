package story

import (
	"cmp"
	"slices"

	"github.com/orrery-sim/orrery/internal/base/statement"
	"github.com/orrery-sim/orrery/scenarios"
)

// row tells a query that broke its claim by the last statements that changed its row. It reports whether the run has any.
func (t *telling) row(c *scenarios.Result) bool {
	rows := ofType[statement.Row](c.Mentions)
	if len(rows) == 0 || len(rows[0].Sources) == 0 {
		return false
	}
	end, sources := cmp.Or(c.Event, t.run.Events()), rows[0].Sources
	all := slices.DeleteFunc(t.executedUntil(end), func(s *executed) bool { return s.server != rows[0].Server })
	changes := t.changesOf(all, rows[0], end)
	during := rows[0].During
	if len(changes) == 0 && during.Text == "" {
		return false
	}
	t.end = end
	weights := map[*executed]int{}
	for i, s := range slices.Backward(changes) {
		weights[s] = []int{99, 98, 80, 60}[len(changes)-1-i]
	}
	for _, s := range racingReads(all, changes, sources) {
		weights[s] = 95
	}
	told := slices.DeleteFunc(slices.Clone(all), func(s *executed) bool { return weights[s] == 0 })
	for i, s := range told {
		serves := ""
		if slices.Contains(changes, s) {
			serves = t.whileServing(s, sources)
		}
		t.say(weights[s], s.event, []string{s.client, s.server}, "%s%s runs %s%s on %s%s%s.",
			s.client, another(told, i), s.Text, again(told, i), s.server, s.gets(), serves)
	}
	if during.Text != "" {
		t.say(100, end, []string{during.Client, rows[0].Server}, "%s runs %s on %s, which commits before it ends.",
			during.Client, during.Text, rows[0].Server)
	}
	t.say(100, end, c.Nodes, "%s.", c.Reason)
	if len(changes) == 0 {
		return true
	}
	last, first := changes[len(changes)-1], changes[max(len(changes)-2, 0)]
	t.causes(first.transaction, last.client, last.server, first.client)
	return true
}

// changesOf returns the last committed statements that name the row and change it. The commit after which the query first
// returned the row counts even if it does not name it. If nothing else is known, the last changes of the tables stand in.
func (t *telling) changesOf(all []*executed, row statement.Row, end uint64) []*executed {
	const most = 4
	committed := only(all, func(s *executed) bool { return !s.undone && !s.Failed() })
	ofTables := only(committed, func(s *executed) bool {
		return slices.ContainsFunc(row.Sources, func(x statement.Source) bool { return s.Changes(x.Table) })
	})
	changes := only(ofTables, func(s *executed) bool {
		return slices.ContainsFunc(row.Sources, func(x statement.Source) bool { return s.Changes(x.Table) && s.IsAbout(x) })
	})
	commit := uint64(0)
	for _, s := range committed {
		if s.visible <= row.Since {
			commit = max(commit, s.visible)
		}
	}
	isOfCommit := func(s *executed) bool { return s.visible == commit }
	endsRun := t.run.Time(row.Since) == t.run.Time(end) // otherwise, the row may only have become the first of several
	isGuilty := commit != 0 && t.run.Time(commit) == t.run.Time(row.Since) && (endsRun || len(changes) == 0)
	if isGuilty && !slices.ContainsFunc(changes, isOfCommit) {
		guilty := only(ofTables, isOfCommit)
		if len(guilty) == 0 { // a function or a trigger has changed the table
			guilty = only(committed, isOfCommit)
		}
		changes = append(changes, guilty...)
	}
	if len(changes) == 0 && !slices.ContainsFunc(row.Sources, func(x statement.Source) bool { return len(x.Keys) > 0 }) {
		changes = ofTables
	}
	slices.SortStableFunc(changes, func(a, b *executed) int { return cmp.Compare(a.visible, b.visible) })
	return changes[max(len(changes)-most, 0):]
}

func only(list []*executed, keep func(s *executed) bool) []*executed {
	return slices.DeleteFunc(slices.Clone(list), func(s *executed) bool { return !keep(s) })
}

// racingReads returns the reads on which the last two changes may rest, if both came before the first was visible.
// Within a transaction, that is its last read of a table. Outside, it is one of the last reads by the same node and key.
func racingReads(all, changes []*executed, sources []statement.Source) (reads []*executed) {
	if len(changes) < 2 {
		return nil
	}
	first, second := changes[len(changes)-2], changes[len(changes)-1]
	if first.transaction == second.transaction {
		return nil
	}
	for _, w := range []*executed{second, first} {
		for _, r := range slices.Backward(all) {
			if r.event >= min(w.event, first.visible) || r.client != w.client || slices.Contains(reads, r) {
				continue
			}
			isBasis := func(x statement.Source) bool {
				if w.transaction != w.event {
					return r.transaction == w.transaction && r.Reads(x.Table)
				}
				return r.Reads(x.Table) && slices.ContainsFunc(x.Keys, func(key statement.Key) bool {
					one := statement.Source{Table: x.Table, Keys: []statement.Key{key}}
					return r.IsAbout(one) && w.IsAbout(one)
				})
			}
			if slices.ContainsFunc(sources, isBasis) {
				reads = append(reads, r)
				break
			}
		}
	}
	if len(reads) < 2 {
		return nil
	}
	return reads
}

// again keeps two statements with the same text from becoming one sentence.
func again(told []*executed, i int) string {
	isSame := func(x *executed) bool { return x.Text == told[i].Text && x.client == told[i].client }
	return []string{"", " again", " once more", " yet again"}[min(len(only(told[:i], isSame)), 3)]
}

func (s *executed) gets() string {
	if s.Result == "" {
		return ""
	}
	return ", and gets " + s.Result
}
