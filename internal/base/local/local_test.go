package local

import (
	"runtime"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"testing/synctest"
	"time"
)

func TestWorkersFitTheMemory(t *testing.T) {
	const meminfo = "MemTotal: 16777216 kB\nMemAvailable:    8388608 kB\n"
	for _, c := range []struct {
		meminfo, limit string
		want           int
	}{
		{"", "", 16},
		{meminfo, "max\n", 8},
		{meminfo, "3221225472\n", 3},
		{meminfo, "1000\n", 1},
	} {
		root := fstest.MapFS{"proc/meminfo": {Data: []byte(c.meminfo)}, "sys/fs/cgroup/memory.max": {Data: []byte(c.limit)}}
		if got := fitting(16, 1<<30, freeOnLinux(root)); got != c.want {
			t.Errorf("%+v: %d workers", c, got)
		}
	}
}

func TestThisSystemTellsItsFreeMemory(t *testing.T) {
	if !slices.Contains([]string{"linux", "darwin", "windows"}, runtime.GOOS) {
		t.Skip("Orrery does not ask this system")
	}
	if free := freeMemory(); free < 1<<20 || free > 1<<50 {
		t.Errorf("%d bytes are free", free)
	}
}

func TestMeanwhile(t *testing.T) {
	synctest.Test(t, func(t *testing.T) { // its clock is virtual
		var out strings.Builder
		done := Meanwhile(&out, "building x")
		<-time.After(40 * time.Second)
		done()
		if want := "building x: 15s so far\nbuilding x: 30s so far\n"; out.String() != want {
			t.Errorf("got %q, want %q", out.String(), want)
		}
	})
}
