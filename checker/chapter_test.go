package checker_test

import (
	"os"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/internal/dev/golden"
)

// Store keeps numbers in a map, with a cache in front of it.
type Store struct {
	mu     sync.Mutex
	values map[string]int
	cache  sync.Map
}

func (s *Store) Write(key string, value int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.values[key] = value
}

func (s *Store) Read(key string) int {
	if v, ok := s.cache.Load(key); ok {
		return v.(int)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.cache.Store(key, s.values[key])
	return s.values[key]
}

func storeTest(t checker.T) {
	store := &Store{values: map[string]int{"x": 0}}
	var rec checker.Recorder
	var clients sync.WaitGroup
	for client := range 3 {
		clients.Go(func() {
			for i := range 10 {
				value := 100*client + i + 1 // no value is written twice
				op := rec.Call(client, "write", "x", value)
				store.Write("x", value)
				op.OK()

				op = rec.Call(client, "read", "x")
				op.OK(store.Read("x"))
			}
		})
	}
	clients.Wait()
	register := checker.Register.StartingAt(checker.Int(0))
	checker.Require(t, rec.History(), checker.Linearizable{Model: register})
}

func longTest(t checker.T) {
	store := &Store{values: map[string]int{"x": 0}}
	var rec checker.Recorder
	value := 0
	useStore := func() {
		for range 100 {
			value++
			op := rec.Call(1, "write", "x", value)
			store.Write("x", value)
			op.OK()
			op = rec.Call(1, "read", "x")
			op.OK(store.Read("x"))
		}
	}
	register := checker.Register.StartingAt(checker.Int(0))

	stream := checker.Linearizable{Model: register}.Stream(checker.Limits{})
	for !stream.Violated() {
		useStore() // for about a second
		rec.MoveTo(stream)
	}
	t.Fatalf("%s", stream.Result().Report(100))
}

// TestChapter compares the code and the failure in the chapter with this file, except for numbers,
// which differ from run to run.
func TestChapter(t *testing.T) {
	const chapter = "../docs/guides/check-your-system.md"
	text, err := os.ReadFile(chapter)
	if err != nil {
		t.Fatal(err)
	}
	source, err := os.ReadFile("chapter_test.go")
	if err != nil {
		t.Fatal(err)
	}
	t.Chdir(t.TempDir()) // Require saves the failure here
	var f failing
	storeTest(&f)
	sentence := regexp.MustCompile(`read of x by client \d+ returned \d+ at \S+, but (read|write \d+) by client \d+ had (completed|returned \d+) at \S+ and (nothing wrote \d+ after it|that answer was possible only before it)\n`)
	if !sentence.MatchString(f.text) {
		t.Errorf("the store fails with\n%s", f.text)
	}
	f.text = ""
	if longTest(&f); !sentence.MatchString(f.text) {
		t.Errorf("the store fails after some time with\n%s", f.text)
	}
	code := strings.Replace(string(source), "func storeTest(t checker.T)", "func TestStore(t *testing.T)", 1)
	blocks := golden.Blocks(string(text))
	for _, block := range blocks["go"] {
		if !strings.Contains(code, block) {
			t.Errorf("chapter_test.go does not have this code of %s:\n%s", chapter, block)
		}
	}
	for _, block := range blocks["text"] {
		if !sentence.MatchString(block) {
			t.Errorf("%s shows another failure than\n%s", chapter, f.text)
		}
	}
	if len(blocks["go"]) != 3 || len(blocks["text"]) != 1 {
		t.Errorf("%s has %d blocks of Go and %d of text, expected 3 and 1", chapter, len(blocks["go"]), len(blocks["text"]))
	}
}
