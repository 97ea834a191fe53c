// Package draft writes scenario files for programs. It reads their source, and marks guesses by comments.
package draft

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/orrery-sim/orrery/internal/base/format"
	"github.com/orrery-sim/orrery/internal/base/locate"
	"github.com/orrery-sim/orrery/internal/base/textfile"
	"github.com/orrery-sim/orrery/internal/importer/compose"
)

// Scenario drafts the scenario file of a program: a folder with package main, or a WebAssembly file. The result is
// nil if the path is neither. The program can also be an import path with a version. A second path can be a drafted client.
func Scenario(paths ...string) ([]byte, error) {
	if len(paths) == 2 && isClient(paths[1]) {
		return forServer(paths[0], paths[1])
	}
	if len(paths) == 1 && isModule(paths[0]) {
		return forServer(paths[0], "")
	}
	if len(paths) != 1 {
		return nil, nil
	}
	path := paths[0]
	if !locate.IsFolder(path) && compose.IsProject(path) {
		return forCompose(path)
	}
	if textfile.Ext(path) == ".wasm" {
		code, err := os.ReadFile(path)
		if err != nil {
			return nil, err
		}
		return forMaelstrom(path, func(word string) bool { return bytes.Contains(code, []byte(word+"_ok")) }), nil
	}
	s, err := read(path)
	if s == nil || err != nil {
		return nil, err
	}
	if s.speaksMaelstrom() {
		return forMaelstrom(path, func(word string) bool { return s.texts[word] }), nil
	}
	return s.forHTTP(path), nil
}

// lines is a scenario file with its comments in one column.
type lines []struct{ field, comment string }

func (l *lines) add(field, comment string) {
	*l = append(*l, struct{ field, comment string }{field, comment})
}

func (l lines) text() []byte {
	const most = 60
	width := 0
	for _, line := range l {
		if n := len(line.field); line.comment != "" && n <= most {
			width = max(width, n)
		}
	}
	var b bytes.Buffer
	for _, line := range l {
		if b.WriteString(line.field); line.comment != "" {
			fmt.Fprintf(&b, "%*s # %s", max(width-len(line.field), 0)+1, "", line.comment)
		}
		b.WriteByte('\n')
	}
	return b.Bytes()
}

var notInNames = regexp.MustCompile(`[^a-zA-Z0-9_.-]+`)

// begin writes the fields that all programs have.
func begin(path string) *lines {
	name := path
	if abs, err := filepath.Abs(path); err == nil {
		name = abs
	}
	name = strings.Trim(notInNames.ReplaceAllString(strings.TrimSuffix(filepath.Base(name), ".wasm"), "-"), "-")
	if name == "" {
		name = "program"
	}
	path = filepath.ToSlash(filepath.Clean(path))
	if !filepath.IsAbs(path) && !strings.HasPrefix(path, ".") {
		path = "./" + path // else it is an import path
	}
	l := &lines{}
	l.add("scenario: "+name, "")
	l.add(fmt.Sprintf("format: %d", format.Scenario.Number), "")
	l.add("program: "+path, "")
	return l
}

// workloads of Maelstrom, each with a word that its programs need, and the number of nodes in the Gossip Glomers
// challenges. The first match counts, because many programs also know other words, such as "read" or "cas".
var workloads = []struct {
	name, word string
	nodes      int
}{
	{"txn-rw-register", "txn", 2},
	{"kafka", "commit_offsets", 2},
	{"unique-ids", "generate", 3},
	{"broadcast", "broadcast", 5},
	{"g-set", "element", 5},
	{"g-counter", "delta", 3},
	{"lin-kv", "cas", 5},
	{"g-counter", "add", 3},
	{"echo", "echo", 1},
}

func forMaelstrom(path string, knows func(word string) bool) []byte {
	guess, why := workloads[len(workloads)-1], "guess: the source names no workload"
	for _, w := range workloads {
		if knows(w.word) {
			guess, why = w, fmt.Sprintf("guess, because of %q", w.word)
			break
		}
	}
	l := begin(path)
	l.add("maelstrom: "+guess.name, why)
	l.add(fmt.Sprintf("replicas: %d", guess.nodes), "")
	if guess.nodes > 1 {
		l.add("storm: {dense: true, budget: {down: all}, families: [partition]}", "random partitions")
	}
	l.add("run: 10s", "")
	return l.text()
}

func (s *source) forHTTP(path string) []byte {
	l := begin(path)
	port := s.port()
	var args, others []string
	peers := ""
	for _, f := range s.flags {
		switch value := f.guess(port); {
		case value == "":
			others = append(others, "-"+f.name)
		default:
			args = append(args, "-"+f.name, fmt.Sprintf("%q", value))
			if strings.Contains(value, "all") {
				peers = f.name
			}
		}
	}
	if peers != "" {
		l.add("replicas: 3", "guess, because of the flag -"+peers)
	} else {
		l.add("replicas: 1", "guess, because no flag lists other servers")
	}
	if len(args) > 0 {
		l.add("args: ["+strings.Join(args, ", ")+"]", "guess")
	}
	if len(others) > 0 {
		l.add("# other flags: "+strings.Join(others, ", "), "")
	}
	if len(s.env) > 0 {
		l.add("# env: {"+strings.Join(s.env, `: "", `)+`: ""}`, "variables that it reads; they are also knobs")
	}
	l.add("restart: on-failure", "")
	for _, r := range s.routes {
		if r.method != "POST" && r.method != "PUT" && regexp.MustCompile(`health|ready|live|ping`).MatchString(r.path) {
			l.add("ready: GET "+port+r.path, "guess")
			break
		}
	}
	l.add("http:", "")
	read, write, why := s.requests()
	if write != "" {
		l.add("  read: GET "+port+read, why)
		l.add("  write: "+strings.Replace(write, " ", " "+port, 1)+" {value}", why)
		l.add("  # refused: [409, 503]", "statuses after which nothing was done")
		l.add("workload: {clients: 3, keys: 10, every: 100ms}", "")
	} else {
		l.add("  get: GET "+port+read, why)
		l.add("  post: POST "+port+read, "guess; answers to get and post are not checked, those to read and write are")
		l.add("workload: {clients: 3, every: 100ms}", "")
	}
	if peers != "" {
		l.add("storm: {dense: true, budget: {down: minority, power-loss: minority, delay: 30ms}}", "random faults")
	} else {
		l.add("storm: {dense: true, budget: {down: all, delay: 30ms}, for: 100ms-1s}", "random faults")
	}
	l.add("run: 10s", "")
	return l.text()
}
