// Package seeds reads ranges of seeds, for the command line and for the flags of tests.
package seeds

import (
	"fmt"
	"math"
	"strconv"
	"strings"
)

// Range returns the first and the last seed of "A-B", or of "N", which stands for 1-N. The number of seeds fits into a uint64.
// The error begins with source, which says where the user has typed the text, such as "--seeds ".
func Range(source, text string) (first, last uint64, err error) {
	low, high, isRange := strings.Cut(text, "-")
	if !isRange {
		low, high = "1", text
	}
	first, badFirst := strconv.ParseUint(low, 10, 64)
	last, badLast := strconv.ParseUint(high, 10, 64)
	if badFirst != nil || badLast != nil || last < first || last-first == math.MaxUint64 {
		return 0, 0, fmt.Errorf("%s%s: expected a number of seeds such as 1000, or a range such as 1001-2000", source, text)
	}
	return first, last, nil
}
