package secret

import (
	"maps"
	"slices"
	"strconv"
	"strings"
)

// Aliases hides the secrets in texts that must stay distinct, such as the labels of series. The same text always gets the same alias.
type Aliases struct {
	mask  func(string) string
	given map[string]string
	count map[string]int // of the texts with one masked form
}

// NewAliases returns the aliases for a mask, such as [Set.Mask].
func NewAliases(mask func(string) string) *Aliases {
	return &Aliases{mask: mask, given: map[string]string{}, count: map[string]int{}}
}

// Value returns a text without secrets. If others look the same when masked, they get the endings _2, _3 and so on.
func (a *Aliases) Value(text string) string {
	alias, known := a.given[text]
	if known {
		return alias
	}
	alias = a.mask(text)
	if alias != text {
		a.count[alias]++
		if n := a.count[alias]; n > 1 {
			alias += "_" + strconv.Itoa(n)
		}
	}
	a.given[text] = alias
	return alias
}

// Name is [Aliases.Value] for a name, in which a star is not allowed.
func (a *Aliases) Name(name string) string {
	return strings.ReplaceAll(a.Value(name), Hidden, "hidden")
}

// Labels returns a copy of the labels of a series. The bounds of histograms stay, because they must be numbers.
func (a *Aliases) Labels(labels map[string]string) map[string]string {
	hidden := make(map[string]string, len(labels))
	for _, name := range slices.Sorted(maps.Keys(labels)) {
		value := labels[name]
		if name != "le" && name != "quantile" {
			name, value = a.Name(name), a.Value(value)
		}
		hidden[name] = value
	}
	return hidden
}
