package wasm

import (
	"fmt"
	"os"
	"strings"
	"syscall"
)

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

// useHugePages asks Linux to keep large machine code in huge pages, for which the processor looks up fewer addresses. wazero does
// not tell where that code is, but nothing else in this process is executable and without a file.
func useHugePages() {
	const collapse, least = 25, 16 << 20      // MADV_COLLAPSE, since Linux 6.1
	maps, _ := os.ReadFile("/proc/self/maps") // it works without
	for line := range strings.Lines(string(maps)) {
		var from, to uintptr
		if _, err := fmt.Sscanf(line, "%x-%x r-xp 00000000 00:00 0", &from, &to); err == nil && to-from >= least {
			_, _, _ = syscall.Syscall(syscall.SYS_MADVISE, from, to-from, collapse) // the same
		}
	}
}
