package kit

import (
	"encoding"
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// Knobs lists the fields of the struct S as knobs. DownAfter becomes the knob down-after. The tags of a
// field have its default and the rest of the knob. Fields are strings, numbers, booleans, durations,
// distributions, and types with their own method UnmarshalText. The tag draw:"1ms 5ms 20ms" lists the
// values that dense storms try.
func Knobs[S any]() []scenarios.Knob {
	var knobs []scenarios.Knob
	for _, f := range fields[S]() {
		k := scenarios.Knob{
			Name: kebab(f.Name), Default: f.Tag.Get("default"), Help: f.Tag.Get("help"),
			Choices: strings.Fields(f.Tag.Get("choices")), Min: f.Tag.Get("min"), Max: f.Tag.Get("max"),
			Draw: strings.Fields(f.Tag.Get("draw")),
		}
		if reflect.PointerTo(f.Type).Implements(reflect.TypeFor[encoding.TextUnmarshaler]()) {
			k.Text = func(text string) error {
				return reflect.New(f.Type).Interface().(encoding.TextUnmarshaler).UnmarshalText([]byte(text))
			}
		}
		if f.Type == reflect.TypeFor[sim.Dist]() {
			k.Text = func(text string) error { _, err := sim.ParseDist(text); return err }
		}
		knobs = append(knobs, k)
	}
	return knobs
}

// Settings reads the knobs of a run into a struct. A knob without a value has its default.
func Settings[S any](values scenarios.Values) (s S) {
	for _, f := range fields[S]() {
		name := kebab(f.Name)
		v := scenarios.Values{name: f.Tag.Get("default")}
		if text, ok := values[name]; ok {
			v[name] = text
		}
		switch field := reflect.ValueOf(&s).Elem().FieldByIndex(f.Index).Addr().Interface().(type) {
		case *string:
			*field = v.String(name)
		case *bool:
			*field = v.Bool(name)
		case *int:
			*field = v.Int(name)
		case *uint64:
			*field = uint64(v.Int(name))
		case *float64:
			*field = v.Float(name)
		case *time.Duration:
			*field = v.Duration(name)
		case *sim.Dist:
			*field, _ = sim.ParseDist(v.String(name)) // it was checked
		case encoding.TextUnmarshaler:
			_ = field.UnmarshalText([]byte(v.String(name))) // it was checked
		default:
			panic(fmt.Sprintf("kit: a knob cannot be a %v", f.Type))
		}
	}
	return s
}

// Mutants lists the fields of the struct M as mutants. Each is a bool that switches a rule
// of the protocol off, so the zero M is the correct system. The optional tags knobs:"fsync=10ms k=2" and storm:"..." are those of [scenarios.Mutant].
func Mutants[M any]() []scenarios.Mutant {
	var mutants []scenarios.Mutant
	for _, f := range fields[M]() {
		seeds, err := strconv.Atoi(f.Tag.Get("seeds"))
		if err != nil {
			panic(fmt.Sprintf("kit: mutant %s: seeds: %v", f.Name, err))
		}
		m := scenarios.Mutant{
			Name: kebab(f.Name), Breaks: f.Tag.Get("breaks"), Scenario: f.Tag.Get("scenario"), Check: f.Tag.Get("check"),
			Seeds: seeds, Storm: f.Tag.Get("storm"),
		}
		for setting := range strings.FieldsSeq(f.Tag.Get("knobs")) {
			if m.Knobs == nil {
				m.Knobs = scenarios.Values{}
			}
			name, value, _ := strings.Cut(setting, "=")
			m.Knobs[name] = value
		}
		mutants = append(mutants, m)
	}
	return mutants
}

// Injected returns the mutants of a run: all are false, except the active one.
func Injected[M any](c *scenarios.Cluster) (m M) {
	for _, f := range fields[M]() {
		reflect.ValueOf(&m).Elem().FieldByIndex(f.Index).SetBool(c.Mutant(kebab(f.Name)))
	}
	return m
}

// Share is a part of a whole.
type Share struct{ Part, Of int }

// Measures lists the fields of a struct as measures of a run: numbers, durations, and values
// of type [Share] and [scenarios.Latencies]. The tags unit and help have the rest.
func Measures(counts any) []scenarios.Measure {
	var list []scenarios.Measure
	v := reflect.ValueOf(counts)
	for _, f := range reflect.VisibleFields(v.Type()) {
		m := scenarios.Measure{Name: kebab(f.Name), Help: f.Tag.Get("help"), Unit: f.Tag.Get("unit")}
		switch x := v.FieldByIndex(f.Index).Interface().(type) {
		case int:
			m.Value = float64(x)
		case float64:
			m.Value = x
		case time.Duration:
			m = scenarios.TimeMeasure(m.Name, m.Help, x)
		case Share:
			m.Value, m.Unit = float64(x.Part)/float64(max(x.Of, 1)), scenarios.UnitShare
		case scenarios.Latencies:
			list = append(list, scenarios.TimeMeasure(m.Name+"-p50", "median "+m.Help, x.Percentile(50)))
			m = scenarios.TimeMeasure(m.Name+"-p99", "99th percentile of the "+m.Help, x.Percentile(99))
		default:
			panic(fmt.Sprintf("kit: a measure cannot be a %v", f.Type))
		}
		list = append(list, m)
	}
	return list
}

func fields[S any]() []reflect.StructField { return reflect.VisibleFields(reflect.TypeFor[S]()) }

// kebab turns NegativeTTL into negative-ttl.
func kebab(name string) string {
	var b strings.Builder
	runes := []rune(name)
	for i, r := range runes {
		word := i > 0 && unicode.IsUpper(r) && (!unicode.IsUpper(runes[i-1]) || i+1 < len(runes) && unicode.IsLower(runes[i+1]))
		if word {
			b.WriteByte('-')
		}
		b.WriteRune(unicode.ToLower(r))
	}
	return b.String()
}

// Fields returns the fields that a node shows, see [sim.Proc.Show]. The arguments are names and values in
// turn.
func Fields(pairs ...any) []sim.Field {
	if len(pairs)%2 != 0 {
		panic(fmt.Sprintf("kit: field %v has no value", pairs[len(pairs)-1]))
	}
	list := make([]sim.Field, len(pairs)/2)
	for i := range list {
		list[i] = sim.Field{Name: pairs[2*i].(string), Value: fmt.Sprint(pairs[2*i+1])}
	}
	return list
}
