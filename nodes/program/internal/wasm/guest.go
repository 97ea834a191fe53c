package wasm

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/tetratelabs/wazero/api"
	"github.com/tetratelabs/wazero/sys"

	"github.com/orrery-sim/orrery/nodes/program/maelstrom"
	"github.com/orrery-sim/orrery/sim"
)

const (
	// workPerCount is the CPU time between two calls or rounds of a loop, measured with Go programs on
	// one core of a server.
	workPerCount = 2 * time.Nanosecond
	// mostUnpaid is the work that a program does before the simulation lets time pass for it.
	mostUnpaid = countdownStart * workPerCount
	// mostWork is the CPU time after which a program counts as hanging, if it never waits.
	mostWork = 5 * time.Second
	// startOfClock is the monotonic time at boot. Go does not accept 0.
	startOfClock = time.Second
	signalFile   = 1 << 20 // the descriptor from which os/signal reads
	sigterm      = 15
)

var order = binary.LittleEndian
var stamp = regexp.MustCompile(`^\d{4}/\d\d/\d\d \d\d:\d\d:\d\d(\.\d+)? `) // of package log

// guest is a running program.
type guest struct {
	p         *sim.Proc // the only thread of the program
	options   *Options
	memory    api.Memory
	countdown api.MutableGlobal
	panicked  any

	files map[uint32]file
	next  uint32 // no lower file descriptor is free
	linuxState
	changed sim.Cond // a file may have become ready
	random  *sim.Rand
	port    uint16 // the last one that the machine has chosen

	unpaid  time.Duration // CPU time that the program has used while no time passed
	work    time.Duration // CPU time since the program last waited
	used    time.Duration // all its CPU time
	clock   time.Duration // its last reading of the monotonic clock
	signals *signals
	stalls  staller
	asserts bool // see Program

	stdout, stderr *output
	last           []string // lines that the program has printed, or the first ones of its crash
	crashes        bool
	ended          bool
	succeeded      bool              // with exit status 0
	hasListened    bool              // on a port for other nodes
	node           *maelstrom.Node   // gets the lines of the standard output, or nil
	receive        func(line string) // the same, for a client program
}

func newGuest(p *sim.Proc, o *Options) *guest {
	g := &guest{p: p, options: o, random: p.Rand("program"), port: firstPort, signals: &signals{}, stdout: &output{}, stderr: &output{}}
	g.files = map[uint32]file{0: noInput{}, 1: g.stdout, 2: g.stderr, 3: &directory{}, signalFile: g.signals}
	g.next, g.linuxState = 4, newLinuxState()
	g.cwd = strings.Trim(o.Folder, "/")
	p.Show(func() []sim.Field {
		if len(g.last) == 0 {
			return nil
		}
		return []sim.Field{{Name: "printed", Value: stamp.ReplaceAllString(o.Secrets.Mask(g.last[len(g.last)-1]), "")}}
	})
	p.OnTerminate(func(p *sim.Proc) {
		if g.signals.send(g, sigterm) {
			new(sim.Cond).Wait(p) // until the program exits or is killed
		}
	})
	return g
}

// countWork adds the work since the last system call and that of a new one.
func (g *guest) countWork(cost time.Duration) {
	left := int32(g.countdown.Get())
	g.countdown.Set(uint64(countdownStart + min(left, 0))) // jumps count on until a loop notices the end
	work := time.Duration(countdownStart-max(left, 0))*workPerCount + cost
	g.unpaid += work
	g.used += work
	if g.work += work; g.work > mostWork {
		g.p.Fail("program", "%s has computed for %v without waiting%s", g.p.Node().Name(), mostWork, g.lastLines())
		g.work = 0
	}
	g.endSlice(work)
	if g.unpaid >= mostUnpaid {
		g.pay()
	}
}

// pay lets the time pass that the program has used.
func (g *guest) pay() {
	if work := g.unpaid; work > 0 {
		g.unpaid = 0
		g.p.Work(work)
	}
}

// ahead returns how far the program is ahead of the simulation.
func (g *guest) ahead() time.Duration {
	return time.Duration(float64(g.unpaid) / g.p.Node().Speed())
}

// now returns the program's wall clock.
func (g *guest) now() time.Time { return g.dated(g.p.Now().Add(g.ahead())) }

// monotonic returns the program's monotonic clock, which never goes back.
func (g *guest) monotonic() time.Duration {
	g.clock = max(g.clock, startOfClock+g.p.Elapsed()+g.ahead())
	return g.clock
}

// at returns memory of the program. A wrong address ends the system call with an error.
func (g *guest) at(address, size uint64) []byte {
	b, ok := g.memory.Read(uint32(address), uint32(size))
	if !ok || (address|size)>>32 != 0 {
		panic(eFault)
	}
	return b
}

func (g *guest) put32(address uint64, v uint32) { order.PutUint32(g.at(address, 4), v) }
func (g *guest) put64(address, v uint64)        { order.PutUint64(g.at(address, 8), v) }

// join connects the program to Maelstrom's network.
func (g *guest) join(network *maelstrom.Network, blocks bool) {
	in := &input{blocks: blocks}
	g.files[0] = in
	g.node = network.Join(g.p, func(line string) {
		in.pending = append(append(in.pending, line...), '\n')
		g.changed.Signal()
	})
}

// An input is the standard input of a program to which others write.
type input struct {
	noClose
	pending []byte
	blocks  bool // a read waits for data
}

func (in *input) ready(write bool) bool { return !write && len(in.pending) > 0 }

func (in *input) read(g *guest, b []byte) (int, errno) {
	if len(in.pending) == 0 {
		if !in.blocks {
			return 0, eAgain
		}
		g.wait(nil, func() bool { return in.ready(false) })
	}
	n := copy(b, in.pending)
	in.pending = in.pending[n:]
	return n, 0
}

// An output collects what the program prints until a line is complete.
type output struct {
	noClose
	line []byte
}

func (o *output) write(g *guest, b []byte) (int, errno) {
	for _, c := range b {
		if c != '\n' {
			o.line = append(o.line, c)
			continue
		}
		o.print(g)
	}
	isLog := o == g.stderr || g.node == nil && g.receive == nil
	if len(o.line) > 0 && isLog && g.options.Unfinished != nil {
		const before = 1024 // bytes; a line can grow without end, as with a bar of progress
		g.options.Unfinished(g.p, strings.ToValidUTF8(string(o.line[max(len(o.line)-len(b)-before, 0):]), "\uFFFD"))
	}
	return len(b), 0
}

func (o *output) print(g *guest) {
	const most, before = 6, 2 // lines, and those before a crash
	line := strings.ToValidUTF8(string(o.line), "\uFFFD")
	o.line = o.line[:0]
	if g.node != nil && o == g.stdout {
		g.node.Print(g.p, line)
		return
	}
	if g.receive != nil && o == g.stdout {
		g.receive(line)
		return
	}
	g.p.Print(line)
	if g.options.Printed != nil {
		g.options.Printed(g.p, line)
	}
	if line = strings.TrimSpace(line); line == "" {
		return
	}
	const widest = 240 // bytes; servers log long lines of JSON
	if len(line) > widest {
		line = strings.ToValidUTF8(line[:widest], "") + "..."
	}
	if !g.crashes && (strings.HasPrefix(line, "panic: ") || strings.HasPrefix(line, "fatal error: ")) {
		g.crashes = true
		g.last = g.last[max(len(g.last)-before, 0):]
	}
	switch {
	case len(g.last) < most:
		g.last = append(g.last, line)
	case !g.crashes: // the stacks of all goroutines are too long
		g.last = append(g.last[1:], line)
	}
}

func (o *output) flush(g *guest) {
	if len(o.line) > 0 {
		o.print(g)
	}
}

// situation says why clients may not reach the program.
func (g *guest) situation() string {
	if g.ended {
		return "Its program has ended" + g.lastLines()
	}
	return "Its program listens on " + g.listening() + g.lastLines()
}

// lastLines returns what the program printed last, in one line.
func (g *guest) lastLines() string {
	if len(g.last) == 0 {
		return " and has printed nothing"
	}
	return ": " + strings.Join(g.last, " | ")
}

// signals is the file from which the program reads its signals.
type signals struct {
	noClose
	pending []byte
	actions [65]uint64 // the handlers of sigaction
}

// send reports false if the signal has its default action.
func (s *signals) send(g *guest, number byte) bool {
	const byDefault, ignored = 0, 1
	if s.actions[number] > ignored {
		s.pending = append(s.pending, number)
		g.changed.Signal()
	}
	return s.actions[number] != byDefault
}

func (s *signals) ready(bool) bool { return len(s.pending) > 0 }

func (s *signals) read(_ *guest, b []byte) (int, errno) {
	if len(s.pending) == 0 {
		return 0, eAgain
	}
	n := copy(b, s.pending)
	s.pending = s.pending[n:]
	return n, 0
}

// System calls about the process itself.

func (g *guest) procExit(a []uint64) errno { panic(sys.NewExitError(uint32(a[0]))) }

func (g *guest) args() []string { return append([]string{g.p.Node().Name()}, g.options.Args...) }

func (g *guest) env() []string {
	env := slices.Concat([]string{"HOSTNAME=" + g.p.Node().Name(), "HOME=/", "PWD=" + cmp.Or(g.options.Folder, "/")}, g.assertionsEnv(), g.options.Env)
	if g.options.Memory != 0 { // Go takes the first value of a variable
		env = append(env, fmt.Sprintf("GOMEMLIMIT=%d", g.options.Memory/4*3))
	}
	return env
}

// putSizes and putTexts pass a list of texts, each with a final zero.
func (g *guest) putSizes(list []string, a []uint64) errno {
	size := 0
	for _, s := range list {
		size += len(s) + 1
	}
	g.put32(a[0], uint32(len(list)))
	g.put32(a[1], uint32(size))
	return 0
}

func (g *guest) putTexts(list []string, a []uint64) errno {
	at := a[1]
	for i, s := range list {
		g.put32(a[0]+4*uint64(i), uint32(at))
		copy(g.at(at, uint64(len(s)+1)), s+"\x00")
		at += uint64(len(s) + 1)
	}
	return 0
}

// dated converts a time on the clock of the node to the calendar of the program.
func (g *guest) dated(t time.Time) time.Time {
	if g.options.Date.IsZero() {
		return t
	}
	return g.options.Date.Add(t.Sub(sim.Epoch))
}

func (g *guest) clockTimeGet(a []uint64) errno {
	if a[0] == 0 {
		g.put64(a[2], uint64(g.now().UnixNano()))
	} else {
		g.put64(a[2], uint64(g.monotonic()))
	}
	return 0
}

func (g *guest) randomGet(a []uint64) errno {
	g.fillRandom(g.at(a[0], a[1]))
	return 0
}

func (g *guest) fillRandom(b []byte) {
	for ; len(b) > 0; b = b[min(8, len(b)):] {
		var random [8]byte
		order.PutUint64(random[:], g.random.Uint64())
		copy(b, random[:])
	}
}

// subscription is what the program waits for: a time, or a file that becomes ready.
type subscription struct {
	id    []byte
	kind  byte // 0 is a time, 1 reading, 2 writing
	file  uint32
	after time.Duration
}

func (g *guest) pollOneoff(a []uint64) errno {
	const size = 48
	var files []subscription
	var timer *subscription
	for i := range a[2] {
		b := g.at(a[0]+i*size, size)
		s := subscription{id: b[:8], kind: b[8], file: order.Uint32(b[16:])}
		if s.kind != 0 {
			files = append(files, s)
			continue
		}
		if s.after = time.Duration(min(order.Uint64(b[24:]), 1<<62)); order.Uint16(b[40:])&1 != 0 {
			return eNoSys // an absolute time: Go uses none
		}
		if timer == nil || s.after < timer.after {
			timer = &s
		}
	}
	events := 0
	report := func(s *subscription, e errno) {
		b := g.at(a[1]+uint64(events)*32, 32)
		clear(b)
		copy(b, s.id)
		b[8], b[10], b[16] = byte(e), s.kind, 1
		events++
	}
	find := func() bool {
		for i := range files {
			s := &files[i]
			if f, ok := g.files[s.file].(waitable); !ok {
				report(s, eBadf)
			} else if f.ready(s.kind == 2) {
				report(s, 0)
			}
		}
		return events > 0
	}
	if !find() && !g.wait(timer, find) {
		report(timer, 0)
	}
	g.put32(a[3], uint32(events))
	return 0
}

// wait blocks until find succeeds. It returns false after the time of the timer.
func (g *guest) wait(timer *subscription, find func() bool) bool {
	if len(g.mappings) > 0 && g.clock >= g.mappedAt+mappedDelay {
		g.releaseMapped()
	}
	if timer == nil {
		g.pay()
		for !find() {
			g.changed.Wait(g.p)
		}
		g.work = 0
		return true
	}
	if timer.after == 0 {
		return false
	}
	end := g.monotonic() + timer.after
	g.pay()
	for !find() {
		left := end - g.monotonic()
		if left <= 0 {
			return false
		}
		g.changed.WaitTimeout(g.p, left)
		g.work = 0
	}
	return true
}
