// Package course is the course on what guarantees cost: eight chapters in which learners watch, predict, break and fix.
//
// The terminal and the page only draw. [Course.Show] turns a [State] into a [View], and each action of the view has the next state.
package course

import (
	"bytes"
	"embed"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"sync"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/internal/view/scene"
	"github.com/orrery-sim/orrery/scenarios"
)

//go:embed chapters/*.yaml
var files embed.FS

// chapter is a file in the folder chapters.
type chapter struct {
	Name, Title string
	Text        string // introduces the terms
	Paper       string
	Lessons     []lesson
	Ladder      bool
	Watch       watch
	Break       puzzle
	Fix         repair
	Price       price
}

// lesson names a scenario with a lesson.
type lesson struct {
	Run   string
	About string // a sentence that stands alone, with the textbook's terms
}

// Course is the chapters whose systems a catalog has.
type Course struct {
	systems  scenarios.Catalog
	chapters []*chapter
}

// New returns the course. It has no chapters if the catalog has none of the built-in systems.
func New(systems scenarios.Catalog) *Course {
	c := &Course{systems: systems}
	for _, ch := range allChapters() {
		if _, err := c.parse(ch.Break.Scenario); err == nil {
			c.chapters = append(c.chapters, ch)
		}
	}
	return c
}

// allChapters reads the files once. All courses share the chapters, and none changes them.
var allChapters = sync.OnceValue(func() (all []*chapter) {
	names, _ := fs.Glob(files, "chapters/*.yaml") // the pattern is valid
	for _, name := range names {
		ch, err := readChapter(name)
		if err != nil {
			panic(fmt.Sprintf("course: %s: %v", name, err)) // tests read all of them
		}
		all = append(all, ch)
	}
	return all
})

func readChapter(name string) (*chapter, error) {
	text, err := files.ReadFile(name)
	if err != nil {
		return nil, err
	}
	decoder := yaml.NewDecoder(bytes.NewReader(text))
	decoder.KnownFields(true)
	ch := &chapter{}
	return ch, decoder.Decode(ch)
}

// IsEmpty reports whether the course has no chapter.
func (c *Course) IsEmpty() bool { return len(c.chapters) == 0 }

// Find returns the state that shows the chapter with a number, a name or a word of its title.
func (c *Course) Find(name string) (State, error) {
	var names []string
	for i, ch := range c.chapters {
		if name == fmt.Sprint(i+1) || name == ch.Name || strings.Contains(strings.ToLower(ch.Title), strings.ToLower(name)) {
			return State{Chapter: ch.Name}, nil
		}
		names = append(names, ch.Name)
	}
	return State{}, fmt.Errorf("unknown chapter %q\nhint: the chapters are %s", name, strings.Join(names, ", "))
}

func (c *Course) chapter(name string) (ch *chapter, number int) {
	i := slices.IndexFunc(c.chapters, func(ch *chapter) bool { return ch.Name == name })
	if i < 0 {
		return nil, 0
	}
	return c.chapters[i], i + 1
}

func (c *Course) parse(text string) (*scenarios.Scenario, error) {
	return scene.Parse(c.systems, "course.yaml", []byte(text))
}
