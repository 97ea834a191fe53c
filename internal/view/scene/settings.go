package scene

import (
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/orrery-sim/orrery/scenarios"
)

// Setting is a knob of the open scenario.
type Setting struct {
	Name    string   `json:"name"`              // of the knob, such as services.stock.timeout
	Service string   `json:"service,omitempty"` // if it is a setting of one service
	Label   string   `json:"label"`             // the name without the service
	Value   string   `json:"value"`             // in the run, also if it is inherited
	Help    string   `json:"help"`
	Choices []string `json:"choices"`          // values that are worth a try, with Value
	Closed  bool     `json:"closed,omitempty"` // no other values are possible
	Stated  bool     `json:"stated,omitempty"` // the file or the options set it
	Common  bool     `json:"common,omitempty"` // it is stated, or people often change it

	taught bool // the lesson of the scenario changes it
	turned bool // the options change it
}

// Knobs with these prefixes are settings of services. The knob of one service can inherit from the knob for all.
const (
	forAll    = "defaults."
	forOne    = "services."
	inherited = "default" // the value that says so
)

// common are the settings that each service offers first.
var common = []string{"replicas", "timeout", "tries"}

// Settings returns the settings of a scenario in a run with some options. The stated ones come first.
func Settings(s *scenarios.Scenario, o scenarios.Options) ([]Setting, error) {
	values, err := s.Settings(o)
	if err != nil {
		return nil, err
	}
	knobs := map[string]*scenarios.Knob{}
	for i := range s.System.Knobs {
		knobs[s.System.Knobs[i].Name] = &s.System.Knobs[i]
	}
	stated, lesson := statedKnobs(s, o), taught(s)
	known := map[[3]string][]string{} // choices: most services have the same
	var first, others []Setting
	for i := range s.System.Knobs {
		k := &s.System.Knobs[i]
		x := Setting{Name: k.Name, Label: strings.TrimPrefix(k.Name, forAll), Value: values[k.Name], Help: k.Help, Stated: stated[k.Name]}
		like := k // the knob that knows the type
		if rest, found := strings.CutPrefix(k.Name, forOne); found {
			x.Service, x.Label, _ = strings.Cut(rest, ".")
			x.Help = strings.TrimPrefix(x.Help, x.Service+": ")
			if all := knobs[forAll+x.Label]; all != nil {
				if like = all; x.Value == inherited {
					x.Value = values[all.Name]
				}
			}
		} else if k.Hidden && x.Value == k.Default {
			continue
		}
		x.taught, x.turned = lesson[x.Name] != nil, o.Knobs[x.Name] != ""
		x.Closed = len(like.Choices) > 0 || like.Flips()
		x.Common = x.Stated || slices.Contains(common, x.Label)
		same := [3]string{x.Label, x.Value, x.Help}
		if known[same] == nil {
			known[same] = slices.DeleteFunc(choices(like, x.Value), func(value string) bool { return value != x.Value && k.Check(value) != nil })
		}
		x.Choices = slices.Clip(known[same])
		for _, value := range lesson[x.Name] {
			if !slices.Contains(x.Choices, value) {
				x.Choices = append(x.Choices, value)
			}
		}
		if x.Stated {
			first = append(first, x)
		} else {
			others = append(others, x)
		}
	}
	return append(first, others...), nil
}

// statedKnobs returns the names of the knobs that the file or the options set.
func statedKnobs(s *scenarios.Scenario, o scenarios.Options) map[string]bool {
	stated := map[string]bool{}
	for _, given := range []scenarios.Values{s.Knobs, o.Knobs} {
		for name := range given { // order-free: into a map
			stated[name] = true
		}
	}
	for _, f := range s.Described {
		for i := 0; i+1 < len(f.Value.Content); i += 2 {
			name, inner := f.Key.Value+"."+f.Value.Content[i].Value, f.Value.Content[i+1].Content
			stated[name] = true
			for k := 0; k < len(inner); k += 2 {
				stated[name+"."+inner[k].Value] = true
			}
		}
	}
	return stated
}

// Texts that are worth a try, if the knob accepts them: to lift a limit, or to set one.
var (
	noLimits = []string{"none", "any"}
	limits   = [][]string{{"10%", "50%"}, {"100/s", "1000/s"}, {"10", "100"}}
)

// amount is a whole number with a unit, such as 500/s.
var amount = regexp.MustCompile(`^([0-9]{1,9})(%|/[a-z]+|)$`)

// choices returns the present value of a knob, and some around it.
func choices(k *scenarios.Knob, now string) []string {
	list := slices.Clone(k.Compare(now))
	if k.Text != nil && len(k.Choices) == 0 {
		if found := amount.FindStringSubmatch(now); found != nil {
			n, _ := strconv.Atoi(found[1]) // digits
			list = []string{strconv.Itoa(n/2) + found[2], now, strconv.Itoa(2*n) + found[2]}
		}
		if !slices.Contains(noLimits, now) {
			list = append(list, noLimits...)
		} else if i := slices.IndexFunc(limits, func(l []string) bool { return k.Check(l[0]) == nil }); i >= 0 {
			list = append(list, limits[i]...)
		}
	} else if n, err := strconv.Atoi(now); err == nil && n > 2 && n%2 == 1 && k.Check(strconv.Itoa(n/2)) == nil {
		list = append([]string{strconv.Itoa(n / 2)}, list...) // half of an odd number is no whole number
	}
	list = append(list, now)
	seen := map[string]bool{}
	return slices.DeleteFunc(list, func(value string) bool {
		repeated := seen[value]
		seen[value] = true
		return repeated
	})
}

// taught returns the values that the lesson of a scenario gives to knobs.
func taught(s *scenarios.Scenario) map[string][]string {
	values := map[string][]string{}
	if s.Lesson != nil {
		for _, step := range s.Lesson.Steps {
			for _, name := range slices.Sorted(maps.Keys(step.Options.Knobs)) {
				values[name] = append(values[name], step.Options.Knobs[name])
			}
		}
	}
	return values
}

// WorthComparing returns the setting whose values probably matter most. That is the first of these that exists:
//
//  1. a setting that the lesson of the scenario changes,
//  2. one that the options change,
//  3. one of a failing service that its commonest error names, such as limit for "rate limit",
//  4. one that the file sets, and that does more than size the system,
//  5. any with fixed choices, unless it is a setting of services: these matter only if a file uses them.
//
// The list comes from [Settings]. The scene can be nil.
func WorthComparing(list []Setting, scene *Scene) (Setting, bool) {
	reasons := []func(x Setting) bool{
		func(x Setting) bool { return x.taught },
		func(x Setting) bool { return x.turned },
	}
	if scene != nil {
		for _, service := range scene.Services {
			if words := strings.Fields(service.Total.Error); service.Health == Failing {
				reasons = append(reasons, func(x Setting) bool { return x.Service == service.Name && slices.Contains(words, x.Label) })
			}
		}
	}
	reasons = append(reasons,
		func(x Setting) bool { return x.Stated && !slices.Contains(common, x.Label) },
		func(x Setting) bool { return x.Stated },
		func(x Setting) bool { return x.Closed && x.Label == x.Name },
		func(x Setting) bool { return x.Common },
	)
	for _, reason := range reasons {
		if i := slices.IndexFunc(list, func(x Setting) bool { return len(x.Choices) > 1 && reason(x) }); i >= 0 {
			return list[i], true
		}
	}
	return Setting{}, false
}
