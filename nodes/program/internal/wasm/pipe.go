package wasm

import (
	"maps"
	"slices"

	"github.com/orrery-sim/orrery/sim"
)

// Run runs the program in a process, without ending the node afterwards, and returns its exit status. The function
// receive gets the lines of its standard output, and [Process.Send] writes to its standard input. It ignores the options
// about restarts.
func (prog *Program) Run(p *sim.Proc, o Options, receive func(line string)) uint32 {
	o.Files.install(p)
	g := newGuest(p, &o)
	g.files[0], g.receive = &input{blocks: !prog.isGo}, receive
	if o.Started != nil {
		o.Started(Process{g})
	}
	defer g.closeAll()
	status := g.run(prog)
	g.stdout.flush(g)
	g.stderr.flush(g)
	return status
}

// closeAll closes the files of a program whose node lives on.
func (g *guest) closeAll() {
	g.ended = true
	for _, fd := range slices.Sorted(maps.Keys(g.files)) {
		if g.p.Node().Up() {
			g.close(fd)
		}
	}
}

// Send writes a line to the standard input of a program that [Program.Run] has started.
func (p Process) Send(line []byte) {
	if in, open := p.g.files[0].(*input); open {
		in.pending = append(append(in.pending, line...), '\n')
		p.g.changed.Signal()
	}
}

// LastLines returns the end of a sentence about the program: a colon and its last lines, or that it has printed nothing.
func (p Process) LastLines() string { return p.g.lastLines() }
