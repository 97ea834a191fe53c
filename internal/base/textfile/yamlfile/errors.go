package yamlfile

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/internal/base/textfile"
)

// Errors collects the errors of one file, with their places.
type Errors []*textfile.Error

// Add adds an error at a node.
func (list *Errors) Add(file string, n *yaml.Node, format string, args ...any) {
	*list = append(*list, &textfile.Error{File: file, Line: n.Line, Column: n.Column, Text: fmt.Sprintf(format, args...)})
}

// Has reports whether there is an error at a node.
func (list Errors) Has(n *yaml.Node) bool {
	return slices.ContainsFunc(list, func(e *textfile.Error) bool { return e.Line == n.Line && e.Column == n.Column })
}

// Joined returns all errors as one, sorted by line and column. An empty list gives nil.
func (list Errors) Joined() error {
	byPlace := func(a, b *textfile.Error) int {
		return cmp.Or(cmp.Compare(a.Line, b.Line), cmp.Compare(a.Column, b.Column))
	}
	var all []error
	for _, e := range slices.SortedStableFunc(slices.Values(list), byPlace) {
		all = append(all, e)
	}
	return errors.Join(all...)
}
