package program

import (
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/internal/dev/effort"
	"github.com/orrery-sim/orrery/sim"
)

var buildLinux = sync.OnceValues(func() (*Program, error) { return Build("testdata/linux", ".") })

// runCases runs a case of testdata/linux on each node: the first on "server", the second on "client".
func runCases(t *testing.T, disturb func(w *sim.World), cases ...string) string {
	if testing.Short() {
		t.Skip("building a program takes too long")
	}
	prog, err := buildLinux()
	if err != nil {
		t.Fatal(err)
	}
	return transcript(1, 10*time.Minute, func(w *sim.World) {
		for i, name := range cases {
			n := w.Node([]string{"server", "client"}[i], prog.Boot(Options{Args: strings.Fields(name)}))
			n.SetDisk(sim.DiskConfig{Capacity: 64 << 20, Ext4: true})
		}
		if disturb != nil {
			disturb(w)
		}
	})
}

// compareAnswers compares with what Linux has answered.
func compareAnswers(t *testing.T, text string) {
	recorded, err := os.ReadFile("testdata/linux/answers.txt")
	if err != nil {
		t.Fatal(err)
	}
	got := strings.Split(text, "\n")
	for i, want := range strings.Split(strings.TrimSpace(string(recorded)), "\n") {
		if i >= len(got) {
			t.Fatalf("the answers end before %q", want)
		}
		if got[i] != want {
			t.Errorf("got      %s\nexpected %s", got[i], want)
		}
	}
}

func TestAnswersAsLinux(t *testing.T) {
	var w *sim.World
	text := runCases(t, func(world *sim.World) { w = world }, "")
	compareAnswers(t, strings.ReplaceAll(text, "server: ", ""))
	mustContain(t, text, "server: exit status 0\nok\n")
	if lacked := w.Lacked(); len(lacked) > 0 {
		t.Errorf("not simulated: %q", lacked)
	}
}

// The recorded answers are those of the real system. To renew them, run the program in an empty folder.
func TestLinuxAnswers(t *testing.T) {
	if runtime.GOOS != "linux" || runtime.GOARCH != "amd64" || !effort.All() {
		t.Skip("it needs Linux on x86-64 and ORRERY_TESTS=all")
	}
	binary := filepath.Join(t.TempDir(), "linux")
	if out, err := exec.Command("go", "build", "-tags=native", "-o", binary, "./testdata/linux").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	c := exec.Command(binary)
	c.Dir = t.TempDir()
	out, err := c.CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	compareAnswers(t, string(out))
}

func TestPackagesWithoutLinuxFiles(t *testing.T) {
	mustContain(t, runCases(t, nil, "files"), "server: files: simulated other\n")
}

func TestLoopbackIsPrivate(t *testing.T) {
	mustContain(t, runCases(t, nil, "listen-privately", "dial-both"), "client: private: connection refused\n")
}

// Go probes after 15 s, and then 9 times every 15 s.
func TestKeepAlive(t *testing.T) {
	for want, fault := range map[string]func(*sim.Node){
		"connection timed out 2m30s":   (*sim.Node).Crash,
		"connection reset by peer 15s": func(n *sim.Node) { n.Crash(); n.Restart() },
	} {
		disturb := func(w *sim.World) { w.At(time.Second, "fault", func() { fault(w.Lookup("server")) }) }
		mustContain(t, runCases(t, disturb, "idle", "wait"), "client: waited: "+want+"\n")
	}
	if text := runCases(t, nil, "idle", "wait"); strings.Contains(text, "waited") {
		t.Errorf("an idle connection has ended:\n%s", text)
	}
}

func TestStreamOfBytes(t *testing.T) {
	mustContain(t, runCases(t, nil, "count-reads", "write-blocks"),
		"server: split and joined: true 27000\n", "client: unread: <nil> connection reset by peer broken pipe\n")
}

// What a program writes to mapped memory survives a kill at once, and a power loss after the writeback.
func TestMappedMemorySurvives(t *testing.T) {
	mustContain(t, runCases(t, func(w *sim.World) {
		n := w.Lookup("server")
		w.At(100*time.Millisecond, "kill", func() { n.Kill(); n.Restart() })
		for i := range time.Duration(8) {
			w.At((i+1)*40*time.Second, "power loss", n.Restart)
		}
	}, "count-starts"), "server: start: 10\n")
}

func TestNotSimulated(t *testing.T) {
	const inotify = "the system call inotify_init1"
	for _, c := range []struct {
		name, end string
		lacked    []string
	}{
		{"needs-clone", "unknown: server needs the system call clone, which is not simulated. It ended with exit status 1: fork/exec", nil},
		{"needs-later", "unknown: server needs " + inotify + ", which", []string{inotify}},
		{"goes-on", "violated: program: server ended with exit status 2", []string{inotify, "the files in /proc"}},
		{"outgrows", "unknown: server needs a file that grows by more than 64 MiB within one mapping", nil},
	} {
		var w *sim.World
		mustContain(t, runCases(t, func(world *sim.World) { w = world }, c.name), "\n"+c.end)
		if c.lacked != nil && !slices.Equal(w.Lacked(), c.lacked) {
			t.Errorf("%s lacks %q, expected %q", c.name, w.Lacked(), c.lacked)
		}
	}
}

func TestReportNamesWhatIsNotSimulated(t *testing.T) {
	runCases(t, nil)
	s, err := parse("scenario: s\nprogram: testdata/linux\nargs: [needs-later]\nrestart: always\n" +
		"http: {get: 'GET :80/', post: 'POST :80/'}\nrun: 1s")
	if err != nil {
		t.Fatal(err)
	}
	r := execute(t, s, nil)
	if r.Outcome() != sim.Unknown || !slices.Contains(r.Notes, "not simulated: the system call inotify_init1") {
		t.Errorf("%s: %s, with the notes %q", r.Status, r.Reason, r.Notes)
	}
}

// In a workspace, go.work and not go.mod leads to the Linux files of other modules.
func TestLinuxFilesInWorkspace(t *testing.T) {
	if !effort.All() {
		t.Skip("it builds another program")
	}
	root, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	c := exec.Command("go", "work", "init", root)
	if c.Dir = dir; c.Run() != nil {
		t.Fatal("cannot create a workspace")
	}
	t.Setenv("GOWORK", filepath.Join(dir, "go.work"))
	if _, err := Build("testdata/linux", "."); err != nil {
		t.Error(err)
	}
}
