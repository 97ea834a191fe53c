package sweep

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"runtime"
	"strconv"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/internal/base/crash"
	"github.com/orrery-sim/orrery/internal/result/identity"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// A sweep runs its seeds in processes of their own: this program with the same arguments.
// A seed that exits, exhausts the stack or never ends then costs only itself. A worker
// first writes its identity, because files can change during a sweep. It then
// reads seeds from standard input and writes a line of JSON for each. Some seeds run again in
// another process with other settings of Go. Their lines contain the hash of the first run.
const workerVariable = "ORRERY_SWEEP_WORKER"

const (
	lifeSign = "running"          // written every second while a run makes progress
	greeting = "orrery identity " // begins the first line
	patience = 5 * time.Minute
)

// IsWorker reports whether a sweep has started this process. It must then call [Serve].
func IsWorker() bool { return os.Getenv(workerVariable) != "" }

// Serve is the main loop of a worker.
func Serve(s scenarios.Sweep, in io.Reader) error {
	out := os.Stdout
	os.Stdout = os.Stderr // for whatever the simulated code prints
	ignoreInterrupts()
	id, err := identify(s)
	if err != nil {
		return err
	}
	fmt.Fprint(out, "\n"+greeting)
	if err := json.NewEncoder(out).Encode(id); err != nil {
		return err
	}
	seeds := bufio.NewScanner(in)
	for seeds.Scan() {
		text, whole, again := strings.Cut(seeds.Text(), " ")
		seed, err := strconv.ParseUint(text, 10, 64)
		if err != nil {
			return err
		}
		sign := time.Now()
		live := func() bool {
			if time.Since(sign) > time.Second {
				sign = time.Now()
				fmt.Fprintln(out, lifeSign)
			}
			return false
		}
		var r scenarios.Seed
		if again {
			r, _ = s.Again(seed, whole, live)
		} else {
			r, _ = s.Once(seed, live)
		}
		if err := json.NewEncoder(out).Encode(r); err != nil {
			return err
		}
		if r.Outcome == sim.Stuck.String() {
			return nil // a process that never yields may still run
		}
	}
	return seeds.Err()
}

// ignoreInterrupts leaves Ctrl-C to the sweep, which would otherwise blame the running seed for the end of this worker.
func ignoreInterrupts() {
	if runtime.GOOS == "windows" { // it ends a process that has no handler
		signal.Notify(make(chan os.Signal, 1), os.Interrupt)
		return
	}
	signal.Ignore(os.Interrupt)
}

// errWorker ends a sweep: no seed is to blame for it.
var errWorker = errors.New("the sweep cannot go on")

// launch is the same for all workers of a sweep.
type launch struct {
	sweep    scenarios.Sweep
	identity identity.Identity
	abort    func(error) // ends the sweep
	args     []string    // of this program, to make it a worker
	patience time.Duration
}

// worker runs seeds in a process, and starts another one when that has ended.
type worker struct {
	launch
	greeted  bool      // the process has shown the right identity
	process  *exec.Cmd // nil if there is none
	seeds    io.WriteCloser
	lines    chan []byte // closed when the process has ended
	errs     *tail
	settings []string // of Go, as environment variables
	second   *worker  // for the second run of seeds; nil until it is needed
}

// tail keeps the end of what a process prints.
type tail struct{ text []byte }

func (t *tail) Write(text []byte) (int, error) {
	const most = 1 << 16
	t.text = append(t.text, text...)
	t.text = t.text[max(0, len(t.text)-most):]
	return len(text), nil
}

func (l launch) newWorker() (scenarios.Worker, error) {
	w := &worker{launch: l}
	return w, w.start()
}

func (w *worker) start() error {
	path, err := os.Executable()
	if err != nil {
		return err
	}
	w.process, w.errs, w.lines = exec.Command(path, w.args...), &tail{}, make(chan []byte)
	w.greeted = false
	w.process.Args[0] = os.Args[0] // which printed commands begin with
	w.process.Env = append(os.Environ(), workerVariable+"=1")
	w.process.Env = append(w.process.Env, w.settings...)
	w.process.Stderr = w.errs
	if w.seeds, err = w.process.StdinPipe(); err != nil {
		return err
	}
	out, err := w.process.StdoutPipe()
	if err != nil {
		return err
	}
	if err := w.process.Start(); err != nil {
		return fmt.Errorf("cannot start a worker: %w", err)
	}
	go func(lines chan<- []byte) {
		defer close(lines)
		for r := bufio.NewReader(out); ; {
			line, err := r.ReadBytes('\n')
			if err != nil {
				return
			}
			lines <- line
		}
	}(w.lines)
	return nil
}

// Run implements [scenarios.Worker].
func (w *worker) Run(ctx context.Context, seed uint64) (scenarios.Seed, bool) {
	r, ok := w.run(ctx, seed, "")
	if !ok || r.Whole == "" {
		return r, ok
	}
	if w.second == nil {
		w.second = &worker{launch: w.launch, settings: []string{
			"GOGC=30", fmt.Sprintf("GOMAXPROCS=%d", runtime.GOMAXPROCS(0)+1),
		}}
	}
	again, ok := w.second.run(ctx, seed, " "+r.Whole)
	if ok && again.Whole == r.Whole {
		again = r
	}
	return again, ok
}

// run runs a seed in the process. The text is added to the line that the process reads.
func (w *worker) run(ctx context.Context, seed uint64, text string) (scenarios.Seed, bool) {
	if w.process == nil {
		if err := w.start(); err != nil {
			w.process = nil
			return w.giveUp(err.Error())
		}
	}
	fmt.Fprintf(w.seeds, "%d%s\n", seed, text)
	for {
		select {
		case <-ctx.Done():
			return scenarios.Seed{}, false
		case <-time.After(w.patience):
			w.Close()
			return w.failed(seed, sim.Stuck, fmt.Sprintf("no progress for %v", w.patience)), true
		case line, ok := <-w.lines:
			if !ok && !w.greeted {
				w.end()
				return w.giveUp("a worker did not start: " + strings.TrimSpace(string(w.errs.text)))
			}
			if !ok {
				return w.failed(seed, sim.Crashed, w.end()), true
			}
			if id, found := bytes.CutPrefix(line, []byte(greeting)); found && !w.greeted {
				if why := difference(id, w.identity); why != "" {
					return w.giveUp("files have changed since it began, and a new worker has " + why)
				}
				w.greeted = true
			}
			var r scenarios.Seed
			if !w.greeted || strings.TrimSpace(string(line)) == lifeSign || json.Unmarshal(line, &r) != nil {
				continue
			}
			if r.Outcome == sim.Stuck.String() {
				w.end()
			}
			return r, true
		}
	}
}

func (w *worker) giveUp(why string) (scenarios.Seed, bool) {
	w.abort(fmt.Errorf("%w: %s", errWorker, why))
	return scenarios.Seed{}, false
}

func (w *worker) failed(seed uint64, outcome sim.Status, reason string) scenarios.Seed {
	return scenarios.Seed{Seed: seed, Outcome: outcome.String(), Failed: true, Reason: reason, Command: w.sweep.Command(seed)}
}

// end waits for a process that ends by itself, and returns why it did.
func (w *worker) end() string {
	w.seeds.Close()
	for range w.lines {
	}
	err := w.process.Wait()
	w.process = nil
	if _, text, found := strings.Cut("\n"+string(w.errs.text), "\npanic: "); found {
		if p := crash.Parse(text); p.Stack != "" {
			return p.Summary()
		}
	}
	reason := "the simulated code ended the process"
	if err != nil {
		reason += " (" + err.Error() + ")"
	}
	last := ""
	for line := range strings.Lines(string(w.errs.text)) {
		if line = strings.TrimSpace(line); strings.HasPrefix(line, "fatal error: ") || strings.HasPrefix(line, "panic: ") {
			return reason + ": " + line
		} else if line != "" {
			last = line
		}
	}
	if last != "" {
		reason += ": " + last
	}
	return reason
}

// Close implements [scenarios.Worker].
func (w *worker) Close() {
	if w.process != nil {
		w.process.Process.Kill()
		w.end()
	}
	if w.second != nil {
		w.second.Close()
	}
}
