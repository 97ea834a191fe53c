//go:build linux

package installed

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/internal/dev/effort"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
)

// transactions returns the history of clients that read lists and append to them, at an isolation level of PostgreSQL.
func transactions(t *testing.T, seed uint64, level string) checker.History {
	w, db := world(t, seed, postgres)
	defer w.Close()
	var ops []checker.Operation
	unique := 0
	for i := range 4 {
		w.Client(fmt.Sprint("c", i), func(p *sim.Proc) {
			c, r := client{p: p, server: db.server}, p.Rand("work")
			for round := range 30 {
				steps := make([]workload.Step, 2+r.IntN(3))
				for i := range steps {
					if steps[i].Key = fmt.Sprint("k", round/3, "-", r.IntN(4)); r.Bool(0.35) {
						unique++
						steps[i].Writes, steps[i].Value = true, checker.Int(int64(unique))
					}
				}
				op := checker.Operation{Client: p.Name(), Op: "txn", Input: workload.Transaction(steps), Call: int64(w.Now())}
				if op.Outcome = checker.OutcomeFailed; c.transaction(t, level, steps) {
					op.Outcome, op.Output = checker.OutcomeOK, workload.Transaction(steps)
				}
				op.Return = int64(w.Now())
				ops = append(ops, op)
				p.Sleep(r.Duration(1, time.Millisecond))
			}
		})
	}
	finish(t, w)
	slices.SortStableFunc(ops, func(a, b checker.Operation) int { return int(a.Call - b.Call) })
	return checker.History{Ops: ops}
}

// transaction fills in what the steps have read, and reports whether they were committed.
func (c *client) transaction(t *testing.T, level string, steps []workload.Step) bool {
	c.do("BEGIN ISOLATION LEVEL " + level)
	for i, s := range steps {
		sql := fmt.Sprintf("SELECT list FROM lists WHERE key = '%s'", s.Key)
		if s.Writes {
			sql = fmt.Sprintf("INSERT INTO lists VALUES ('%s', '%v') ON CONFLICT (key) DO UPDATE SET list = lists.list || ' %[2]v'", s.Key, s.Value)
		}
		result := c.do(sql)
		if strings.HasPrefix(result, "ERROR") {
			c.do("ROLLBACK")
			return false
		}
		if !s.Writes {
			list, err := checker.ParseValue("[" + strings.Trim(strings.TrimPrefix(result, "no rows"), "'") + "]")
			if err != nil || strings.Contains(result, "…") {
				t.Errorf("the list is %s: %v", result, err)
			}
			steps[i].Value = list
		}
	}
	return c.do("COMMIT") == ""
}

// The chapter "Transaction Isolation" of PostgreSQL's manual says what each level gives. Read uncommitted behaves
// like read committed, and repeatable read is snapshot isolation.
func TestIsolationLevels(t *testing.T) {
	if needs(t, postgres); !effort.All() {
		t.Skip("it runs thousands of transactions")
	}
	for _, c := range []struct {
		level         string
		holds, breaks checker.Level
	}{
		{"READ UNCOMMITTED", checker.ReadCommitted, checker.SnapshotIsolation},
		{"READ COMMITTED", checker.ReadCommitted, checker.SnapshotIsolation},
		{"REPEATABLE READ", checker.SnapshotIsolation, checker.Serializable},
		{"SERIALIZABLE", checker.Serializable, checker.Serializable},
	} {
		anomalies := map[string]int{}
		for seed := range uint64(*seeds / 3) {
			h := transactions(t, seed, c.level)
			if found := (checker.Isolation{Level: c.holds}).Check(h, checker.Limits{}); found.Verdict != checker.OK || found.Chances == 0 {
				t.Errorf("%s, seed %d: %s", c.level, seed, found.Report(100))
			}
			if found := (checker.Isolation{Level: c.breaks}).Check(h, checker.Limits{}); found.Violation != nil {
				anomalies[found.Violation.Anomaly]++
			}
		}
		if t.Log(c.level, anomalies); len(anomalies) == 0 && c.holds != c.breaks {
			t.Errorf("%s always gives %v", c.level, c.breaks)
		}
	}
}
