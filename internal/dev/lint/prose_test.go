package lint

import (
	"flag"
	"math/rand/v2"
	"os"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"
)

var (
	sentenceCount = flag.Int("sentences", 0, "print this number of random sentences of the project, to read aloud")
	onlyManual    = flag.Bool("sentences.manual", false, "draw only from the README and the pages in docs")
	sentenceSeed  = flag.Uint64("sentences.seed", 0, "draw the same sentences again")
)

// fullStop ends a sentence that is read aloud. A colon would also cut `for: 5s` in two, and so would the dot of an initial.
var fullStop = regexp.MustCompile(`\S\S\S[.!?]["')]?\s+|\s[^A-Z(\s]\S?[.!?]\s+`)

// TestSentences prints random sentences of help texts, documents and comments.
func TestSentences(t *testing.T) {
	if *sentenceCount == 0 {
		t.Skip("to read 60 sentences: go test ./internal/dev/lint -run Sentences -v -sentences 60")
	}
	r, err := load(os.DirFS(root), nil)
	if err != nil {
		t.Fatal(err)
	}
	type place struct {
		file string
		sentence
	}
	var all []place
	for _, f := range r.files {
		if *onlyManual && !f.isManual() {
			continue
		}
		for _, s := range f.proseCutAt(r, fullStop) {
			if len(strings.Fields(s.text)) >= 6 {
				all = append(all, place{f.path, s})
			}
		}
	}
	seed := *sentenceSeed
	if seed == 0 {
		seed = rand.Uint64N(1_000_000) + 1
	}
	t.Logf("-sentences.seed=%d", seed)
	draw := rand.New(rand.NewPCG(seed, 0))
	draw.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	for _, p := range all[:min(*sentenceCount, len(all))] {
		t.Logf("%s:%d\n\t%s", p.file, p.line, p.text)
	}
}

// TestProse checks that each construction is found at its line, and that plain sentences pass.
func TestProse(t *testing.T) {
	files := fstest.MapFS{
		"go.mod": {Data: []byte("module m\n")},
		"a.go": {Data: []byte(`// Package a sends so many messages, and
// waits for what it is sent.
//
//	code := but for nothing
package a

const help = "the node is told to stop, on purpose or not"
`)},
		"a.md":   {Data: []byte("Plain words.\n\n```\nbut for code\n```\n\n| a | all but for one |\n")},
		"a.yaml": {Data: []byte("shows: The client is told.\nrun: but for\n")},
	}
	r, err := load(files, nil)
	if err != nil {
		t.Fatal(err)
	}
	var found []string
	checkProse(r, func(file string, line int, format string, args ...any) {
		found = append(found, file+":"+string(rune('0'+line)))
	})
	if got, want := strings.Join(found, " "), "a.go:1 a.go:7 a.go:7 a.md:7 a.yaml:1"; got != want {
		t.Errorf("found %s\nexpected %s", got, want)
	}
}
