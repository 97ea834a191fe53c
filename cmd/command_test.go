package cmd

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/internal/dev/effort"
	"github.com/orrery-sim/orrery/internal/dev/golden"
	_ "github.com/orrery-sim/orrery/internal/dev/steady" // for its rare garbage collections
	"github.com/orrery-sim/orrery/nodes"
)

// installed is the program as installed by most people.
var installed = program{systems: append(nodes.All, nodes.Local...), name: "orrery"}

// orrery runs one command line.
func orrery(args ...string) (code int, out, errs string) {
	var o, e bytes.Buffer
	code = installed.execute(context.Background(), args, &o, &e)
	return code, o.String(), e.String()
}

var changing = regexp.MustCompile(`\b[0-9a-f]{16}\b|in [0-9]+\.[0-9]s(, [0-9]+ per second)?|go[0-9.]+$`)

// TestCommands checks the output and the exit code of each command.
func TestCommands(t *testing.T) {
	for _, c := range []struct {
		name string
		code int
		line string
	}{
		{"explain-system", 0, "explain echo"},
		{"explain-fault", 0, "explain isolate"},
		{"explain-check", 0, "explain linearizable"},
		{"explain-model", 0, "explain counter"},
		{"explain-faults", 0, "explain faults"},
		{"explain-storms", 0, "explain storms"},
		{"explain-scenario", 0, "explain echo/storm"},
		{"explain-mutant", 0, "explain unsynced"},
		{"run-help", 0, "run --help"},
		{"run-storm", 0, "run echo/storm --seed 5"},
		{"run", 0, "run echo/calm"},
		{"run-violated", 1, "run echo/restarts --seed 1 --mutant unsynced"},
		{"run-json", 0, "run echo/calm --json --until 1s"},
		{"run-faults", 0, "run echo/calm --faults testdata/faults.txt --fault at_1s_for_1s:_crash_n1"},
		{"run-file", 0, "run testdata/mine.yaml"},
		{"sweep", 0, "sweep echo/calm --seeds 19-21 --until 13s"},
		{"sweep-violated", 1, "sweep echo/restarts --seeds 4 --mutant unsynced --workers 1"},
		{"sweep-json", 0, "sweep echo/calm --seeds 2 --json"},
		{"museum", 0, "museum app/metastable-2022 --seeds 1"},
		{"museum-json", 0, "museum app/metastable-2022-9s --seeds 1 --json"},
		{"prove", 0, "prove echo/calm --from 7 --below 50%"},
		{"prove-violated", 1, "prove echo/restarts --from 1 --mutant unsynced --workers 1"},
		{"compare", 0, "compare raft/minority-leader --knob reads=quorum,local --knob fsync=5ms --seeds 2 --until 12s"},
		{"compare-systems", 0, "compare restarts --seeds 1 --until 3s"},
		{"compare-json", 0, "compare echo/calm --seeds 2 --json"},
		{"alerts", 0, "alerts testdata/rules.yml echo/restarts --fault at_3s_for_5s:_pause_n1"},
		{"trace", 0, "trace raft/slow-disk --seed 2 --until 6s --slowest 3"},
		{"odds", 0, "odds raft/minority-leader --seed 2 --mutant reads-without-quorum --futures 6"},
		{"trace-why", 0, "trace raft/local-reads --seed 1 --why violation"},
		{"check", 1, "check testdata/stale.jsonl"},
		{"check-session", 1, "check testdata/own-post.jsonl --check read-your-writes"},
		{"check-json", 1, "check testdata/stale.jsonl --json"},
		{"help", 0, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			args := strings.Fields(c.line)
			for i := range args {
				args[i] = strings.ReplaceAll(args[i], "_", " ") // a word with spaces
			}
			code, out, errs := orrery(args...)
			if code != c.code || errs != "" {
				t.Errorf("exit code %d, expected %d; errors: %s", code, c.code, errs)
			}
			golden.Check(t, changing.ReplaceAllString(out, "..."), "testdata/"+c.name+".golden")
		})
	}
}

// TestStrict runs a fault that has no effect, because echo does not read the wall clock.
func TestStrict(t *testing.T) {
	for _, line := range []string{"run echo/calm", "sweep echo/calm --seeds 2"} {
		args := append(strings.Fields(line), "--fault", "at 2s for 1s: clock jump 1s n1")
		if code, _, errs := orrery(args...); code != 0 || errs != "" {
			t.Errorf("%s: exit code %d, %s", line, code, errs)
		}
		code, _, errs := orrery(append(args, "--strict")...)
		if code != 1 || !strings.HasPrefix(errs, "orrery: --strict: ") || !strings.Contains(errs, "clock jump 1s n1 met nothing: n1 did not read its wall clock meanwhile") {
			t.Errorf("%s --strict: exit code %d, %s", line, code, errs)
		}
	}
}

// TestMistakes lists the answers to wrong command lines. The exit code is always the same.
func TestMistakes(t *testing.T) {
	var b strings.Builder
	for _, line := range []string{
		"rnu echo/calm", "zebra", "echo", "echo/calm", "run", "run a b", "run ../docs/files/canary.yaml ../docs/files/deployment.yaml", "run echo/clam", "run ehco/calm", "run ehco", "run echo", "run calm", "run leader-crash", "run Raft/calm", "run echo calm", "run testdata", "sweep echo/calm --seed 3",
		"run testdata/mien.yaml", "run testdata/broken.yaml", "run echo/calm --sede 3", "run echo/calm -x", "run echo/calm --seed -1", "run echo/calm --seed 1-100",
		"run echo/calm --seed", "run echo/calm --until 5", "run echo/calm --json=maybe",
		"odds echo/calm", "odds echo/calm --futures 0",
		"incidents echo/calm --count 0", "incidents echo/calm --cause crahs", "run echo/calm --knob a", "run echo/calm --knob a=1", "run echo/calm --mutant unsinced", "run echo/calm --fault x",
		"run echo/calm --faults testdata/fault.txt", "run echo/calm --faults testdata/bad-faults.txt", "run echo/calm --until -1s",
		"run echo/calm --faults testdata/bad-chaos.yaml", "run echo/calm --faults testdata/chaos-of-nobody.yaml",
		"sweep", "sweep echo/calm --seeds 5-3", "sweep echo/calm --seeds x", "sweep echo/calm --seeds 0-18446744073709551615", "sweep echo/calm --stop x", "prove echo/calm --below 1", "prove echo/calm --confidence 100%",
		"sweep echo/calm --workers -1", "sweep echo/calm --mutant x", "run echo/calm --traces a.json", "run echo/calm --traces a.jaeger.json --sample often", "run echo/calm --traces a.otlp.json --sample 2", "run echo/calm --epoch yesterday",
		"run echo/calm --window 1s-2s", "run echo/calm --spacetime a.svg --window 2s-1s", "run echo/calm --shiviz a.log --window now",
		"trace", "trace echo/calm --why x", "trace echo/calm --why violation", "trace echo/calm --why 99999999", "trace echo/calm --slowest -1",
		"museum echo/calm", "museum app/metastable", "museum --seeds x", "museum --workers -1", "compare", "compare echo/calm --seeds x", "compare echo/calm --knob a", "compare echo/calm --knob a=1,2", "compare raft/calm --knob raeds", "compare raft/calm --knob fsync=1ms,1ms",
		"compare raft/calm --knob reads=quorum,qourum", "compare raft/calm --knob fsync=1ms,2ms --knob fsync=3ms,4ms", "compare echo/calm --plot a.gif", "compare echo/calm --workers -1",
		"alerts", "alerts testdata/rules.yml", "alerts testdata/rlues.yml echo/calm", "alerts testdata/bad-rules.yml echo/calm", "alerts testdata/bad-expression.yml echo/calm", "alerts testdata/mine.yaml echo/calm",
		"alerts testdata/rules.yml echo/clam", "alerts testdata/rules.yml echo/calm --objective fast", "alerts testdata/rules.yml echo/calm --every 1us", "alerts testdata/rules.yml echo/calm --test a.yml --seeds 2",
		"check", "check testdata/stael.jsonl", "check testdata/broken.jsonl",
		"check testdata/stale.jsonl --model counter2", "check testdata/stale.jsonl --check monotonic-read", "check testdata/stale.jsonl --keys some", "explain isolte", "explain zebra",
		"tui a b", "tui echo/clam", "tui echo/calm --theme drak", "tui --at 5", "tui echo/calm --seed x", "tui testdata/broken.yaml", "tui echo/calm --knob a=1", "tui echo/calm",
		"list zebra", "list thundering hrd", "lesson stale raed", "lesson echo/calm", "lesson testdata/mien.yaml", "lesson stale read --seeds x", "lesson --grade testdata/clas.csv", "version x", "help zebra", "new", "new Echo", "new echo", "new a-b", "new testdata",
	} {
		code, out, errs := orrery(strings.Fields(line)...)
		if code != failed || out != "" || !strings.HasPrefix(errs, "orrery: ") || strings.Contains(errs, "strconv") {
			t.Errorf("%q: exit code %d, output %q, errors %q", line, code, out, errs)
		}
		b.WriteString("$ orrery " + line + "\n" + errs)
	}
	golden.Check(t, b.String(), "testdata/mistakes.golden")
}

func TestList(t *testing.T) {
	code, out, errs := orrery("list")
	const want = "\necho: a server that counts words\n  calm                    With no faults, every request is answered within a few milliseconds.\n"
	if code != 0 || errs != "" || !strings.Contains(out, want) || !strings.Contains(out, "\nTo run one: orrery run app/") {
		t.Errorf("%d\n%s%s", code, out, errs)
	}
	for term, want := range map[string]string{
		"thundering herd": "  stampede-leases ", "consistency": "  minority-leader ", "linearizability": "  lease-drift ", "stale reads": "  lost-invalidation ", "echo": "  restarts ",
	} {
		for _, command := range []string{"list", "explain"} {
			code, out, errs := orrery(append([]string{command}, strings.Fields(term)...)...)
			if code != 0 || errs != "" || !strings.Contains(out, strings.TrimSpace(want)) || command == "list" && strings.Contains(out, "  by-hand ") {
				t.Errorf("%s %s: %d\n%s%s", command, term, code, out, errs)
			}
		}
	}
}

// TestCommandGroups finds every command in the help.
func TestCommandGroups(t *testing.T) {
	_, out, _ := orrery("--help")
	for _, c := range installed.command(io.Discard).Commands() {
		if c.Name() != "help" && !strings.Contains(out, "\n  "+c.Name()+" ") {
			t.Errorf("no command %s in\n%s", c.Name(), out)
		}
	}
}

// TestHelp checks that the scenarios in the help exist, and that a folder is not taken for one.
func TestHelp(t *testing.T) {
	if _, out, _ := orrery("import", "--help"); !strings.Contains(out, "orrery import k8s/ > ") {
		t.Errorf("no example with a folder in\n%s", out)
	}
	_, out, _ := orrery("help")
	names := regexp.MustCompile(`orrery (?:run|sweep) (\S+)`).FindAllStringSubmatch(out, -1)
	if len(names) == 0 {
		t.Error("no examples")
	}
	for _, name := range names {
		if _, err := nodes.All.Load(name[1]); err != nil {
			t.Error(err)
		}
	}
}

func TestVersion(t *testing.T) {
	for _, line := range []string{"version", "--version"} {
		if code, out, _ := orrery(line); code != 0 || !strings.HasPrefix(out, "orrery ") || !strings.Contains(out, "go1.") {
			t.Errorf("%s: %d %q", line, code, out)
		}
	}
}

func TestCompletion(t *testing.T) {
	for _, shell := range []string{"bash", "zsh", "fish", "powershell"} {
		if code, out, _ := orrery("completion", shell); code != 0 || !strings.Contains(out, "orrery") {
			t.Errorf("%s: %d", shell, code)
		}
	}
	if _, out, _ := orrery("__complete", "run", ""); !strings.Contains(out, "echo/calm\n") {
		t.Errorf("run completes to %q", out)
	}
	if _, out, _ := orrery("__complete", "explain", "iso"); !strings.Contains(out, "isolate\n") {
		t.Errorf("explain completes to %q", out)
	}
	if _, out, errs := orrery("explain", "maelstrom"); !strings.HasPrefix(out, "program is ") {
		t.Errorf("the explanation of a field begins with %.50q%s", out, errs)
	}
}

// TestReproduce runs the command that a failed run prints. The output is the same.
func TestReproduce(t *testing.T) {
	_, out, _ := orrery("run", "echo/restarts", "--seed", "3", "--mutant", "unsynced", "--until", "9s",
		"--fault", "at 1s for 100ms: cut c1 -> n1")
	_, line, ok := strings.Cut(out, "\nreproduce: orrery ")
	if !ok {
		t.Fatalf("no line to reproduce in\n%s", out)
	}
	words, err := exec.Command("sh", "-c", "printf '%s\\n' "+strings.TrimSpace(line)).Output()
	if err != nil {
		t.Fatal(err)
	}
	if _, again, _ := orrery(strings.Split(strings.TrimSpace(string(words)), "\n")...); again != out {
		t.Errorf("pasted, %s shows\n%s\ninstead of\n%s", line, again, out)
	}
}

// TestHistory writes histories, for which check finds the verdict of the run.
func TestHistory(t *testing.T) {
	dir := t.TempDir()
	for _, mutant := range []string{"", "unsynced"} {
		for _, name := range []string{"h.jsonl", "h.edn"} {
			path, picture := filepath.Join(dir, name), filepath.Join(dir, "p.html")
			ran, _, errs := orrery("run", "echo/restarts", "--mutant", mutant, "--history", path, "--picture", picture)
			checked, out, more := orrery("check", path, "--model", "counter", "--picture", picture)
			if ran != checked || errs != "" || (mutant == "") != (more != "") || (mutant != "") != (ran == 1) {
				t.Errorf("mutant %q, %s: run exits with %d, check with %d: %s%s%s", mutant, name, ran, checked, out, errs, more)
			}
			if info, err := os.Stat(picture); err != nil || info.Size() == 0 {
				t.Errorf("no picture: %v", err)
			}
		}
	}
}

func TestVerbose(t *testing.T) {
	if _, out, errs := orrery("run", "echo/calm", "-v", "--until", "1s"); strings.Count(errs, "\n") < 100 || !strings.Contains(errs, "receives") || strings.Contains(out, "receives") {
		t.Errorf("events: %.200s", errs)
	}
}

// TestInterrupt prints the results so far. They do not count as ok.
func TestInterrupt(t *testing.T) {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	for _, line := range []string{"run echo/calm", "sweep echo/calm"} {
		var out, errs bytes.Buffer
		if code := installed.execute(ctx, strings.Fields(line), &out, &errs); code != 2 || !strings.Contains(out.String(), "echo/calm") {
			t.Errorf("%s: %d\n%s%s", line, code, &out, &errs)
		}
	}
}

// TestSecondInterrupt has a command that ignores the first signal.
func TestSecondInterrupt(t *testing.T) {
	const variable = "ORRERY_TEST_INTERRUPT"
	if os.Getenv(variable) != "" {
		ctx := interruptible()
		fmt.Println("ready")
		<-ctx.Done()
		fmt.Println("interrupted")
		select {}
	}
	c := exec.Command(os.Args[0], "-test.run=^TestSecondInterrupt$")
	c.Env = append(os.Environ(), variable+"=1")
	pipe, err := c.StdoutPipe()
	if err := errors.Join(err, c.Start()); err != nil {
		t.Fatal(err)
	}
	out := bufio.NewReader(pipe)
	if line, err := out.ReadString('\n'); line != "ready\n" {
		t.Fatal(line, err)
	}
	again := time.NewTicker(50 * time.Millisecond)
	defer again.Stop()
	go func() {
		for range again.C {
			_ = c.Process.Signal(syscall.SIGTERM)
		}
	}()
	rest, _ := io.ReadAll(out)
	if err := c.Wait(); string(rest) != "interrupted\n" || err == nil || !strings.Contains(err.Error(), "terminated") {
		t.Errorf("output %q, %v; expected that the second signal ends the process", rest, err)
	}
}

// TestPlain prints no escapes and no progress without a terminal.
func TestPlain(t *testing.T) {
	_, out, errs := orrery("sweep", "echo/calm", "--seeds", "3")
	if strings.ContainsRune(out+errs, '\x1b') || errs != "" {
		t.Errorf("%q %q", out, errs)
	}
}

func TestWriteFile(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, "file")
	write := func(text string, err error) func(io.Writer) error {
		return func(w io.Writer) error {
			io.WriteString(w, text)
			return err
		}
	}
	expect := func(text string, n int) {
		t.Helper()
		got, _ := os.ReadFile(path)
		entries, _ := os.ReadDir(dir)
		if string(got) != text || len(entries) != n {
			t.Errorf("the file holds %q, expected %q; %d files in the folder, expected %d", got, text, len(entries), n)
		}
	}
	broken := errors.New("broken")
	if err := writeFile(path, write("half", broken)); !errors.Is(err, broken) || !strings.Contains(err.Error(), path) {
		t.Error(err)
	}
	expect("", 0)
	if err := writeFile(path, write("whole", nil)); err != nil {
		t.Error(err)
	}
	expect("whole", 1)
	if err := writeFile(path, write("half", broken)); !errors.Is(err, broken) {
		t.Error(err)
	}
	expect("whole", 1)
	if err := writeFile(filepath.Join(dir, "none", "file"), write("x", nil)); err == nil {
		t.Error("no error without a folder")
	}
	if err := writeFile(dir, write("x", nil)); err == nil {
		t.Error("a folder is written over")
	}
	if err := writeFile(os.DevNull, write("x", nil)); err != nil {
		t.Error(err)
	}
	if info, err := os.Stat(os.DevNull); err != nil || info.Mode().IsRegular() {
		t.Errorf("%s is a file now: %v", os.DevNull, err)
	}
	if code, _, errs := orrery("run", "echo/calm", "--history", filepath.Join(dir, "none", "h.edn")); code != failed || !strings.Contains(errs, "cannot write") {
		t.Errorf("a history that cannot be written: %d, %s", code, errs)
	}
}

// TestNewProgram drafts a file for a program, once.
func TestNewProgram(t *testing.T) {
	source, err := filepath.Abs("../docs/broadcast")
	if err != nil {
		t.Fatal(err)
	}
	t.Chdir(t.TempDir())
	if code, out, errs := orrery("new", "--program", source); code != 0 || !strings.Contains(out, "orrery run broadcast.yaml") {
		t.Errorf("%d %s%s", code, out, errs)
	}
	if text, err := os.ReadFile("broadcast.yaml"); err != nil || !strings.Contains(string(text), "maelstrom: broadcast") {
		t.Errorf("%v, the draft is %s", err, text)
	}
	for _, c := range [][2]string{{source, "broadcast.yaml exists already"}, {".", ". is not a program: expected a folder with package main"}} {
		if code, _, errs := orrery("new", "--program", c[0]); code != failed || !strings.Contains(errs, c[1]) {
			t.Errorf("%d %s, want %s", code, errs, c[1])
		}
	}
}

// TestNew creates a system in a user's module, breaks it, and repeats its failure with the
// commands that its tests print.
func TestNew(t *testing.T) {
	root, err := filepath.Abs("..")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	t.Chdir(dir)
	if code, _, errs := orrery("new", "parrot"); code != failed || !strings.Contains(errs, "hint: go mod init") {
		t.Errorf("without a module: %d %s", code, errs)
	}
	gomod, err := os.ReadFile(filepath.Join(root, "go.mod"))
	if err != nil {
		t.Fatal(err)
	}
	sums, err := os.ReadFile(filepath.Join(root, "go.sum"))
	if err != nil {
		t.Fatal(err)
	}
	text := strings.Replace(string(gomod), "module "+ourModule, "module example.com/mine", 1) +
		"\nrequire " + ourModule + " v0.0.0\nreplace " + ourModule + " => " + root + "\n"
	if err := errors.Join(os.WriteFile("go.mod", []byte(text), 0o600), os.WriteFile("go.sum", sums, 0o600)); err != nil {
		t.Fatal(err)
	}
	if code, out, errs := orrery("new", "parrot"); code != 0 || !strings.Contains(out, "go test ./parrot") {
		t.Fatalf("%d %s%s", code, out, errs)
	}
	if code, _, errs := orrery("new", "parrot"); code != failed || !strings.Contains(errs, "exists already") {
		t.Errorf("a second time: %d %s", code, errs)
	}
	if entries, err := os.ReadDir("."); err != nil || len(entries) != 3 {
		t.Errorf("left in the folder: %v, %v", entries, err)
	}
	if testing.Short() {
		t.Skip("building it takes a while")
	}
	run := func(line ...string) (string, bool) {
		cmd := exec.Command(line[0], line[1:]...)
		cmd.Env = append(os.Environ(), "GOFLAGS="+os.Getenv("GOFLAGS")+" -mod=mod", "GOPROXY=off")
		out, err := cmd.CombinedOutput()
		return string(out), err == nil
	}
	if out, ok := run("go", "test", "-short", "./parrot"); !ok {
		t.Fatalf("its tests fail:\n%s", out)
	}
	code, err := os.ReadFile("parrot/parrot.go")
	if err != nil {
		t.Fatal(err)
	}
	if effort.All() { // each build of its command line takes several seconds
		if out, ok := run("go", "run", "./parrot/cmd", "vet", "./parrot"); !ok {
			t.Errorf("vet fails:\n%s", out)
		}
		parallel := strings.Replace(string(code), "s.journal.Sync(p)", "go s.journal.Sync(p)", 1)
		if err := os.WriteFile("parrot/parrot.go", []byte(parallel), 0o600); err != nil {
			t.Fatal(err)
		}
		if out, ok := run("go", "run", "./parrot/cmd", "vet", "./parrot"); ok || !strings.Contains(out, "go statement in simulated code") {
			t.Errorf("vet does not find the go statement:\n%s", out)
		}
	}
	broken := strings.Replace(string(code), "s.journal.Sync(p)", "", 1)
	if err := os.WriteFile("parrot/parrot.go", []byte(broken), 0o600); err != nil || broken == string(code) {
		t.Fatal(err)
	}
	out, ok := run("go", "test", "./parrot", "-systest.seeds=3")
	if ok {
		t.Fatal("a server that does not sync passes its tests")
	}
	commands := regexp.MustCompile(`reproduce: (go .*)`).FindAllStringSubmatch(out, -1)
	tried := map[string]bool{}
	for _, c := range commands {
		words := shellWords(c[1])
		if tried[words[1]] {
			continue
		}
		tried[words[1]] = true
		if out, ok := run(words...); ok || !strings.Contains(out, "linearizable") {
			t.Errorf("%s does not repeat the failure:\n%s", c[1], out)
		}
		if words[1] == "test" {
			if out, ok := run(append(words, "-sim.shrink")...); ok || !strings.Contains(out, "reduced to 1 in ") {
				t.Errorf("%s -sim.shrink:\n%s", c[1], out)
			}
		}
	}
	if !tried["test"] || !tried["run"] {
		t.Errorf("the tests print no command of one kind:\n%s", out)
	}
}

// fullDisk is a writer without space.
type fullDisk struct{}

func (fullDisk) Write([]byte) (int, error) {
	return 0, &os.PathError{Op: "write", Path: "/dev/stdout", Err: syscall.ENOSPC}
}

// TestFullDisk fails every command whose output is lost.
func TestFullDisk(t *testing.T) {
	for _, line := range []string{
		"--help", "list", "explain echo", "explain", "version", "run echo/calm", "run echo/calm --json", "sweep echo/calm --seeds 2", "sweep echo/calm --seeds 2 --json",
		"compare echo/calm --seeds 2", "trace echo/calm", "check testdata/stale.jsonl", "run echo/calm --log -", "run echo/calm --metrics -",
	} {
		var errs bytes.Buffer
		code := installed.execute(context.Background(), strings.Fields(line), fullDisk{}, &errs)
		if code == 0 || errs.String() != "orrery: cannot write standard output: no space left on device\n" {
			t.Errorf("%s: exit code %d, errors %q", line, code, &errs)
		}
	}
}

// TestControlCharacters escapes everything that could control a terminal.
func TestControlCharacters(t *testing.T) {
	path := filepath.Join(t.TempDir(), "red.yaml")
	text := "scenario: red\nshows: \"\\e[31mred\"\nsystem: echo\nrun: 1s\nexpect: violated\n"
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, line := range [][]string{{"run", path}, {"run", path, "--json"}, {"explain", path}, {"sweep", path, "--seeds", "1"}, {"run", "\x1b[31m.yaml"}, {"run", path, "--fault", "\x1b[31m"}} {
		if _, out, errs := orrery(line...); strings.Contains(out+errs, "\x1b") || out+errs == "" {
			t.Errorf("%q prints %q", line, out+errs)
		}
	}
}
