package scenarios

import (
	"bytes"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"time"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/faults/chaosmesh"
	"github.com/orrery-sim/orrery/internal/base/textfile"
	"github.com/orrery-sim/orrery/internal/base/textfile/yamlfile"
)

// FaultFile is the content of a file with faults.
type FaultFile struct {
	Faults faults.Schedule
	Places []string // of the faults, for errors: file:line
	Notes  []string // that it is empty, or how Chaos Mesh documents were translated and where the result differs

	// Duration is when the last experiment in Chaos Mesh documents ends, or first ends if it repeats.
	Duration time.Duration
}

// ReadFaults reads a file with one fault per line, or with Chaos Mesh documents. It ignores
// empty lines and lines that begin with #. The error lists all wrong lines with their places.
func ReadFaults(path string) (*FaultFile, error) {
	text, err := textfile.Read(path)
	if err != nil {
		return nil, err
	}
	if len(bytes.TrimSpace(text)) == 0 { // as a failed export leaves it
		note := fmt.Sprintf("%s:1:1: the file is empty, %s, or a comment if there is none", path, expectedFault)
		return &FaultFile{Notes: []string{note}}, nil
	}
	if !chaosmesh.Is(text) {
		return readLines(path, text)
	}
	d, err := chaosmesh.Read(path, text)
	if err != nil {
		return nil, err
	}
	file := &FaultFile{Faults: d.Faults, Places: d.Places, Duration: d.Duration()}
	for i, f := range d.Faults {
		file.Notes = append(file.Notes, fmt.Sprintf("%s: %s", d.Places[i], f))
	}
	for _, n := range d.Notes {
		file.Notes = append(file.Notes, n.String())
	}
	return file, nil
}

func readLines(path string, text []byte) (*FaultFile, error) {
	file := &FaultFile{}
	var errs []error
	number := 0
	for line := range strings.Lines(string(text)) {
		number++
		line = strings.TrimPrefix(strings.TrimSpace(line), "- ")
		if line == "" || strings.HasPrefix(line, "#") {
			continue
		}
		f, err := faults.Parse(line)
		for _, e := range unjoin(err) {
			errs = append(errs, fmt.Errorf("%s:%d: %w", path, number, e))
		}
		file.Faults, file.Places = append(file.Faults, f), append(file.Places, fmt.Sprintf("%s:%d", path, number))
	}
	if err := errors.Join(errs...); err != nil {
		return nil, textfile.Explain(err, path, text)
	}
	return file, nil
}

const expectedFault = `expected a fault such as "at 5s for 5s: isolate leader"`

// faults reads a list of faults. YAML takes a line such as "at 5s: crash n1" for a mapping.
func (r *reader) faults(v *yaml.Node, s *Scenario) {
	if v.Kind != yaml.SequenceNode {
		r.fail(v, "%s, expected a list of faults such as \"at 5s for 5s: isolate leader\"", yamlfile.Describe(v))
		return
	}
	for _, item := range v.Content {
		line, ok := faultLine(item)
		if !ok {
			r.fail(item, "%s, %s", yamlfile.Describe(item), expectedFault)
			continue
		}
		f, err := faults.Parse(line)
		for _, err := range unjoin(err) {
			if e := new(faults.Error); errors.As(err, &e) {
				r.failFault(item, e)
			} else {
				r.fail(item, "%v", err)
			}
		}
		if err == nil {
			r.places[fmt.Sprintf("faults.%d", len(s.Faults))] = item
			s.Faults = append(s.Faults, f)
		}
	}
}

// labels reads a mapping of nodes to their labels, such as n1: {zone: a}.
func (r *reader) labels(v *yaml.Node, s *Scenario) {
	if v.Kind != yaml.MappingNode {
		r.fail(v, "labels is %s, expected a mapping of nodes to labels such as n1: {zone: a}", yamlfile.Describe(v))
		return
	}
	for i := 0; i+1 < len(v.Content); i += 2 {
		node, list := v.Content[i], v.Content[i+1]
		if list.Kind != yaml.MappingNode {
			r.fail(list, "%s, expected labels such as {zone: a}", yamlfile.Describe(list))
			continue
		}
		r.places["labels."+node.Value] = node
		for j := 0; j+1 < len(list.Content); j += 2 {
			l := Label{Node: node.Value, Name: list.Content[j].Value}
			value := list.Content[j+1]
			if r.text(value, &l.Value); value.Kind == yaml.ScalarNode && !l.isValid() {
				r.fail(list.Content[j], "%s=%s, expected a label that can stand in a fault, such as zone=a", l.Name, l.Value)
			}
			s.Labels = append(s.Labels, l)
		}
	}
}

// faultLine returns the line that was written as an item of the list.
func faultLine(item *yaml.Node) (line string, ok bool) {
	switch {
	case item.Kind == yaml.ScalarNode:
		return item.Value, true
	case item.Kind == yaml.MappingNode && len(item.Content) == 2 &&
		item.Content[0].Kind == yaml.ScalarNode && item.Content[1].Kind == yaml.ScalarNode:
		return item.Content[0].Value + ": " + item.Content[1].Value, true
	}
	return "", false
}

// failFault reports an error in a fault at the place of the wrong word, if that is known.
func (r *reader) failFault(item *yaml.Node, e *faults.Error) {
	line, _ := faultLine(item)
	text := *e
	text.Col = 0
	r.fail(within(item, columnOf(line, e)), "%v", &text)
}

// columnOf returns the place of an error in the line of a fault, in characters from 0.
func columnOf(line string, e *faults.Error) int {
	if e.Col > 0 {
		return e.Col - 1
	}
	word := regexp.MustCompile(`(^|[^\pL\pN])` + regexp.QuoteMeta(e.Word) + `($|[^\pL\pN])`)
	m := word.FindStringSubmatchIndex(line)
	if e.Word == "" || m == nil {
		return 0
	}
	const endOfFirstGroup = 3
	return utf8.RuneCountInString(line[:m[endOfFirstGroup]])
}

// within returns the place in the file of a column of a text, such as a fault.
func within(item *yaml.Node, column int) *yaml.Node {
	at := item
	if item.Kind == yaml.MappingNode {
		at = item.Content[0]
		if before := utf8.RuneCountInString(at.Value + ": "); column >= before {
			at, column = item.Content[1], column-before
		}
	}
	if at.Style&(yaml.SingleQuotedStyle|yaml.DoubleQuotedStyle) != 0 {
		column++ // for the quote
	}
	if at.Style&(yaml.LiteralStyle|yaml.FoldedStyle) != 0 {
		column = 0 // the text begins in another line
	}
	return &yaml.Node{Line: at.Line, Column: at.Column + column}
}
