package sim

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	files "github.com/orrery-sim/orrery/internal/dev/golden"
)

// physics holds figures measured on Linux 6 with real TCP (1 ms one-way delay) and a real ext4.
// The bands were fixed before the kernel was changed to fit them: a factor of about 2 around
// the measurement, because hosts differ more than that.
var physics = []struct {
	name      string
	linux     string
	low, high float64 // the band
	unit      string
	measure   func(t *testing.T) float64
}{
	{"stream, 1,000 messages/s, loss 1 %: mean delay", "2.2 ms", 1.1, 5, "ms", func(t *testing.T) float64 { return meanDelay(t, ms, 0.01) }},
	{"stream, 1,000 messages/s, loss 10 %: mean delay", "54 to 76 ms", 20, 160, "ms", func(t *testing.T) float64 { return meanDelay(t, ms, 0.1) }},
	{"stream, 100 messages/s, loss 1 %: mean delay", "5.1 ms", 1.5, 11, "ms", func(t *testing.T) float64 { return meanDelay(t, 10*ms, 0.01) }},
	{"stream, partition of 1 s: first arrival after the heal", "0.58 s", 0.25, 1.2, "s", func(t *testing.T) float64 { return arrivalAfterPartition(t, time.Second) }},
	{"stream, partition of 5 s: first arrival after the heal", "1.6 s", 0.8, 3.2, "s", func(t *testing.T) float64 { return arrivalAfterPartition(t, 5*time.Second) }},
	{"stream, partition of 7 s: first arrival after the heal", "6.3 s", 3.1, 9, "s", func(t *testing.T) float64 { return arrivalAfterPartition(t, 7*time.Second) }},
	{"stream, partition of 13 s: first arrival after the heal", "0.3 s", 0, 1, "s", func(t *testing.T) float64 { return arrivalAfterPartition(t, 13*time.Second) }},
	{"stream whose reader does not read: bytes until the writer blocks", "498,112", 250_000, 1_000_000, "", bytesUntilBlocked},
	{"first call to a node", "5.5 ms", 2, 10, "ms", func(t *testing.T) float64 { return callTakes(t, 0, 0) }},
	{"second call", "2.4 ms", 1, 5, "ms", func(t *testing.T) float64 { return callTakes(t, 1, 0) }},
	{"first call, partition of 2 s", "2.05 s", 2, 3, "s", func(t *testing.T) float64 { return callTakes(t, 0, 2*time.Second) / 1000 }},
	{"first call, partition of 5 s", "5.12 s", 5, 7, "s", func(t *testing.T) float64 { return callTakes(t, 0, 5*time.Second) / 1000 }},
	{"100 calls/s with a 1 s timeout, partition of 10 s: calls executed after the heal", "87 of 1,000", 20, 200, "", func(t *testing.T) float64 { return lateCalls(t, 1) }},
	{"the same with 100 idle connections at its start", "186 of 1,000", 90, 400, "", func(t *testing.T) float64 { return lateCalls(t, 100) }},
	{"call that timed out, server restarts later: executions", "0", 0, 0, "", callsAfterRestart},
	{"3 idle connections, server restarts after a kill: calls that fail", "0", 0, 0, "", func(t *testing.T) float64 { return resetCalls(t, (*Node).Kill) }},
	{"3 idle connections, server restarts after a power loss: calls that fail", "3", 3, 3, "", func(t *testing.T) float64 { return resetCalls(t, (*Node).Crash) }},
	{"1 writer, append + sync: syncs per second", "389 to 463", 200, 900, "", func(t *testing.T) float64 { return syncsPerSecond(t, 1) }},
	{"16 writers, append + sync: syncs per second", "3,200 to 5,300", 2000, 7000, "", func(t *testing.T) float64 { return syncsPerSecond(t, 16) }},
	{"sync in flight at the end of a slow-disk fault: time left", "normal speed", 0, 10, "ms", syncAfterSlowDisk},
	{"1 ms of work beside a 1 s job on one core", "about 3 ms", 1.5, 6, "ms", shortWork},
	{"stress of 80 % on one core: share left for work items of 1 ms", "about 50 %", 35, 65, "%", func(t *testing.T) float64 { return shareUnderStress(t, ms) }},
	{"stress of 80 % on one core: share left for work items of 100 ms", "about 50 %", 35, 65, "%", func(t *testing.T) float64 { return shareUnderStress(t, 100*ms) }},
	{"one node sends to two peers at full speed: share of each", "50 %", 45, 55, "%", shareOfNetworkCard},
}

// TestPhysics compares the kernel with Linux. With -v it prints the table, and with -update it writes it
// into the chapter.
func TestPhysics(t *testing.T) {
	const chapter, begin, end = "../docs/project/accuracy.md", "|---|---|---|---|\n", "\n\n"
	table := ""
	for _, row := range physics {
		got := row.measure(t)
		if got < row.low || got > row.high {
			t.Errorf("%s: %.3g %s, expected %v to %v", row.name, got, row.unit, row.low, row.high)
		}
		digits := "%.3g %s"
		if got >= 1000 {
			digits = "%.0f %s"
		}
		table += fmt.Sprintf("| %s | %s | %v to %v | %s |\n", row.name, row.linux, row.low, row.high,
			strings.TrimSpace(fmt.Sprintf(digits, got, row.unit)))
	}
	if testing.Verbose() {
		fmt.Print("| situation | Linux | band | simulated |\n", begin, table)
	}
	text, err := os.ReadFile(chapter)
	if err != nil {
		t.Fatal(err)
	}
	before, rest, _ := strings.Cut(string(text), begin)
	_, after, _ := strings.Cut(rest, end)
	files.Check(t, before+begin+table+"\n"+after, chapter)
}

// meanDelay returns the mean time in ms from sending to arrival of 10,000 messages on a stream.
func meanDelay(t *testing.T, interval time.Duration, loss float64) float64 {
	sum, n := 0.0, 0
	w := talk(Config{Seed: 1, Link: Link{Loss: loss}}, func(p *Proc, c *Conn) {
		for range 10_000 {
			c.Send(p, p.w.Now())
			p.Sleep(interval)
		}
	}, func(p *Proc, c *Conn) {
		for {
			body, err := c.Recv(p)
			if err != nil {
				return
			}
			sum += float64(p.w.Now()-body.(time.Duration)) / float64(ms)
			n++
		}
	})
	defer w.Close()
	mustRun(t, w, 10*time.Minute)
	return sum / float64(max(n, 1))
}

// arrivalAfterPartition returns the seconds from the end of a partition to the next arrival on
// a stream with 100 messages/s, or -1 if there is none.
func arrivalAfterPartition(t *testing.T, length time.Duration) float64 {
	healed, first := time.Duration(0), time.Duration(0)
	w := talk(Config{Seed: 1}, func(p *Proc, c *Conn) {
		for c.Send(p, 0) == nil {
			p.Sleep(10 * ms)
		}
	}, func(p *Proc, c *Conn) {
		for {
			if _, err := c.Recv(p); err != nil {
				return
			}
			if healed > 0 && first == 0 {
				first = p.w.Now()
			}
		}
	})
	defer w.Close()
	w.At(time.Second, "partition", func() {
		part := w.Partition([]string{"a"}, []string{"b"})
		w.At(w.Now()+length, "heal", func() {
			part.Heal()
			healed = w.Now()
		})
	})
	mustRun(t, w, length+time.Minute)
	if first == 0 {
		return -1
	}
	return (first - healed).Seconds()
}

// callTakes returns the duration in ms of a call after other calls. A partition begins with it.
func callTakes(t *testing.T, earlier int, partition time.Duration) float64 {
	took := time.Duration(0)
	w := newWorld(t, Config{Seed: 1})
	w.Node("server", echo)
	w.Node("client", func(p *Proc) {
		for range earlier {
			Call[any](p, "server", nil, time.Minute)
		}
		if partition > 0 {
			w.At(w.Now()+partition, "heal", w.Isolate("server").Heal)
		}
		took = -p.Elapsed()
		if _, err := Call[any](p, "server", nil, time.Minute); err != nil {
			t.Error(err)
		}
		took += p.Elapsed()
	})
	mustRun(t, w, time.Minute)
	return float64(took) / float64(ms)
}

// resetCalls returns how many calls fail after the server has restarted. The client had three idle
// connections before.
func resetCalls(t *testing.T, fail func(n *Node)) float64 {
	failed := 0.0
	w := newWorld(t, Config{Seed: 1})
	server := w.Node("server", echo)
	w.Node("client", func(p *Proc) {
		for range 3 {
			p.Go("call", func(p *Proc) { Call[any](p, "server", nil, time.Second) })
		}
		p.Sleep(time.Second)
		fail(server)
		server.Restart()
		p.Sleep(time.Second)
		for range 10 {
			if _, err := Call[any](p, "server", nil, time.Second); err != nil {
				failed++
			}
		}
	})
	mustRun(t, w, time.Minute)
	return failed
}

// bytesUntilBlocked returns how many bytes a program can write to a peer that does not read.
func bytesUntilBlocked(t *testing.T) float64 {
	written := 0.0
	w := talk(Config{Seed: 1}, func(p *Proc, c *Conn) {
		for c.Send(p, make([]byte, 1000)) == nil {
			written += 1000
		}
	}, func(p *Proc, _ *Conn) { p.Sleep(time.Hour) })
	defer w.Close()
	mustRun(t, w, time.Minute)
	return written
}

// lateCalls returns how many of 1,000 calls into a partition the server executes after it.
func lateCalls(t *testing.T, connections int) float64 {
	late := 0.0
	w := newWorld(t, Config{Seed: 1})
	var sent [1000]bool
	w.Node("server", func(p *Proc) {
		p.Serve(func(p *Proc, m Message) (any, error) {
			if i := m.Body.(int); i >= 0 && sent[i] {
				late++
			}
			return nil, nil
		})
	})
	w.Node("client", func(p *Proc) {
		call := func(i int) {
			p.Go("call", func(p *Proc) { Call[any](p, "server", i, time.Second) })
			p.Sleep(10 * ms)
		}
		for range connections {
			p.Go("call", func(p *Proc) { Call[any](p, "server", -1, time.Second) })
		}
		p.Sleep(time.Second)
		part := w.Isolate("server")
		for i := range sent {
			sent[i] = true
			call(i)
		}
		part.Heal()
	})
	mustRun(t, w, time.Minute)
	return late
}

// callsAfterRestart returns how often a server executes a call that was made while it was down
// and timed out before it came back.
func callsAfterRestart(t *testing.T) float64 {
	executed := 0.0
	w := newWorld(t, Config{Seed: 1})
	server := w.Node("server", func(p *Proc) {
		p.Serve(func(*Proc, Message) (any, error) { executed++; return nil, nil })
	})
	w.Node("client", func(p *Proc) {
		server.Crash()
		Call[any](p, "server", 1, time.Second)
		p.Sleep(time.Second)
		server.Restart()
	})
	mustRun(t, w, time.Minute)
	return executed
}

// syncsPerSecond runs writers that append and sync, each to its own file. A sync takes 2.3 ms,
// as on the disk of the measurement.
func syncsPerSecond(t *testing.T, writers int) float64 {
	syncs := 0.0
	w := newWorld(t, Config{Seed: 1, Disk: DiskConfig{Sync: Constant(2300 * us)}})
	w.Node("n", func(p *Proc) {
		for i := range writers {
			p.Go("writer", func(p *Proc) {
				f, _ := p.Open(fmt.Sprint(i))
				for {
					f.Append(p, make([]byte, 100))
					f.Sync(p)
					syncs++
				}
			})
		}
	})
	mustRun(t, w, 10*time.Second)
	return syncs / 10
}

// syncAfterSlowDisk returns how long a sync of 10 ms still takes after the end of a fault that
// made it last 10 s.
func syncAfterSlowDisk(t *testing.T) float64 {
	took := time.Duration(0)
	w := newWorld(t, Config{Seed: 1, Disk: DiskConfig{Sync: Constant(10 * ms)}})
	n := w.Node("n", func(p *Proc) {
		f, _ := p.Open("f")
		f.Append(p, []byte("x"))
		f.Sync(p)
		took = p.Elapsed() - time.Second
	})
	slow := n.Disk().Degrade(DiskFault{Slow: 1000})
	w.At(time.Second, "restore", slow.Restore)
	mustRun(t, w, time.Minute)
	return float64(took) / float64(ms)
}

// shortWork returns how many milliseconds 1 ms of work takes beside a job of 1 s.
func shortWork(t *testing.T) float64 {
	took := time.Duration(0)
	w := newWorld(t, Config{Seed: 1})
	w.Node("n", func(p *Proc) {
		p.Go("long", func(p *Proc) { p.Work(time.Second) })
		p.Sleep(ms)
		took = -p.Elapsed()
		p.Work(ms)
		took += p.Elapsed()
	})
	mustRun(t, w, time.Minute)
	return float64(took) / float64(ms)
}

// shareUnderStress returns the percentage of a core that a program gets beside a stress worker
// with a load of 80 %.
func shareUnderStress(t *testing.T, item time.Duration) float64 {
	done := time.Duration(0)
	w := newWorld(t, Config{Seed: 1})
	w.Node("n", func(p *Proc) {
		for {
			p.Work(item)
			done += item
		}
	}).Stress(1, 0.8)
	mustRun(t, w, 10*time.Second)
	return float64(100*done) / float64(10*time.Second)
}

// shareOfNetworkCard returns the percentage of the bandwidth that each of two peers gets.
func shareOfNetworkCard(t *testing.T) float64 {
	const bandwidth = 1_000_000
	received := 0.0
	w := newWorld(t, Config{Seed: 1, Link: Link{Bandwidth: bandwidth}})
	for _, name := range []string{"x", "y"} {
		w.Node(name, func(p *Proc) { p.Handle(func(_ *Proc, m Message) { received += float64(SizeOf(m.Body)) }) })
	}
	w.Node("sender", func(p *Proc) {
		for {
			p.Send("x", make([]byte, 1000))
			p.Send("y", make([]byte, 1000))
			p.Sleep(ms)
		}
	})
	mustRun(t, w, 10*time.Second)
	return 100 * received / 2 / (10 * bandwidth)
}
