package installed

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"regexp"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/orrery-sim/orrery/internal/base/statement"
)

// Kind is a kind of server. Users name a kind, and never a command.
type Kind string

// The kinds of servers.
const (
	Postgres Kind = "PostgreSQL"
	Redis    Kind = "Redis"
)

// Spec describes a server as its official image does.
type Spec struct {
	Kind     Kind
	Version  string // that is wanted, such as 15 or 7.2; "" is any
	Settings []Setting

	// Only PostgreSQL has these.
	User     string // a superuser
	Password string // "" lets everyone in
	Database string
	Scripts  []Script // they run once, in this order
}

// Setting is an entry of postgresql.conf or redis.conf.
type Setting struct{ Name, Value string }

// Script is a file with SQL, as psql reads it.
type Script struct{ Name, Text string }

// Server is a prepared server. Any number of nodes and worlds can run it, also in parallel.
type Server struct {
	Spec    Spec
	Version string // that is installed, such as 15.18
	Port    string
	Digest  string // of all that runs depend on: the server's build, the library, the settings and the scripts

	host    host
	program string
	image   image
	spare   chan string // data folders of worlds that are closed
	recipe
}

// recipe is what differs between the kinds of servers.
type recipe struct {
	args     []string // with the name of the program
	socket   string   // in the data folder
	forks    bool     // each connection has a process
	stop     stopSignal
	turnTime time.Duration // the virtual CPU time of one turn
	decoder  func() statement.Decoder

	// keepAlive applies to the simulated connections, because the server has only Unix sockets.
	keepAlive keepAlive

	// appendSync is how often Redis would sync its append-only file in a thread, or 0.
	appendSync time.Duration
}

// keepAlive has the arguments of [sim.Conn.KeepAlive].
type keepAlive struct {
	idle, interval time.Duration
	count          int
}

// number returns the last value of a setting without the unit s, or else its default.
func (s Spec) number(name string, preset int) int {
	for _, given := range s.Settings {
		n, err := strconv.Atoi(strings.Trim(given.Value, `"s`))
		if strings.EqualFold(given.Name, name) && err == nil && n > 0 {
			preset = n
		}
	}
	return preset
}

func (s Spec) seconds(name string, preset int) time.Duration {
	return time.Duration(s.number(name, preset)) * time.Second
}

// String returns a text such as "PostgreSQL 15.18".
func (s *Server) String() string { return string(s.Spec.Kind) + " " + s.Version }

// Differs reports whether the installed version is not the one that is wanted.
func (s *Server) Differs() bool {
	wanted := s.Spec.Version
	if s.Spec.Kind == Postgres { // minor releases only repair
		wanted, _, _ = strings.Cut(wanted, ".")
	}
	return wanted != "" && !strings.HasPrefix(s.Version+".", wanted+".")
}

// prepared has the servers of this process, by the text of their specs. Each takes up to 40 MB.
var prepared struct {
	sync.Mutex
	servers map[string]*Server
}

// Prepare finds a server, and builds its data folder unless that is in the user's cache folder.
// It takes about two seconds the first time.
func Prepare(spec Spec) (*Server, error) {
	prepared.Lock()
	defer prepared.Unlock()
	key := fmt.Sprintf("%q", spec)
	if s := prepared.servers[key]; s != nil {
		return s, nil
	}
	s, err := prepare(spec)
	if err != nil {
		return nil, err
	}
	if prepared.servers == nil {
		prepared.servers = map[string]*Server{}
	}
	prepared.servers[key] = s
	return s, nil
}

// Unavailable is the error of a machine that lacks a server, or cannot run any.
type Unavailable struct{ error }

func prepare(spec Spec) (*Server, error) {
	if spec.Kind != Postgres && spec.Kind != Redis {
		panic(fmt.Sprintf("installed: unknown kind %q", spec.Kind))
	}
	s := &Server{Spec: spec, spare: make(chan string, runtime.GOMAXPROCS(0))}
	var err error
	if s.host, err = thisHost(); err != nil {
		return nil, Unavailable{fmt.Errorf("cannot run %s: %w", spec.Kind, err)}
	}
	if s.program, err = find(spec); err != nil {
		return nil, Unavailable{err}
	}
	build, err := readBuild(s.program)
	if err != nil {
		return nil, err
	}
	if err := s.readVersion(); err != nil {
		return nil, err
	}
	s.Digest = digest(revision, build, librarySource(), fmt.Sprintf("%q", spec))
	if spec.Kind == Redis {
		err = s.prepareRedis()
	} else {
		err = s.preparePostgres()
	}
	return s, err
}

// revision changes when this package prepares other data from the same spec.
const revision = "1"

var versionForm = regexp.MustCompile(`(?:\) |v=)(\d+[.\d]*)`)

func (s *Server) readVersion() error {
	out, err := s.host.askVersion(s.program)
	if errors.Is(err, errUnconfined) {
		return err
	}
	m := versionForm.FindStringSubmatch(out)
	if err != nil || m == nil {
		return fmt.Errorf("%s does not tell its version: %s\n"+
			"hint: install it where every user can run it, because Orrery never starts it as root", s.program, describeEnd(out, err))
	}
	s.Version = m[1]
	oldest, major := map[Kind]int{Postgres: 15, Redis: 7}[s.Spec.Kind], majorOf(s.Version)
	if major < oldest {
		return fmt.Errorf("%s is %s, expected version %d or later\nhint: %s", s.program, s, oldest, installHint(s.Spec.Kind))
	}
	return nil
}

// describeEnd returns the last lines of a program's output and its error, in one line.
func describeEnd(output string, err error) string {
	const most = 4
	lines := strings.FieldsFunc(output, func(r rune) bool { return r == '\n' })
	if lines = lines[max(len(lines)-most, 0):]; err != nil {
		lines = append(lines, err.Error())
	}
	return strings.Join(lines, " | ")
}

func digest(parts ...string) string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%q", parts))
	return fmt.Sprintf("%x", sum[:8])
}
