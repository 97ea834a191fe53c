package faults

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/internal/base/suggest"
)

// This file finds what the author of a wrong line probably meant. Corrections are only shown
// in errors, never applied.

// synonyms are other names of faults. A replacement can bring an amount or an arrow, which
// are used if the line has none.
var synonyms = map[string][]string{
	"stop": {"terminate"}, "drain": {"terminate"}, "oom": {"out-of-memory"}, "shutdown": {"terminate"}, "shut down": {"terminate"}, "fail": {"crash"}, "sigkill": {"kill"}, "sigterm": {"terminate"},
	"reboot": {"restart"}, "boot": {"restart"}, "start": {"restart"},
	"freeze": {"pause"}, "hang": {"pause"}, "suspend": {"pause"}, "stall": {"pause"},
	"power failure": {"power-loss"}, "power off": {"power-loss"}, "poweroff": {"power-loss"}, "outage": {"power-loss"},
	"gray failure": {"slow"}, "cpu": {"stress"}, "cpu stress": {"stress"},
	"drop": {"cut", "loss 100%"}, "block": {"cut"}, "one way partition": {"cut ->"},
	"disconnect": {"isolate"}, "split": {"partition"}, "network partition": {"partition"}, "split brain": {"partition"},
	"latency": {"delay"}, "lag": {"delay"}, "packet loss": {"loss"}, "throttle": {"bandwidth"}, "dns failure": {"lookup-failure"},
	"skew": {"clock jump"}, "clock skew": {"clock jump"}, "drift": {"clock drift"},
	"bit rot": {"disk bit-rot"}, "fill disk": {"disk full"}, "slow disk": {"disk slow"}, "torn write": {"disk torn-write"},
	"spike": {"load"}, "surge": {"load"},
}

// NamesFor returns the names of the faults that people also call by another name: crash for
// kill, and loss for packet loss.
func NamesFor(other string) []string {
	var names []string
	for _, replacement := range synonyms[normal(other)] {
		e := (&parser{tokens: lex(replacement)}).entry()
		names = append(names, e.Name)
	}
	return names
}

// normal ignores case and hyphens in a name.
func normal(name string) string { return strings.ToLower(strings.ReplaceAll(name, "-", " ")) }

// clauseNames are words that people use for the clauses of a [When].
var clauseNames = map[string]string{
	"at": "at", "in": "at", "from": "at", "after": "after", "for": "for", "during": "for", "every": "every",
	"times": "times", "until": "until", "till": "until", "to": "until",
}

var timeUnits = map[string]string{
	"ms": "ms", "msec": "ms", "millisecond": "ms", "milliseconds": "ms", "": "s", "s": "s", "sec": "s", "secs": "s", "second": "s", "seconds": "s",
	"m": "m", "min": "m", "mins": "m", "minute": "m", "minutes": "m", "h": "h", "hour": "h", "hours": "h",
}

// correctLine returns the faults that a wrong line probably means.
func correctLine(line string) []string {
	words := linksOf(wordsOf(line))
	colon := slices.Index(words, ":")
	when := map[string]string{} // the value of each clause
	var step []string
	for i := 0; i < len(words); {
		beforeColon := i < colon
		switch {
		case i == colon:
			i++
			continue
		case !beforeColon && (colon >= 0 || len(step) > 0) && isCompound(words[i:]):
			step = append(step, words[i:]...) // times in it belong to its parts
			i = len(words)
			continue
		}
		clause, value, n := correctClause(words[i:], i == 0, beforeColon || colon < 0 && len(step) == 0)
		switch {
		case n == 0:
			step = append(step, words[i])
			i++
			continue
		case when[clause] != "":
			return nil
		}
		when[clause] = value
		i += n
	}
	var lines []string
	for _, text := range correctWords(step) {
		s, _ := parseStep(text)
		if f, errs := parse(whenText(when, isInstant(s)) + ": " + text); len(errs) == 0 {
			lines = append(lines, f.String())
		}
	}
	return lines
}

// correctStep is correctLine for the part behind the colon.
func correctStep(text string) []string { return correctWords(linksOf(wordsOf(text))) }

// linksOf replaces "between a and b" by "a <-> b", and "from a to b" by "a -> b".
func linksOf(words []string) []string {
	for i := 0; i+3 < len(words); i++ {
		arrow := ""
		switch words[i] + " " + words[i+2] {
		case "between and":
			arrow = "<->"
		case "from to":
			arrow = "->"
		}
		if _, isTime := correctDuration(words[i+1:]); arrow != "" && isTime == 0 {
			words = slices.Concat(words[:i], []string{words[i+1], arrow}, words[i+3:])
		}
	}
	return words
}

func wordsOf(text string) []string {
	var words []string
	for _, t := range lex(text) {
		if t.text != "" {
			words = append(words, t.text)
		}
	}
	return words
}

// isCompound reports whether times in the words can belong to a part of them.
func isCompound(words []string) bool {
	return slices.ContainsFunc(words, func(w string) bool {
		return slices.Contains([]string{"and", "then", "or", "pick", "(", ":", "strobe"}, w)
	})
}

// correctClause returns the clause with which the words begin, its value, and the number of
// words that it takes. That is 0 if they begin with something else. A clause before the step
// can be misspelled or have a condition.
func correctClause(words []string, first, beforeStep bool) (clause, value string, n int) {
	clause = clauseNames[words[0]]
	if clause == "" && beforeStep {
		clause = suggest.Nearest(words[0], clauses)
	}
	if clause == "" {
		if value, n = correctDuration(words); first && n > 0 {
			return "at", value, n
		}
		return "", "", 0
	}
	args := words[1:]
	value, n = correctDuration(args)
	switch {
	case clause == "times":
		return clause, strings.Join(args[:min(1, len(args))], ""), 2
	case n > 0 && clause == "after":
		clause = "at"
	case n == 0 && beforeStep && len(args) > 0: // a condition
		if n = 1; args[0] == "no" {
			n = min(2, len(args))
		}
		value = strings.Join(args[:n], " ")
	case n == 0:
		return "", "", 0
	}
	return clause, value, n + 1
}

// correctDuration reads a duration such as "5s", "5", "5sec" or "5 seconds" and returns the
// number of words that it takes.
func correctDuration(words []string) (text string, n int) {
	if len(words) == 0 {
		return "", 0
	}
	if _, err := time.ParseDuration(words[0]); err == nil {
		return words[0], 1
	}
	number := strings.TrimRight(strings.ToLower(words[0]), "abcdefghijklmnopqrstuvwxyz")
	unit, n := strings.ToLower(words[0])[len(number):], 1
	if unit == "" && len(words) > 1 && timeUnits[words[1]] != "" {
		unit, n = words[1], 2
	}
	text = number + timeUnits[unit]
	if _, err := time.ParseDuration(text); err != nil || timeUnits[unit] == "" {
		return "", 0
	}
	return text, n
}

// whenText joins the clauses, in the usual order. It drops the duration of a fault that is over at
// once. If a fault would end before it begins, it takes the end for a duration.
func whenText(when map[string]string, instant bool) string {
	at, _ := time.ParseDuration(when["at"])
	until, err := time.ParseDuration(when["until"])
	var parts []string
	for _, clause := range clauses {
		value := when[clause]
		switch {
		case clause == "at" && value == "" && when["after"] == "" && when["every"] == "":
			value = "5s"
		case clause == "for" && instant, clause == "until" && err == nil && until <= at:
			value = ""
		case clause == "for" && value == "" && err == nil && until <= at:
			value = when["until"]
		}
		if value != "" {
			parts = append(parts, clause+" "+value)
		}
	}
	return strings.Join(parts, " ")
}

// correctWords corrects each action of a step. If one of them can mean several faults, there
// is a text for each.
func correctWords(words []string) []string {
	texts := []string{""}
	for i := 0; i < len(words); {
		isJoint := func(w string) bool { return w == "pick" || slices.Contains(actionEnds, w) }
		n := slices.IndexFunc(words[i:], isJoint)
		var options []string
		switch {
		case n == 0: // with its duration or condition, if it has one
			n = 1
			if slices.Contains([]string{"for", "until", "after"}, words[i]) {
				n = 2
			}
			if i+1 < len(words) && words[i+1] == "no" {
				n = 3
			}
			n = min(n, len(words)-i)
			options = []string{strings.Join(words[i:i+n], " ")}
		case n < 0:
			n = len(words) - i
			fallthrough
		default:
			options = correctAction(words[i : i+n])
		}
		i += n
		var longer []string
		for _, text := range texts {
			for _, option := range options {
				longer = append(longer, strings.TrimSpace(text+" "+option))
			}
		}
		texts = longer
	}
	return slices.DeleteFunc(texts, func(text string) bool { _, errs := parseStep(text); return len(errs) > 0 })
}

// correctAction returns the actions that the words probably mean.
func correctAction(words []string) []string {
	text := strings.Join(words, " ")
	if _, errs := parseStep(text); len(errs) == 0 {
		return []string{text}
	}
	for n := min(3, len(words)); n > 0; n-- {
		name := normal(strings.Join(words[:n], " "))
		for i := range Catalog {
			if normal(Catalog[i].Name) == name {
				return complete([]string{Catalog[i].Name}, words[n:])
			}
		}
		if found := complete(synonyms[name], words[n:]); found != nil {
			return found
		}
	}
	for n := min(2, len(words)); n > 0; n-- {
		var names []string
		for i := range Catalog {
			if strings.Count(Catalog[i].Name, " ") == n-1 {
				names = append(names, Catalog[i].Name)
			}
		}
		if near := suggest.Nearest(strings.Join(words[:n], " "), names); near != "" {
			return complete([]string{near}, words[n:])
		}
	}
	return nil
}

// complete returns an action for each of the replacements that the arguments fit.
func complete(replacements, args []string) []string {
	var found []string
	for _, r := range replacements {
		p := &parser{tokens: lex(r)}
		e := p.entry()
		var implied []string
		for _, t := range p.tokens[p.i : len(p.tokens)-1] {
			implied = append(implied, t.text)
		}
		text := e.complete(slices.Clone(args), implied)
		if _, errs := parseStep(text); len(errs) == 0 {
			found = append(found, text)
		}
	}
	return found
}

// complete writes the action with these arguments. Missing arguments come from
// implied, or else from an example.
func (e *Entry) complete(args, implied []string) string {
	text := []string{e.Name}
	for _, part := range e.grammar() {
		switch {
		case part.literal != "":
			args = without(args, part.literal)
			text = append(text, part.literal)
		case part.isAmount:
			amount := takeAmount(part.unit, &args)
			if amount == "" {
				amount = takeAmount(part.unit, &implied)
			}
			if amount == "" && part.unit != Event {
				amount = units[part.unit].example
			}
			text = append(text, amount)
		case part.isMessage && slices.Contains(args, "from"):
			text = append(text, args...)
		case part.isMessage:
			text = append(text, takeAmount(Event, &args))
		case part.isWord:
			if len(args) > 0 {
				text, args = append(text, args[0]), args[1:]
			}
		default:
			text = append(text, e.completeTarget(part.shape, args, implied))
		}
	}
	return strings.Join(text, " ")
}

// takeAmount removes the first amount of a unit from the words and returns it corrected.
func takeAmount(u Unit, words *[]string) string {
	for i, w := range *words {
		if i > 0 && slices.Contains([]string{"random", "to"}, (*words)[i-1]) {
			continue
		}
		if text := correctAmount(u, w); text != "" {
			*words = slices.Delete(*words, i, i+1)
			return text
		}
	}
	return ""
}

// correctAmount adds a missing unit and rounds to the decimals that the unit has.
func correctAmount(u Unit, word string) string {
	info := &units[u]
	candidates := []string{word}
	if number, err := strconv.ParseFloat(strings.TrimSuffix(word, info.suffix), 64); err == nil && info.suffix != "" {
		rounded := strings.TrimRight(strings.TrimRight(strconv.FormatFloat(number, 'f', info.decimals, 64), "0"), ".")
		candidates = append(candidates, rounded+info.suffix)
	}
	switch u {
	case Time, Shift:
		candidates = append(candidates, word+"ms")
	case Rate:
		candidates = append(candidates, strings.ToUpper(strings.TrimSuffix(word, "/s"))+"/s")
	}
	for _, c := range candidates {
		if a, ok, wrong := parseAmount(u, c); ok && wrong == "" {
			return a.String()
		}
	}
	return ""
}

// completeTarget corrects the marks between nodes, or takes the target of the example if
// there are no arguments. An argument that is a number means that many random nodes.
func (e *Entry) completeTarget(s shape, args, implied []string) string {
	if len(args) == 0 {
		f, _ := parse(e.Example)
		return actions(f.Step)[0].Target.String()
	}
	if _, err := strconv.Atoi(args[0]); err == nil {
		args = append([]string{"random"}, args[0])
	}
	for i, arg := range args {
		if strings.ContainsRune("0123456789", rune(arg[0])) && (i == 0 || args[i-1] != "random" && args[i-1] != "to") {
			return "" // an amount that is wrong or superfluous
		}
	}
	marks := map[shape][]string{nodes: {"", "", ""}, links: {"->", "<->", "<->"}, groups: {"|", "|", "|"}}[s]
	for i, mark := range []string{"->", "<->", "|"} {
		for j := range args {
			if args[j] == mark {
				args[j] = marks[i]
			}
		}
	}
	text := strings.Join(args, " ")
	switch {
	case s == groups && !strings.Contains(text, "|"):
		text += " | " + rest
	case len(implied) > 0 && implied[0] == "->" && len(args) == 2:
		text = args[0] + " -> " + args[1]
	}
	return text
}
