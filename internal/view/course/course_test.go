package course

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/internal/dev/effort"
	"github.com/orrery-sim/orrery/nodes"
	"github.com/orrery-sim/orrery/nodes/echo"
	"github.com/orrery-sim/orrery/scenarios"
)

// learner presses the buttons of the course.
type learner struct {
	*testing.T
	course *Course
	view   *View
	done   Progress
}

var whole = New(nodes.All)

func open(t *testing.T, chapter, step string) *learner {
	t.Helper()
	l := &learner{T: t, course: whole}
	l.show(State{Chapter: chapter, Step: step})
	return l
}

func (l *learner) show(s State) {
	l.Helper()
	var err error
	if l.view, err = l.course.Show(l.Context(), s, l.done, func(*View) {}); err != nil {
		l.Fatal(err)
	}
	l.done = append(l.done, l.view.Earns...)
}

// find returns the button with a label in the first row that has a text.
func (l *learner) find(row, label string) *State {
	for _, r := range l.view.Rows {
		for _, a := range r.Actions {
			if strings.HasSuffix(r.Text, row) && strings.HasPrefix(a.Label, label) {
				return a.Go
			}
		}
	}
	return nil
}

func (l *learner) press(row, label string) {
	l.Helper()
	next := l.find(row, label)
	if next == nil {
		l.Fatalf("there is no button %s %s in %+v, after %v", row, label, l.view.Rows, l.view.Says)
	}
	l.show(*next)
}

func (l *learner) has(key string) bool { return slices.Contains(l.done, key) }

func TestChapters(t *testing.T) {
	if len(whole.chapters) != 8 {
		t.Fatalf("%d chapters can run, expected 8", len(whole.chapters))
	}
	if !New(scenarios.Catalog{echo.System}).IsEmpty() {
		t.Error("a catalog without the systems has a course")
	}
	all, err := nodes.All.Lessons()
	if err != nil {
		t.Fatal(err)
	}
	var taught []*scenarios.Scenario
	for _, ch := range whole.chapters {
		if taught = append(taught, whole.lessonsOf(ch)...); len(whole.lessonsOf(ch)) != len(ch.Lessons) {
			t.Errorf("%s names a scenario without a lesson", ch.Name)
		}
	}
	last := 0
	for _, s := range all {
		if !slices.ContainsFunc(taught, func(other *scenarios.Scenario) bool { return other.FullName() == s.FullName() }) {
			t.Errorf("no chapter has the lesson of %s", s.FullName())
		}
		if order := Shuffled(&s.Lesson.Steps[0]); order[len(order)-1] == s.Lesson.Steps[0].Right {
			last++
		}
	}
	if last > len(all)/2 || last < len(all)/6 {
		t.Errorf("the last choice is right in %d of %d lessons", last, len(all))
	}
}

func TestWatch(t *testing.T) {
	for _, ch := range whole.chapters {
		l := open(t, ch.Name, watchStep)
		var said []Line
		for range 20 {
			if said = append(said, l.view.Says...); l.has(ch.key(watchStep)) {
				break
			}
			l.press("", "Next message")
		}
		for kind, caption := range ch.Watch.Says {
			if !slices.Contains(said, Line{Text: caption}) || !l.has(ch.key(watchStep)) {
				t.Errorf("%s: the learner never reads about %s, or does not come to the end: %+v", ch.Name, kind, l.view.Lanes)
			}
		}
	}
}

// Each move is made with the first such message. "after" waits for one.
var solutions = map[string][][2]string{
	"retries":      {{"Hold", "payment.charge reply"}},
	"replication":  {{"Hold", "n1 → n2  Fetch reply"}},
	"consistency":  {{"Hold", "n1 → n3  Fetch reply"}},
	"quorums":      {{"Hold", "n2 → n3  Write"}, {"Hold", "c1 → n2  Get"}},
	"consensus":    {{"Hold", "n2 → n1  Accept"}, {"Hold", "n2 → n3  Heartbeat"}, {"Hold", "n2 → n1  Heartbeat"}},
	"transactions": {{"Hold", "Decide"}, {"Hold", "Ask"}},
	"caches":       {{"Hold", "c2 → n1  Set"}, {"after", "Delete reply"}, {"Deliver", "c2 → n1  Set"}},
	"queues":       {{"Hold", "Produce reply"}},
}

func TestPuzzles(t *testing.T) {
	for _, ch := range whole.chapters {
		t.Run(ch.Name, func(t *testing.T) {
			l := open(t, ch.Name, breakStep)
			if l.press("", "Run to the end"); l.has(ch.key(breakStep)) || len(l.view.Says) != 1 {
				t.Fatalf("without a move: %v", l.view.Says)
			}
			l.press("", "Start again")
			for _, move := range solutions[ch.Name] {
				for l.find(move[1], "Drop") == nil {
					l.press("", "Next message")
				}
				if move[0] != "after" {
					l.press(move[1], move[0])
					l.press("", "Undo")
					l.press(move[1], move[0])
				}
			}
			if l.press("", "Run to the end"); !l.has(ch.key(breakStep)) {
				t.Errorf("the solution does not count: %v", l.view.Says)
			}
			t.Log(l.view.Says[0].Text)
		})
	}
}

func TestOnlyMovesCount(t *testing.T) {
	for _, moves := range [][]string{{"at 50ms: crash n2"}, {"at 1ms: drop message 1", "at 2ms: drop message 2"}} {
		if _, err := whole.Show(t.Context(), State{Chapter: "replication", Step: breakStep, Moves: moves}, nil, nil); err == nil {
			t.Errorf("%v are accepted", moves)
		}
	}
}

var repairs = map[string][][2]string{
	"retries":      {{"timeout", "100 ms"}, {"tries", "2"}},
	"replication":  {{"waits for", "one replica"}, {"fencing", "a lease"}},
	"consistency":  {{"token", "the replica waits"}},
	"quorums":      {{"R", "3"}, {"W", "3"}},
	"consensus":    {{"reads", "ask a majority"}, {"timeout", "300"}},
	"transactions": {{"interval", "250 ms"}},
	"caches":       {{"placement", "consistent"}, {"dead node", "after"}},
	"queues":       {{"offset", "with the result"}, {"number events", "yes"}, {"waits for", "all"}},
}

// Doing nothing fails, and so does each part of a solution without its last setting.
func TestRepairs(t *testing.T) {
	for _, ch := range whole.chapters[:effort.Of(1, len(whole.chapters))] {
		t.Run(ch.Name, func(t *testing.T) {
			l := open(t, ch.Name, fixStep)
			for _, pick := range repairs[ch.Name] {
				if l.press("", "Run 20 seeds"); l.has(ch.key(fixStep)) || !slices.Contains(l.view.Seeds, Bad) {
					t.Fatalf("it is solved before %v", pick)
				}
				l.press(pick[0], pick[1])
			}
			if l.press("", "Run 20 seeds"); !l.has(ch.key(fixStep)) {
				t.Errorf("the solution does not count: %v", l.view.Says)
			}
		})
	}
}

func TestBudget(t *testing.T) {
	l := open(t, "retries", fixStep)
	l.show(State{Chapter: "retries", Step: fixStep, Picks: []int{2, 2, 1, 7}, Tested: true})
	if l.has("retries/fix") || l.find("", "Run") != nil || l.view.Says[0].Text != "These settings cost 4, and your budget is 2." {
		t.Errorf("over the budget: %v", l.view.Says)
	}
}

// Each price is measured, and its first row differs between the first two columns.
func TestPrices(t *testing.T) {
	for _, ch := range whole.chapters[:effort.Of(1, len(whole.chapters))] {
		if table := open(t, ch.Name, priceStep).view.Table; table[1][1] == table[1][2] {
			t.Errorf("%s: %v", ch.Name, table)
		}
	}
}

func TestProgress(t *testing.T) {
	path := filepath.Join(t.TempDir(), "new", "course.json")
	for _, keys := range [][]string{{"quorums/watch"}, {"quorums/fix", "quorums/watch"}} {
		if err := AddProgress(path, keys...); err != nil {
			t.Fatal(err)
		}
	}
	done, err := ReadProgress(path)
	if row := whole.contents(done).Rows[3]; err != nil || row.Text != "2 of 5 steps" {
		t.Errorf("%v, %v: %s", done, err, row.Text)
	}
	for text, want := range map[string]string{`{"format": 2}`: "use a newer Orrery", `{"done": [`: "begins anew"} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		err := AddProgress(path, "x")
		if after, _ := os.ReadFile(path); err == nil || !strings.Contains(err.Error(), want) || string(after) != text {
			t.Errorf("%s: %v, and the file is %s", text, err, after)
		}
	}
}
