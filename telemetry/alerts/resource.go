package alerts

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/rulefmt"
	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/internal/base/textfile/yamlfile"
)

// parseResource adds the groups of a PrometheusRule of the Prometheus Operator. The parser of Prometheus takes only
// text, so it gets a copy of the spec.
func (r *Rules) parseResource(from *file, resource *yaml.Node) error {
	spec := yamlfile.Field(resource, "spec")
	if spec == nil {
		return fmt.Errorf("%s:%d: the PrometheusRule has no spec, expected one with groups", from.path, resource.Line)
	}
	text, err := yaml.Marshal(spec)
	var copied yaml.Node
	if err = errors.Join(err, yaml.Unmarshal(text, &copied)); err != nil {
		return fmt.Errorf("%s:%d: %w", from.path, spec.Line, err)
	}
	groups, errs := rulefmt.Parse(text, false, model.UTF8Validation)
	if errs == nil {
		r.resource = from.path
		return r.addGroups(from, groups, spec)
	}
	message := placeInCopy.ReplaceAllStringFunc(errors.Join(errs...).Error(), func(place string) string {
		line, _ := strconv.Atoi(placeInCopy.FindStringSubmatch(place)[1]) // it has only digits
		return fmt.Sprintf("line %d: ", originalLine(copied.Content[0], spec, line))
	})
	return from.explain([]error{errors.New(message)})
}

var placeInCopy = regexp.MustCompile(`(?m)^ *(?:line )?(\d+):(?: ?\d+:)* `)

// originalLine returns the line in a tree that corresponds to a line of its copy.
func originalLine(copied, original *yaml.Node, line int) int {
	for i := min(len(copied.Content), len(original.Content)) - 1; i >= 0; i-- {
		if copied.Content[i].Line <= line {
			return originalLine(copied.Content[i], original.Content[i], line)
		}
	}
	return original.Line
}
