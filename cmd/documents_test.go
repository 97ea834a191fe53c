package cmd

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/orrery-sim/orrery/internal/dev/effort"
	"github.com/orrery-sim/orrery/nodes"
)

var onlyDocument = flag.String("document", "", "TestDocuments reads only files with this text in their path, such as queues")

// TestDocuments runs the commands that the README and the pages in docs/ show, and
// compares what they print with the text below them:
//
//	```console
//	$ orrery run raft/calm --seed 7
//	raft/calm, seed 7: ok
//	...
//	```
//
// With cat, a block can also show a file that a command wrote. A line of three dots stands for
// any number of lines. With -update, blocks without such a line are rewritten. The same command
// in two places runs once. Commands that run many seeds, and the expensive pages, run only with ORRERY_TESTS=all
// or -document.
func TestDocuments(t *testing.T) {
	if testing.Short() {
		t.Skip("the documents run hundreds of seeds")
	}
	t.Chdir("..") // the reader is in the project's folder
	defer emptyTestdata(t)()
	texts := map[string]string{}
	printed := map[string]func() string{} // by command line
	for _, path := range manualPages(t) {
		if !strings.Contains(path, *onlyDocument) || isExpensive(path) && *onlyDocument == "" && !effort.All() {
			continue
		}
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		if made := madeWith.FindSubmatch(text); made != nil && "go"+string(made[1]) != runtime.Version() {
			t.Logf("%s shows what programs do that Go %s has compiled, and this is %s", path, made[1], runtime.Version())
			continue
		}
		texts[path] = string(text)
		for _, block := range consoleBlock.FindAllString(texts[path], -1) {
			for _, line := range strings.Split(block, "\n") {
				if p, args, ok := prompted(line); ok && printed[line] == nil {
					if printed[line] = sync.OnceValue(func() string { return prints(p, args) }); manySeeds[args[0]] && *onlyDocument == "" && !effort.All() {
						printed[line] = func() string { return omitted }
					}
					if runsShop.MatchString(line) && !canShowShop(t) {
						printed[line] = func() string { return omitted }
					}
				}
			}
		}
	}
	if len(printed) == 0 {
		t.Error("no document shows a command")
	}
	var running sync.WaitGroup
	turn := make(chan struct{}, runtime.GOMAXPROCS(0))
	for _, run := range printed {
		running.Go(func() {
			turn <- struct{}{}
			run()
			<-turn
		})
	}
	running.Wait()
	for path, text := range texts {
		t.Run(strings.TrimPrefix(path, "docs/"), func(t *testing.T) { document(t, path, text, printed) })
	}
}

// manualPages returns the paths of the README and of all pages below docs.
func manualPages(t *testing.T) []string {
	paths := []string{"README.md"}
	err := fs.WalkDir(os.DirFS("."), "docs", func(path string, _ fs.DirEntry, err error) error {
		if filepath.Ext(path) == ".md" {
			paths = append(paths, path)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, prefix := range expensivePages {
		if !slices.ContainsFunc(paths, func(path string) bool { return strings.HasPrefix(path, prefix) }) {
			t.Errorf("expensivePages lists %s, which does not exist", prefix)
		}
	}
	return paths
}

// expensivePages are the pages and folders whose commands take too long for an ordinary go test.
var expensivePages = []string{
	"docs/failures/",
	"docs/guides/alerts.md",
	"docs/guides/from-traces.md",
	"docs/guides/incidents.md",
	"docs/guides/logs.md",
	"docs/guides/metrics.md",
	"docs/guides/risks.md",
	"docs/guides/traces.md",
	"docs/reference/",
	"docs/teach/labs.md",
}

func isExpensive(path string) bool {
	return slices.ContainsFunc(expensivePages, func(prefix string) bool { return strings.HasPrefix(path, prefix) })
}

// emptyTestdata moves the folder testdata aside, because orrery shrink saves failures there and never overwrites one. The
// returned function restores the folder. If a test is killed before that, the next one does.
func emptyTestdata(t *testing.T) (restore func()) {
	const aside = "testdata.aside"
	if _, err := os.Stat(aside); err != nil {
		if err := os.Rename("testdata", aside); err != nil && !errors.Is(err, fs.ErrNotExist) {
			t.Fatal(err)
		}
	}
	empty := func() {
		if err := os.RemoveAll("testdata"); err != nil {
			t.Fatal(err)
		}
	}
	empty()
	return func() {
		empty()
		if err := os.Rename(aside, "testdata"); err != nil && !errors.Is(err, fs.ErrNotExist) {
			t.Error(err)
		}
	}
}

// manySeeds are the commands that run many seeds.
var manySeeds = map[string]bool{"alerts": true, "compare": true, "lesson": true, "museum": true, "odds": true, "prove": true, "risks": true, "sweep": true}

// omitted stands for the output of a command that did not run.
const omitted = "\x00"

// document compares one document with what its commands print, and updates it.
func document(t *testing.T, path, text string, printed map[string]func() string) {
	now := consoleBlock.ReplaceAllStringFunc(text, func(block string) string { return repeated(t, block, printed) })
	if update := flag.Lookup("update"); update != nil && update.Value.String() == "true" && now != text {
		if err := os.WriteFile(path, []byte(now), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

var (
	consoleBlock = regexp.MustCompile("(?ms)^```console\n.*?^```$")
	timing       = regexp.MustCompile(`in [0-9.]+s(, [0-9]+ per second)?`)
)

// prompted parses a line that shows a command.
func prompted(line string) (p program, args []string, ok bool) {
	for _, name := range []string{"orrery", "go run ./cmd/orrery"} {
		if rest, ok := strings.CutPrefix(line, "$ "+name+" "); ok {
			return program{systems: append(nodes.All, nodes.Local...), name: name}, shellWords(rest), true
		}
	}
	return program{}, nil, false
}

// prints runs a command and returns its output.
func prints(p program, args []string) string {
	var out, errs bytes.Buffer
	p.execute(context.Background(), args, &out, &errs)
	return strings.TrimRight(out.String()+errs.String(), "\n")
}

// repeated returns a block with the current output of its commands.
func repeated(t *testing.T, block string, printed map[string]func() string) string {
	body := strings.TrimSuffix(strings.TrimPrefix(block, "```console\n"), "```")
	var now strings.Builder
	now.WriteString("```console\n")
	for i, part := range strings.Split("\n"+body, "\n$ ") {
		if i == 0 {
			if strings.TrimSpace(part) != "" {
				t.Errorf("a console block begins with %q, expected a command such as $ orrery list", part)
			}
			continue
		}
		line, shown, _ := strings.Cut("$ "+part, "\n")
		run := printed[line]
		if file, ok := strings.CutPrefix(line, "$ cat "); ok {
			run = func() string { return content(t, file) }
		}
		if run == nil {
			t.Errorf("%q, expected a command such as $ orrery list", line)
			continue
		}
		result := run()
		if shown = strings.TrimRight(shown, "\n"); result == omitted {
			result = shown
		} else if !shows(shown, result) {
			t.Errorf("%s prints:\n%s\nand the document shows:\n%s", line, result, shown)
		}
		if slices.Contains(strings.Split(shown, "\n"), "...") {
			result = shown
		}
		fmt.Fprintf(&now, "%s\n%s\n", line, result)
	}
	now.WriteString("```")
	return now.String()
}

func content(t *testing.T, file string) string {
	text, err := os.ReadFile(file)
	if err != nil {
		t.Error(err)
	}
	return strings.TrimRight(string(text), "\n")
}

// madeWith finds the version of Go on which the outputs of a page depend.
var madeWith = regexp.MustCompile(`made with Go ([0-9.]+[0-9])`)

// shellWords splits a command line at spaces, except in single quotes.
func shellWords(line string) []string {
	var list []string
	for i, part := range strings.Split(line, "'") {
		if i%2 == 1 {
			list = append(list, part)
		} else {
			list = append(list, strings.Fields(part)...)
		}
	}
	return list
}

// shows reports whether a text in a document matches the output. Lines of dots match
// anything, and times need not be the same.
func shows(shown, printed string) bool {
	parts := strings.Split("\n"+timing.ReplaceAllString(shown, "in T")+"\n", "\n...\n")
	rest := "\n" + timing.ReplaceAllString(printed, "in T") + "\n"
	for i, part := range parts {
		part = "\n" + strings.Trim(part, "\n") + "\n"
		if part == "\n\n" {
			part = "\n"
		}
		at := strings.Index(rest, part)
		if at < 0 || i == 0 && at > 0 {
			return false
		}
		rest = rest[at+len(part)-1:]
	}
	return rest == "\n" || strings.TrimSpace(parts[len(parts)-1]) == ""
}

func TestShows(t *testing.T) {
	const printed = "a\nb\nc in 1.0s, 3 per second\nd"
	for shown, want := range map[string]bool{
		printed:                            true,
		"a\nb\nc in 9.0s, 9 per second\nd": true,
		"a\n...\nd":                        true,
		"a\nb\n...":                        true,
		"...\nb\n...":                      true,
		"a\nb":                             false,
		"b\n...":                           false,
		"a\n...\nb":                        false,
		"a\n...\nx\n...":                   false,
		"...\nd\n...\nb\n...":              false,
	} {
		if got := shows(shown, printed); got != want {
			t.Errorf("%q: %v, expected %v", shown, got, want)
		}
	}
}
