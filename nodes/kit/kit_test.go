package kit_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/nodes/kit"
	_ "github.com/orrery-sim/orrery/nodes/systest" // for its flag, and steady property tests
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
)

func ExampleJournal() {
	w := sim.New(sim.Config{Seed: 1})
	defer w.Close()
	n := w.Node("server", func(p *sim.Proc) {
		total := 0
		j := kit.OpenJournal(p, "journal", func(amount int) { total += amount })
		fmt.Println("recovered", total)
		j.Append(5)
		j.Append(7)
		j.Sync(p)
		j.Append(100) // lost in the crash
	})
	w.Run(time.Second)
	n.Restart()
	w.Run(time.Second)
	// Output:
	// recovered 0
	// recovered 12
}

// After a restart a replica has its epoch and its log. The server applies the entries again when it
// learns that they are committed.
func ExampleReplica() {
	w := sim.New(sim.Config{Seed: 1})
	defer w.Close()
	oracle := kit.NewOracle()
	n := w.Node("n1", func(p *sim.Proc) {
		r := kit.OpenReplica(p, oracle, 100)
		fmt.Printf("epoch %d, %d entries\n", r.Epoch, r.Length)
		if r.Epoch == 0 {
			r.Accept(p, 1, "n1")
			write := workload.Op{Name: "write", Key: "x", Input: checker.Int(7)}
			r.Append(p, kit.Entry{Position: kit.Position{Epoch: 1, Index: 1}, Command: kit.Command{Client: "c", Seq: 1, Op: write}})
			r.Sync(p)
		}
		r.Apply(p, r.Length)
		fmt.Println("x =", r.Read("x"))
	})
	w.Run(time.Second)
	n.Restart()
	w.Run(time.Second)
	// Output:
	// epoch 0, 0 entries
	// x = 7
	// epoch 1, 1 entries
	// x = 7
}

// Two servers that lead in the same epoch end the run at once.
func ExampleOracle() {
	w := sim.New(sim.Config{Seed: 1})
	defer w.Close()
	oracle := kit.NewOracle()
	oracle.Enforce(kit.OneLeader.As("one-leader", "an epoch has at most one leader"))
	for i, name := range []string{"n1", "n2"} {
		w.Node(name, func(p *sim.Proc) {
			r := kit.OpenReplica(p, oracle, 100)
			p.Sleep(time.Duration(i+1) * time.Second)
			r.Accept(p, 1, name)
			r.Lead(p)
		})
	}
	out := w.Run(time.Minute)
	fmt.Println(out.Status, out.Reason)
	// Output:
	// violated one-leader: n1 and n2 both lead in epoch 1
}

// TestLateLeader elects two leaders that lack a committed entry. Only the leader of a later epoch must
// have it. The other one has won an old epoch late.
func TestLateLeader(t *testing.T) {
	for epoch, want := range map[uint64]string{
		1: "",
		3: "complete: n2 leads in epoch 3 without entry 1 of epoch 2, which is committed",
	} {
		w := sim.New(sim.Config{Seed: 1})
		defer w.Close()
		oracle := kit.NewOracle()
		oracle.Enforce(kit.LeaderCompleteness.As("complete", "leaders have all committed entries"))
		w.Node("n1", func(p *sim.Proc) {
			r := kit.OpenReplica(p, oracle, 100)
			r.Accept(p, 2, "n1")
			r.Lead(p)
			r.Append(p, kit.Entry{Position: kit.Position{Epoch: 2, Index: 1}})
			r.Apply(p, 1)
		})
		w.Node("n2", func(p *sim.Proc) {
			r := kit.OpenReplica(p, oracle, 100)
			p.Sleep(time.Second)
			r.Accept(p, epoch, "n2")
			r.Lead(p)
		})
		if out := w.Run(time.Minute); out.Reason != want {
			t.Errorf("epoch %d: %q, expected %q", epoch, out.Reason, want)
		}
	}
}

func ExampleKnobs() {
	type settings struct {
		Reads string        `default:"primary" choices:"primary any" help:"which server answers a read"`
		MaxRT time.Duration `default:"1s" min:"1ms" help:"how long a client waits"`
	}
	for _, k := range kit.Knobs[settings]() {
		fmt.Printf("%s=%s (%s): %s\n", k.Name, k.Default, k.Range(), k.Help)
	}
	fmt.Printf("%+v\n", kit.Settings[settings](scenarios.Values{"reads": "any"}))
	// Output:
	// reads=primary (primary, any): which server answers a read
	// max-rt=1s (at least 1ms): how long a client waits
	// {Reads:any MaxRT:1s}
}

func ExampleMutants() {
	type mutants struct {
		VotesTwice bool `breaks:"P1: votes twice in an epoch" scenario:"storm" check:"one-leader" seeds:"20" knobs:"fsync=10ms"`
	}
	fmt.Printf("%+v\n", kit.Mutants[mutants]())
	// Output:
	// [{Name:votes-twice Breaks:P1: votes twice in an epoch Scenario:storm Check:one-leader Seeds:20 Knobs:map[fsync:10ms] Storm:}]
}

func ExampleMeasures() {
	type counts struct {
		LostWrites int                 `unit:"writes" help:"acknowledged writes that are gone"`
		HitRate    kit.Share           `help:"reads that the cache answered"`
		Read       scenarios.Latencies `help:"latency of reads"`
	}
	c := counts{LostWrites: 3, HitRate: kit.Share{Part: 1, Of: 4}}
	c.Read.Add(time.Second)
	c.Read.Add(time.Millisecond)
	for _, m := range kit.Measures(c) {
		fmt.Println(m.Name, m.Text(), "-", m.Help)
	}
	// Output:
	// lost-writes 3 writes - acknowledged writes that are gone
	// hit-rate 25% - reads that the cache answered
	// read-p50 1ms - median latency of reads
	// read-p99 1s - 99th percentile of the latency of reads
}

func ExampleStore() {
	var s kit.Store
	write := kit.Command{Client: "a", Seq: 1, Op: workload.Op{Name: "add-and-get", Key: "x", Input: checker.Int(5)}}
	fmt.Println(s.Apply(write))
	fmt.Println(s.Apply(write), "for the retry")
	fmt.Println(s.Read("x"))
	// Output:
	// 5
	// 5 for the retry
	// 5
}

// If there are too many sessions, the store forgets the one that was unused for longest.
// Its writes are ignored from then on.
func ExampleStore_sessions() {
	s := kit.Store{Limit: 2}
	open := kit.Command{Op: workload.Op{Name: "open"}}
	write := func(session checker.Value, seq uint64, value int64) {
		name, _ := session.Text()
		c := kit.Command{Client: name, Seq: seq, Op: workload.Op{Name: "write", Key: "x", Input: checker.Int(value)}}
		fmt.Println("expired:", s.Expired(c))
		s.Apply(c)
	}
	a, b := s.Apply(open), s.Apply(open)
	write(a, 1, 10)
	s.Apply(open)
	write(b, 1, 20)
	fmt.Println(s.Read("x"))
	// Output:
	// expired: false
	// expired: true
	// 10
}

// A client follows a redirect, and gives up on a server that does not answer.
func ExampleClient() {
	w := sim.New(sim.Config{Seed: 1})
	defer w.Close()
	servers := []string{"n1", "n2", "n3"}
	for _, name := range servers {
		w.Node(name, func(p *sim.Proc) {
			p.Serve(func(p *sim.Proc, m sim.Message) (any, error) {
				if name == "n3" {
					return kit.Answer{Status: kit.Done, Value: checker.String("from n3")}, nil
				}
				return kit.Answer{Status: kit.Redirect, Leader: "n3"}, nil
			})
		})
	}
	w.Lookup("n1").Crash()
	w.Client("c", func(p *sim.Proc) {
		c := kit.Client{Servers: servers, Timeout: 100 * time.Millisecond, Rand: p.Rand("client")}
		a, outcome := c.Ask(p, "hello", time.Second)
		fmt.Println(a.Value, outcome, p.Elapsed())
	})
	w.Run(time.Second)
	// Output:
	// "from n3" ok 108ms
}

// A leader whose lease has expired names itself. The client must find the new one.
func TestClientLeavesFencedLeader(t *testing.T) {
	w := sim.New(sim.Config{Seed: 1})
	defer w.Close()
	answers := map[string]kit.Answer{
		"n1": {Status: kit.Redirect, Leader: "n1", Epoch: 1},
		"n2": {Status: kit.Redirect, Leader: "n3", Epoch: 2},
		"n3": {Status: kit.Done, Epoch: 2},
	}
	for name, answer := range answers { // order-free: any order of nodes will do
		w.Node(name, func(p *sim.Proc) {
			p.Serve(func(*sim.Proc, sim.Message) (any, error) { return answer, nil })
		})
	}
	w.Client("c", func(p *sim.Proc) {
		c := kit.Client{Servers: []string{"n1", "n2", "n3"}, Timeout: 100 * time.Millisecond, Rand: p.Rand("client")}
		if _, outcome := c.Ask(p, "hello", time.Second); outcome != checker.OutcomeOK || p.Elapsed() > 50*time.Millisecond {
			t.Errorf("%v after %v", outcome, p.Elapsed())
		}
	})
	w.Run(2 * time.Second)
}

// Two servers that were removed from the group know only an old leader. The client must look further.
func TestClientLeavesRemovedServers(t *testing.T) {
	w := sim.New(sim.Config{Seed: 1})
	defer w.Close()
	answers := map[string]kit.Answer{
		"n1": {Status: kit.Redirect, Leader: "n3", Epoch: 4},
		"n2": {Status: kit.Done, Epoch: 6},
		"n3": {Status: kit.Redirect, Epoch: 4},
	}
	for name, answer := range answers { // order-free: any order of nodes will do
		w.Node(name, func(p *sim.Proc) {
			p.Serve(func(*sim.Proc, sim.Message) (any, error) { return answer, nil })
		})
	}
	w.Client("c", func(p *sim.Proc) {
		c := kit.Client{Servers: []string{"n1", "n2", "n3"}, Timeout: 100 * time.Millisecond, Rand: p.Rand("client")}
		if _, outcome := c.Ask(p, "hello", time.Second); outcome != checker.OutcomeOK {
			t.Errorf("%v after %v", outcome, p.Elapsed())
		}
	})
	w.Run(2 * time.Second)
}

// When its nearest server has restarted, a client returns to it. While the server is down, the client seldom tries it.
func TestClientReturnsHome(t *testing.T) {
	w := sim.New(sim.Config{Seed: 1})
	defer w.Close()
	served := map[string]int{}
	for _, name := range []string{"n1", "n2"} {
		w.Node(name, func(p *sim.Proc) {
			p.Serve(func(*sim.Proc, sim.Message) (any, error) {
				served[name]++
				return kit.Answer{Status: kit.Done}, nil
			})
		})
	}
	w.Client("c", func(p *sim.Proc) {
		const timeout = 100 * time.Millisecond
		c := kit.Client{Servers: []string{"n1", "n2"}, Home: "n1", Timeout: timeout, Rand: p.Rand("client")}
		p.Sleep(time.Millisecond) // until it listens
		w.Lookup("n1").Pause()
		timeouts := 0
		for p.Elapsed() < 20*time.Second {
			if p.Elapsed() > 10*time.Second {
				w.Lookup("n1").Resume()
			}
			began := p.Elapsed()
			if _, outcome := c.Ask(p, "hello", time.Second); outcome != checker.OutcomeOK {
				t.Errorf("%v at %v", outcome, began)
			}
			if p.Elapsed()-began >= timeout {
				timeouts++
			}
			p.Sleep(10 * time.Millisecond)
		}
		if timeouts < 5 || timeouts > 12 {
			t.Errorf("the client asked its nearest server %d times in vain in 10 s, expected about 10", timeouts)
		}
	})
	w.Run(30 * time.Second)
	if served["n1"] < 600 || served["n2"] < 600 {
		t.Errorf("requests by server: %v, expected both to serve for about 10 s", served)
	}
}

// Pauses double up to the maximum. Full jitter spreads them over twice the mean.
func TestBackoff(t *testing.T) {
	w := sim.New(sim.Config{})
	defer w.Close()
	w.Client("c", func(p *sim.Proc) {
		rand := p.Rand("retry")
		for _, full := range []bool{false, true} {
			var sums, shortest [4]time.Duration
			const requests = 2000
			for i := range requests {
				r := kit.Retry{Backoff: 10 * time.Millisecond, Max: 40 * time.Millisecond, FullJitter: full}
				r.Begin()
				for try := range sums {
					began := p.Elapsed()
					r.Wait(p, rand, time.Hour)
					pause := p.Elapsed() - began
					sums[try] += pause
					if i == 0 || pause < shortest[try] {
						shortest[try] = pause
					}
				}
			}
			for try, mean := range []time.Duration{10, 20, 40, 40} {
				mean *= time.Millisecond
				if got := sums[try] / requests; got < mean*95/100 || got > mean*105/100 {
					t.Errorf("full jitter %v: mean pause %d is %v, expected %v", full, try+1, got, mean)
				}
				if (shortest[try] < mean/2) != full {
					t.Errorf("full jitter %v: the shortest pause of %v on average is %v", full, mean, shortest[try])
				}
			}
		}
	})
	w.Run(time.Hour)
}

type record struct {
	Text   string
	Number int64
	Sub    *record
	List   []string
	Bytes  []byte
	Table  map[string]checker.Value
}

func drawRecord(t *rapid.T, depth int) record {
	r := record{Text: rapid.String().Draw(t, "text"), Number: rapid.Int64().Draw(t, "number")}
	if rapid.Bool().Draw(t, "more") && depth < 3 {
		sub := drawRecord(t, depth+1)
		r.Sub, r.List = &sub, rapid.SliceOfN(rapid.String(), 1, 3).Draw(t, "list")
		r.Bytes = rapid.SliceOf(rapid.Byte()).Draw(t, "bytes")
		r.Table = map[string]checker.Value{r.Text: checker.List(checker.Int(r.Number), checker.Nil), "b": checker.Int(7), "a": checker.Bool(true)}
	}
	return r
}

func show(r record) string {
	sub := ""
	if r.Sub != nil {
		sub = show(*r.Sub)
	}
	return fmt.Sprintf("%q %d %q %x %v [%s]", r.Text, r.Number, r.List, r.Bytes, r.Table, sub)
}

// TestUnsortedMap encodes a map whose keys the codec does not sort. Its bytes would be different in each run.
func TestUnsortedMap(t *testing.T) {
	defer func() {
		if want := "kit: a journal cannot hold a map[int]bool"; recover() != want {
			t.Errorf("expected the panic %q", want)
		}
	}()
	kit.Encode(map[int]bool{1: true, 2: true})
}

// Whatever is appended, synced and compacted, with crashes and disk errors in between: a
// journal has every record that was synced, in order, and at most some that were appended
// after them.
func TestJournal(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		w := sim.New(sim.Config{Seed: rapid.Uint64().Draw(t, "seed"), Disk: sim.DiskConfig{Torn: 0.5}})
		defer w.Close()
		steps := rapid.SliceOfN(rapid.SampledFrom([]string{"append", "append", "sync", "compact", "wait"}), 1, 40).Draw(t, "steps")
		drawn := map[int]record{}
		for i, step := range steps {
			if step == "append" {
				drawn[i] = drawRecord(t, 0)
			}
		}
		var appended, synced []string // as seen from outside
		next := 0
		n := w.Node("server", func(p *sim.Proc) {
			var records []record
			j := kit.OpenJournal(p, "journal", func(r record) { records = append(records, r) })
			var found []string
			for _, r := range records {
				found = append(found, show(r))
			}
			if len(found) < len(synced) || len(found) > len(appended) || !slices.Equal(found, appended[:len(found)]) {
				p.Fail("journal", "found %q, synced %q, appended %q", found, synced, appended)
			}
			appended, synced = found, found
			for next < len(steps) {
				next++
				switch steps[next-1] {
				case "append":
					r := drawn[next-1]
					records, appended = append(records, r), append(slices.Clip(appended), show(r))
					j.Append(r)
				case "sync":
					now := appended
					j.Sync(p)
					synced = now
				case "compact":
					now := appended
					j.Compact(p, func() []record { return records })
					synced = now
				case "wait":
					p.Sleep(time.Millisecond)
				}
			}
		})
		for range 4 {
			w.Run(time.Duration(rapid.IntRange(0, 15_000).Draw(t, "crash after, in us")) * time.Microsecond)
			n.Restart()
		}
		if out := w.Run(time.Minute); !out.OK() {
			t.Fatal(out)
		}
	})
}

// Common finds the last entry before two logs diverge.
func TestCommon(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		extend := func(l *kit.Epochs, epoch uint64) {
			for range rapid.IntRange(0, 12).Draw(t, "entries") {
				epoch += rapid.SampledFrom([]uint64{0, 0, 0, 2, 4}).Draw(t, "later")
				l.Extend(epoch)
			}
		}
		var a kit.Epochs
		extend(&a, 1)
		b := a
		b.Truncate(rapid.Uint64Range(0, a.Length).Draw(t, "shared"))
		shared := b.Last()
		extend(&b, shared.Epoch/2*2+2) // the epochs of a are odd
		if x, y := a.Common(&b), b.Common(&a); x != shared.Index || y != shared.Index {
			t.Fatalf("%v and %v agree up to %d and %d, expected %d", a, b, x, y, shared.Index)
		}
		if !a.Has(shared) || b.Length > shared.Index && a.Has(b.Last()) {
			t.Fatalf("%v and %v: Has is wrong", a, b)
		}
	})
}

// Adding a node moves about 1/n of the keys, except with modulo.
func TestPlacements(t *testing.T) {
	const keys, nodes = 20000, 10
	var names []string
	for i := range nodes + 1 {
		names = append(names, fmt.Sprint("n", i))
	}
	for name, place := range kit.Placements { // order-free: each by itself
		before, after := place(names[:nodes], 200), place(names, 200)
		moved, held := 0, map[string]int{}
		for i := range keys {
			key := fmt.Sprint("k", i)
			owners := before(key, 3)
			if len(owners) != 3 || owners[0] == owners[1] || owners[1] == owners[2] || owners[0] == owners[2] {
				t.Fatalf("%s: the owners of %s are %v", name, key, owners)
			}
			held[owners[0]]++
			if owners[0] != after(key, 1)[0] {
				moved++
			}
		}
		share := float64(moved) / keys
		if expected := 1.0 / (nodes + 1); name != "modulo" && (share < 0.8*expected || share > 1.25*expected) || name == "modulo" && share < 0.8 {
			t.Errorf("%s: %.3f of the keys moved", name, share)
		}
		for node, n := range held { // order-free: each by itself
			if n < keys/nodes*3/4 || n > keys/nodes*5/4 {
				t.Errorf("%s: %s holds %d of %d keys", name, node, n, keys)
			}
		}
	}
}

// TestDifference names the first part of a state that is wrong.
func TestDifference(t *testing.T) {
	commands := []kit.Command{
		{Client: "c1", Seq: 1, Op: workload.Op{Name: "write", Key: "k0", Input: checker.Int(7)}},
		{Client: "c2", Seq: 1, Op: workload.Op{Name: "add", Key: "k1", Input: checker.Int(8)}},
		{Client: "c1", Seq: 2, Op: workload.Op{Name: "write", Key: "k0", Input: checker.Int(7)}},
	}
	state := func(change func(s *kit.Store), commands ...kit.Command) *kit.Store {
		s := new(kit.Store)
		for _, c := range commands {
			s.Apply(c)
		}
		change(s)
		return s
	}
	same := func(*kit.Store) {}
	for _, c := range []struct {
		has  *kit.Store
		want string
	}{
		{state(same, commands...), ""},
		{state(same, commands[1]), "has k0=nil, but its log leads to k0=7"},
		{state(same, commands[0], commands[2]), "lacks 8 in k1, although its log adds it"},
		{state(same, commands[:2]...), "takes command 1 of session c1 for the last, but it is command 2"},
		{state(func(s *kit.Store) { delete(s.Sessions, "c2") }, commands...), "has forgotten that it carried out command 1 of session c2"},
	} {
		if got := c.has.Differs(state(same, commands...)); got != c.want {
			t.Errorf("got %q, expected %q", got, c.want)
		}
	}
}

// TestJournalAfterKill kills a server while it syncs, and later its machine loses power. The records that the server
// replays after the first of these, and may show to clients, must survive the second.
func TestJournalAfterKill(t *testing.T) {
	for at := 100 * time.Microsecond; at < 5*time.Millisecond; at += 100 * time.Microsecond {
		w := sim.New(sim.Config{Seed: 1})
		var lives []int // number of records that each has replayed
		n := w.Node("n", func(p *sim.Proc) {
			life := len(lives)
			lives = append(lives, 0)
			j := kit.OpenJournal(p, "log", func(int) { lives[life]++ })
			if life == 0 {
				j.Append(1)
				j.Sync(p)
			}
		})
		n.SetDisk(sim.DiskConfig{Sync: sim.Constant(3 * time.Millisecond)})
		w.At(at, "kill", n.Kill)
		w.At(10*time.Millisecond, "restart", n.Restart)
		w.At(30*time.Millisecond, "crash", n.Crash)
		w.At(40*time.Millisecond, "restart", n.Restart)
		if w.Run(time.Second); len(lives) != 3 || lives[2] < lives[1] {
			t.Errorf("killed at %v: replayed %v", at, lives)
		}
		w.Close()
	}
}

// TestJournalAfterKilledCompaction kills the process at every point of a compaction. A crash must not take back a
// record that the next process has replayed.
func TestJournalAfterKilledCompaction(t *testing.T) {
	for at := 100 * time.Microsecond; at < 8*time.Millisecond; at += 100 * time.Microsecond {
		w := sim.New(sim.Config{Seed: uint64(at)})
		var lives []int // number of records that each has replayed
		n := w.Node("n", func(p *sim.Proc) {
			life := len(lives)
			lives = append(lives, 0)
			if j := kit.OpenJournal(p, "log", func(int) { lives[life]++ }); life == 0 {
				j.Compact(p, func() []int { return []int{1} })
			}
		})
		n.SetDisk(sim.DiskConfig{Sync: sim.Constant(3 * time.Millisecond)})
		w.At(at, "kill", n.Kill)
		w.At(10*time.Millisecond, "restart", n.Restart)
		w.At(30*time.Millisecond, "crash", n.Crash)
		w.At(40*time.Millisecond, "restart", n.Restart)
		if w.Run(time.Second); len(lives) != 3 || lives[2] < lives[1] {
			t.Errorf("killed at %v: replayed %v", at, lives)
		}
		w.Close()
	}
}
