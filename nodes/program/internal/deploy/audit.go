package deploy

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/internal/base/statement"
	"github.com/orrery-sim/orrery/nodes/program/internal/installed"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

// FinalClient is the node that keeps a run going until the field finally is judged.
const FinalClient = "finally"

// audit is what a run knows of one promise.
type audit struct {
	*Promise
	asked    bool          // the query has succeeded once
	versions string        // of the rows in its tables, when it was last asked
	broken   string        // why it did not hold then, or ""
	row      statement.Row // the first of its last result
	event    uint64        // of that answer
	failure  error         // of its last try, or the first that came after a success
	final    bool          // it was asked after the clients had ended
	held     bool          // some answer was as it should be
	gaveWay  string        // the snapshot for which it could not be asked because of a lock, or ""
	unseen   string        // why it has missed a commit since the servers were ready, or ""

	hasRows      map[string]bool // for each table that it has read, whether that has ever had a row
	isRestarting func() bool     // what a program writes at each start is no chance
}

// audit begins to ask a promise after each transaction, through a session on the node of its server.
func (r *Running) audit(run *scenarios.Run, p *Promise) {
	if !slices.ContainsFunc(r.audits, func(a *audit) bool { return a.Server == p.Server }) {
		r.instances[p.Server].Beside(func(proc *sim.Proc) { r.follow(proc, p.Server) })
	}
	if p.Finally && !slices.ContainsFunc(r.audits, func(a *audit) bool { return a.Finally }) {
		s, w := run.Scenario, run.World
		patience := min(30*time.Second, 50*s.Workload.Timeout) // a run gives its clients 100 timeouts
		w.At(s.Run+s.Settle-1, "the clients end", func() {
			w.Client(FinalClient, func(proc *sim.Proc) { r.conclude(proc, patience) })
		})
	}
	r.hasClients = run.Scenario.Workload.Clients > 0
	r.audits = append(r.audits, &audit{Promise: p, isRestarting: r.isRestarting, hasRows: map[string]bool{}})
}

// openReader returns a session that cannot write, and gives way at once. Waiting for a lock, it could deadlock a migration.
func openReader(p *sim.Proc, in *installed.Instance) (*installed.Session, error) {
	session, err := in.Open(p)
	if err != nil {
		return nil, err
	}
	if _, err = session.Query("SET default_transaction_read_only = on; SET lock_timeout = 1; SET idle_session_timeout = 0"); err != nil {
		session.Close()
		return nil, err
	}
	return session, nil
}

// follow runs as long as the server does.
func (r *Running) follow(p *sim.Proc, server string) {
	for ; ; p.Sleep(10 * time.Millisecond) { // the server starts, recovers or shuts down
		session, err := openReader(p, r.instances[server])
		if err != nil {
			continue
		}
		r.followSession(p, session, server)
		session.Close()
	}
}

// followSession asks the promises after each commit, until the session fails.
func (r *Running) followSession(p *sim.Proc, session *installed.Session, server string) {
	var asked, last string // snapshots: for which all promises were asked, and the latest
	for skipsSyncs := ""; ; skipsSyncs = session.AwaitChange() {
		tables, err := session.Query("SELECT pg_current_snapshot()")
		if err != nil {
			return
		}
		now, unseen := tables[0].Rows[0][0], ""
		if skipsSyncs != "" && last != "" && ended(now)-ended(last) > 1 {
			unseen = "with " + skipsSyncs + ", a procedure or one message commits several times at once"
		}
		if now != asked && r.askAll(p, session, server, now, unseen) {
			asked = now
		}
		last = now
	}
}

// ended returns the number of transactions that have ended in a snapshot, such as 10:20:10,14. Its second number is the first
// transaction that is not known to have ended, and the list has the earlier ones that still run.
func ended(snapshot string) int {
	numbers := strings.FieldsFunc(snapshot, func(c rune) bool { return c == ':' || c == ',' })
	next, err := strconv.Atoi(numbers[1])
	if err != nil {
		panic(fmt.Sprintf("deploy: the snapshot %q: %v", snapshot, err))
	}
	return next - len(numbers[2:])
}

// askAll reports whether no query had to give way. Unseen says why commits before the snapshot were not seen, or is "".
func (r *Running) askAll(p *sim.Proc, session *installed.Session, server, snapshot, unseen string) (complete bool) {
	complete = true
	during := session.Unfinished() // a query can wait, and then clients have further turns
	for _, a := range r.audits {
		if a.Server != server {
			continue
		}
		// While the servers start, they may still be filling the tables. Without clients, nothing says when they are ready.
		isDue := !a.Finally && (r.IsReady() || !r.hasClients && a.held)
		if isDue && a.broken != "" { // it has been so since before the servers were ready
			a.fail(p, session)
			return false
		}
		if isDue && a.gaveWay != "" && ended(a.gaveWay) != ended(snapshot) {
			a.unseen = cmp.Or(a.unseen, "a client held a lock on one of its tables from one commit to the next")
		}
		if isDue {
			a.unseen = cmp.Or(a.unseen, unseen)
		}
		a.gaveWay = ""
		if !a.ask(p, session) {
			complete = false
			a.gaveWay = snapshot
		}
		if isDue && a.broken != "" {
			a.row.During = during
			a.fail(p, session)
		}
	}
	return complete
}

func (a *audit) fail(p *sim.Proc, session *installed.Session) {
	a.findSources(session)
	format, args := a.reason()
	p.Fail(a.Check, format, args...)
}

// tablesRead lists the tables that the current transaction has read, also through views and functions.
const tablesRead = `SELECT DISTINCT c.oid::regclass::text, c.relispartition FROM pg_locks l JOIN pg_class c ON c.oid = l.relation
	WHERE l.pid = pg_backend_pid() AND c.relkind IN ('r', 'm') AND c.relnamespace <> 'pg_catalog'::regnamespace ORDER BY 1`

// ask runs the query, and counts a chance if its tables have changed. It reports false if it should be asked again.
func (a *audit) ask(p *sim.Proc, session *installed.Session) bool {
	const lockNotAvailable = "55P03"
	rows, versions, err := a.query(session)
	if e := new(installed.SQLError); errors.Is(err, installed.ErrDown) || errors.As(err, &e) && e.Code == lockNotAvailable {
		return false
	}
	if !a.asked || a.failure == nil { // before its first success, a program may still be creating the tables
		a.failure = err
	}
	if err != nil {
		return true
	}
	if a.asked && versions != a.versions && !a.isRestarting() {
		p.Chance(a.Check)
	}
	a.asked, a.versions, a.broken, a.event = true, versions, a.judge(rows), p.World().Events()
	a.noteRow(firstRow(rows))
	a.held = a.held || a.broken == ""
	return true
}

// query returns the rows of the promise, and a text that changes with each row of the tables that it reads.
func (a *audit) query(session *installed.Session) (rows installed.Table, versions string, err error) {
	tables, err := session.Query(a.SQL + "\n;" + tablesRead)
	if err != nil {
		return rows, "", err
	}
	if len(tables) != 2 {
		return rows, "", errors.New("expected one statement that returns rows")
	}
	var sql strings.Builder
	for _, name := range tables[1].Rows {
		fmt.Fprintf(&sql, "SELECT count(*), sum(xmin::text::bigint) FROM ONLY %s;", name[0])
	}
	sums, err := session.Query(sql.String())
	for i, sum := range sums {
		if name, isPartition := tables[1].Rows[i][0], tables[1].Rows[i][1] == "t"; !isPartition && len(sum.Rows) > 0 {
			a.hasRows[name] = a.hasRows[name] || sum.Rows[0][0] != "0"
		}
	}
	return tables[0], fmt.Sprint(sums), err
}

// judge returns why some rows break the promise, or "".
func (a *audit) judge(t installed.Table) string {
	if len(t.Rows) == a.Rows {
		return ""
	}
	return fmt.Sprintf("the query returns %s, expected %d", record.Count(len(t.Rows), "row"), a.Rows)
}

func firstRow(t installed.Table) statement.Row {
	if len(t.Rows) == 0 {
		return statement.Row{}
	}
	return statement.Row{Columns: t.Columns, Values: t.Rows[0]}
}

// reason says why the promise is broken. The row is an argument, because the story follows its values.
func (a *audit) reason() (format string, args []any) {
	if len(a.row.Values) == 0 {
		return "%s%v", []any{a.broken, a.row} // an empty row prints nothing
	}
	return "%s: %v", []any{a.broken, a.row}
}

// conclude asks the promises of the field finally after all other clients have ended, until they hold or its patience ends.
func (r *Running) conclude(p *sim.Proc, patience time.Duration) {
	const every = 100 * time.Millisecond
	for p.World().ClientsLeft() > 1 {
		p.Sleep(every)
	}
	isOpen := func(a *audit) bool { return a.Finally && (!a.final || a.broken != "") }
	for end := p.Elapsed() + patience; p.Elapsed() < end && slices.ContainsFunc(r.audits, isOpen); p.Sleep(every) {
		for _, a := range r.audits {
			if in := r.instances[a.Server]; isOpen(a) && in.Node.Up() {
				in.Node.Go(FinalClient, func(p *sim.Proc) { a.askFinally(p, in) })
			}
		}
	}
}

func (a *audit) askFinally(p *sim.Proc, in *installed.Instance) {
	if session, err := openReader(p, in); err == nil {
		a.final = a.ask(p, session) || a.final
		a.findSources(session)
		session.Close()
	}
}

const notSeen = "some commits were not seen"

func (r *Running) verdict(p *Promise) scenarios.Result {
	a := r.audits[slices.IndexFunc(r.audits, func(a *audit) bool { return a.Promise == p })]
	switch {
	case a.failure != nil:
		return scenarios.Result{Verdict: checker.Unknown, Reason: "the query fails: " + a.failure.Error()}
	case !a.asked || p.Finally && !a.final:
		return scenarios.Result{Verdict: checker.Unknown, Reason: p.Server + " was down or locked when the query was due"}
	case a.broken != "":
		format, args := a.reason()
		res := scenarios.Violated(format, args...)
		res.Event, res.Nodes = a.event, []string{p.Server}
		return res
	case a.unseen != "":
		return scenarios.Result{Verdict: checker.NotTested, Reason: notSeen + ": " + a.unseen, Chances: new(0), Evidence: notSeen}
	}
	return scenarios.Result{Verdict: checker.OK}
}
