// Package assertion finds the assertions among the chances of a world. See sim.Assertion for their names.
package assertion

import (
	"maps"
	"slices"
	"strings"
)

// IsAlways reports whether a name belongs to an assertion that must always hold.
func IsAlways(name string) bool { return strings.HasPrefix(name, "always ") }

// IsSometimes reports whether a name belongs to an assertion that should hold once in a sweep.
func IsSometimes(name string) bool { return strings.HasPrefix(name, "sometimes ") }

// Add adds the assertions among some counts to a sum, also those that were never reached. The sum may be nil.
func Add(sum, counts map[string]int) map[string]int {
	for name, n := range counts { // order-free: sums
		if !IsAlways(name) && !IsSometimes(name) {
			continue
		}
		if sum == nil {
			sum = map[string]int{}
		}
		sum[name] += n
	}
	return sum
}

// Unreached returns the sorted names whose count is 0.
func Unreached(sum map[string]int) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(sum)), func(name string) bool { return sum[name] > 0 })
}
