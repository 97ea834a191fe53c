package installed

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"slices"
	"sync/atomic"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// slot and page are in memory that all processes of a server share. preload/turns.c explains their fields.
type slot struct {
	turn, pid, number, connection int32
	due                           time.Duration
	_                             uint64
}

type page struct {
	now      time.Duration
	wall     int64
	syncTime time.Duration
	random   uint64
	_, used  int32
	slots    [1024]slot
}

// processes is the group of Linux.
type processes struct {
	*child
	page     *page
	memory   []byte
	folder   int
	turnEnds int           // a pipe with one byte for each turn
	watches  map[int32]int // by pid: a descriptor that becomes readable when the process has ended
}

const never = time.Duration(math.MaxInt64)

func (h *linux) start(s *Server, folder string, random uint64) (_ group, err error) {
	const firstPID = 100
	g := &processes{watches: map[int32]int{}, folder: -1, turnEnds: -1}
	defer func() {
		if err != nil {
			g.release()
		}
	}()
	memory, err := unix.MemfdCreate("orrery", unix.MFD_CLOEXEC)
	if err != nil {
		return nil, err
	}
	defer closeAll(memory)
	size := int(unsafe.Sizeof(page{}))
	if err := unix.Ftruncate(memory, int64(size)); err != nil {
		return nil, err
	}
	if g.memory, err = unix.Mmap(memory, 0, size, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED); err != nil {
		return nil, err
	}
	g.page = (*page)(unsafe.Pointer(&g.memory[0]))
	g.page.random, g.page.used, g.page.slots[leader].number = random, 1, firstPID
	if g.folder, err = unix.Open(folder, unix.O_PATH|unix.O_CLOEXEC, 0); err != nil {
		return nil, err
	}
	turnEnds, err := newPipe()
	if err != nil {
		return nil, err
	}
	defer closeAll(turnEnds.write)
	g.turnEnds = turnEnds.read
	g.child, err = h.spawn(launch{
		role: serverRole, folder: folder, program: s.program, args: s.args, files: []uintptr{uintptr(memory), uintptr(turnEnds.write)},
	})
	if err != nil {
		return nil, err
	}
	g.page.slots[leader].pid = int32(g.pid)
	return g, nil
}

func (g *processes) setClock(now time.Duration, wall time.Time, sync time.Duration) {
	g.page.now, g.page.wall, g.page.syncTime = now, wall.UnixNano(), sync
}

// lives reports whether a slot has a process. A process that has ended keeps its turn for ever.
func (s *slot) lives() bool { return s.pid != 0 && s.turn == 0 }

func (g *processes) due() (now []process, next time.Duration) {
	next = never
	for i := range g.page.slots[:g.page.used] {
		switch s := &g.page.slots[i]; {
		case !s.lives():
		case s.due <= g.page.now:
			now = append(now, process(i))
		default:
			next = min(next, s.due)
		}
	}
	return now, next
}

func (g *processes) wake(q process) { g.page.slots[q].due = 0 }

func (g *processes) forkedFor(connection int) process {
	i := slices.IndexFunc(g.page.slots[:g.page.used], func(s slot) bool { return int(s.connection) == connection && s.lives() })
	return max(process(i), leader)
}

func (g *processes) signal(sig stopSignal) { g.signalLeader(unix.Signal(sig)) }

// signalLeader sends a signal to the first thread. Other threads would handle it out of turn.
func (g *processes) signalLeader(sig unix.Signal) {
	_ = unix.Tgkill(g.pid, g.pid, sig) // if the leader has ended, its next turn shows that
	g.wake(leader)
}

func (g *processes) run(q process, limit time.Duration) (time.Duration, error) {
	const futexWake = 1
	s := &g.page.slots[q]
	if !s.lives() {
		return 0, nil
	}
	pid := s.pid
	watch, known := g.watches[pid]
	if !known {
		var err error
		if watch, err = unix.PidfdOpen(int(pid), 0); err != nil {
			return 0, fmt.Errorf("cannot watch a process: %w", err)
		}
		g.watches[pid] = watch
	}
	before := cpuTime(pid)
	atomic.StoreInt32(&s.turn, 1)
	if _, _, errno := unix.Syscall(unix.SYS_FUTEX, uintptr(unsafe.Pointer(&s.turn)), futexWake, 1); errno != 0 {
		return 0, fmt.Errorf("cannot wake a process: %w", errno)
	}
	ended, err := g.await(pid, watch, before+limit)
	used := cpuTime(pid) - before
	switch {
	case err != nil || !ended:
		return used, err
	case q == leader:
		g.reaped = true
		return used, wait(g.pid)
	}
	closeAll(watch)
	delete(g.watches, pid)
	// The kernel's SIGCHLD can still be on its way. A signal to the group waits for it, so that the two become one.
	_ = unix.Kill(-g.pid, 0)
	g.signalLeader(unix.SIGCHLD)
	return used, nil
}

// await waits until a process gives its turn back, ends, or has used some CPU time. It blocks in a system call,
// because the simulator would take a wait for a channel for a hang.
func (g *processes) await(pid int32, watch int, limit time.Duration) (ended bool, err error) {
	const milliseconds, mostIdle = 100, 600
	const output, turnEnds, ends = 0, 1, 2
	for idle, last := 0, time.Duration(0); idle < mostIdle; {
		fds := []unix.PollFd{
			output: {Fd: int32(g.output), Events: unix.POLLIN}, turnEnds: {Fd: int32(g.turnEnds), Events: unix.POLLIN},
			ends: {Fd: int32(watch), Events: unix.POLLIN},
		}
		ready, err := unix.Poll(fds, milliseconds)
		switch {
		case errors.Is(err, unix.EINTR):
			continue
		case err != nil:
			return false, err
		case fds[output].Revents&unix.POLLIN != 0:
			g.readOutput()
		case fds[turnEnds].Revents&unix.POLLIN != 0 || fds[ends].Revents != 0:
			if g.hasOutput() { // it came while poll looked at the other descriptors
				continue
			}
			if fds[turnEnds].Revents&unix.POLLIN == 0 {
				return true, nil
			}
			_, err := unix.Read(g.turnEnds, []byte{0})
			return false, err
		}
		now := cpuTime(pid)
		if now > limit {
			return false, errEndless
		}
		if now != last {
			idle, last = 0, now
		} else if ready == 0 {
			idle++
		}
	}
	return false, errors.New("a process has waited for a minute in a call that takes no turns")
}

func (g *processes) takeOutput() string {
	end := bytes.LastIndexByte(g.printed, '\n') + 1
	lines := string(g.printed[:end])
	g.printed = g.printed[end:]
	return lines
}

// cpuTime returns the CPU time of a process, see clock_getcpuclockid(3).
func cpuTime(pid int32) time.Duration {
	const ofScheduler = 2
	var t unix.Timespec
	if unix.ClockGettime(^pid<<3|ofScheduler, &t) != nil {
		return 0
	}
	return time.Duration(t.Nano())
}

func (g *processes) stop() {
	g.kill()
	g.release()
}

func (g *processes) release() {
	for _, watch := range g.watches {
		closeAll(watch)
	}
	closeAll(g.folder, g.turnEnds)
	_ = unix.Munmap(g.memory) // it fails only if nothing was mapped
	g.page = nil
}

func (g *processes) connect(name string) (socket, error) {
	fd, err := unix.Socket(unix.AF_UNIX, unix.SOCK_STREAM|unix.SOCK_NONBLOCK|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return nil, err
	}
	// The whole path can be too long for the address of a socket.
	err = unix.Connect(fd, &unix.SockaddrUnix{Name: fmt.Sprintf("/proc/self/fd/%d/%s", g.folder, name)})
	if err == nil {
		return unixSocket(fd), nil
	}
	closeAll(fd)
	if errors.Is(err, unix.ECONNREFUSED) || errors.Is(err, unix.ENOENT) || errors.Is(err, unix.EAGAIN) {
		return nil, ErrDown
	}
	return nil, err
}

type unixSocket int

func (s unixSocket) read(to []byte) ([]byte, bool) {
	var b [16 << 10]byte
	for {
		n, err := unix.Read(int(s), b[:])
		if n <= 0 {
			return to, !errors.Is(err, unix.EAGAIN)
		}
		to = append(to, b[:n]...)
	}
}

func (s unixSocket) write(b []byte) int {
	n, err := unix.SendmsgN(int(s), b, nil, nil, unix.MSG_NOSIGNAL)
	switch {
	case errors.Is(err, unix.EAGAIN):
		return 0
	case err != nil:
		return len(b)
	}
	return n
}

func (s unixSocket) closeWrite() { _ = unix.Shutdown(int(s), unix.SHUT_WR) } // the server may have closed its end
func (s unixSocket) close()      { closeAll(int(s)) }
