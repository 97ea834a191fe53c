package wasm

// pipeSize is the default capacity of a pipe on Linux, in bytes.
const pipeSize = 64 << 10

// A pipe carries bytes within the machine. No fault of the network reaches it, and it takes no time.
type pipe struct {
	data               []byte
	capacity           int
	noWriter, noReader bool
}

func (p *pipe) readable() bool { return len(p.data) > 0 || p.noWriter }
func (p *pipe) writable() bool { return len(p.data) <= p.capacity-pageSize || p.noReader || p.noWriter }

// peek returns the bytes that wait. At the end there are none.
func (p *pipe) peek() ([]byte, errno) {
	if !p.readable() {
		return nil, eAgain
	}
	return p.data, 0
}

// write takes up to a page either whole or not at all.
func (p *pipe) write(g *guest, b []byte) (int, errno) {
	switch {
	case p.noReader || p.noWriter:
		return 0, ePipe
	case !p.writable():
		return 0, eAgain
	}
	b = b[:min(len(b), p.capacity-len(p.data))]
	p.data = append(p.data, b...)
	g.work = 0 // a program that talks to itself does not hang
	return len(b), 0
}

type (
	readEnd  struct{ p *pipe }
	writeEnd struct{ p *pipe }
)

func (r readEnd) ready(write bool) bool { return !write && r.p.readable() }
func (r readEnd) close(*guest)          { r.p.noReader = true }

func (r readEnd) read(_ *guest, b []byte) (int, errno) {
	data, e := r.p.peek()
	n := copy(b, data)
	r.p.data = r.p.data[n:]
	return n, e
}

func (w writeEnd) ready(write bool) bool                 { return write && w.p.writable() }
func (w writeEnd) close(*guest)                          { w.p.noWriter = true }
func (w writeEnd) write(g *guest, b []byte) (int, errno) { return w.p.write(g, b) }

func (g *guest) sysPipe(a arguments) errno {
	p := &pipe{capacity: pipeSize}
	g.put32(a[0], g.openWith(readEnd{p}, a[1]))
	g.put32(a[0]+4, g.openWith(writeEnd{p}, a[1]))
	return 0
}

// openWith opens a pipe or a socket, which blocks unless the flags have O_NONBLOCK.
func (g *guest) openWith(f file, flags uint64) uint32 {
	g.blocking[f] = flags&openNonblock == 0
	return g.open(f)
}
