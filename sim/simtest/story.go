package simtest

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"github.com/orrery-sim/orrery/internal/base/textfile"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

// Command is an additional command for [Story]. It receives the arguments and returns the
// text that the story shows.
type Command func(w *sim.World, words []string) (string, error)

// Story runs every story in a folder. A story is a file *.txt with commands and their
// output. Each runs in a new world with seed 1, which build fills:
//
//	# A crash loses unsynced writes.
//	crash server
//	----
//
//	run 1s
//	----
//	1.200s alice: no answer: timeout
//
// The flag -rewrite replaces the outputs by the current ones. Read the diff before you
// commit it.
//
// Commands, in addition to those in more:
//
//	run 2s              let time pass; shows notes, and the outcome if it is not ok
//	step 3              run 3 events, or a few more to complete the last step; shows them
//	crash a b, restart a, pause a, resume a
//	isolate a, cut a b, hold a b, partition a b / c
//	heal                undo all faults
//	show                the state of every node
func Story(t *testing.T, dir string, build func(w *sim.World), more map[string]Command) {
	t.Helper()
	datadriven.Walk(t, dir, func(t *testing.T, path string) {
		if textfile.Ext(path) != ".txt" {
			return // testdata also holds saved failures and golden files
		}
		w := sim.New(sim.Config{Seed: 1, Checking: true})
		defer w.Close()
		runner := &storyRunner{w: w, more: more}
		build(w)
		datadriven.RunTest(t, plainCopy(t, path), func(t *testing.T, d *datadriven.TestData) string {
			text, err := runner.execute(d.Cmd, arguments(d))
			if err != nil {
				return fmt.Sprintf("error: %v", err)
			}
			return text
		})
	})
}

// plainCopy returns the path of a story in plain UTF-8 with \n, which datadriven needs. For a story in another form,
// that is a temporary copy. If -rewrite changes the copy, it replaces the story.
func plainCopy(t *testing.T, path string) string {
	t.Helper()
	text, err := textfile.Read(path)
	if err != nil {
		t.Fatal(err)
	}
	if raw, err := os.ReadFile(path); err == nil && bytes.Equal(raw, text) {
		return path
	}
	plain := filepath.Join(t.TempDir(), filepath.Base(path))
	if err := os.WriteFile(plain, text, 0o666); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		rewritten, err := os.ReadFile(plain)
		if err == nil && !bytes.Equal(rewritten, text) {
			err = os.WriteFile(path, rewritten, 0o666)
		}
		if err != nil {
			t.Error(err)
		}
	})
	return plain
}

func arguments(d *datadriven.TestData) []string {
	var list []string
	for _, arg := range d.CmdArgs {
		list = append(list, arg.String())
	}
	return list
}

// storyRunner executes the commands of a story.
type storyRunner struct {
	w    *sim.World
	more map[string]Command
}

func (s *storyRunner) execute(name string, words []string) (string, error) {
	if command, ok := s.more[name]; ok {
		return command(s.w, words)
	}
	switch name {
	case "run":
		return s.run(words)
	case "step":
		return s.step(words)
	case "show":
		return s.show(), nil
	case "heal":
		s.w.Heal()
		return "", nil
	case "partition":
		return "", s.partition(words)
	case "crash", "restart", "pause", "resume", "isolate":
		return "", s.each(words, func(n *sim.Node) { s.act(name, n) })
	case "cut", "hold":
		return "", s.link(name, words)
	}
	return "", fmt.Errorf("unknown command %q", name)
}

// run lets time pass and returns the notes of that time.
func (s *storyRunner) run(words []string) (string, error) {
	if len(words) != 1 {
		return "", fmt.Errorf("run takes a duration, such as 2s")
	}
	d, err := time.ParseDuration(words[0])
	if err != nil || d < 0 {
		return "", fmt.Errorf("run takes a duration, such as 2s, not %q", words[0])
	}
	var b strings.Builder
	stop := s.w.Observe(sim.ObserverFunc(func(e *sim.Event) {
		if e.Kind == sim.KindNote {
			fmt.Fprintf(&b, "%.3fs %s: %s\n", e.At.Seconds(), e.Node, e.Text)
		}
	}))
	defer stop()
	if out := s.w.Run(d); !out.OK() {
		fmt.Fprintln(&b, out)
	}
	return b.String(), nil
}

// step returns the events that happened.
func (s *storyRunner) step(words []string) (string, error) {
	n := 1
	if len(words) == 1 {
		if _, err := fmt.Sscanf(words[0], "%d", &n); err != nil || n < 1 {
			return "", fmt.Errorf("step takes a number of events, not %q", words[0])
		}
	}
	var b strings.Builder
	stop := s.w.Observe(sim.ObserverFunc(func(e *sim.Event) { fmt.Fprintln(&b, record.Line(e)) }))
	defer stop()
	s.w.RunTo(s.w.Events() + uint64(n))
	return b.String(), nil
}

func (s *storyRunner) show() string {
	var b strings.Builder
	for _, n := range s.w.Nodes() {
		if n.Client() {
			continue
		}
		state := "up"
		switch {
		case !n.Up():
			state = "down"
		case n.Paused():
			state = "paused"
		}
		fmt.Fprintf(&b, "%s: %s", n.Name(), state)
		for _, f := range n.Fields() {
			fmt.Fprintf(&b, " %s=%s", f.Name, f.Value)
		}
		b.WriteByte('\n')
	}
	return b.String()
}

func (s *storyRunner) act(act string, n *sim.Node) {
	switch act {
	case "crash":
		n.Crash()
	case "restart":
		n.Restart()
	case "pause":
		n.Pause()
	case "resume":
		n.Resume()
	case "isolate":
		s.w.Isolate(n.Name())
	}
}

func (s *storyRunner) each(names []string, act func(n *sim.Node)) error {
	if len(names) == 0 {
		return fmt.Errorf("expected the name of a node")
	}
	nodes, err := s.nodes(names)
	for _, n := range nodes {
		act(n)
	}
	return err
}

// nodes looks up all names, so that a wrong one is reported before any node is changed.
func (s *storyRunner) nodes(names []string) ([]*sim.Node, error) {
	var list []*sim.Node
	for _, name := range names {
		n := s.w.Lookup(name)
		if n == nil {
			return nil, fmt.Errorf("there is no node named %q", name)
		}
		list = append(list, n)
	}
	return list, nil
}

func (s *storyRunner) link(act string, names []string) error {
	if len(names) != 2 {
		return fmt.Errorf("%s takes two nodes: from and to", act)
	}
	if _, err := s.nodes(names); err != nil {
		return err
	}
	if act == "cut" {
		s.w.Cut(names[0], names[1])
	} else {
		s.w.Hold(names[0], names[1])
	}
	return nil
}

// partition separates groups of nodes. The groups are divided by slashes.
func (s *storyRunner) partition(words []string) error {
	groups := [][]string{nil}
	seen := map[string]bool{}
	for _, word := range words {
		if word == "/" {
			groups = append(groups, nil)
			continue
		}
		if _, err := s.nodes([]string{word}); err != nil {
			return err
		}
		if seen[word] {
			return fmt.Errorf("node %q is listed twice", word)
		}
		seen[word] = true
		last := len(groups) - 1
		groups[last] = append(groups[last], word)
	}
	s.w.Partition(groups...)
	return nil
}
