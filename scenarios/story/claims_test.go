package story_test

import (
	"regexp"
	"slices"
	"strings"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim/record"
)

// subjectClaims are the sentences about counters, objectives and the operations of verdicts.
var subjectClaims = []claim{
	{`^\S+ (?:reads|adds \d+ to) (\S+), and \S+ answers (\d+), but the sum (?:can only be|must be between) (\d+)(?: and (\d+))?\.$`, wrongSum},
	{`^\S+ raises (\S+) to (\d+) and gets a confirmation\.$`, raises},
	{`^(?:Most of the|At first, most) failed operations end with the error "(.*)"\.$`, isCommonError},
	{`^The objective "(.*)" is missed: it (.*)\.$`, missesObjective},
	{`^(.*?)\b\S+'s (?:addition|\S+) of (\S+?)(?:=| to |\.$| )`, beginsVerdict},
	{`^\d+ of \d+ acknowledged [a-z ]+\.$`, func(_ *record.Run, report *scenarios.Report, s scenarios.Sentence, _ []string) bool {
		return strings.Contains(report.Reason, strings.TrimSuffix(s.Text, ".")+", the first of them")
	}},
}

// wrongSum compares the bounds of a sentence with those of the additions alone, which can only be wider.
func wrongSum(_ *record.Run, report *scenarios.Report, s scenarios.Sentence, part []string) bool {
	answer, least, most := returned(report, s.Event), 0, 0
	if answer == nil || answer.Key != part[1] || answer.Output.String() != part[2] {
		return false
	}
	for _, op := range report.History().Ops {
		if op.Key == answer.Key && op.Op != "read" && op.Outcome != checker.OutcomeFailed && op.Call <= answer.Return {
			most += number(op.Input.String())
			if op.Outcome == checker.OutcomeOK && op.Return < answer.Call {
				least += number(op.Input.String())
			}
		}
	}
	got, from, to := number(part[2]), number(part[3]), max(number(part[3]), number(part[4]))
	return least <= from && to <= most && (got < from || got > to)
}

func raises(_ *record.Run, report *scenarios.Report, s scenarios.Sentence, part []string) bool {
	op := returned(report, s.Event)
	return op != nil && op.Outcome == checker.OutcomeOK && op.Key == part[1] && op.Output.String() == part[2]
}

func isCommonError(_ *record.Run, report *scenarios.Report, s scenarios.Sentence, part []string) bool {
	op := returned(report, s.Event)
	return op != nil && op.Error == part[1] && len(report.Errors) > 0 && report.Errors[0].Error == part[1]
}

func missesObjective(_ *record.Run, report *scenarios.Report, _ scenarios.Sentence, part []string) bool {
	return report.Reason == "objectives: "+part[1]+": "+part[2]
}

// beginsVerdict checks a verdict up to its first operation, and that the verdict has the key or the value of that operation.
func beginsVerdict(_ *record.Run, report *scenarios.Report, _ scenarios.Sentence, part []string) bool {
	beginning := strings.Replace(strings.ToLower(part[1]), "them being", "them by", 1)
	beginning = beginning[:strings.LastIndex(beginning, " ")+1]
	return strings.Contains(strings.ToLower(report.Reason), beginning) && strings.Contains(report.Reason, part[2])
}

// names reports whether a text has the key of an operation, and its values. That of a counter is its output.
func names(text string, op *checker.Operation) bool {
	values, isList := op.Input.Elems()
	switch {
	case strings.HasPrefix(text, "raises "):
		values = []checker.Value{op.Output}
	case op.Input.IsNil() || isList && op.Op != "cas":
		values = nil
	case !isList:
		values = []checker.Value{op.Input}
	}
	lacks := func(v checker.Value) bool { return !strings.Contains(text, v.String()) }
	return strings.Contains(text, op.Key) && !slices.ContainsFunc(values, lacks)
}

// isAbout reports whether a sentence has the text of a breach. It can leave out a key that the story does not follow.
func isAbout(sentence, breach string) bool {
	pattern := strings.NewReplacer("a value of another key", `k\d+=\d+`, "another key", `k\d+`).Replace(regexp.QuoteMeta(sentence))
	return strings.EqualFold(sentence, breach+".") || regexp.MustCompile(pattern).MatchString(breach+".")
}

// isRemark reports whether a sentence tells what the system has noted at its event.
func isRemark(report *scenarios.Report, s scenarios.Sentence) bool {
	return slices.ContainsFunc(append([]scenarios.Remark{report.Point()}, report.Remarks()...), func(r scenarios.Remark) bool {
		return slices.ContainsFunc(r.Moments, func(m scenarios.Moment) bool { return is(s, m) })
	})
}
