//go:build linux

package installed

import (
	"flag"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/internal/base/statement"
	"github.com/orrery-sim/orrery/internal/dev/effort"
	"github.com/orrery-sim/orrery/sim"
)

var (
	postgres = Spec{Kind: Postgres, User: "shop", Database: "shop", Scripts: []Script{{"schema.sql", `
CREATE EXTENSION dblink; CREATE EXTENSION "uuid-ossp"; CREATE EXTENSION pgcrypto;
CREATE TABLE stock (key text PRIMARY KEY, n bigint, id uuid DEFAULT gen_random_uuid(), made timestamptz DEFAULT now());
CREATE TABLE lists (key text PRIMARY KEY, list text);
COPY stock (key, n) FROM stdin;
x	1
y	1
\.
`}}}
	redis = Spec{Kind: Redis}
)

var seeds = flag.Int("seeds", 12, "how many seeds tests try with ORRERY_TESTS=all")

// needs skips a test on a machine that cannot run a kind of server.
func needs(t testing.TB, spec Spec) {
	t.Helper()
	if _, err := find(spec); err != nil {
		effort.Missing(t, err.Error())
	}
	if _, err := thisHost(); err != nil {
		effort.Missing(t, err.Error())
	}
}

func server(t testing.TB, spec Spec) *Server {
	t.Helper()
	needs(t, spec)
	s, err := Prepare(spec)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func world(t testing.TB, seed uint64, spec Spec) (*sim.World, *Instance) {
	t.Helper()
	s := server(t, spec)
	w := sim.New(sim.Config{Seed: seed, Link: sim.Link{Latency: sim.LogNormal(200*time.Microsecond, 0.5)}})
	t.Cleanup(w.Close)
	return w, s.Place(w, "db")
}

// finish runs a world until its clients have ended.
func finish(t testing.TB, w *sim.World) {
	t.Helper()
	if out := w.RunUntil(func() bool { return w.ClientsLeft() == 0 }, time.Hour); !out.OK() {
		t.Fatal(out, out.Stack)
	}
}

// client speaks with the node db over the simulated network. It connects when it has to.
type client struct {
	p       *sim.Proc
	server  *Server
	conn    *sim.Conn
	decoder statement.Decoder
}

// do returns the result of SQL or a Redis command as stories show it, or the error of the connection.
func (c *client) do(text string) string {
	request := []byte(text + "\r\n")
	if c.server.Spec.Kind == Postgres {
		request = message('Q', text+"\x00")
	}
	if c.conn == nil {
		conn, err := c.p.Dial("db:"+c.server.Port, time.Minute)
		if err != nil {
			return err.Error()
		}
		c.conn, c.decoder = conn, c.server.decoder()
		if c.server.Spec.Kind == Postgres {
			if failure := c.exchange(startup("shop", "shop"), true); failure != "" {
				return failure
			}
		}
	}
	return c.exchange(request, false)
}

func (c *client) exchange(request []byte, first bool) string {
	c.decoder.Request(request)
	for err := c.conn.Send(c.p, request); ; {
		var body any
		if err == nil {
			body, err = c.conn.RecvTimeout(c.p, 100*time.Second)
		}
		if err != nil {
			c.conn.Close(c.p)
			c.conn = nil
			return err.Error()
		}
		if done := c.decoder.Answer(body.([]byte)); len(done) > 0 {
			if done[0].Result == "" && strings.HasPrefix(done[0].Text, "FATAL") {
				return done[0].Text
			}
			return done[0].Result
		}
		if first && strings.HasSuffix(string(body.([]byte)), "Z\x00\x00\x00\x05I") {
			return ""
		}
	}
}

// step is a request at a time, and a part of its result. Ends is when the result must arrive, within 50 ms, unless it is 0.
type step struct {
	at         time.Duration
	send, want string
	ends       time.Duration
}

const second = time.Second

func play(t *testing.T, in *Instance, name string, steps ...step) {
	in.Node.World().Client(name, func(p *sim.Proc) {
		c := client{p: p, server: in.server}
		for _, s := range steps {
			p.Sleep(s.at - p.Elapsed())
			got := c.do(s.send)
			if !strings.Contains(got, s.want) || s.want == "" && strings.Contains(got, "ERR") {
				t.Errorf("%s: %.80s: got %q, want %q", name, s.send, got, s.want)
			}
			if s.ends != 0 && (p.Elapsed()-s.ends).Abs() > 50*time.Millisecond {
				t.Errorf("%s: %s has ended at %v, want %v", name, s.send, p.Elapsed(), s.ends)
			}
		}
	})
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
