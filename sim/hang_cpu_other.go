//go:build !(linux || darwin || freebsd || netbsd || openbsd || dragonfly || windows)

package sim

import (
	"runtime"
	"time"
)

var began = time.Now()

// cpuTime returns what this program could have used on an idle machine, because this system does not
// say what it has used.
func cpuTime() time.Duration { return time.Since(began) * time.Duration(runtime.GOMAXPROCS(0)) }
