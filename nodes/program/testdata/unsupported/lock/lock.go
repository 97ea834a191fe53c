package lock

import "syscall"

// Lock watches a file, with a call that Linux lacks.
func Lock(fd int) (int, error) { return syscall.Kqueue() }
