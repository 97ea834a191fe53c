package course

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"github.com/orrery-sim/orrery/scenarios"
)

// About returns a sentence that names the subject of a scenario's lesson. For a lesson outside of the course, it is the first question.
func About(s *scenarios.Scenario) string {
	for _, ch := range allChapters() {
		for _, l := range ch.Lessons {
			if s.File == "" && l.Run == s.FullName() && l.About != "" {
				return l.About
			}
		}
	}
	return s.Lesson.Steps[0].Ask
}

// Shuffled returns the indexes of the choices of a question, in the order in which to show them. The order is the same for
// all learners, so that a class can vote. Lines for the teacher count the choices as the file has them.
func Shuffled(step *scenarios.Step) []int {
	order := make([]int, len(step.Choices))
	ranks := make([]string, len(step.Choices))
	for i, choice := range step.Choices {
		sum := sha256.Sum256([]byte(step.Ask + choice))
		order[i], ranks[i] = i, string(sum[:])
	}
	slices.SortStableFunc(order, func(a, b int) int { return strings.Compare(ranks[a], ranks[b]) })
	return order
}

// LessonKey returns the key in [Progress] of a lesson that was taken.
func LessonKey(title string) string { return "lesson/" + strings.ToLower(title) }

// Score returns the end of a lesson, with the line for the teacher. The answers are indexes of choices.
func Score(l *scenarios.Lesson, answers []int) string {
	line, right := strings.ToLower(l.Title), 0
	for i, answer := range answers {
		line += fmt.Sprintf(",%d", answer+1)
		if answer == l.Steps[i].Right {
			right++
		}
	}
	return fmt.Sprintf("%d of %d right. For your teacher: %s", right, len(l.Steps), line)
}
