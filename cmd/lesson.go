//go:build !js

package cmd

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/charmbracelet/x/term"
	"github.com/spf13/cobra"

	"github.com/orrery-sim/orrery/internal/base/suggest"
	"github.com/orrery-sim/orrery/internal/base/textfile"
	"github.com/orrery-sim/orrery/internal/view/course"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

func (p program) lessonCommand() *cobra.Command {
	var seeds, class string
	var asJSON bool
	c := &cobra.Command{
		Use:   "lesson [NAME]",
		Short: "learn one thing in three minutes: guess, then see the run",
		Long: `Play a lesson: it asks a question, runs a scenario, and shows the answer with its numbers. Without a
name, list the lessons. NAME is a title, a subject such as paxos, or the path of a scenario file with a lesson.

A lesson ends with a line that has the answers. To grade a class, collect these lines in a file,
each after its student's name. If the lesson comes from a scenario file, pass that file too.`,
		Example: p.examples(
			example{"lesson stale read", ""},
			example{"lesson --grade class.csv", "grade lines such as Ada,stale read,3,2"},
		),
		RunE: func(c *cobra.Command, args []string) error {
			list, err := p.systems.Lessons()
			if err != nil {
				return err
			}
			var s *scenarios.Scenario
			if len(args) > 0 {
				if s, err = p.chosenLesson(list, strings.Join(args, " ")); err != nil {
					return err
				}
				list = append(list, s)
			}
			if class != "" {
				return p.grade(c, list, class, asJSON)
			}
			if s == nil {
				p.listLessons(c.OutOrStdout(), list)
				return nil
			}
			if seeds != "" {
				return proveLesson(c, s, seeds)
			}
			return p.teach(c, s)
		},
	}
	c.Flags().StringVar(&class, "grade", "", "`FILE` grade the answers of a class")
	c.Flags().StringVar(&seeds, "seeds", "", "`A-B` say for how many seeds each answer is right, instead of asking")
	c.Flags().BoolVar(&asJSON, "json", false, "print the grades as JSON")
	return c
}

func (p program) listLessons(out io.Writer, list []*scenarios.Scenario) {
	width := 0
	for _, s := range list {
		width = max(width, len(s.Lesson.Title))
	}
	for i, s := range list {
		fmt.Fprintf(out, "%3d  %-*s  %s\n", i+1, width, s.Lesson.Title, course.About(s))
	}
	if len(list) == 0 {
		fmt.Fprintln(out, "No scenario has a lesson.")
	} else {
		fmt.Fprintf(out, "\nTo begin: %s lesson %s\n", p.name, strings.ToLower(list[0].Lesson.Title))
	}
}

// lessonsAbout returns the lessons whose title, subject or system has some words.
func lessonsAbout(list []*scenarios.Scenario, words string) (found []*scenarios.Scenario) {
	for _, s := range list {
		text := strings.ToLower(s.Lesson.Title + " " + course.About(s) + " " + s.System.Name)
		if strings.Contains(text, strings.ToLower(words)) {
			found = append(found, s)
		}
	}
	return found
}

// chosenLesson is like [program.lesson], but also finds a lesson by its subject.
func (p program) chosenLesson(list []*scenarios.Scenario, name string) (*scenarios.Scenario, error) {
	s, err := p.lesson(list, name)
	found := lessonsAbout(list, name)
	switch {
	case err == nil || len(found) == 0:
		return s, err
	case len(found) == 1:
		return found[0], nil
	}
	text := fmt.Sprintf("%d lessons are about %s:", len(found), name)
	for _, s := range found {
		text += fmt.Sprintf("\n%s: %s", s.Lesson.Title, course.About(s))
	}
	return nil, fmt.Errorf("%s\nhint: orrery lesson %s", text, strings.ToLower(found[0].Lesson.Title))
}

// lesson returns the scenario whose lesson has a title or a number, or that has a name or a path.
func (p program) lesson(list []*scenarios.Scenario, name string) (*scenarios.Scenario, error) {
	var titles []string
	for i, s := range list {
		title := s.Lesson.Title
		if strings.EqualFold(name, title) || name == strconv.Itoa(i+1) {
			return s, nil
		}
		titles = append(titles, strings.ToLower(title))
	}
	s, err := p.systems.Load(name)
	switch {
	case err == nil && s.Lesson == nil:
		return nil, fmt.Errorf("%s has no lesson\nhint: orrery lesson lists all lessons", name)
	case err == nil || textfile.IsYAML(name):
		return s, err
	}
	return nil, fmt.Errorf("unknown lesson %q%s\nhint: orrery lesson lists all lessons", name, suggest.Hint(strings.ToLower(name), titles))
}

// teach asks all questions of a lesson and answers them.
func (p program) teach(c *cobra.Command, s *scenarios.Scenario) error {
	out, in := c.OutOrStdout(), bufio.NewScanner(c.InOrStdin())
	file, _ := c.InOrStdin().(*os.File)
	typed := file != nil && term.IsTerminal(file.Fd())
	l := s.Lesson
	var answers []int
	fmt.Fprintf(out, "%s\n", strings.ToUpper(l.Title))
	for i, step := range l.Steps {
		fmt.Fprintf(out, "\n%s\n\n%d of %d. %s\n\n", paragraphs(step.Story), i+1, len(l.Steps), step.Ask)
		order := course.Shuffled(&step)
		for j, choice := range order {
			fmt.Fprintf(out, "  %d  %s\n", j+1, step.Choices[choice])
		}
		choice, err := answer(out, in, typed, len(step.Choices))
		if err != nil {
			return err
		}
		o := step.Options
		o.Program = p.name
		report, _, err := execution(c.Context(), s, o, &telemetryFlags{}, newProgress(c.ErrOrStderr(), 0))
		if err != nil {
			return err
		}
		verdict := fmt.Sprintf("No, the answer is %d.", slices.Index(order, step.Right)+1)
		if order[choice] == step.Right {
			verdict = "Right!"
		}
		shown := step.Judge(report)
		fmt.Fprintf(out, "\n%s %s\n", verdict, shown.Answer)
		for _, text := range []string{shown.Why, step.Published} {
			if text != "" {
				fmt.Fprintf(out, "\n%s\n", paragraphs(text))
			}
		}
		fmt.Fprintf(out, "\nSee it: %s\n", strings.Replace(report.Command, " run ", " tui ", 1))
		answers = append(answers, order[choice])
	}
	if about := course.About(s); about != l.Steps[0].Ask {
		fmt.Fprintf(out, "\nIn a textbook's words: %s\n", about)
	}
	fmt.Fprintf(out, "\nRemember: %s\n\n%s\n", l.Remember, course.Score(l, answers))
	return nil
}

// answer reads the number of a choice. It asks until there is one.
func answer(out io.Writer, in *bufio.Scanner, typed bool, choices int) (int, error) {
	for {
		fmt.Fprintf(out, "\nYour answer (1-%d): ", choices)
		more := in.Scan()
		if !typed {
			fmt.Fprintln(out, in.Text()) // which nobody has typed
		}
		if !more {
			return 0, errors.Join(in.Err(), errors.New("the input ended before the lesson"))
		}
		n, err := strconv.Atoi(strings.TrimSpace(in.Text()))
		if err == nil && n >= 1 && n <= choices {
			return n - 1, nil
		}
	}
}

// proveLesson says for how many seeds the answers of a lesson are right.
func proveLesson(c *cobra.Command, s *scenarios.Scenario, seeds string) error {
	from, to, err := seedRange(seeds)
	if err != nil {
		return err
	}
	bar := newProgress(c.ErrOrStderr(), (to-from+1)*uint64(len(s.Lesson.Steps)))
	defer bar.end()
	code := 0
	for i, step := range s.Lesson.Steps {
		var failed []string
		for seed := from; seed <= to && c.Context().Err() == nil; seed++ {
			o := step.Options
			o.Seed = seed
			report, _, err := execution(c.Context(), s, o, &telemetryFlags{}, &progress{})
			if err != nil {
				return err
			}
			if shown := step.Judge(report); shown.Failed != "" {
				failed = append(failed, fmt.Sprintf("  seed %d: %s\n", seed, shown.Failed))
				code = sim.Violated.ExitCode()
			}
			bar.update(uint64(i)*(to-from+1)+seed-from+1, "")
		}
		runs := int(to - from + 1)
		fmt.Fprintf(c.OutOrStdout(), "question %d: right in %d of %s\n%s", i+1, runs-len(failed), record.Count(runs, "run"), strings.Join(failed, ""))
	}
	return ended(c, code, nil)
}
