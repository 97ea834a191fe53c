package installed

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"sync"
	"syscall"

	"golang.org/x/sys/unix"
)

// linux is the only host.
type linux struct {
	library *os.File // servers load it through this descriptor, because they may not reach the cache folder
	null    *os.File
	folder  string              // for the data folders of this process
	user    *syscall.Credential // of the servers; nil is the user of this process
}

var thisHost = sync.OnceValues(func() (host, error) {
	if runtime.GOARCH != "amd64" && runtime.GOARCH != "arm64" {
		return nil, fmt.Errorf("installed servers need amd64 or arm64, and this is %s", runtime.GOARCH)
	}
	if _, _, errno := unix.Syscall(unix.SYS_LANDLOCK_CREATE_RULESET, 0, 0, unix.LANDLOCK_CREATE_RULESET_VERSION); errno != 0 {
		return nil, fmt.Errorf("this kernel has no Landlock, which keeps the server away from your files: %w\n"+
			"hint: use Linux 5.13 or later, with landlock in the boot parameter lsm", errno)
	}
	library, err := buildLibrary()
	if err != nil {
		return nil, err
	}
	h := &linux{}
	if os.Geteuid() == 0 {
		const nobody = 65534
		h.user = &syscall.Credential{Uid: nobody, Gid: nobody}
	}
	if h.library, err = os.Open(library); err != nil {
		return nil, err
	}
	if h.null, err = os.OpenFile(os.DevNull, os.O_RDWR, 0); err != nil {
		return nil, err
	}
	// The children of a killed server would stay as zombies in a container without init.
	if err := unix.Prctl(unix.PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0); err != nil {
		return nil, fmt.Errorf("cannot adopt the processes of servers: %w", err)
	}
	return h, h.makeFolder()
})

const folderPrefix = "orrery-servers-"

// temporaryFolder prefers memory, unless there is little of it, as in most containers.
func temporaryFolder() string {
	const memory, enough = "/dev/shm", 1 << 30
	var fs unix.Statfs_t
	if unix.Statfs(memory, &fs) == nil && fs.Bavail*uint64(fs.Bsize) >= enough && unix.Access(memory, unix.W_OK) == nil {
		return memory
	}
	return os.TempDir()
}

// makeFolder makes the folder of this process, and a janitor that removes it when this process ends in any way.
func (h *linux) makeFolder() (err error) {
	parent := temporaryFolder()
	removeAbandoned(parent)
	if h.folder, err = os.MkdirTemp(parent, folderPrefix); err != nil {
		return err
	}
	// The lock and the pipe stay open for ever.
	lock, err := unix.Open(h.folder, unix.O_DIRECTORY|unix.O_CLOEXEC, 0)
	if err != nil {
		return err
	}
	ended, err := newPipe()
	if err = errors.Join(err, unix.Flock(lock, unix.LOCK_EX)); err != nil {
		return err
	}
	defer closeAll(ended.read)
	const janitor = `read line; rm -rf -- "$0" || { sleep 1; rm -rf -- "$0"; }` // the servers may still be dying
	_, err = syscall.ForkExec("/bin/sh", []string{"sh", "-c", janitor, h.folder}, &syscall.ProcAttr{
		Dir: "/", Env: []string{"PATH=/usr/bin:/bin"}, Files: []uintptr{uintptr(ended.read), h.null.Fd(), h.null.Fd()},
		Sys: &syscall.SysProcAttr{Setsid: true},
	})
	if err != nil {
		return fmt.Errorf("cannot start /bin/sh: %w", err)
	}
	return os.Chmod(h.folder, lockedMode)
}

// lockedMode lets the servers pass through a folder. It also shows that its process has taken the lock.
const lockedMode = 0o711

// removeAbandoned removes the folders of this user's processes that were killed together with their janitors.
func removeAbandoned(parent string) {
	folders, _ := filepath.Glob(filepath.Join(parent, folderPrefix+"*"))
	for _, folder := range folders {
		fd, err := unix.Open(folder, unix.O_DIRECTORY|unix.O_NOFOLLOW|unix.O_CLOEXEC, 0)
		if err != nil {
			continue
		}
		var stat unix.Stat_t
		ours := unix.Fstat(fd, &stat) == nil && int(stat.Uid) == os.Geteuid() && stat.Mode&0o777 == lockedMode
		if ours && unix.Flock(fd, unix.LOCK_EX|unix.LOCK_NB) == nil {
			remove(folder)
		}
		closeAll(fd)
	}
}

// child is a program with the library, in a process group of its own.
type child struct {
	pid      int
	output   int // a pipe
	lifeline int // when it closes, the kernel kills the group
}

// spawn passes the descriptors in the order that preload/turns.c expects.
func (h *linux) spawn(folder, program string, args, env []string, more ...uintptr) (child, error) {
	output, err := newPipe()
	if err != nil {
		return child{}, err
	}
	lifeline, err := newPipe()
	if err != nil {
		closeAll(output.read, output.write)
		return child{}, err
	}
	defer closeAll(output.write, lifeline.read)
	files := []uintptr{h.null.Fd(), uintptr(output.write), uintptr(output.write), h.library.Fd(), uintptr(lifeline.read)}
	pid, err := syscall.ForkExec(program, args, &syscall.ProcAttr{
		Dir: folder, Env: append(env, "LD_PRELOAD=/proc/self/fd/3", "TZ=UTC"), Files: append(files, more...),
		Sys: &syscall.SysProcAttr{Setsid: true, Credential: h.user},
	})
	if err != nil {
		closeAll(output.read, lifeline.write)
		return child{}, fmt.Errorf("cannot start %s in %s: %w", program, folder, err)
	}
	return child{pid, output.read, lifeline.write}, nil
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

func (h *linux) runAlone(folder, program string, args ...string) (string, error) {
	c, err := h.spawn(folder, program, append([]string{program}, args...), []string{"PATH=/usr/bin:/bin"})
	if err != nil {
		return "", err
	}
	defer closeAll(c.lifeline)
	output := os.NewFile(uintptr(c.output), "output")
	text, readErr := io.ReadAll(output)
	if err := wait(c.pid); !errors.Is(err, exitError{}) {
		readErr = err
	}
	return string(text), errors.Join(readErr, output.Close())
}

type pipe struct{ read, write int }

func newPipe() (pipe, error) {
	var ends [2]int
	err := unix.Pipe2(ends[:], unix.O_CLOEXEC)
	return pipe{ends[0], ends[1]}, err
}

// closeAll closes descriptors that hold no data which must last.
func closeAll(fds ...int) {
	for _, fd := range fds {
		_ = unix.Close(fd)
	}
}
