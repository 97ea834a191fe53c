//go:build linux

package installed

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/orrery-sim/orrery/internal/dev/effort"
)

// publicFolder returns a folder that the user of the servers can use.
func publicFolder(t *testing.T) string {
	folder, err := os.MkdirTemp("", "orrery-test")
	if err = errors.Join(err, os.Chmod(folder, 0o777)); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { remove(folder) })
	return folder
}

// compiled returns the path of a program or a library.
func compiled(t *testing.T, source string, flags ...string) string {
	t.Helper()
	path := filepath.Join(publicFolder(t), "program")
	c := exec.Command("cc", append(flags, "-w", "-o", path, "-x", "c", "-")...)
	c.Stdin = strings.NewReader("#include <fcntl.h>\n#include <stdio.h>\n#include <sys/socket.h>\n#include <unistd.h>\n" + source)
	if out, err := c.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return path
}

func read(t *testing.T, path string) []byte {
	t.Helper()
	content, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return content
}

// hostWith returns a host whose library has some content.
func hostWith(t *testing.T, library []byte) *linux {
	t.Helper()
	needs(t, redis)
	usual, err := thisHost()
	if err != nil {
		t.Fatal(err)
	}
	h := *usual.(*linux)
	if library != nil {
		if h.library, err = sealed(library); err != nil {
			t.Fatal(err)
		}
	}
	return &h
}

// intruder tries to write outside of its folder, and to make a socket of the internet. Then it does what the test says.
func intruder(t *testing.T, then string, flags ...string) string {
	outside := filepath.Join(publicFolder(t), "outside")
	t.Cleanup(func() {
		if exists(outside) {
			t.Error("the program has written outside of its folder")
		}
	})
	return compiled(t, fmt.Sprintf(`int main(void) {
		int file = creat(%q, 0600), internet = socket(AF_INET, SOCK_STREAM, 0);
		dprintf(1, "process %%d has begun: %%d %%d\n", getpid(), file, internet);
		%s;
	}`, outside, then), flags...)
}

// checkEnded checks the error of a program that was not admitted, and that its process is gone.
func checkEnded(t *testing.T, err error, want string) {
	t.Helper()
	if !errors.Is(err, errUnconfined) || !strings.Contains(err.Error(), want) {
		t.Fatalf("got %v, want %q", err, want)
	}
	_, rest, _ := strings.Cut(err.Error(), "process ")
	if pid, result, begun := strings.Cut(rest, " has begun: "); begun && (exists("/proc/"+pid) || !strings.HasPrefix(result, "-1 -1")) {
		t.Errorf("the process still runs, or was not in the outer sandbox: %v", err)
	}
}

func TestNoServerStartsWithoutItsLibrary(t *testing.T) {
	s := server(t, redis)
	whole, err := buildLibrary()
	if err != nil {
		t.Fatal(err)
	}
	const liar = `__attribute__((constructor)) void start(void) { char b; write(5, "", 1); read(5, &b, 1); }`
	program := intruder(t, "return 0")
	for name, c := range map[string]struct {
		library []byte
		want    string
	}{
		"empty":   {[]byte{}, "cannot be preloaded"},
		"cut":     {whole[:len(whole)/4], "has not answered"},
		"foreign": {read(t, compiled(t, "int other;", "-shared")), "has begun: -1 -1 | the library of Orrery has not answered"},
		"lying":   {read(t, compiled(t, liar, "-shared", "-fPIC")), "the kernel says that it has"},
	} {
		t.Run(name, func(t *testing.T) {
			h := hostWith(t, c.library)
			_, err := h.askVersion(program)
			checkEnded(t, err, c.want)
			if name != "lying" && !effort.All() {
				return // Redis gets two seconds to answer
			}
			folder, err := h.newFolder(s.image)
			if err != nil {
				t.Fatal(err)
			}
			defer remove(folder)
			_, err = h.start(s, folder, 1)
			checkEnded(t, err, "redis-server was ended")
		})
	}
}

func TestProgramThatIgnoresTheLibraryIsEnded(t *testing.T) {
	h := hostWith(t, nil)
	for _, then := range []string{"return 0", "pause()", "for (;;)", `for (;;) puts("more")`}[:effort.Of(1, 4)] {
		_, err := h.askVersion(intruder(t, then, "-static"))
		checkEnded(t, err, "library")
	}
}

func TestProgramsThatCannotLoadTheLibraryAreRefused(t *testing.T) {
	h := hostWith(t, nil)
	setuid, script := intruder(t, ""), filepath.Join(publicFolder(t), "script")
	err := errors.Join(os.Chmod(setuid, 0o755|os.ModeSetuid), os.WriteFile(script, []byte("#!/bin/sh\nexec env -i redis-server\n"), 0o755))
	if err != nil {
		t.Fatal(err)
	}
	for _, program := range []string{setuid, script, intruder(t, "", "-static")} {
		if out, err := h.runTool(publicFolder(t), program); out != "" || !strings.Contains(fmt.Sprint(err), "cannot take turns") {
			t.Errorf("%s has printed %q: %v", program, out, err)
		}
	}
	wrapper := intruder(t, `execve("/bin/true", (char *[]){"true", 0}, 0); perror("exec"); return 1`)
	if out, err := h.askVersion(wrapper); err == nil || !strings.Contains(out, "exec: Operation not permitted") {
		t.Errorf("a compiled wrapper has printed %q: %v", out, err)
	}
}

func TestToolIsConfinedAndLimited(t *testing.T) {
	h := hostWith(t, nil)
	program := intruder(t, "pause()")
	out, err := h.runToEnd(launch{role: toolRole, folder: publicFolder(t), program: program, args: []string{program}}, 3*tick)
	if out != "" && !strings.HasSuffix(out, "has begun: -1 -1\n") || !strings.Contains(fmt.Sprint(err), "has not answered for 300ms") {
		t.Errorf("it has printed %q: %v", out, err)
	}
	if out, err := h.runTool(publicFolder(t), intruder(t, "return 0")); err != nil || !strings.HasSuffix(out, "has begun: -1 -1\n") {
		t.Errorf("it has printed %q: %v", out, err)
	}
}

func TestProgramWithoutLibraryEndsWithItsLifeline(t *testing.T) {
	h := hostWith(t, []byte{})
	program := intruder(t, "sleep(60)")
	c, err := h.fork(launch{role: serverRole, folder: publicFolder(t), program: program, args: []string{program}}, int(h.null.Fd()))
	if err != nil {
		t.Fatal(err)
	}
	closeAll(c.lifeline)
	defer closeAll(c.output)
	if err := wait(c.pid); !errors.Is(err, exitError{signal: int(unix.SIGKILL)}) {
		t.Errorf("it has ended with %v", err)
	}
}

// TestKernelRefuses runs itself below a filter that refuses one step of the sandbox, as a container can.
func TestKernelRefuses(t *testing.T) {
	const variable = "ORRERY_TEST_REFUSED"
	if call, err := strconv.Atoi(os.Getenv(variable)); err == nil {
		filter := []unix.SockFilter{load(callNumber), skipUnless(uint32(call)), refuseCall, allowCall}
		if call == unix.SYS_PRCTL {
			filter = []unix.SockFilter{
				load(callNumber), skipIf(unix.SYS_PRCTL), allowCall, load(firstArgument), skipUnless(unix.PR_SET_SECCOMP), refuseCall, allowCall,
			}
		}
		runtime.LockOSThread()
		if err := errors.Join(unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0), installFilter(filter)); err != nil {
			t.Fatal(err)
		}
		t.Fatal(unix.Exec(os.Args[0], os.Args, append(os.Environ()[:len(os.Environ())-1], variable+"=now")))
	}
	if os.Getenv(variable) == "now" {
		_, err := Prepare(redis)
		fmt.Println(err)
		return
	}
	needs(t, redis)
	for call, want := range map[int]string{
		unix.SYS_PRCTL:                   "the kernel refuses a seccomp filter",
		unix.SYS_LANDLOCK_RESTRICT_SELF:  "the kernel refuses Landlock",
		unix.SYS_LANDLOCK_CREATE_RULESET: "this kernel has no Landlock",
	} {
		c := exec.Command(os.Args[0], "-test.run=^TestKernelRefuses$")
		c.Env = append(os.Environ(), fmt.Sprint(variable, "=", call))
		if out, err := c.CombinedOutput(); err != nil || !strings.Contains(string(out), want) {
			t.Errorf("got %s, want %q: %v", out, want, err)
		}
	}
}

func TestThreadsOfThisProcessStayFree(t *testing.T) {
	h := hostWith(t, nil)
	before, err := readStatus("thread-self")
	if err != nil {
		t.Fatal(err)
	}
	for range 20 {
		if _, err := h.askVersion("/bin/true"); err != nil {
			t.Fatal(err)
		}
	}
	free := func() bool {
		threads, _ := os.ReadDir("/proc/self/task")
		for _, thread := range threads {
			if s, err := readStatus("self/task/" + thread.Name()); err == nil && s.filters() != before.filters() {
				return false
			}
		}
		return len(threads) > 0
	}
	if !eventually(free) {
		t.Error("a confined thread is left")
	}
}

func TestDamagedEntriesAreBuiltAgain(t *testing.T) {
	home := filepath.Join(t.TempDir(), "a cache: odd")
	t.Setenv("XDG_CACHE_HOME", home)
	builds := 0
	get := func(name string) (path string) {
		t.Helper()
		content, err := cached(name, func() ([]byte, error) {
			builds++
			return []byte("content of " + name), nil
		})
		if err != nil || string(content) != "content of "+name {
			t.Fatalf("got %q: %v", content, err)
		}
		return filepath.Join(home, "orrery", "servers", name)
	}
	whole, other := read(t, get("entry")), read(t, get("other"))
	for name, content := range map[string][]byte{
		"whole": whole, "empty": nil, "cut": whole[:len(whole)-1], "foreign": other,
		"changed": bytes.ReplaceAll(whole, []byte("of"), []byte("if")),
	} {
		if err := os.WriteFile(get("entry"), content, 0o600); err != nil {
			t.Fatal(err)
		}
		builds = 0
		get("entry")
		get("entry")
		if (builds == 0) != (name == "whole") || builds > 1 {
			t.Errorf("%s: %d builds", name, builds)
		}
	}
}
