package wasm

import "syscall"

// reserve returns an empty slice with a capacity outside of Go's heap, or nil. Only the pages that a program touches take
// memory. In the heap, each would count several times, because the garbage collector lets it grow in proportion.
func reserve(size int) []byte {
	b, err := syscall.Mmap(-1, 0, size, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_PRIVATE|syscall.MAP_ANON|syscall.MAP_NORESERVE)
	if err != nil {
		return nil // the heap serves instead
	}
	_ = syscall.Madvise(b, syscall.MADV_HUGEPAGE) // fewer page faults at each start; it works without
	return b[:0]
}

// release gives the pages of a memory back to the system. It reports whether the memory is all zeros now.
func release(b []byte) bool { return syscall.Madvise(b, syscall.MADV_DONTNEED) == nil }
