//go:build !darwin && !windows

package local

import "os"

// freeMemory returns the bytes that new processes can take. Other systems than Linux lack the files, and so do not tell it.
func freeMemory() int64 { return freeOnLinux(os.DirFS("/")) }
