//go:build unix && !aix && !solaris

package cache

import (
	"errors"
	"os"
	"syscall"
)

// lockShared locks a file until it is closed. On a file system without locks, only the time of its last use protects an entry.
func lockShared(f *os.File) {
	for errors.Is(syscall.Flock(int(f.Fd()), syscall.LOCK_SH), syscall.EINTR) {
	}
}

// lockAlone reports false if the file exists, and a process has locked it.
func lockAlone(path string) (unlock func(), ok bool) {
	f, err := os.Open(path)
	if err != nil {
		return func() {}, true
	}
	unlock = func() { _ = f.Close() } // it was not written
	if errors.Is(syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB), syscall.EWOULDBLOCK) {
		unlock()
		return nil, false
	}
	return unlock, true
}
