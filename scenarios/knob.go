package scenarios

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/internal/base/suggest"
)

// Knob is a setting of a system. Its type follows from its default: a duration, a whole
// number, a number, or a bool. With Choices or Text, it is one of these or a text.
type Knob struct {
	Name    string
	Default string
	Help    string   // one line
	Choices []string // the only values, if any
	Draw    []string // the values from which a dense storm draws, see [Worlds]; nil keeps the default

	// Min and Max are the limits of numbers and durations, in the form of values. "" means no
	// limit.
	Min, Max string

	Hidden bool // reports and lists show it only if it is not the default

	// Text checks the value of a knob that has a format of its own, such as a distribution.
	// It is nil for all others.
	Text func(value string) error
}

// Values are the settings of one run by name.
type Values map[string]string

// kind is the type of a knob.
type kind string

const (
	kindChoice   kind = "choice"
	kindBool     kind = "true or false"
	kindInt      kind = "a whole number"
	kindDuration kind = "a duration"
	kindFloat    kind = "a number"
	kindText     kind = "a text"
)

func (k *Knob) kind() kind {
	if len(k.Choices) > 0 {
		return kindChoice
	}
	if k.Text != nil {
		return kindText
	}
	if _, err := strconv.ParseBool(k.Default); err == nil && !isNumber(k.Default) {
		return kindBool
	}
	if _, err := strconv.ParseInt(k.Default, 10, 64); err == nil {
		return kindInt
	}
	if _, err := time.ParseDuration(k.Default); err == nil {
		return kindDuration
	}
	return kindFloat
}

func isNumber(s string) bool { _, err := strconv.ParseFloat(s, 64); return err == nil }

// Range describes the possible values: "log, quorum", "1 to 9" or "at least 1ms". It is "" if
// there is no limit.
func (k *Knob) Range() string {
	switch {
	case len(k.Choices) > 0:
		return strings.Join(k.Choices, ", ")
	case k.Min != "" && k.Max != "":
		return k.Min + " to " + k.Max
	case k.Min != "":
		return "at least " + k.Min
	case k.Max != "":
		return "at most " + k.Max
	}
	return ""
}

// Flips reports whether the knob is a bool.
func (k *Knob) Flips() bool { return k.kind() == kindBool }

// Compare returns values that are worth a comparison, if the knob has a value now: all choices, or values
// around it.
func (k *Knob) Compare(now string) []string {
	list := k.Choices
	switch kind := k.kind(); kind {
	case kindBool:
		list = []string{"false", "true"}
	case kindDuration:
		if list = []string{"0s", "100ms", "1s", "10s"}; now != list[0] {
			d, _ := time.ParseDuration(now)
			list = []string{(d / 10).String(), d.String(), (10 * d).String()}
		}
	case kindInt, kindFloat:
		if v, _ := strconv.ParseFloat(now, 64); v == 0 {
			list = []string{now, "0.5", "1", "10"}
		} else {
			list = []string{plainNumber(v / 2), now, plainNumber(v + v)}
		}
	case kindText:
		list = []string{now}
	}
	var good []string
	for _, value := range list {
		if k.Check(value) == nil && !slices.Contains(good, value) {
			good = append(good, value)
		}
	}
	return good
}

func plainNumber(v float64) string { return strconv.FormatFloat(v, 'f', -1, 64) }

// Check returns an error if the knob cannot have the value.
func (k *Knob) Check(value string) error {
	kind := k.kind()
	if kind == kindChoice {
		if !slices.Contains(k.Choices, value) {
			return fmt.Errorf("knob %s: %q is not one of %s%s", k.Name, value, strings.Join(k.Choices, ", "), suggest.Hint(value, k.Choices))
		}
		return nil
	}
	if kind == kindText {
		if err := k.Text(value); err != nil {
			return fmt.Errorf("knob %s: %w", k.Name, err)
		}
		return nil
	}
	v, err := number(kind, value)
	if err != nil {
		return fmt.Errorf("knob %s: %q is not %s, such as %s", k.Name, value, kind, k.Default)
	}
	if k.Min != "" {
		if least, _ := number(kind, k.Min); v < least {
			return fmt.Errorf("knob %s: %s is below the minimum, %s", k.Name, value, k.Min)
		}
	}
	if k.Max != "" {
		if most, _ := number(kind, k.Max); v > most {
			return fmt.Errorf("knob %s: %s is above the maximum, %s", k.Name, value, k.Max)
		}
	}
	return nil
}

// number converts a value for comparison with the limits.
func number(k kind, text string) (float64, error) {
	switch k {
	case kindBool:
		if text != "true" && text != "false" {
			return 0, errors.New("neither true nor false")
		}
		return 0, nil
	case kindInt:
		n, err := strconv.ParseInt(text, 10, 64)
		return float64(n), err
	case kindDuration:
		d, err := time.ParseDuration(text)
		return float64(d), err
	}
	f, err := strconv.ParseFloat(text, 64)
	if err == nil && f != f {
		err = errors.New("not a number")
	}
	return f, err
}

// fill adds the defaults to the given values, and returns the errors in these.
func fill(knobs []Knob, given Values) (Values, []problem) {
	all := Values{}
	var names []string
	for i := range knobs {
		all[knobs[i].Name] = knobs[i].Default
		names = append(names, knobs[i].Name)
	}
	var wrong []problem
	for _, name := range sortedKeys(given) {
		var err error
		if i := slices.Index(names, name); i < 0 {
			err = unknown("knob", name, names)
		} else {
			err = knobs[i].Check(given[name])
		}
		if err != nil {
			wrong = append(wrong, problem{"knobs." + name, err})
			continue
		}
		all[name] = given[name]
	}
	return all, wrong
}

// KnobError is a value that contradicts other knobs or the number of servers.
type KnobError struct {
	Knob string
	Text string // without the name of the knob
}

// Error returns the text after the name of the knob.
func (e *KnobError) Error() string { return "knob " + e.Knob + ": " + e.Text }

// Contradictions collects the errors of [System.Validate].
type Contradictions struct{ errs []error }

// If adds a [KnobError] if a condition is true. The message begins with the name of the knob.
func (c *Contradictions) If(isWrong bool, knob, format string, args ...any) {
	if isWrong {
		c.errs = append(c.errs, &KnobError{knob, fmt.Sprintf(format, args...)})
	}
}

// Err returns all errors as one, or nil.
func (c *Contradictions) Err() error { return errors.Join(c.errs...) }

// contradictions returns the errors of [System.Validate] and [System.ValidateWorkload].
func (s *System) contradictions(v Values, nodes int, kind string) []problem {
	var errs []error
	if s.ValidateWorkload != nil {
		errs = unjoin(s.ValidateWorkload(v, kind))
	}
	for _, validate := range []func(Values, int) error{s.Validate, s.Sound} {
		if validate != nil {
			errs = append(errs, unjoin(validate(v, nodes))...)
		}
	}
	var found []problem
	for _, err := range errs {
		field := "knobs"
		if e := new(KnobError); errors.As(err, &e) {
			field += "." + e.Knob
		}
		found = append(found, problem{field, err})
	}
	return found
}

// unknown is the error for a name that does not exist. It suggests the nearest name.
func unknown(what, name string, known []string) error {
	if hint := suggest.Hint(name, known); hint != "" {
		return fmt.Errorf("unknown %s %q%s", what, name, hint)
	}
	if len(known) == 0 {
		return fmt.Errorf("unknown %s %q: the system has none", what, name)
	}
	return fmt.Errorf("unknown %s %q, expected one of %s", what, name, strings.Join(known, ", "))
}

func (v Values) get(name string) string {
	value, ok := v[name]
	if !ok {
		panic(fmt.Sprintf("scenarios: knob %q is not in the list of the system", name))
	}
	return value
}

// String returns the value of a knob.
func (v Values) String(name string) string { return v.get(name) }

// Bool returns the value of a knob that is true or false.
func (v Values) Bool(name string) bool { return v.get(name) == "true" }

// Int returns the value of a knob that is a whole number.
func (v Values) Int(name string) int { return read(v, name, strconv.Atoi) }

// Duration returns the value of a knob that is a duration.
func (v Values) Duration(name string) time.Duration { return read(v, name, time.ParseDuration) }

// Float returns the value of a knob that is a number.
func (v Values) Float(name string) float64 {
	return read(v, name, func(s string) (float64, error) { return strconv.ParseFloat(s, 64) })
}

// read parses a value, which is valid: fill has checked it.
func read[T any](v Values, name string, parse func(string) (T, error)) T {
	value, err := parse(v.get(name))
	if err != nil {
		panic(fmt.Sprintf("scenarios: the system reads knob %q, which is %q, as another type: %v", name, v[name], err))
	}
	return value
}
