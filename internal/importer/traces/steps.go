package traces

import (
	"slices"
	"strconv"
	"strings"
	"time"
)

// steps writes a request in the language of package app.
func (l *learner) steps(q *request, c capacity, times []time.Duration) []string {
	steps := []string{timeStep(times, c)}
	for _, stage := range q.stages {
		var branches, after []string
		for _, call := range stage {
			together, later := l.branches(q, call, "")
			branches, after = append(branches, together...), append(after, later...)
		}
		if len(branches) > 0 {
			steps = append(steps, strings.Join(branches, " and "))
		}
		steps = append(steps, after...)
	}
	for _, call := range q.async {
		together, later := l.branches(q, call, "async ")
		steps = slices.Concat(steps, together, later)
	}
	failures := 0
	for _, v := range q.visits {
		if v.hasFailed() && !slices.ContainsFunc(v.calls, (*visit).hasFailed) {
			failures++
		}
	}
	if failures > 0 {
		steps = append(steps, chance(float64(failures)/float64(len(q.visits)))+"fail")
	}
	return steps
}

// branches returns a call as the branches of a stage, and a step for after the stage. Together they make the recorded
// number of calls, on average.
func (l *learner) branches(q *request, c *call, verb string) (together, later []string) {
	const mostParallel, negligible = 50, 0.02
	if c.circular {
		return nil, nil
	}
	callers := len(c.extents)
	share := float64(callers) / float64(len(q.visits))
	times := len(c.visits) / callers
	more := float64(len(c.visits)%callers) / float64(callers)
	if more > 1-negligible {
		times, more = times+1, 0
	}
	if c.parallel && verb == "" {
		width := min(times, mostParallel)
		for i := range width {
			together = append(together, l.branch(c, share, (times+i)/width, verb))
		}
	} else {
		together = []string{l.branch(c, share, times, verb)}
	}
	switch {
	case more < negligible:
	case c.parallel:
		together = append(together, l.branch(c, float64(share*more), 1, verb))
	default:
		later = []string{l.branch(c, float64(share*more), 1, verb)}
	}
	return together, later
}

// branch writes a call that goes to the variants of its endpoint by their shares.
func (l *learner) branch(c *call, share float64, times int, verb string) string {
	if times > 1 {
		verb = strconv.Itoa(times) + "x " + verb
	}
	var choices []choice
	for _, variant := range groupBy(c.visits, requestOf) {
		choices = append(choices, choice{share * float64(len(variant)) / float64(len(c.visits)), verb + l.fullName(variant[0].request)})
	}
	text := oneOf(choices, share == 1)
	if !strings.Contains(verb, "async") && c.isOptional() {
		text += " else skip"
	}
	return text
}

// isOptional reports whether the callers mostly succeeded although this call failed.
func (c *call) isOptional() bool {
	votes := 0
	for _, v := range c.visits {
		switch {
		case !v.hasFailed():
		case v.caller.hasFailed():
			votes--
		default:
			votes++
		}
	}
	return votes > 0
}

type choice struct {
	share float64
	text  string
}

// oneOf writes alternatives. If they are complete, the last one gets the rest.
func oneOf(choices []choice, complete bool) string {
	var parts []string
	for i, c := range choices {
		if complete && i == len(choices)-1 {
			parts = append(parts, c.text)
		} else {
			parts = append(parts, chance(c.share)+c.text)
		}
	}
	return strings.Join(parts, " or ")
}

// chance writes a share before a step. It rounds down to three digits, so that alternatives never exceed 100%.
func chance(share float64) string {
	if share >= 1 {
		return ""
	}
	unit := 10.
	for share*100*unit < 100 {
		unit = float64(unit * 10)
	}
	const rounding = 1e-6
	return strconv.FormatFloat(float64(int(float64(share*100*unit)+rounding))/unit, 'f', -1, 64) + "% "
}

// The quantiles that describe a time. The slowest tenth has its own, because it decides the tail latency.
var (
	body = []float64{0.01, 0.15, 0.3, 0.45, 0.6, 0.75, 0.9}
	tail = []float64{0.9, 0.92, 0.94, 0.96, 0.98, 0.997}
	few  = []float64{0, 0.25, 0.5, 0.75, 1}
)

// timeStep writes the distribution of sorted own times.
func timeStep(times []time.Duration, c capacity) string {
	const tailShare = 0.1
	distribution := func(quantiles []float64) string {
		var words []string
		for _, q := range quantiles {
			words = append(words, Round(time.Duration(c.scale*float64(quantile(times, q)))))
		}
		if words[0] == words[len(words)-1] {
			return words[0]
		}
		return "empirical " + strings.Join(words, " ")
	}
	parts := []choice{{1 - tailShare, distribution(body)}, {tailShare, distribution(tail)}}
	if len(times) < leastFitted || parts[0].text == parts[1].text {
		parts = []choice{{1, distribution(few)}}
	}
	var choices []choice
	for _, way := range []choice{{c.busy, ""}, {1 - c.busy, "wait "}} {
		for _, part := range parts {
			if way.share > 0 {
				choices = append(choices, choice{float64(way.share * part.share), way.text + part.text})
			}
		}
	}
	return oneOf(choices, true)
}

// Round writes a time with three digits, or in whole microseconds.
func Round(d time.Duration) string {
	unit := time.Microsecond
	for d >= 1000*unit {
		unit *= 10
	}
	return strings.Replace(d.Round(unit).String(), "µ", "u", 1)
}
