package installed

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/internal/base/statement"
	"github.com/orrery-sim/orrery/sim"
)

const (
	// A statement that computes for longer without a word to its client counts as endless. This is CPU time of the host,
	// because virtual time stands still meanwhile.
	runningLimit, preparingLimit = 3 * time.Second, time.Minute

	syncTime     = time.Millisecond // as on the default disk of package sim
	startOfClock = time.Second      // of the monotonic clock
	mostOutput   = 64 << 20         // bytes that wait for one client
	packetSize   = 32 << 10
)

// bridge gives turns to the processes of one start of a server, and moves bytes between them and the simulation.
type bridge struct {
	*Instance
	group    group
	random   *sim.Rand
	port     *sim.Port // nil while the server starts
	links    []*link
	opened   int      // the number of links so far
	changed  sim.Cond // the bridge has something to do
	advanced sim.Cond // a process has had a turn
	changes  int      // the number of turns in which a client may have committed
	batches  int      // those of them in which it may have committed several times
	last     []string // lines that the server has printed

	unfinished statement.Unfinished // in the last turn that may have committed
}

// link joins a socket of the server to a simulated connection, or to a [Session].
type link struct {
	number  int
	socket  socket
	conn    *sim.Conn // nil for a session
	decoder statement.Decoder
	in, out []byte        // on their way to the server, and from it
	busy    time.Duration // CPU time since the last bytes
	silent  int           // turns since the last answer, while a statement runs

	clientEnded, shut, serverEnded bool // shut means that the server knows of the client's end
}

// start lets the server open its socket. The first start takes no time, because all else waits for it.
func (b *bridge) start(p *sim.Proc) {
	b.turn(p, leader)
	for p.Node().Incarnation() == 1 {
		due, _ := b.due(p)
		if len(due) == 0 {
			break
		}
		b.turn(p, due[0])
	}
	b.port = p.Listen(b.server.Port)
	b.port.Watch(p, &b.changed)
}

func (b *bridge) serve(p *sim.Proc) {
	for {
		b.accept(p)
		b.exchange(p)
		due, next := b.due(p)
		if len(due) == 0 {
			b.changed.WaitTimeout(p, min(next-startOfClock-p.Elapsed(), time.Hour))
			continue
		}
		b.turn(p, sim.Pick(b.random, due))
		b.advanced.Broadcast()
		if !b.preparing {
			p.Work(b.server.turnTime) // answers leave after it
		}
	}
}

func (b *bridge) stop() {
	b.group.stop()
	for _, l := range b.links {
		l.socket.close()
	}
	b.bridge, b.links, b.hasGroup = nil, nil, false
}

func (b *bridge) setClock(p *sim.Proc) {
	sync := syncTime
	if b.preparing || b.port == nil {
		sync = 0
	}
	wall := p.Now()
	if !b.Date.IsZero() {
		wall = b.Date.Add(wall.Sub(sim.Epoch))
	}
	b.group.setClock(startOfClock+p.Elapsed(), wall, sync)
}

func (b *bridge) due(p *sim.Proc) (now []process, next time.Duration) {
	b.setClock(p)
	return b.group.due()
}

func (b *bridge) accept(p *sim.Proc) {
	for b.port.Backlog() > 0 {
		conn := b.port.Accept(p)
		l, err := b.connect()
		if err != nil {
			conn.Close(p)
			continue
		}
		l.conn = conn
		conn.Watch(p, &b.changed)
		conn.KeepAlive(p, b.server.keepAlive.idle, b.server.keepAlive.interval, b.server.keepAlive.count)
	}
}

// connect opens a link. The only error is [ErrDown].
func (b *bridge) connect() (*link, error) {
	socket, err := b.group.connect(b.server.socket)
	if errors.Is(err, ErrDown) {
		return nil, err
	}
	b.must(err)
	b.opened++
	l := &link{number: b.opened, socket: socket, decoder: b.server.decoder()}
	b.links = append(b.links, l)
	b.group.wake(leader)
	return l, nil
}

// owner returns the process that serves a link.
func (b *bridge) owner(l *link) process {
	if b.server.forks {
		return b.group.forkedFor(l.number)
	}
	return leader
}

// exchange moves bytes between the links and their simulated connections.
func (b *bridge) exchange(p *sim.Proc) {
	for _, l := range slices.Clone(b.links) {
		if l.conn == nil {
			continue
		}
		for !l.clientEnded && l.conn.Readable() {
			body, err := l.conn.Recv(p)
			data, _ := body.([]byte)
			l.clientEnded = err != nil
			b.notice(string(data))
			b.request(l, data)
		}
		for len(l.out) > 0 && l.conn.Writable() {
			size := min(len(l.out), packetSize)
			err := l.conn.Send(p, l.out[:size:size])
			if l.out = l.out[size:]; err != nil {
				l.out, l.serverEnded = nil, true
			}
		}
		if l.serverEnded && len(l.out) == 0 {
			b.disconnect(l)
			l.conn.Close(p)
		}
	}
}

// request passes bytes of a client to the server.
func (b *bridge) request(l *link, data []byte) {
	l.decoder.Request(data)
	l.in, l.busy = append(l.in, data...), 0
	l.write()
	b.group.wake(b.owner(l))
}

func (b *bridge) disconnect(l *link) {
	b.links = slices.DeleteFunc(b.links, func(other *link) bool { return other == l })
	l.socket.close()
	b.group.wake(b.owner(l))
}

// write reports whether the server has got something new.
func (l *link) write() bool {
	written := 0
	if len(l.in) > 0 {
		written = l.socket.write(l.in)
		l.in = l.in[written:]
	}
	if len(l.in) == 0 && l.clientEnded && !l.shut {
		l.shut = true
		l.socket.closeWrite()
	}
	return written > 0
}

// turn runs a process until it waits for something other than room in a socket. So the size of the host's buffers
// does not change the run.
func (b *bridge) turn(p *sim.Proc, q process) {
	const fillsSocket = 1024 // the fewest bytes that can, in many small writes
	b.setClock(p)
	served := slices.DeleteFunc(slices.Clone(b.links), func(l *link) bool { return b.owner(l) != q })
	answers := make([][]byte, len(served))
	var busy time.Duration
	if q != leader && len(served) == 1 {
		busy = served[0].busy
	}
	var err error
	for again := true; again && err == nil; {
		var used time.Duration
		used, err = b.group.run(q, b.limit()-busy)
		busy, again = busy+used, false
		for i, l := range served {
			before := len(answers[i])
			answers[i], l.serverEnded = l.socket.read(answers[i])
			again = l.write() || again || len(answers[i])-before >= fillsSocket
			if err == nil && (busy > b.limit() || len(l.out)+len(answers[i]) > mostOutput) {
				err = errEndless
			}
		}
	}
	if errors.Is(err, errEndless) { // how far it came depends on the host, so nothing of it may enter the run
		b.fail(p, "%s has computed for %v or sent %d MiB without an end%s", p.Node().Name(), b.limit(), mostOutput>>20, b.running(served))
	}
	b.logOutput(p)
	for i, l := range served {
		if l.busy = busy; len(answers[i]) > 0 {
			b.answer(p, l, answers[i])
		} else if l.conn != nil && b.server.forks {
			b.noteSilence(l)
		}
	}
	if err != nil {
		b.ended(p, err)
	}
}

func (b *bridge) limit() time.Duration {
	if b.preparing {
		return preparingLimit
	}
	return runningLimit
}

// answer logs one line, whatever the decoder makes of the bytes. The hash of the run does not include its text.
func (b *bridge) answer(p *sim.Proc, l *link, data []byte) {
	l.out, l.busy = append(l.out, data...), 0
	if done := l.decoder.Answer(data); l.conn != nil {
		b.noteAnswer(l, data, done)
		if slices.ContainsFunc(done, usesData) {
			p.Chance(b.Statements())
		}
		p.Log("%v", statement.Line{Client: l.conn.Peer(), Connection: l.number, Statements: done})
	}
}

// logOutput keeps the text out of the hash, because it can mention the host's memory.
func (b *bridge) logOutput(p *sim.Proc) {
	const most = 6
	for line := range strings.Lines(b.group.takeOutput()) {
		line = strings.ToValidUTF8(strings.TrimSpace(line), "\uFFFD")
		b.last = append(b.last[max(len(b.last)-most+1, 0):], line)
		p.Log("%s", line)
	}
}

// running names the statement of a process. A parallel worker has no link, so then any statement is a suspect.
func (b *bridge) running(served []*link) string {
	if len(served) == 0 {
		served = b.links
	}
	var texts []string
	for _, l := range served {
		if text := l.decoder.Running(); text != "" {
			texts = append(texts, text)
		}
	}
	if len(texts) == 0 {
		return ""
	}
	return ", in: " + strings.Join(texts, " | ")
}

// ended stops the node, and does not return.
func (b *bridge) ended(p *sim.Proc, err error) {
	var exit exitError
	switch {
	case !errors.As(err, &exit):
		b.must(err)
	case exit != exitError{}:
		b.fail(p, "%s has ended: %s", p.Node().Name(), describeEnd(strings.Join(b.last, "\n"), err))
	}
	for _, l := range b.links { // such as the reason for the shutdown
		if l.conn != nil && len(l.out) > 0 && l.conn.Writable() {
			_ = l.conn.Send(p, l.out) // the connection ends anyway
		}
	}
	p.Exit()
}

// fail ends the run and the server, and does not return.
func (b *bridge) fail(p *sim.Proc, format string, args ...any) {
	p.Fail(Check, "%s", fmt.Sprintf(format, args...))
	p.Exit()
}
