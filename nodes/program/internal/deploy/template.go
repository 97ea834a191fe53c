package deploy

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/orrery-sim/orrery/internal/base/suggest"
	"github.com/orrery-sim/orrery/scenarios"
)

// placeholder matches {knob:NAME}, {each: TEXT} and the others. A kind can follow the first word of all but the first.
var placeholder = regexp.MustCompile(`\{knob:(?P<knob>[\w.-]+)\}` +
	`|\{each(?: (?P<of>[a-z0-9-]+))?: (?P<text>(?:[^{}]|\{[^{}]*\})*)\}` +
	`|\{(?P<word>[a-z]+)(?: (?P<kind>[a-z0-9-]+))?(?P<port>:\d+)?\}`)

var placeholderWords = []string{"name", "number", "others", "all"}

// reference is a placeholder in its parts.
type reference struct{ word, kind, argument string }

func parseReference(found string) reference {
	m := placeholder.FindStringSubmatch(found)
	part := func(name string) string { return m[placeholder.SubexpIndex(name)] }
	switch {
	case part("knob") != "":
		return reference{"knob", "", part("knob")}
	case part("word") == "":
		return reference{"each", part("of"), part("text")}
	case !slices.Contains(placeholderWords, part("word")):
		return reference{"", part("kind"), part("word")}
	}
	return reference{part("word"), part("kind"), part("port")}
}

// scope has the values of the placeholders on one machine.
type scope struct {
	name    string
	servers []string
	kindOf  func(server string) *Kind
	knobs   scenarios.Values
}

// expand replaces the placeholders of a text. It keeps other text in braces.
func (s scope) expand(text string) string {
	return placeholder.ReplaceAllStringFunc(text, func(found string) string {
		ref := parseReference(found)
		servers := slices.DeleteFunc(slices.Clone(s.servers), func(server string) bool {
			return ref.kind != "" && s.kindOf(server).Name != ref.kind
		})
		var list []string
		switch ref.word {
		case "":
			return found
		case "knob":
			return s.withoutKnobs().expand(s.knobs[ref.argument])
		case "name":
			return s.name + ref.argument
		case "number":
			return strconv.Itoa(slices.Index(servers, s.name)+1) + ref.argument
		case "each":
			for _, server := range servers {
				list = append(list, s.on(server).expand(ref.argument))
			}
		default:
			for _, server := range servers {
				if ref.word == "all" || server != s.name {
					list = append(list, server+ref.argument)
				}
			}
		}
		return strings.Join(list, ",")
	})
}

func (s scope) on(name string) scope {
	s.name = name
	return s
}

// withoutKnobs returns the scope for the value of a knob, which could otherwise refer to itself.
func (s scope) withoutKnobs() scope {
	s.knobs = nil
	return s
}

// checkTemplate returns the first error in the placeholders of a text. Unless it is strict, unknown words in braces are
// plain text, as they are common in configuration files.
func checkTemplate(text string, strict bool, kinds, knobs []string) error {
	for _, found := range placeholder.FindAllString(text, -1) {
		switch ref := parseReference(found); {
		case ref.word == "" && strict && ref.kind == "":
			const known = "{name}, {number}, {others} and {all}"
			return fmt.Errorf("there is no placeholder %s, only %s%s", found, known, suggest.Hint(ref.argument, placeholderWords))
		case ref.word == "":
		case ref.kind != "" && !slices.Contains(kinds, ref.kind):
			return fmt.Errorf("%s: the field programs has no kind %q%s", found, ref.kind, suggest.Hint(ref.kind, kinds))
		case ref.word == "knob" && !slices.Contains(knobs, ref.argument):
			return fmt.Errorf("%s: no field env has this variable%s", found, suggest.Hint(ref.argument, knobs))
		case ref.word == "each":
			if err := checkTemplate(ref.argument, strict, kinds, knobs); err != nil {
				return err
			}
		}
	}
	return nil
}
