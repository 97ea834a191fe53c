package cmd

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/checker"
)

// TestAwait checks that an interrupt also ends work that ignores it, such as a blocked read.
func TestAwait(t *testing.T) {
	ctx, cancel := context.WithCancel(context.Background())
	blocked := make(chan struct{})
	defer close(blocked)
	var screen strings.Builder
	bar := &progress{out: &screen}
	shown := func() string { cancel(); return "reading x.edn" }
	if await(ctx, bar, shown, func() { <-blocked }) {
		t.Error("the work returned")
	}
	if !strings.Contains(screen.String(), "reading x.edn") || !strings.HasSuffix(screen.String(), "\r\x1b[K") {
		t.Errorf("%q", screen.String())
	}

	// Work that stops by itself can still return what it knows.
	if !await(ctx, &progress{}, nil, func() { time.Sleep(time.Millisecond) }) {
		t.Error("the work had no time to stop")
	}
}

// TestCheckInput checks a history from standard input, both JSON lines and another format.
func TestCheckInput(t *testing.T) {
	for _, path := range []string{"testdata/stale.jsonl", "../checker/testdata/cases/txn-lost-update.edn"} {
		_, want, _ := orrery("check", path)
		file, err := os.Open(path)
		if err != nil {
			t.Fatal(err)
		}
		defer file.Close()
		var out bytes.Buffer
		c := installed.checkCommand()
		c.SilenceUsage, c.SilenceErrors = true, true
		c.SetArgs([]string{"-"})
		c.SetIn(file)
		c.SetOut(&out)
		if err := c.ExecuteContext(t.Context()); err != exit(1) || out.String() != want {
			t.Errorf("error %v, output\n%s\nexpected\n%s", err, out.String(), want)
		}
	}
}

// TestCheckInputNote checks that a check which needs the whole input says so before it reads hours of it.
func TestCheckInputNote(t *testing.T) {
	line := `{"client":1,"op":"write","input":%d,"call":%d,"return":%d,"outcome":"ok"}` + "\n"
	for operations, want := range map[int]bool{10: false, 1000: true} {
		var in, out, notes bytes.Buffer
		for i := range operations {
			fmt.Fprintf(&in, line, i, 2*i, 2*i+1)
		}
		fmt.Fprintf(&in, `{"client":1,"op":"read","output":%d,"call":9000,"return":9001,"outcome":"ok"}`+"\n", operations-1)
		c := installed.checkCommand()
		c.SetArgs([]string{"-", "--check", "read-your-writes"})
		c.SetIn(&in)
		c.SetOut(&out)
		c.SetErr(&notes)
		if err := c.ExecuteContext(t.Context()); err != nil || strings.Contains(notes.String(), "reading all of standard input first") != want {
			t.Errorf("%d operations: error %v, notes %q", operations, err, notes.String())
		}
	}
}

func TestSearchStatus(t *testing.T) {
	for want, p := range map[string]checker.Progress{
		"3 of 8 operations explained, 70000 steps":                {Steps: 70000, Explained: 3, Of: 8},
		`3 of 8 operations of key "a\x1b" explained, 70000 steps`: {Key: "a\x1b", Steps: 70000, Explained: 3, Of: 8},
	} {
		if got := searchStatus(p); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
