package installed

import (
	"errors"
	"fmt"
	"os"
	"time"
)

// host is the operating system. Only Linux has one.
type host interface {
	// newFolder returns a new data folder with the content of an image. The caller removes it.
	newFolder(image) (string, error)
	// restore undoes all changes to a data folder whose server has ended.
	restore(folder string, content image) error
	// askVersion returns what a server prints for --version. It runs in the server's sandbox, so it fails if a start would.
	askVersion(program string) (string, error)
	// runTool runs initdb to its end, with a clock that stands still, and returns its output. The tool may read all files
	// and start programs, so it must not execute any text of users.
	runTool(folder, program string, args ...string) (string, error)
	// start starts a server in its sandbox. It waits for its first turn.
	start(s *Server, folder string, random uint64) (group, error)
}

// process is the index of a process in its group.
type process int

// leader is the first process of a server.
const leader process = 0

// stopSignal is the number of the signal that asks a server to shut down.
type stopSignal int

const sigint, sigterm stopSignal = 2, 15

// group is the processes of one start of a server. All of them wait, except during run.
type group interface {
	// setClock sets the monotonic clock, the wall clock, and the time that a sync takes.
	setClock(now time.Duration, wall time.Time, sync time.Duration)
	// due returns the processes that want a turn, and when the next of the others does.
	due() (now []process, next time.Duration)
	wake(process)
	// run gives a process its turn, and returns the CPU time that it has used. The error is errEndless beyond the limit,
	// or an exitError if the leader has ended.
	run(q process, limit time.Duration) (time.Duration, error)
	// connect opens a connection. The server accepts them in order, so both sides can number them.
	connect(socket string) (socket, error)
	// forkedFor returns the process that serves a connection, or else the leader.
	forkedFor(connection int) process
	signal(stopSignal)
	// takeOutput returns the complete lines that the server has printed since the last call.
	takeOutput() string
	// stop kills all processes where they are.
	stop()
}

// socket is a connection to a server. No method blocks.
type socket interface {
	// read appends all that has arrived.
	read(to []byte) (_ []byte, ended bool)
	// write returns how much the server has room for. It takes everything if the server has closed its end.
	write(b []byte) int
	closeWrite()
	close()
}

var errEndless = errors.New("it does not end its turn")

// errUnconfined means that a program has not proved that it is in its sandbox.
var errUnconfined = errors.New("it has not entered its sandbox")

// exitError is the end of a program.
type exitError struct{ status, signal int }

func (e exitError) Error() string {
	if e.signal != 0 {
		return fmt.Sprintf("signal %d", e.signal)
	}
	return fmt.Sprintf("exit status %d", e.status)
}

// remove removes a temporary file or folder. A failure changes no result, and nobody could act on it.
func remove(path string) { _ = os.RemoveAll(path) }
