package installed

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// role says what preload/turns.c does before a program begins.
type role string

const (
	serverRole role = "server" // enters the inner sandbox, and takes turns
	probeRole  role = "probe"  // enters the inner sandbox
	toolRole   role = "tool"   // stays in the outer sandbox
)

// launch describes the start of a program.
type launch struct {
	role            role
	folder, program string
	args            []string  // with the name of the program
	files           []uintptr // that it inherits, after those that all programs get
}

// child is a program with the library, in a process group of its own.
type child struct {
	pid      int
	output   int // a pipe
	lifeline int // when it closes, the kernel kills the group
	printed  []byte
	reaped   bool // the first process
}

// spawn is the only way to start a program of an installation. It returns when the program has proved that it is confined.
func (h *linux) spawn(l launch) (*child, error) {
	own, err := readStatus("thread-self") // a container has filters already
	if err != nil {
		return nil, fmt.Errorf("cannot check a sandbox without /proc: %w", err)
	}
	filters := own.filters() + 2
	if l.role == toolRole {
		filters--
	}
	admission, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return nil, err
	}
	defer closeAll(admission[0])
	c, err := h.fork(l, admission[1])
	closeAll(admission[1])
	if err != nil {
		return nil, fmt.Errorf("cannot start %s: %w", l.program, err)
	}
	if err := c.admit(admission[0], filters); err != nil {
		c.kill()
		return nil, fmt.Errorf("%s was ended, because %w: %s\n"+
			"hint: it must load a library through LD_PRELOAD, as the package of your distribution does",
			l.program, errUnconfined, describeEnd(string(c.printed), err))
	}
	return c, nil
}

// fork starts a program in the outer sandbox. It passes the descriptors in the order that preload/turns.c expects.
func (h *linux) fork(l launch, admission int) (*child, error) {
	env, writable := []string{"LD_PRELOAD=/proc/self/fd/3", "TZ=UTC", "ORRERY_ROLE=" + string(l.role)}, []string{l.folder}
	if l.role == toolRole {
		env, writable = append(env, "PATH=/usr/bin:/bin"), append(writable, "/dev/shm") // initdb tries shm_open
	} else {
		env = append(env, "ORRERY_READABLE="+strings.Join(readable(l.program), ":"))
	}
	output, err := newPipe()
	if err != nil {
		return nil, err
	}
	lifeline, err := newPipe()
	if err != nil {
		closeAll(output.read, output.write)
		return nil, err
	}
	defer closeAll(output.write, lifeline.read)
	c := &child{output: output.read, lifeline: lifeline.write}
	files := []uintptr{h.null.Fd(), uintptr(output.write), uintptr(output.write), h.library.Fd(), uintptr(lifeline.read), uintptr(admission)}
	err = inOuterSandbox(writable, func() (err error) {
		c.pid, err = syscall.ForkExec(l.program, l.args, &syscall.ProcAttr{
			Dir: l.folder, Env: env, Files: append(files, l.files...), Sys: &syscall.SysProcAttr{Setsid: true, Credential: h.user},
		})
		return err
	})
	if err != nil {
		closeAll(c.output, c.lifeline)
		return nil, err
	}
	if err := tie(lifeline.read, c.pid); err != nil {
		c.kill()
		return nil, fmt.Errorf("cannot tie it to this process: %w", err)
	}
	return c, nil
}

// tie lets the kernel kill a process group when the other end of a pipe closes. The library does the same, in case this
// process is killed just before.
func tie(lifeline, group int) error {
	set := func(command, value int) error {
		_, err := unix.FcntlInt(uintptr(lifeline), command, value)
		return err
	}
	return errors.Join(set(unix.F_SETOWN, -group), set(unix.F_SETSIG, int(unix.SIGKILL)), set(unix.F_SETFL, unix.O_ASYNC|unix.O_NONBLOCK))
}

// admit waits for the word of the library, asks the kernel whether the word is true, and then lets the program begin.
func (c *child) admit(admission, filters int) error {
	// The loader takes milliseconds, and waits only for a processor or a disk. So a program that computes or sleeps for long
	// has begun without the library. A busy machine does not count against it.
	const mostCPU, mostSleep = 2 * time.Second, 2 * time.Second
	pid := strconv.Itoa(c.pid)
	var slept time.Duration
	err := c.awaitReadable(admission, time.Minute, func() error {
		s, _ := readStatus(pid) // without it, the other limits hold
		if strings.HasPrefix(s["State"], "S") {
			slept += tick
		}
		if slept > mostSleep || cpuTime(int32(c.pid)) > mostCPU {
			return errors.New("it runs without Orrery's library")
		}
		return nil
	})
	if err != nil {
		return err
	}
	if n, _ := unix.Read(admission, []byte{0}); n != 1 {
		return errors.New("the library of Orrery has not answered")
	}
	s, err := readStatus(pid)
	if err != nil {
		return err
	}
	if err := s.confined(filters); err != nil {
		return err
	}
	_, err = unix.SendmsgN(admission, []byte{0}, nil, nil, unix.MSG_NOSIGNAL)
	return err
}

const tick = 100 * time.Millisecond

// awaitReadable collects the output until a descriptor is readable or closed, for a limited real time. It calls check after each tick.
func (c *child) awaitReadable(fd int, limit time.Duration, check func() error) error {
	fds := []unix.PollFd{{Fd: int32(fd), Events: unix.POLLIN}, {Fd: int32(c.output), Events: unix.POLLIN}}
	// Ticks are counted, because the time in which the user has suspended this process must not count.
	for left, checked := limit, time.Now(); left > 0; {
		_, err := unix.Poll(fds, int(tick.Milliseconds()))
		switch {
		case errors.Is(err, unix.EINTR):
		case err != nil:
			return err
		case fds[0].Revents != 0:
			for read := 0; read < mostPrinted && c.hasOutput(); read += outputChunk { // it may print without end
				c.readOutput()
			}
			return nil
		case fds[1].Revents&unix.POLLIN != 0:
			c.readOutput()
		case fds[1].Revents != 0:
			fds[1].Fd = -1 // it is closed
		}
		if time.Since(checked) < tick {
			continue
		}
		left, checked = left-tick, time.Now()
		if err := check(); err != nil {
			return err
		}
	}
	return fmt.Errorf("it has not answered for %v", limit)
}

func (c *child) hasOutput() bool {
	size, err := unix.IoctlGetInt(c.output, unix.TIOCINQ)
	return err == nil && size > 0
}

const mostPrinted, outputChunk = 1 << 20, 4096

// readOutput keeps only the end of what a program prints.
func (c *child) readOutput() {
	var b [outputChunk]byte
	if n, err := unix.Read(c.output, b[:]); err == nil {
		c.printed = append(c.printed, b[:n]...)
		c.printed = c.printed[max(len(c.printed)-mostPrinted, 0):]
	}
}

// kill ends all processes of the group, and waits for them.
func (c *child) kill() {
	if !c.reaped { // else the number may belong to another process by now, and the lifeline must do
		_ = unix.Kill(-c.pid, unix.SIGKILL)
	}
	closeAll(c.lifeline, c.output)
	for errors.As(wait(-c.pid), new(exitError)) {
	}
}

// wait waits for a process, or for any process of the group -pid. The error is an exitError, even for status 0.
func wait(pid int) error {
	for {
		var status unix.WaitStatus
		switch _, err := unix.Wait4(pid, &status, 0, nil); {
		case errors.Is(err, unix.EINTR):
		case err != nil:
			return err
		case status.Signaled():
			return exitError{signal: int(status.Signal())}
		default:
			return exitError{status: status.ExitStatus()}
		}
	}
}

func (h *linux) askVersion(program string) (string, error) {
	folder, err := h.newFolder(nil)
	if err != nil {
		return "", err
	}
	defer remove(folder)
	return h.runToEnd(launch{role: probeRole, folder: folder, program: program, args: []string{program, "--version"}}, 30*time.Second)
}

func (h *linux) runTool(folder, program string, args ...string) (string, error) {
	if _, err := readBuild(program); err != nil {
		return "", err
	}
	return h.runToEnd(launch{role: toolRole, folder: folder, program: program, args: append([]string{program}, args...)}, 5*time.Minute)
}

// runToEnd returns the output of a program. It leaves no process behind.
func (h *linux) runToEnd(l launch, limit time.Duration) (string, error) {
	c, err := h.spawn(l)
	if err != nil {
		return "", err
	}
	defer c.kill()
	watch, err := unix.PidfdOpen(c.pid, 0)
	if err != nil {
		return "", fmt.Errorf("cannot watch a process: %w", err)
	}
	defer closeAll(watch)
	if err := c.awaitReadable(watch, limit, func() error { return nil }); err != nil {
		return string(c.printed), err
	}
	_ = unix.Kill(-c.pid, unix.SIGKILL) // its children, while the number of the group is still taken
	c.reaped = true
	if err := wait(c.pid); !errors.Is(err, exitError{}) {
		return string(c.printed), err
	}
	return string(c.printed), nil
}
