// Package local knows the real machine on which Orrery runs: its free memory, how long a build takes, and how to replace
// a file. Nothing of it may reach a run.
package local

import (
	"fmt"
	"io"
	"io/fs"
	"math"
	"os"
	"runtime"
	"strconv"
	"strings"
	"time"
)

// Cores returns the number of threads that can compute at once.
func Cores() int { return runtime.GOMAXPROCS(0) }

// Workers returns one worker for each core, or fewer if each needs a number of bytes that does not fit that often.
func Workers(need int64) int { return fitting(Cores(), need, freeMemory()) }

func fitting(cores int, need, free int64) int {
	return int(min(int64(cores), max(free/max(need, 1), 1)))
}

// unknownMemory stands for the free memory of a system that does not tell it.
const unknownMemory int64 = math.MaxInt64

// freeOnLinux returns the bytes that Linux has left, within the limit of a container.
func freeOnLinux(root fs.FS) int64 {
	free := unknownMemory
	for _, source := range []struct {
		file, label string
		unit        int64
	}{
		{"proc/meminfo", "MemAvailable:", 1024},
		{"sys/fs/cgroup/memory.max", "", 1}, // "max" without a limit
		{"sys/fs/cgroup/memory/memory.limit_in_bytes", "", 1},
	} {
		text, err := fs.ReadFile(root, source.file)
		_, rest, found := strings.Cut(string(text), source.label)
		if words := strings.Fields(rest); err == nil && found && len(words) > 0 {
			if n, err := strconv.ParseInt(words[0], 10, 64); err == nil {
				free = min(free, n*source.unit)
			}
		}
	}
	return free
}

// Executable returns a text that changes whenever the running command is built again, or "" if it cannot tell.
func Executable() string {
	name, err := os.Executable()
	if err != nil {
		return ""
	}
	info, err := os.Stat(name)
	if err != nil {
		return ""
	}
	return fmt.Sprint(name, info.Size(), info.ModTime().UnixNano())
}

// Meanwhile says every 15 s what still goes on, such as "building x", until the caller calls done.
func Meanwhile(out io.Writer, work string) (done func()) {
	const every = 15 * time.Second
	stop, stopped := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(stopped)
		ticker := time.NewTicker(every)
		defer ticker.Stop()
		for start := time.Now(); ; {
			select {
			case <-stop:
				return
			case <-ticker.C:
				_, _ = fmt.Fprintf(out, "%s: %v so far\n", work, time.Since(start).Round(time.Second)) // the work goes on without it
			}
		}
	}()
	return func() {
		close(stop)
		<-stopped
	}
}
