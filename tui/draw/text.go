package draw

import (
	"fmt"
	"strconv"
	"time"

	"github.com/orrery-sim/orrery/internal/base/words"
)

// Seconds renders a virtual time for a sentence, to the millisecond at most: 5s, 6.42s.
func Seconds(d time.Duration) string {
	return strconv.FormatFloat(d.Round(time.Millisecond).Seconds(), 'f', -1, 64) + "s"
}

// Moment renders a virtual time to the millisecond, always with the same number of
// decimals: 5.123s.
func Moment(d time.Duration) string {
	return fmt.Sprintf("%.3fs", d.Truncate(time.Millisecond).Seconds())
}

// Clock renders a virtual time to the microsecond, for lists in which events of one
// millisecond are compared: 5.123456s.
func Clock(d time.Duration) string {
	sign := ""
	if d < 0 {
		sign, d = "-", -d
	}
	return fmt.Sprintf("%s%d.%06ds", sign, d/time.Second, d%time.Second/time.Microsecond)
}

// Thousands renders a number so that one sees how large it is: 340,000.
func Thousands(n uint64) string { return words.Grouped(n) }
