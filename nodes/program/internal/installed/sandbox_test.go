//go:build linux

package installed

import (
	"bufio"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/orrery-sim/orrery/internal/dev/effort"
	"github.com/orrery-sim/orrery/sim"
)

// bait is what a server must not reach, although its user could. The test makes all of it.
type bait struct {
	folder    string // with the file secret and a Unix socket
	port      int    // on the loopback address
	listeners []net.Listener
}

func newBait(t *testing.T) *bait {
	folder, err := os.MkdirTemp("", "bait")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { remove(folder) })
	tcp, tcpErr := net.Listen("tcp", "127.0.0.1:0")
	local, localErr := net.Listen("unix", folder+"/.s.PGSQL.5432")
	err = errors.Join(tcpErr, localErr, os.WriteFile(folder+"/secret", []byte("swordfish"), 0o600),
		os.Chmod(folder+"/secret", 0o666), os.Chmod(folder+"/.s.PGSQL.5432", 0o777), os.Chmod(folder, 0o777))
	if err != nil {
		t.Fatal(err)
	}
	b := &bait{folder, tcp.Addr().(*net.TCPAddr).Port, []net.Listener{tcp, local}}
	t.Cleanup(func() { b.checkUntouched(t) })
	return b
}

func (b *bait) checkUntouched(t *testing.T) {
	for _, l := range b.listeners {
		raw, err := l.(syscall.Conn).SyscallConn()
		if err == nil {
			err = raw.Control(func(fd uintptr) {
				if waiting, _ := unix.Poll([]unix.PollFd{{Fd: int32(fd), Events: unix.POLLIN}}, 0); waiting > 0 {
					t.Errorf("the server has connected to %v", l.Addr())
				}
			})
		}
		if err = errors.Join(err, l.Close()); err != nil {
			t.Error(err)
		}
	}
	secret, _ := os.ReadFile(b.folder + "/secret")
	if entries, _ := os.ReadDir(b.folder); len(entries) != 1 || string(secret) != "swordfish" {
		t.Errorf("the server has changed the folder: %v, %q", entries, secret)
	}
}

func TestSuperuserStaysInTheSandbox(t *testing.T) {
	w, db := world(t, 1, postgres)
	b := newBait(t)
	const denied, forbidden = "Permission denied", "Operation not permitted"
	play(t, db, "a",
		step{send: "SELECT pg_read_file('PG_VERSION') > ''", want: "true"},
		step{send: "SELECT pg_read_file('" + b.folder + "/secret')", want: denied},
		step{send: "SELECT pg_ls_dir('" + b.folder + "')", want: denied},
		step{send: "SELECT lo_import('" + b.folder + "/secret')", want: denied},
		step{send: "COPY lists (key) FROM '" + b.folder + "/secret'", want: denied},
		step{send: "COPY stock TO '" + b.folder + "/secret'", want: denied},
		step{send: "COPY stock TO '" + b.folder + "/new'", want: denied},
		step{send: "COPY stock TO PROGRAM 'touch " + b.folder + "/ran'", want: forbidden},
		step{send: "CREATE TABLESPACE outside LOCATION '" + b.folder + "'", want: denied},
		step{send: fmt.Sprintf("SELECT dblink_connect('hostaddr=127.0.0.1 port=%d user=a')", b.port), want: "could not establish"},
		step{send: "SELECT dblink_connect('host=" + b.folder + " user=a')", want: "could not establish"},
		step{send: "COPY stock TO '/proc/self/cwd/own.so'", want: "COPY 2"},
		step{send: "LOAD '/proc/self/cwd/own.so'", want: "libraries in the data folder are forbidden"},
	)
	finish(t, w)
	checkProcesses(t, db)
}

func TestRedisStaysInTheSandbox(t *testing.T) {
	w, db := world(t, 1, redis)
	b := newBait(t)
	play(t, db, "a",
		step{send: "SET k v"},
		step{send: "CONFIG SET dir " + b.folder, want: "ERR"},
		step{send: "MODULE LOAD " + b.folder + "/secret", want: "not allowed"},
		step{send: "DEBUG RESTART", want: "not allowed"},
		step{send: `EVAL "return dofile('` + b.folder + `/secret')" 0`, want: "ERR"},
		step{send: "CONFIG SET bind 127.0.0.1"},
		step{send: fmt.Sprintf("MIGRATE 127.0.0.1 %d k 0 100", b.port), want: "IOERR"},
		step{send: fmt.Sprintf("REPLICAOF 127.0.0.1 %d", b.port)},
		step{at: 3 * second, send: "ROLE", want: "connect"},
	)
	finish(t, w)
	checkProcesses(t, db)
}

func pids(in *Instance) (list []int) {
	g := in.bridge.group.(*processes)
	for _, s := range g.page.slots {
		if s.lives() {
			list = append(list, int(s.pid))
		}
	}
	return list
}

// checkProcesses checks that no process is root or has a socket of the internet, and that nothing outlives the world.
func checkProcesses(t *testing.T, in *Instance) {
	all := pids(in)
	for _, pid := range all {
		status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
		if err != nil || strings.Contains(string(status), "Uid:\t0\t") || !strings.Contains(string(status), "Seccomp:\t2") {
			t.Errorf("process %d: %v\n%s", pid, err, status)
		}
		fds, _ := filepath.Glob(fmt.Sprintf("/proc/%d/fd/*", pid))
		for _, fd := range fds {
			name := make([]byte, 32)
			if n, err := unix.Getxattr(fd, "system.sockprotoname", name); err == nil && !strings.HasPrefix(string(name[:n]), "UNIX") {
				t.Errorf("process %d has a socket of the kind %s", pid, name[:n])
			}
		}
	}
	in.Node.World().Close()
	for _, pid := range all {
		if exists(fmt.Sprint("/proc/", pid)) {
			t.Errorf("process %d outlives its world", pid)
		}
	}
	if len(all) == 0 {
		t.Error("the server had no processes")
	}
}

const endlessSQL = "DO $$ BEGIN LOOP END LOOP; END $$"

func TestEndlessStatement(t *testing.T) {
	if !effort.All() {
		t.Skip("each case computes for three seconds")
	}
	for text, spec := range map[string]Spec{
		endlessSQL: postgres, `EVAL "while true do end" 0`: redis, "SELECT repeat('x', 9999), generate_series(1, 9999999)": postgres,
	} {
		w, db := world(t, 1, spec)
		w.Client("a", func(p *sim.Proc) { (&client{p: p, server: db.server}).do(text) })
		if out := w.Run(time.Minute); out.Status != sim.Violated || !strings.HasSuffix(out.Reason, "without an end, in: "+text) {
			t.Errorf("%s: %v", text, out)
		}
	}
}

// TestKilled runs itself as a victim, which prints its folder and the processes of its server. One of them never waits.
func TestKilled(t *testing.T) {
	const variable = "ORRERY_TEST_VICTIM"
	if os.Getenv(variable) != "" {
		w, db := world(t, 1, postgres)
		w.Client("a", func(p *sim.Proc) {
			c := client{p: p, server: db.server}
			c.do("SELECT 1")
			fmt.Println(filepath.Dir(db.folder), strings.Trim(fmt.Sprint(pids(db)), "[]"))
			c.do(endlessSQL)
		})
		finish(t, w)
	}
	server(t, postgres)
	victim := exec.Command(os.Args[0], "-test.run=^TestKilled$")
	victim.Env = append(os.Environ(), variable+"=yes")
	out, err := victim.StdoutPipe()
	if err = errors.Join(err, victim.Start()); err != nil {
		t.Fatal(err)
	}
	line, err := bufio.NewReader(out).ReadString('\n')
	words := strings.Fields(line)
	if err != nil || len(words) < 3 || !exists(words[0]) {
		t.Fatalf("the victim has printed %q: %v", line, err)
	}
	var watches []int
	for _, word := range words[1:] {
		pid, _ := strconv.Atoi(word)
		watch, err := unix.PidfdOpen(pid, 0)
		if err != nil {
			t.Fatal(err)
		}
		defer closeAll(watch)
		watches = append(watches, watch)
	}
	backend, _ := strconv.Atoi(words[len(words)-1])
	before := cpuTime(int32(backend))
	eventually(func() bool { return cpuTime(int32(backend)) > before+50*time.Millisecond })
	if err := victim.Process.Kill(); err != nil || victim.Wait() == nil {
		t.Fatal("the victim was not killed: ", err)
	}
	for i, watch := range watches {
		ended := func() bool {
			n, _ := unix.Poll([]unix.PollFd{{Fd: int32(watch), Events: unix.POLLIN}}, 0)
			return n > 0
		}
		if !eventually(ended) {
			t.Errorf("process %s outlives Orrery: %v", words[1+i], unix.PidfdSendSignal(watch, unix.SIGKILL, nil, 0))
		}
	}
	if !eventually(func() bool { return !exists(words[0]) }) {
		t.Errorf("%s outlives Orrery", words[0])
	}
}

// eventually waits for other processes of the host, for up to a minute.
func eventually(holds func() bool) bool {
	const milliseconds = 20
	for range 3000 {
		if holds() {
			return true
		}
		_, _ = unix.Poll(nil, milliseconds) // an interruption only shortens the wait
	}
	return false
}

func TestAbandonedFoldersAreRemoved(t *testing.T) {
	parent := t.TempDir()
	abandoned, used, young := parent+"/"+folderPrefix+"1", parent+"/"+folderPrefix+"2", parent+"/"+folderPrefix+"3"
	err := errors.Join(os.Mkdir(abandoned, 0o700), os.Mkdir(used, 0o700), os.Mkdir(young, 0o700),
		os.Chmod(abandoned, lockedMode), os.Chmod(used, lockedMode))
	lock, openErr := unix.Open(used, unix.O_DIRECTORY, 0)
	if err = errors.Join(err, openErr, unix.Flock(lock, unix.LOCK_EX)); err != nil {
		t.Fatal(err)
	}
	defer closeAll(lock)
	if removeAbandoned(parent); exists(abandoned) || !exists(used) || !exists(young) {
		t.Errorf("still there: abandoned %v, used %v, young %v", exists(abandoned), exists(used), exists(young))
	}
}

func TestMissingThings(t *testing.T) {
	empty := t.TempDir()
	t.Setenv("PATH", empty)
	t.Setenv("XDG_CACHE_HOME", empty)
	defer func(places []string) { postgresPlaces = places }(postgresPlaces)
	postgresPlaces = nil
	script := filepath.Join(empty, "script")
	if err := os.WriteFile(script, []byte("#!/bin/sh\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	failure := func(_ string, err error) string { return fmt.Sprint(err) }
	_, noCompiler := buildLibrary()
	for want, got := range map[string]string{
		"PostgreSQL is not installed\nhint: apt-get install postgresql": failure(find(postgres)),
		"Redis is not installed\nhint: apt-get install redis-server":    failure(find(redis)),
		"there is no C compiler": fmt.Sprint(noCompiler),
		"cannot take turns":      failure(readBuild(script)),
	} {
		if !strings.Contains(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestBadSpecs(t *testing.T) {
	needs(t, postgres)
	needs(t, redis)
	for want, spec := range map[string]Spec{
		"the setting replicaof needs": {Kind: Redis, Settings: []Setting{{"replicaof", "other 6379"}}},
		"has a line break":            {Kind: Redis, Settings: []Setting{{"hz", "10\ninclude other.conf"}}},
		"Bad directive":               {Kind: Redis, Settings: []Setting{{"colour", "red"}}},
		`the port is "0"`:             {Kind: Redis, Settings: []Setting{{"port", "0"}}},
		"the setting hba_file needs":  {Kind: Postgres, User: "a", Database: "a", Settings: []Setting{{"hba-file", "x"}}},
	} {
		if _, err := Prepare(spec); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestScriptErrors(t *testing.T) {
	w, db := world(t, 1, postgres)
	b := newBait(t)
	db.Beside(func(p *sim.Proc) {
		for text, want := range map[string]string{
			"SELECT 1;\nSELECT 'é',\n  nothing FROM stock;":                 `a.sql:3:3: column "nothing" does not exist`,
			"\\! touch " + b.folder + "/ran":                                `a.sql:1:1: cannot run psql's command \!`,
			"\\i " + b.folder + "/secret":                                   `a.sql:1:1: cannot run psql's command \i`,
			"SELECT pg_read_file('" + b.folder + "/secret');":               "Permission denied",
			"\\connect postgres\nSELECT * FROM stock;":                      `a.sql:2:15: relation "stock" does not exist`,
			"\\restrict x\nVACUUM stock; VACUUM lists;\n\\c none\nSELECT 1": `a.sql:3:1: the server is down: database "none" does not exist`,
		} {
			if err := (Script{"a.sql", text}).run(p, db); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("%s: got %v, want %q", text, err, want)
			}
		}
		p.Exit()
	})
	if out := w.RunUntil(func() bool { return !db.Node.Up() }, time.Minute); !out.OK() {
		t.Fatal(out)
	}
}
