package installed

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"sync"
	"syscall"

	"golang.org/x/sys/unix"
)

// linux is the only host.
type linux struct {
	library *os.File // see sealed
	null    *os.File
	folder  string              // for the data folders of this process
	user    *syscall.Credential // of the servers; nil is the user of this process
}

var thisHost = sync.OnceValues(func() (host, error) {
	if runtime.GOARCH != "amd64" && runtime.GOARCH != "arm64" {
		return nil, fmt.Errorf("installed servers need amd64 or arm64, and this is %s", runtime.GOARCH)
	}
	if _, err := landlockVersion(); err != nil {
		return nil, err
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
	if h.library, err = sealed(library); err != nil {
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

// sealed returns a file in memory that nobody can change. Servers load the library from it, so they get the bytes that were checked.
// Also, their user may not reach the cache folder, or its mount may forbid executable files.
func sealed(content []byte) (*os.File, error) {
	fd, err := unix.MemfdCreate("orrery-library", unix.MFD_CLOEXEC|unix.MFD_ALLOW_SEALING)
	if err != nil {
		return nil, fmt.Errorf("cannot make a file in memory: %w", err)
	}
	f := os.NewFile(uintptr(fd), "library")
	if _, err = f.Write(content); err == nil {
		_, err = unix.FcntlInt(f.Fd(), unix.F_ADD_SEALS, unix.F_SEAL_WRITE|unix.F_SEAL_GROW|unix.F_SEAL_SHRINK|unix.F_SEAL_SEAL)
	}
	if err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return f, nil
}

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
