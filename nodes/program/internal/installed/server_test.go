//go:build linux

package installed

import (
	"bytes"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/internal/dev/effort"
	"github.com/orrery-sim/orrery/sim"
)

func TestPostgresInVirtualTime(t *testing.T) {
	w, db := world(t, 1, postgres)
	play(t, db, "a",
		step{at: second, send: "SELECT date_trunc('second', now())", want: "2000-01-01 00:00:01"},
		step{send: "SELECT made FROM stock WHERE key = 'x'", want: "2000-01-01 00:00:00+00"},
		step{send: "SELECT pg_sleep(2)", ends: 3 * second},
		step{send: "SET statement_timeout = 500"},
		step{send: "SELECT pg_sleep(60)", want: "statement timeout", ends: 3500 * time.Millisecond},
		step{send: "SET statement_timeout = 0"},
		step{at: 5 * second, send: "BEGIN; UPDATE stock SET n = 2 WHERE key = 'x'"},
		step{at: 6 * second, send: "UPDATE stock SET n = 2 WHERE key = 'y'", want: "deadlock detected", ends: 7 * second},
		step{send: "ROLLBACK"},
		step{at: 10 * second, send: "SET idle_in_transaction_session_timeout = 3000; BEGIN; SELECT pg_advisory_xact_lock(1)"},
		step{at: 20 * second, send: "SELECT 1", want: "idle-in-transaction timeout"},
	)
	play(t, db, "b",
		step{at: 5 * second, send: "BEGIN; UPDATE stock SET n = 3 WHERE key = 'y'"},
		step{at: 6500 * time.Millisecond, send: "UPDATE stock SET n = 3 WHERE key = 'x'", want: "UPDATE 1", ends: 7 * second},
		step{send: "COMMIT"},
		step{at: 11 * second, send: "SET lock_timeout = 250; SELECT pg_advisory_lock(1)", want: "lock timeout", ends: 11250 * time.Millisecond},
		step{send: "SELECT pg_advisory_lock(1)", ends: 13 * second},
		step{send: "SELECT length('" + strings.Repeat("x", 1<<20) + "')", want: "1048576"},
		step{send: "SELECT repeat('x', 1000) FROM generate_series(1, 3000)", want: "3000 rows"},
		step{send: "SELECT substr(uuid_generate_v1()::text, 10, 9)", want: "bfde-11d3"}, // as in any UUID of that minute
		step{send: "CREATE DATABASE other"},
	)
	finish(t, w)
}

func TestRedisInVirtualTime(t *testing.T) {
	w, db := world(t, 1, redis)
	play(t, db, "a",
		step{at: second, send: "TIME", want: "946684801"},
		step{send: "SET k v PX 1500", want: "OK"},
		step{at: 2400 * time.Millisecond, send: "GET k", want: "v"},
		step{at: 2600 * time.Millisecond, send: "GET k", want: "nil"},
		step{at: 3 * second, send: "BLPOP list 1.98", want: "nil", ends: 5 * second},
		step{send: "BLPOP list 0", want: "[list x]", ends: 6 * second},
	)
	play(t, db, "b", step{at: 6 * second, send: "LPUSH list x"})
	finish(t, w)
}

func TestStatementsTakeTime(t *testing.T) {
	w, db := world(t, 1, postgres)
	w.Client("a", func(p *sim.Proc) {
		c := client{p: p, server: db.server}
		p.Sleep(time.Millisecond)
		c.do("SELECT 1")
		takes := func(sql string, want time.Duration) {
			start := p.Elapsed()
			if c.do(sql); p.Elapsed()-start != want {
				t.Errorf("%s takes %v, want %v", sql, p.Elapsed()-start, want)
			}
		}
		p.Sleep(50 * time.Millisecond)
		takes("SELECT 1", db.server.turnTime)
		takes("UPDATE stock SET n = 5", syncTime+db.server.turnTime)
		p.Sleep(50 * time.Millisecond)
		db.Node.SetSpeed(0.1)
		takes("SELECT 1", 10*db.server.turnTime)
	})
	w.SetLink("a", "db", sim.Link{Latency: sim.Constant(0)})
	w.SetLink("db", "a", sim.Link{Latency: sim.Constant(0)})
	finish(t, w)
}

func TestPostgresRecovers(t *testing.T) {
	w, db := world(t, 1, postgres)
	play(t, db, "a",
		step{at: second, send: "INSERT INTO lists VALUES ('committed')"},
		step{at: 1019 * time.Millisecond, send: "SET synchronous_commit = off; INSERT INTO lists VALUES ('asynchronous')"},
		step{send: "BEGIN; INSERT INTO lists VALUES ('open')"},
		step{at: 3 * second, send: "COMMIT", want: "reset"},
		step{send: "SELECT string_agg(key, ' ') FROM lists", want: "'committed'"},
		step{send: "CREATE UNLOGGED TABLE quick AS SELECT 7 AS n"}, // it survives only a clean shutdown
		step{at: 6 * second, send: "SELECT 1", want: "terminating connection due to administrator command"},
		step{send: "SELECT 1", want: "EOF"},
		step{send: "SELECT n FROM quick", want: "7"},
	)
	w.At(1023*time.Millisecond, "crash", db.Node.Crash)
	w.At(2*second, "boot", db.Node.Restart)
	w.At(4*second, "terminate", func() { db.Node.Terminate(time.Minute) })
	w.At(5*second, "boot", func() {
		if db.Node.Up() {
			t.Error("the server still runs one second after SIGINT")
		}
		db.Node.Restart()
	})
	finish(t, w)
}

// A client that loses power keeps its locks until the server's probes fail.
func TestKeepAliveFreesLocks(t *testing.T) {
	s := *server(t, postgres)
	s.keepAlive = keepAlive{2 * second, second, 3}
	w := sim.New(sim.Config{})
	defer w.Close()
	db := s.Place(w, "db")
	holder := w.Node("holder", func(p *sim.Proc) {
		(&client{p: p, server: &s}).do("SELECT pg_advisory_lock(1)")
		p.Sleep(time.Hour)
	})
	w.At(second, "crash", holder.Crash)
	play(t, db, "waiter", step{at: second / 2, send: "SELECT pg_advisory_lock(1)", ends: 5 * second})
	finish(t, w)
}

func TestRedisRecovers(t *testing.T) {
	everySecond := []Setting{{"appendonly", "yes"}}
	always := []Setting{{"appendonly", "yes"}, {"appendfsync", "always"}}
	terminate := func(n *sim.Node) { n.Terminate(time.Minute) }
	for name, c := range map[string]struct {
		settings []Setting
		stop     func(*sim.Node)
		want     string
	}{
		"a kill loses all":              {nil, (*sim.Node).Kill, "[nil nil]"},
		"SIGTERM saves":                 {nil, terminate, "[1 2]"},
		"the log survives a kill":       {everySecond, (*sim.Node).Kill, "[1 2]"},
		"a power loss takes one second": {everySecond, (*sim.Node).Crash, "[1 nil]"},
		"always syncs":                  {always, (*sim.Node).Crash, "[1 2]"},
	} {
		t.Run(name, func(t *testing.T) {
			w, db := world(t, 1, Spec{Kind: Redis, Settings: c.settings})
			play(t, db, "writer", step{send: "SET old 1"}, step{at: 1100 * time.Millisecond, send: "SET new 2"})
			w.At(1500*time.Millisecond, "stop", func() { c.stop(db.Node) })
			w.At(2*second, "boot", db.Node.Restart)
			play(t, db, "reader", step{at: 3 * second, send: "MGET old new", want: c.want})
			finish(t, w)
		})
	}
}

var (
	sqlSteps = [][]string{
		{"BEGIN", "BEGIN", "BEGIN ISOLATION LEVEL REPEATABLE READ", "BEGIN ISOLATION LEVEL SERIALIZABLE"},
		sqlWork, sqlWork, sqlWork,
		{"COMMIT", "COMMIT", "ROLLBACK"},
	}
	sqlWork = []string{
		"INSERT INTO stock VALUES ('?', 1) ON CONFLICT (key) DO UPDATE SET n = stock.n + 1 RETURNING *, xmin, ctid",
		"INSERT INTO stock VALUES ('?', 1) ON CONFLICT (key) DO UPDATE SET n = stock.n + 1 RETURNING pg_backend_pid()",
		"DELETE FROM stock WHERE key = '?' RETURNING *", "SELECT * FROM stock LIMIT 1 FOR UPDATE SKIP LOCKED",
		"SELECT *, clock_timestamp() FROM stock ORDER BY random() FOR SHARE", "LISTEN a; NOTIFY a, '?'",
		"SELECT uuid_generate_v4(), gen_random_bytes(4), current_setting('data_directory'), pg_control_system()",
	}
	redisSteps = [][]string{{
		"SADD s a? b? c?", "SPOP s", "SMEMBERS s", "SET k? v NX PX 300", "KEYS *", "BLPOP l 0.1", "LPUSH l ?", "XADD x * a ?",
		"RANDOMKEY", "UNLINK s", "BGSAVE", `EVAL "return math.random(1000)" 0`,
	}}
)

// busyRun returns the hash of a run with waiters, deadlocks and crashes, and all results.
func busyRun(t *testing.T, seed uint64, spec Spec, steps [][]string) (uint64, string) {
	w, db := world(t, seed, spec)
	defer w.Close()
	var all strings.Builder
	for i := range 5 {
		w.Client(fmt.Sprint("c", i), func(p *sim.Proc) {
			c, r := client{p: p, server: db.server}, p.Rand("work")
			for n := range 50 {
				all.WriteString(c.do(strings.ReplaceAll(sim.Pick(r, steps[n%len(steps)]), "?", strconv.Itoa(r.IntN(3)))) + "\n")
				p.Sleep(r.Duration(0, 30*time.Millisecond))
			}
		})
	}
	r := w.Rand("faults", "db")
	stop := r.Duration(100*time.Millisecond, second)
	w.At(stop, "stop", sim.Pick(r, []func(){db.Node.Crash, db.Node.Kill, func() { db.Node.Terminate(time.Minute) }}))
	w.At(stop+r.Duration(0, 50*time.Millisecond), "boot", db.Node.Restart)
	finish(t, w)
	return w.Hash(), all.String()
}

func TestRunsRepeat(t *testing.T) {
	for _, c := range []struct {
		spec  Spec
		steps [][]string
		shows string
	}{
		{postgres, sqlSteps, "could not serialize"},
		{Spec{Kind: Redis, Settings: []Setting{{"appendonly", "yes"}}}, redisSteps, "saving started"},
	} {
		t.Run(string(c.spec.Kind), func(t *testing.T) {
			hashes, results := map[uint64]bool{}, ""
			for seed := range uint64(effort.Of(1, *seeds)) {
				first, text := busyRun(t, seed, c.spec, c.steps)
				if second, _ := busyRun(t, seed, c.spec, c.steps); second != first || hashes[first] {
					t.Errorf("seed %d has the hashes %016x and %016x, want two equal ones that no other seed has", seed, first, second)
				}
				hashes[first], results = true, results+text
			}
			if !strings.Contains(results, c.shows) && effort.All() {
				t.Errorf("no result contains %q", c.shows)
			}
			t.Logf("%d requests, %d deadlocks", strings.Count(results, "\n"), strings.Count(results, "deadlock detected"))
		})
	}
}

// The cache must not matter, or two machines would disagree.
func TestPreparingRepeats(t *testing.T) {
	s := server(t, postgres)
	if !effort.All() {
		t.Skip("it runs initdb")
	}
	again, err := s.buildPostgres()
	if err != nil {
		t.Fatal(err)
	}
	if len(again) != len(s.image) {
		t.Fatalf("%d files, and %d in the cache", len(again), len(s.image))
	}
	for i, f := range again {
		padded := strings.HasPrefix(f.name, "pg_wal/") // records contain the unused bytes of C structs
		cached := s.image[i]
		if f.name != cached.name || len(f.content) != len(cached.content) || !padded && !bytes.Equal(f.content, cached.content) {
			t.Errorf("%s differs", f.name)
		}
	}
}

type cluster struct{ world *sim.World }

func (c cluster) World() *sim.World  { return c.world }
func (cluster) Servers() []string    { return []string{"db", "app"} }
func (cluster) Roles() []string      { return nil }
func (cluster) Role(string) []string { return nil }

func TestDiskFaultsAreRefused(t *testing.T) {
	w, _ := world(t, 1, redis)
	w.Node("app", func(*sim.Proc) {})
	for line, refused := range map[string]bool{
		"at 1s for 1s: disk full db": true, "at 1s for 1s: wipe db": true, "at 1s for 1s: disk sync-lies all": true,
		"at 1s for 1s: disk full app": false, "at 1s for 1s: crash db": false, "at 1s for 1s: disk slow 2x random 1": false,
	} {
		f, err := faults.Parse(line)
		if err != nil {
			t.Fatal(err)
		}
		if err := f.Check(cluster{w}); (err != nil) != refused || refused && !strings.Contains(err.Error(), "not on the simulated disk") {
			t.Errorf("%s: %v", line, err)
		}
	}
}

func BenchmarkStart(b *testing.B) {
	for _, spec := range []Spec{postgres, redis} {
		b.Run(string(spec.Kind), func(b *testing.B) {
			server(b, spec)
			for b.Loop() {
				w, _ := world(b, 1, spec)
				w.Run(time.Millisecond)
				w.Close()
			}
		})
	}
}
