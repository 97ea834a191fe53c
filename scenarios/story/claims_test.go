package story_test

import (
	"regexp"
	"slices"
	"strings"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

// most matches the beginning of a sentence about a majority.
const most = `^(?:Most of the|At first, most|After the start, most) `

// subjectClaims are the sentences about counters, objectives and the operations of verdicts.
var subjectClaims = []claim{
	{`^\S+ (?:reads|adds \d+ to) (\S+), and \S+ answers (\d+), but the sum (?:can only be|must be between) (\d+)(?: and (\d+))?\.$`, wrongSum},
	{`^\S+ raises (\S+) to (\d+) and gets a confirmation\.$`, raises},
	{most + `failed operations end with the error "(.*)"\.$`, isCommonError},
	{`^No order(.*) explains the results of (\d+) transactions: (.*)\.$`, hasNoOrder},
	{`^([^:]+): a transaction of (\S+) (read .*)\.$`, readsAnomaly},
	{most + `failed operations are in progress at (.*), and end with a crash there\.$`, endsWithCrash},
	{most + `failed operations are tried again until their time is up\.$`, triesUntilTimeout},
	{`^\S+ reads (\S+) from \S+ and gets (\d+) elements?, without (\d+): a stale read\.$`, lacksElement},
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

// failedAt returns the check of the history that has failed at the event of a sentence, or nil.
func failedAt(report *scenarios.Report, s scenarios.Sentence) *scenarios.Result {
	for i := range report.Checks {
		if c := &report.Checks[i]; c.Verdict == checker.Violated && c.Event == s.Event && len(c.Operations) > 0 {
			return c
		}
	}
	return nil
}

// withoutCheck removes the end of a sentence that says which check fails at its event, if that is true.
func withoutCheck(report *scenarios.Report, s scenarios.Sentence) string {
	for _, c := range report.Checks {
		text, found := strings.CutSuffix(s.Text, ": the check "+c.Check+" fails.")
		if found && c.Verdict == checker.Violated && c.Event == s.Event {
			return text + "."
		}
	}
	return s.Text
}

// hasNoOrder compares a sentence with the cycle of the verdict. An order is ruled out only together with what the cycle needs.
func hasNoOrder(_ *record.Run, report *scenarios.Report, s scenarios.Sentence, part []string) bool {
	c := failedAt(report, s)
	if c == nil || len(c.History.Violation.Cycle) == 0 {
		return false
	}
	name := c.History.Violation.Anomaly
	return len(c.Operations) == number(part[2]) && strings.Contains(name, part[3]) &&
		strings.Contains(name, "-realtime") == strings.Contains(part[1], "real time") &&
		strings.Contains(name, "-process") == strings.Contains(part[1], "own order")
}

func readsAnomaly(_ *record.Run, report *scenarios.Report, s scenarios.Sentence, part []string) bool {
	c := failedAt(report, s)
	if c == nil {
		return false
	}
	read, _, _ := strings.Cut(part[3], ",")
	byClient := func(op checker.Operation) bool { return strings.HasPrefix(op.Client+".", part[2]+".") }
	isVerdict := strings.Contains(c.Reason, strings.ToLower(part[1])) && strings.Contains(c.Reason, read)
	return isVerdict && slices.ContainsFunc(c.Operations, byClient)
}

// waitsBehind checks that a process of an operation was woken by one of another operation.
func waitsBehind(r *record.Run, _ *scenarios.Report, s scenarios.Sentence, part []string) bool {
	e, _ := r.Event(s.Event)
	own, other := r.Context(e.Number).Root, r.Context(e.Cause).Root
	return e.Kind == sim.KindWake && strings.Contains(part[1], e.Node) && own != 0 && other != 0 && own != other
}

func endsWithCrash(r *record.Run, _ *scenarios.Report, s scenarios.Sentence, part []string) bool {
	e, _ := r.Event(s.Event)
	return e.Kind == sim.KindCrash && strings.Contains(part[1], e.Node)
}

func triesUntilTimeout(r *record.Run, report *scenarios.Report, s scenarios.Sentence, _ []string) bool {
	op, requests := returned(report, s.Event), map[uint64]int{}
	isRetry := func(e *sim.Event) bool { // by the span of its operation
		if e.Kind != sim.KindSend || e.Call == 0 || e.Answer || e.Span == 0 {
			return false
		}
		requests[e.Span]++
		return requests[e.Span] > 1
	}
	return op != nil && op.Outcome != checker.OutcomeOK && mostFailed(r, report, s.At, isRetry)
}

func lacksElement(_ *record.Run, report *scenarios.Report, s scenarios.Sentence, part []string) bool {
	read := returned(report, s.Event)
	if read == nil || read.Key != part[1] {
		return false
	}
	elements, _ := read.Output.Elems()
	return len(elements) == number(part[2]) && slices.ContainsFunc(report.History().Ops, func(op checker.Operation) bool {
		return op.Key == read.Key && op.Input.String() == part[3] && op.Return <= read.Call && !slices.Contains(elements, op.Input)
	})
}

func raises(_ *record.Run, report *scenarios.Report, s scenarios.Sentence, part []string) bool {
	op := returned(report, s.Event)
	return op != nil && op.Outcome == checker.OutcomeOK && op.Key == part[1] && op.Output.String() == part[2]
}

func isCommonError(_ *record.Run, report *scenarios.Report, s scenarios.Sentence, part []string) bool {
	op := returned(report, s.Event)
	isCommonest := len(report.Errors) > 0 && report.Errors[0].Error == part[1]
	return op != nil && op.Error == part[1] && (isCommonest || !strings.HasPrefix(s.Text, "Most"))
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
