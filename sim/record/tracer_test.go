package record_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/internal/dev/toy"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
	"github.com/orrery-sim/orrery/telemetry"
)

const ms = time.Millisecond

// tree prints spans as a tree, siblings by start time.
func tree(spans []*record.Span) string {
	known := map[uint64]bool{}
	below := map[uint64][]*record.Span{}
	for _, s := range spans {
		known[s.ID] = true
	}
	for _, s := range spans {
		parent := s.Parent
		if !known[parent] {
			parent = 0
		}
		below[parent] = append(below[parent], s)
	}
	var b strings.Builder
	var show func(id uint64, indent string)
	show = func(id uint64, indent string) {
		for _, s := range below[id] {
			fmt.Fprintf(&b, "%s%s %q on %s", indent, s.Kind, s.Name, s.Node)
			if s.Peer != "" {
				fmt.Fprintf(&b, " with %s", s.Peer)
			}
			fmt.Fprintf(&b, ", %v + %v", s.Start, s.Took())
			if s.Error != "" {
				fmt.Fprintf(&b, ", error: %s", s.Error)
			}
			b.WriteByte('\n')
			for _, m := range s.Marks {
				fmt.Fprintf(&b, "%s  - %v %s\n", indent, m.At, m.Name)
			}
			show(s.ID, indent+"  ")
		}
	}
	show(0, "")
	return b.String()
}

// trace runs a world with one client, c, and prints its spans.
func trace(w *sim.World, run time.Duration) string {
	var spans []*record.Span
	t := record.NewTracer(w)
	t.Done = func(s *record.Span) { spans = append(spans, s) }
	w.Run(run)
	t.Finish()
	w.Close()
	return tree(spans)
}

// A server that computes, writes to its disk and calls another server.
func ExampleTracer() {
	w := sim.New(sim.Config{Seed: 1, Disk: sim.DiskConfig{Sync: sim.Constant(2 * ms)}})
	w.Node("a", func(p *sim.Proc) {
		p.Serve(func(p *sim.Proc, m sim.Message) (any, error) {
			p.Work(3 * ms)
			f, err := p.Open("log")
			if err != nil {
				return nil, err
			}
			f.Append(p, []byte("x"))
			f.Sync(p)
			p.Send("b", 7) // without waiting for a reply
			return sim.Call[string](p, "b", "and you?", time.Second)
		})
	})
	w.Node("b", func(p *sim.Proc) {
		p.Serve(func(p *sim.Proc, m sim.Message) (any, error) { return "b", nil })
	})
	w.Client("c", func(p *sim.Proc) {
		s := p.Span("read")
		sim.Call[string](p, "a", "hello", time.Second)
		s.End(sim.Field{Name: "outcome", Value: "ok"})
	})
	fmt.Print(trace(w, time.Second))
	// Output:
	// operation "read" on c, 0s + 13ms
	//   call "string" on c with a, 0s + 13ms
	//     serve "string" on a with c, 3ms + 9ms
	//       work "work" on a, 3ms + 3ms
	//       disk "sync log" on a, 6ms + 2ms
	//       message "int" on a with b, 8ms + 1ms
	//       call "string" on a with b, 8ms + 4ms
	//         serve "string" on b with a, 11ms + 0s
}

// Two requests need the same core.
func ExampleTracer_queue() {
	w := sim.New(sim.Config{Seed: 1})
	w.Node("a", func(p *sim.Proc) {
		p.Serve(func(p *sim.Proc, m sim.Message) (any, error) {
			p.Work(3 * ms)
			return nil, nil
		})
	})
	w.Client("c", func(p *sim.Proc) {
		for i := range 2 {
			p.Go("ask", func(p *sim.Proc) {
				s := p.Span(fmt.Sprintf("read %d", i))
				_, err := sim.Call[any](p, "a", i, 8*ms)
				outcome := "ok"
				if err != nil {
					outcome = "unknown"
				}
				s.End(sim.Field{Name: "outcome", Value: outcome})
			})
		}
	})
	fmt.Print(trace(w, time.Second))
	// Output:
	// operation "read 0" on c, 0s + 7ms
	//   call "int" on c with a, 0s + 7ms
	//     serve "int" on a with c, 3ms + 3ms
	//       work "work" on a, 3ms + 3ms
	// operation "read 1" on c, 0s + 8ms, error: unknown
	//   call "int" on c with a, 0s + 8ms, error: timeout
	//     serve "int" on a with c, 3ms + 6ms
	//       queue "wait for a core" on a, 3ms + 3ms
	//       work "work" on a, 6ms + 3ms
}

// Faults appear on the spans that they affect.
func ExampleTracer_faults() {
	w := sim.New(sim.Config{Seed: 1})
	w.Node("a", func(p *sim.Proc) {
		p.Serve(func(p *sim.Proc, m sim.Message) (any, error) {
			p.Send("b", "lost")
			p.Log("about to sleep")
			p.Sleep(50 * ms)
			return nil, errors.New("tired")
		})
	})
	w.Node("b", func(p *sim.Proc) {})
	cut := w.Cut("a", "b")
	ask := func(p *sim.Proc, name, to string) {
		s := p.Span(name)
		_, err := sim.Call[any](p, to, name, 100*ms)
		s.End(sim.Field{Name: "outcome", Value: fmt.Sprint(err)})
	}
	w.Client("c", func(p *sim.Proc) {
		ask(p, "crash", "a")
		ask(p, "error", "a")
		ask(p, "refused", "b")
		ask(p, "cut off", "a")
	})
	w.At(20*ms, "crash a", w.Lookup("a").Crash)
	w.At(30*ms, "restart a", w.Lookup("a").Restart)
	w.At(120*ms, "heal a -> b, cut c -> a", func() { cut.Mend(); w.Cut("c", "a") })
	fmt.Print(trace(w, 10*time.Second))
	// Output:
	// operation "crash" on c, 0s + 100ms, error: timeout
	//   - 20ms crash a
	//   - 30ms restart a
	//   call "string" on c with a, 0s + 100ms, error: timeout
	//     - 3ms a: about to sleep
	//     - 20ms a crashes
	//     - 30ms a restarts
	//     serve "string" on a with c, 3ms + 17ms, error: the node crashed
	//       - 3ms a: about to sleep
	//       - 20ms a crashes
	//       message "string" on a with b, 3ms + 0s, error: dropped: the link is cut
	//         - 3ms message from a to b dropped: the link is cut
	// operation "error" on c, 100ms + 54ms, error: tired
	//   - 120ms heal a -> b, cut c -> a
	//   call "string" on c with a, 100ms + 54ms, error: tired
	//     - 103ms a: about to sleep
	//     serve "string" on a with c, 103ms + 50ms, error: tired
	//       - 103ms a: about to sleep
	//       message "string" on a with b, 103ms + 0s, error: dropped: the link is cut
	//         - 103ms message from a to b dropped: the link is cut
	// operation "refused" on c, 154ms + 2ms, error: connection refused
	//   call "string" on c with b, 154ms + 2ms, error: connection refused
	//     - 155ms message from c refused by b
	// operation "cut off" on c, 156ms + 100ms, error: timeout
	//   call "string" on c with a, 156ms + 100ms, error: timeout
}

// TestTracedRunsAreTheSame checks that tracing does not change a run, and that the spans are
// consistent.
func TestTracedRunsAreTheSame(t *testing.T) {
	for _, name := range []string{"registers/leader-crash", "registers/storm", "shop/every-tier"} {
		t.Run(name, func(t *testing.T) {
			s, err := toy.Systems.Load(name)
			if err != nil {
				t.Fatal(err)
			}
			var spans []*record.Span
			var tracer *record.Tracer
			hash := func(o scenarios.Options) string {
				r, err := scenarios.NewRun(s, o)
				if err != nil {
					t.Fatal(err)
				}
				defer r.Close()
				return r.Execute(nil).Hash
			}
			plain := hash(scenarios.Options{Seed: 3})
			traced := hash(scenarios.Options{Seed: 3, Observe: func(r *scenarios.Run) {
				tracer = telemetry.Watch(r, func(s *record.Span) { spans = append(spans, s) })
			}})
			tracer.Finish()
			if plain != traced {
				t.Errorf("hash %s, and %s when it is traced", plain, traced)
			}
			fit(t, spans)
		})
	}
}

// fit reports spans that contradict each other.
func fit(t *testing.T, spans []*record.Span) {
	byID := map[uint64]*record.Span{}
	kinds := map[record.SpanKind]int{}
	last := time.Duration(0)
	for _, s := range spans {
		if s.Kind == record.SpanFault {
			last = 0 // faults come last, in their own order
		}
		if byID[s.ID] != nil {
			t.Errorf("two spans have the ID %d", s.ID)
		}
		byID[s.ID] = s
		kinds[s.Kind]++
		if s.End < last || s.End < s.Start || s.EndEvent < s.StartEvent {
			t.Errorf("span %d ends at %v, event %d; it began at %v, event %d, and the one before ended at %v", s.ID, s.End, s.EndEvent, s.Start, s.StartEvent, last)
		}
		last = s.End
	}
	for _, s := range spans {
		parent := byID[s.Parent]
		switch {
		case s.Parent == 0 && s.Trace != s.ID:
			t.Errorf("span %d has no parent, and is of trace %d", s.ID, s.Trace)
		case s.Parent != 0 && parent == nil:
			t.Errorf("span %d has the parent %d, which never ended", s.ID, s.Parent)
		case parent != nil && (parent.Start > s.Start || parent.Trace != s.Trace):
			t.Errorf("span %d began at %v in trace %d, its parent %d at %v in trace %d", s.ID, s.Start, s.Trace, parent.ID, parent.Start, parent.Trace)
		}
	}
	for _, k := range []record.SpanKind{record.SpanOperation, record.SpanCall, record.SpanServe, record.SpanDisk} {
		if kinds[k] == 0 {
			t.Errorf("there is no span of kind %s", k)
		}
	}
}

// TestHTTP traces programs that speak HTTP over connections. Server a asks b, which answers the second
// request too late.
func TestHTTP(t *testing.T) {
	w := sim.New(sim.Config{Seed: 1, Link: sim.Link{Latency: sim.Constant(ms)}})
	ask := func(p *sim.Proc, to, line string) string {
		c, err := p.Dial(to+":http", time.Second)
		if err != nil {
			t.Error(err)
			return ""
		}
		defer c.Close(p)
		c.Send(p, []byte(line+" HTTP/1.1\r\nHost: "+to+"\r\n\r\n"))
		answer, err := c.RecvTimeout(p, 20*ms)
		if err != nil {
			return "504 Gateway Timeout"
		}
		return strings.TrimSpace(strings.TrimPrefix(string(answer.([]byte)), "HTTP/1.1 "))
	}
	serve := func(answer func(p *sim.Proc) string) func(p *sim.Proc) {
		return func(p *sim.Proc) {
			for l := p.Listen("http"); ; {
				c := l.Accept(p)
				if _, err := c.Recv(p); err == nil {
					c.Send(p, []byte("HTTP/1.1 "+answer(p)+"\r\n\r\n"))
				}
			}
		}
	}
	w.Node("a", serve(func(p *sim.Proc) string { return ask(p, "b", "GET /stock/7") }))
	asked := 0
	w.Node("b", serve(func(p *sim.Proc) string {
		if asked++; asked == 2 {
			p.Sleep(time.Second)
		}
		return "200 OK"
	}))
	w.Client("c", func(p *sim.Proc) {
		for range 2 {
			s := p.Span("buy")
			s.End(sim.Field{Name: "answer", Value: ask(p, "a", "POST /buy")})
		}
	})
	var got []string
	for line := range strings.Lines(trace(w, 5*time.Second)) {
		if strings.Contains(line, "/") || strings.Contains(line, "buy") {
			got = append(got, line)
		}
	}
	const want = `operation "buy" on c, 0s + 8ms
  call "POST /buy" on c with a, 2ms + 6ms
    serve "POST /buy" on a with c, 3ms + 4ms
      call "GET /stock/7" on a with b, 5ms + 2ms
        serve "GET /stock/7" on b with a, 6ms + 0s
operation "buy" on c, 8ms + 22ms
  call "POST /buy" on c with a, 10ms + 20ms, error: the connection was closed
    serve "POST /buy" on a with c, 11ms + 22ms, error: 504 Gateway Timeout
      call "GET /stock/7" on a with b, 13ms + 20ms, error: the connection was closed
        serve "GET /stock/7" on b with a, 14ms + 1s
`
	if text := strings.Join(got, ""); text != want {
		t.Errorf("got\n%s\nexpected\n%s", text, want)
	}
}
