package chaosmesh

import (
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/internal/base/suggest"
	"github.com/orrery-sim/orrery/internal/base/textfile/yamlfile"
)

// fields has the function that reads each field of a mapping.
type fields map[string]func(v *yaml.Node)

func (f fields) names() []string {
	var names []string
	for name := range f { // order-free: sorted
		names = append(names, name)
	}
	slices.Sort(names)
	return names
}

// mapping reads a mapping. Errors call it by a name such as "a selector".
func (r *reader) mapping(n *yaml.Node, name string, known fields) {
	yamlfile.Fields(n, name, known.names(), r.fail, func(key, value *yaml.Node) {
		if !isEmpty(value) {
			known[key.Value](value)
		}
	})
}

// isEmpty reports whether a field counts as absent: the dashboard of Chaos Mesh writes empty fields.
func isEmpty(v *yaml.Node) bool {
	return v.Tag == "!!null" || v.Kind == yaml.ScalarNode && v.Value == "" || v.Kind == yaml.SequenceNode && len(v.Content) == 0
}

// skip reads a field without any effect.
func skip(*yaml.Node) {}

// ignored skips a field that has no effect here, and adds a note with the reason.
func (r *reader) ignored(note string) func(v *yaml.Node) {
	return func(v *yaml.Node) { r.note(v, "%s", note) }
}

// unsupported reports an error for a field that changes the experiment and has no equivalent here.
func (r *reader) unsupported(name, reason string) func(v *yaml.Node) {
	return func(v *yaml.Node) { r.fail(v, "%s is not supported: %s", name, reason) }
}

// incomplete reports a missing field, unless the experiment has another error, since the field may
// just be misspelled.
func (r *reader) incomplete(n *yaml.Node, format string, args ...any) {
	if len(r.errs) == r.before {
		r.fail(n, format, args...)
	}
}

func (r *reader) missing(n *yaml.Node, field string) { r.incomplete(n, "field %q is missing", field) }

func (r *reader) scalar(v *yaml.Node, expected string) (string, bool) {
	if v.Kind != yaml.ScalarNode {
		r.fail(v, "%s, expected %s", yamlfile.Describe(v), expected)
		return "", false
	}
	return v.Value, true
}

// oneOf reads one of several words.
func (r *reader) oneOf(v *yaml.Node, words ...string) string {
	s, ok := r.scalar(v, "one of "+strings.Join(words, ", "))
	if ok && !slices.Contains(words, s) {
		r.fail(v, "%s is not supported%s", yamlfile.Describe(v), suggest.HintOrAll(s, words))
		return ""
	}
	return s
}

// list reads a list of scalars.
func (r *reader) list(v *yaml.Node) []*yaml.Node {
	if v.Kind != yaml.SequenceNode {
		r.fail(v, "%s, expected a list", yamlfile.Describe(v))
		return nil
	}
	var list []*yaml.Node
	for _, item := range v.Content {
		if _, ok := r.scalar(item, "a text"); ok {
			list = append(list, item)
		}
	}
	return list
}

// amount reads an amount. The word is how a fault would write it, and expected describes how
// Chaos Mesh does. After an error the amount is 0.
func (r *reader) amount(v *yaml.Node, unit faults.Unit, word, expected string) faults.Amount {
	if v.Kind != yaml.ScalarNode {
		r.fail(v, "%s, expected %s", yamlfile.Describe(v), expected)
		return faults.Amount{}
	}
	a, err := faults.ParseAmount(unit, word)
	if err != nil {
		r.fail(v, "%s, expected %s: %v", yamlfile.Describe(v), expected, err)
	}
	return a
}

// duration reads a duration above zero.
func (r *reader) duration(v *yaml.Node) time.Duration {
	return r.amount(v, faults.Time, v.Value, `a duration such as "30s"`).Duration()
}

// durationOrZero reads a duration.
func (r *reader) durationOrZero(v *yaml.Node) time.Duration {
	if d, err := time.ParseDuration(v.Value); v.Kind == yaml.ScalarNode && err == nil && d == 0 {
		return 0
	}
	return r.duration(v)
}

func amountOf(d time.Duration) faults.Amount { return faults.Amount{Unit: faults.Time, N: int64(d)} }

// percent reads a percentage such as "25". The amount is 0 for "0" and after an error.
func (r *reader) percent(v *yaml.Node) faults.Amount {
	if f, err := strconv.ParseFloat(v.Value, 64); v.Kind == yaml.ScalarNode && err == nil && f == 0 {
		return faults.Amount{}
	}
	return r.amount(v, faults.Percent, v.Value+"%", `a percentage such as "25"`)
}

var hundredPercent = faults.Amount{Unit: faults.Percent, N: 1_000_000}

// count reads a number above zero.
func (r *reader) count(v *yaml.Node) faults.Amount {
	return r.amount(v, faults.Count, v.Value, "a number above 0")
}

// rate reads a rate such as "1mbps" or "1mbit". As in tc, bps is bytes per second with prefixes
// that are powers of 1024, and bit is bits per second with powers of 1000.
func (r *reader) rate(v *yaml.Node) faults.Amount {
	const expected = `a rate such as "1mbps", in bytes per second, or "1mbit"`
	s := strings.ToLower(strings.TrimSpace(v.Value))
	size := uint64(1)
	for _, unit := range []string{"bit", "kbit", "mbit", "gbit", "tbit"} {
		number, found := strings.CutSuffix(s, unit)
		if n, err := strconv.ParseUint(strings.TrimSpace(number), 10, 20); v.Kind == yaml.ScalarNode && found && err == nil {
			return r.amount(v, faults.Rate, strconv.FormatUint(n*size/8, 10)+"B/s", expected)
		}
		size *= 1000
	}
	for i, unit := range []string{"bps", "kbps", "mbps", "gbps", "tbps"} {
		number, found := strings.CutSuffix(s, unit)
		n, err := strconv.ParseUint(strings.TrimSpace(number), 10, 40)
		if v.Kind == yaml.ScalarNode && found && err == nil && n <= math.MaxInt64>>(10*i) {
			return r.amount(v, faults.Rate, strconv.FormatUint(n<<(10*i), 10)+"B/s", expected)
		}
	}
	r.fail(v, "%s, expected %s", yamlfile.Describe(v), expected)
	return faults.Amount{}
}

// correlation reads the correlation of random draws, which are independent here.
func (r *reader) correlation(v *yaml.Node) {
	if r.percent(v).N > 0 {
		r.note(v, "correlation is ignored: each message is drawn independently")
	}
}
