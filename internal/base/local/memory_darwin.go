package local

import "golang.org/x/sys/unix"

// freeMemory returns the bytes that new processes can take. The number of free pages would be far too low, because macOS
// fills its memory with caches.
func freeMemory() int64 {
	total, err := unix.SysctlUint64("hw.memsize")
	if err != nil {
		return unknownMemory
	}
	percent, err := unix.SysctlUint32("kern.memorystatus_level") // the "free percentage" of memory_pressure(1)
	if err != nil || percent > 100 {
		return int64(total)
	}
	return int64(total) / 100 * int64(percent)
}
