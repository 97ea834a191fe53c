package installed

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"github.com/orrery-sim/orrery/sim"
)

// Check is the name of the check that fails if a server ends with an error, or never ends its turn.
const Check = "program"

// Instance is a server in one world.
type Instance struct {
	Node *sim.Node
	Date time.Time // on its clock when the world starts; zero is [sim.Epoch]

	server    *Server
	folder    string  // "" before the first boot
	bridge    *bridge // nil while the node is down
	hasGroup  bool    // its processes exist
	preparing bool    // turns take no time, and may compute for longer
	appended  appendLog
	beside    []func(*sim.Proc)
	risks     []int // indexes in the list of its kind
}

// Place adds a node that runs the server on a copy of the prepared data. After the world is closed, a later one reuses the copy.
func (s *Server) Place(w *sim.World, name string) *Instance {
	return s.place(w, name, s.takeFolder, s.keepFolder)
}

// takeFolder returns a folder with the prepared data.
func (s *Server) takeFolder() (string, error) {
	select {
	case folder := <-s.spare:
		if s.host.restore(folder, s.image) == nil {
			return folder, nil
		}
		remove(folder)
	default:
	}
	return s.host.newFolder(s.image)
}

func (s *Server) keepFolder(folder string) {
	select {
	case s.spare <- folder:
	default:
		remove(folder)
	}
}

func (s *Server) place(w *sim.World, name string, take func() (string, error), release func(folder string)) *Instance {
	in := &Instance{server: s}
	in.noticeSpec()
	in.Node = w.Node(name, func(p *sim.Proc) {
		if in.folder == "" {
			folder, err := take()
			in.must(err)
			in.folder = folder
		}
		in.boot(p)
	})
	in.Node.SetLabel("disk", "host") // package faults refuses to break it
	w.OnClose(func() {
		if in.folder == "" || in.hasGroup { // the processes of a hung run may still write
			remove(in.folder)
			return
		}
		release(in.folder)
	})
	return in
}

// Beside runs a function on the node after each boot, for sessions that begin with [Instance.Open].
func (in *Instance) Beside(f func(p *sim.Proc)) { in.beside = append(in.beside, f) }

func (in *Instance) boot(p *sim.Proc) {
	in.must(in.appended.afterBoot(p, in))
	group, err := in.server.host.start(in.server, in.folder, p.Rand("server").Uint64())
	in.must(err)
	b := &bridge{Instance: in, group: group, random: p.Rand("turn")}
	in.hasGroup = true
	defer b.stop()
	p.OnTerminate(func(p *sim.Proc) {
		group.signal(in.server.stop)
		b.changed.Signal()
		new(sim.Cond).Wait(p) // until the server exits or is killed
	})
	b.start(p)
	in.bridge = b
	for _, f := range in.beside {
		p.Go("checks", f)
	}
	b.serve(p)
}

// must ends the run as crashed if the machine of the simulation fails, for example because its disk is full.
func (in *Instance) must(err error) {
	if err != nil {
		panic(fmt.Sprintf("cannot run %s on this machine: %v", in.server, err))
	}
}

// ErrDown means that the server does not take connections now, or has ended this one.
var ErrDown = errors.New("the server is down")

// rehearse runs the server in a world of its own, in which f is a process beside it. Then it shuts the server down, and
// returns its data and its last lines.
func (s *Server) rehearse(content image, f func(p *sim.Proc, in *Instance) error) (image, []string, error) {
	const patience = time.Hour // of virtual time
	w := sim.New(sim.Config{Seed: 1, HangAfter: 10 * preparingLimit})
	defer w.Close()
	var lines []string
	w.Observe(sim.ObserverFunc(func(e *sim.Event) {
		if e.Kind == sim.KindNote {
			lines = append(lines, e.Text)
		}
	}))
	in := s.place(w, "it", func() (string, error) { return s.host.newFolder(content) }, remove)
	in.preparing = true
	err := errors.New("it has ended early")
	in.Beside(func(p *sim.Proc) {
		err = f(p, in)
		in.Node.Terminate(patience)
	})
	if out := w.RunUntil(func() bool { return !in.Node.Up() }, patience); !out.OK() {
		return nil, nil, fmt.Errorf("cannot prepare %s: %s", s, cmp.Or(out.Detail, out.Reason))
	}
	if err != nil {
		return nil, nil, err
	}
	content, err = readImage(in.folder)
	return content, lines, err
}
