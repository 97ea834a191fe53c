// Package wasm compiles programs to WebAssembly and runs them on simulated machines. It answers their system calls
// with the disk, network and clock of package sim. Package nodes/program is its public face.
package wasm

import (
	"cmp"
	"context"
	"fmt"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	"github.com/tetratelabs/wazero"
	"github.com/tetratelabs/wazero/api"
	"github.com/tetratelabs/wazero/sys"

	"github.com/orrery-sim/orrery/internal/base/secret"
	"github.com/orrery-sim/orrery/nodes/program/maelstrom"
	"github.com/orrery-sim/orrery/sim"
)

// addCalls provides the functions that the program imports, and no others.
func (prog *Program) addCalls(ctx context.Context) error {
	modules := map[string]wazero.HostModuleBuilder{}
	var order []string
	for _, f := range prog.code.ImportedFunctions() {
		module, name, _ := f.Import()
		if modules[module] == nil {
			modules[module] = prog.runtime.NewHostModuleBuilder(module)
			order = append(order, module)
		}
		c, ok := calls[name]
		if !ok {
			c = call{0, func(g *guest, _ []uint64) errno { return g.lack("the call "+name+" of WASI", eNoSys) }}
		}
		modules[module].NewFunctionBuilder().WithGoModuleFunction(c.host(f.ParamTypes()), f.ParamTypes(), f.ResultTypes()).Export(name)
	}
	for _, module := range order {
		if _, err := modules[module].Instantiate(ctx); err != nil {
			return fmt.Errorf("WebAssembly: %w", err)
		}
	}
	return nil
}

// HasNetwork reports whether the program can open connections. [Build] gives it the function for that.
func (prog *Program) HasNetwork() bool {
	return prog.Translate() == nil && slices.ContainsFunc(prog.code.ImportedFunctions(), func(f api.FunctionDefinition) bool {
		_, name, _ := f.Import()
		return name == "linux"
	})
}

// A call is a system call: a function that programs import.
type call struct {
	cost time.Duration // CPU time on Linux, roughly
	do   func(g *guest, args []uint64) errno
}

// host returns the function that the program calls.
func (c call) host(params []api.ValueType) api.GoModuleFunc {
	return func(ctx context.Context, _ api.Module, stack []uint64) {
		g := ctx.Value(guestKey{}).(*guest)
		defer g.leave(stack)
		for i, t := range params {
			if t == api.ValueTypeI32 {
				stack[i] = uint64(uint32(stack[i])) // the upper half is undefined
			}
		}
		g.countWork(c.cost)
		result := c.do(g, stack)
		g.updateStalls()
		if len(stack) > 0 {
			stack[0] = uint64(result)
		}
	}
}

type guestKey struct{}

// leave ends a system call that panicked. The simulator ends processes by a panic, but wazero would
// convert it to an error. So [guest.run] raises it again.
func (g *guest) leave(stack []uint64) {
	switch cause := recover().(type) {
	case nil:
	case errno:
		stack[0] = uint64(cause)
	case *sys.ExitError:
		panic(cause)
	case error, string:
		g.panicked = fmt.Sprintf("%v\n\n%s", cause, debug.Stack())
		panic(sys.NewExitError(1))
	default:
		g.panicked = cause
		panic(sys.NewExitError(1))
	}
}

// run runs the program to its end and returns its exit status.
func (g *guest) run(prog *Program) (status uint32) {
	g.asserts = prog.asserts
	ctx := withMemory(context.WithValue(context.Background(), guestKey{}, g), cmp.Or(g.options.Memory, DefaultMemory))
	module, err := prog.runtime.InstantiateModule(ctx, prog.code, wazero.NewModuleConfig().WithName("").WithStartFunctions())
	if err != nil {
		panic(fmt.Sprintf("program: %v", err))
	}
	defer module.Close(ctx)
	g.memory, g.countdown = module.Memory(), module.ExportedGlobal(countdownName).(api.MutableGlobal)
	if loaded := g.options.Loaded; loaded != nil {
		defer loaded(func() []byte { return g.at(0, uint64(g.memory.Size())) })()
	}
	_, err = module.ExportedFunction("_start").Call(ctx)
	g.releaseMapped()
	if g.panicked != nil {
		panic(g.panicked)
	}
	if exit, ok := err.(*sys.ExitError); ok {
		return exit.ExitCode()
	}
	if err != nil { // such as a stack overflow
		reason, _, _ := strings.Cut(err.Error(), "\n") // the rest names no functions
		g.stderr.write(g, []byte(reason+"\n"))
		return 2
	}
	return 0
}

// Options describe how a node runs a program.
type Options struct {
	Args []string // after the program's name
	Env  []string // "NAME=value"

	Secrets *secret.Set // to hide in the state that the node shows, or nil

	Folder string        // in which the program starts; "" is the root
	Files  *Installation // of this node, or nil
	Hosts  []Host        // besides the names of the nodes
	Date   time.Time     // when the world starts; zero keeps the default
	Memory int64         // in bytes; 0 means 256 MiB

	RestartOnSuccess bool          // after exit status 0
	RestartOnFailure bool          // after any other status, which otherwise ends the run as violated
	RestartAfter     time.Duration // 0 means 100 ms, as with systemd

	Network *maelstrom.Network  // to which the standard input and output are connected, or nil
	Started func(Process)       // called at each start, or nil
	Exited  func(status uint32) // called when the program ends by itself, and no fault has asked it to; or nil

	Printed func(p *sim.Proc, line string) // called after each line of the log, or nil

	Unfinished func(p *sim.Proc, end string) // called after each write that leaves a line of the log without its end, or nil

	// Loaded is called before each start, or nil. The memory can be read until the call of ended, which also follows a crash.
	Loaded func(memory func() []byte) (ended func())
	// Listening is called before the program opens a TCP port for other nodes, or nil.
	Listening func(p *sim.Proc, port string)
}

// Host is a further name of a node. Several nodes can have the same one.
type Host struct{ Name, Node string }

// Process is a program that a node has started.
type Process struct{ g *guest }

// Situation says why clients may not reach the program.
func (p Process) Situation() string { return p.g.situation() }

// Listens reports whether the program has opened a port.
func (p Process) Listens() bool {
	return slices.ContainsFunc(p.g.sockets, func(s *socket) bool { return s.listens && s.family != familyUnix })
}

// HasListened reports whether the program has opened a port for other nodes, even if it has closed it since.
func (p Process) HasListened() bool { return p.g.hasListened }

// Succeeded reports whether the program has ended with exit status 0.
func (p Process) Succeeded() bool { return p.g.succeeded }

// Boot returns the boot function of a node that runs the program.
func (prog *Program) Boot(o Options) func(p *sim.Proc) {
	return func(p *sim.Proc) {
		o.Files.install(p)
		g := newGuest(p, &o)
		if o.Started != nil {
			o.Started(Process{g})
		}
		if o.Network != nil {
			g.join(o.Network, !prog.isGo)
		}
		g.end(g.run(prog))
	}
}

// end does what the machine does after the program has ended.
func (g *guest) end(status uint32) {
	g.stdout.flush(g)
	g.stderr.flush(g)
	p, n, o := g.p, g.p.Node(), g.options
	g.ended, g.succeeded = true, status == 0
	p.Print(fmt.Sprintf("exit status %d", status))
	if o.Exited != nil && !n.Terminating() {
		o.Exited(status)
	}
	switch {
	case n.Terminating():
	case status != 0 && g.stoppedBy() != "":
		p.World().GiveUp("%s needs %s, which is not simulated. It ended with exit status %d%s", n.Name(), g.stoppedBy(), status, g.lastLines())
	case o.RestartOnSuccess && status == 0, o.RestartOnFailure && status != 0:
		boots, losses := n.Incarnation(), n.Usage(sim.PowerLoss).Count
		wait := o.RestartAfter
		if wait <= 0 {
			wait = 100 * time.Millisecond
		}
		w := p.World()
		w.At(w.Now()+wait, "restart the program on "+n.Name(), func() {
			if n.Incarnation() == boots && n.Usage(sim.PowerLoss).Count == losses { // no fault interferes
				n.Restart()
			}
		})
	case status != 0:
		p.Fail("program", "%s ended with exit status %d%s", n.Name(), status, g.lastLines())
	}
	p.Exit()
}
