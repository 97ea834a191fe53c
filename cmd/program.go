//go:build !js

package cmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"strings"
	"syscall"
	"time"

	"github.com/orrery-sim/orrery/internal/base/escape"
	"github.com/orrery-sim/orrery/internal/base/inputs"
	"github.com/orrery-sim/orrery/internal/base/secret"
	"github.com/orrery-sim/orrery/internal/base/vet"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// Main runs the command line of this process with the given systems, and exits.
func Main(systems scenarios.Catalog) {
	vet.Serve()
	heapOfManyRuns().apply()
	os.Exit(program{systems: systems, name: invocation(), alone: true}.execute(interruptible(), os.Args[1:], os.Stdout, os.Stderr))
}

// interruptible returns a context that ends when the process is interrupted. A second signal ends the
// process at once.
func interruptible() context.Context {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	context.AfterFunc(ctx, stop)
	terminated := make(chan os.Signal, 1)
	signal.Notify(terminated, syscall.SIGTERM)
	go exitAfterGrace(terminated)
	return ctx
}

// exitAfterGrace ends a command that does not stop after SIGTERM, for example because it waits for a server. Unlike a person
// with Ctrl-C, a script does not send a second signal.
func exitAfterGrace(terminated chan os.Signal) {
	const grace = 10 * time.Second
	<-terminated
	signal.Stop(terminated)
	time.Sleep(grace)
	fmt.Fprintf(os.Stderr, "orrery: the command has not stopped %v after SIGTERM, so it ends without a result\n", grace)
	os.Exit(sim.Unknown.ExitCode())
}

// program is a command line program with its systems. Its name is what people type to
// start it, such as "orrery" or "go run .". All printed commands begin with it.
type program struct {
	systems scenarios.Catalog
	name    string
	alone   bool // it has this process to itself, unlike in a test
}

// failed is the exit code after an error. The other exit codes are defined by sim.Status.
const failed = 64

// exit is an error that only carries an exit code. The message has been printed.
type exit int

func (e exit) Error() string { return fmt.Sprintf("exit code %d", int(e)) }

// execute runs one command line and returns the exit code.
func (p program) execute(ctx context.Context, args []string, out, errs io.Writer) (status int) {
	out, errs = escape.NewWriter(out), escape.NewWriter(errs)
	defer reportPanic(errs, &status)
	stdout := &checkedWriter{Writer: out}
	root := p.command(stdout)
	guard := &guard{systems: p.systems}
	root.PersistentPreRunE = guard.check
	root.SetArgs(args)
	root.SetErr(errs)
	var err error
	read := inputs.Record(func() { err = root.ExecuteContext(ctx) })
	guard.markOutputs(read)
	var code exit
	if errors.As(err, &code) {
		err = nil
	}
	if stdout.err != nil {
		err = fmt.Errorf("cannot write standard output: %w", withoutPath(stdout.err))
	}
	if err == nil {
		return int(code)
	}
	fmt.Fprintf(errs, "orrery: %s\n", p.renamed(indented(err)))
	if code == 0 {
		code = failed
	}
	return int(code)
}

// checkedWriter is the standard output of a command. It remembers the first error, so that
// a full disk is noticed wherever a command prints. It hides the passwords of URLs.
type checkedWriter struct {
	io.Writer
	err error
}

func (w *checkedWriter) Write(b []byte) (int, error) {
	_, err := io.WriteString(w.Writer, secret.Passwords(string(b)))
	if err != nil {
		w.err = cmp.Or(w.err, err)
		return 0, err
	}
	return len(b), nil
}

// renamed replaces "orrery" in the commands of a text by the way in which this program
// was started. In the source they all read "orrery run".
func (p program) renamed(text string) string {
	return commandName.ReplaceAllString(text, "${1}"+strings.ReplaceAll(p.name, "$", "$$")+" ")
}

// commandName leaves paths alone, such as ./cmd/orrery.
var commandName = regexp.MustCompile(`(^|[\s("])orrery `)

// invocation returns what to type in the current folder to start this program again.
func invocation() string {
	path, err := os.Executable()
	if info, ok := debug.ReadBuildInfo(); ok && err == nil && isTemporary(path) {
		dir, err := os.Getwd()
		if err != nil {
			dir = "."
		}
		return "go run " + packageArgument(info, dir)
	}
	typed := os.Args[0]
	if name := filepath.Base(typed); name != typed {
		if found, err := exec.LookPath(name); err == nil && found == path {
			return name
		}
	}
	return typed
}

// cached matches the folder of an executable that go run keeps in its cache.
var cached = regexp.MustCompile(`/[0-9a-f]{64}-d/[^/]+$`)

// isTemporary reports whether go run or go test built the executable.
func isTemporary(path string) bool {
	path = filepath.ToSlash(path)
	return strings.Contains(path, "/go-build") || cached.MatchString(path)
}

// packageArgument names the program's package as go run takes it in a folder: a relative
// path inside the package's module, else the import path.
func packageArgument(info *debug.BuildInfo, dir string) string {
	if info.Main.Path == "" { // go run file.go
		return "."
	}
	root, module := enclosingModule(dir)
	if module == info.Main.Path {
		inside := filepath.FromSlash(strings.TrimPrefix(strings.TrimPrefix(info.Path, module), "/"))
		if path, err := filepath.Rel(dir, filepath.Join(root, inside)); err == nil {
			if path = filepath.ToSlash(path); path != "." && !strings.HasPrefix(path, "../") && path != ".." {
				path = "./" + path
			}
			return path
		}
	}
	if module == "" && info.Main.Version != "" {
		return info.Path + "@" + info.Main.Version
	}
	return info.Path
}

// enclosingModule returns the folder and the path of the module that a folder is in, or
// nothing.
func enclosingModule(dir string) (root, module string) {
	for {
		text, err := os.ReadFile(filepath.Join(dir, "go.mod"))
		if err == nil {
			for line := range strings.Lines(string(text)) {
				if path, ok := strings.CutPrefix(strings.TrimSpace(line), "module "); ok {
					return dir, strings.Trim(strings.TrimSpace(path), `"`)
				}
			}
			return dir, ""
		}
		if filepath.Dir(dir) == dir {
			return "", ""
		}
		dir = filepath.Dir(dir)
	}
}
