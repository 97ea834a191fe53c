package podspec

import (
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// Longest is the longest time in a setting of a pod. Sums of such times cannot overflow.
const Longest = 10_000 * time.Hour

func parseTime(text string) (time.Duration, bool) {
	t, err := time.ParseDuration(text)
	return t, err == nil && t >= 0 && t <= Longest
}

// Time returns a short text for a time: 5m, not 5m0s.
func Time(t time.Duration) string {
	if t > 0 && t%time.Minute == 0 {
		return fmt.Sprintf("%dm", t/time.Minute)
	}
	return t.String()
}

var (
	isQuantity = regexp.MustCompile(`^(\+?(?:\d+\.?\d*|\.\d+)(?:[eE][-+]?\d+)?)([KMGTP]i|[mkMGTP])?$`)
	suffixes   = map[string]float64{
		"": 1, "m": 1e-3, "k": 1e3, "M": 1e6, "G": 1e9, "T": 1e12, "P": 1e15,
		"Ki": 1 << 10, "Mi": 1 << 20, "Gi": 1 << 30, "Ti": 1 << 40, "Pi": 1 << 50,
	}
)

// quantity reads a quantity of Kubernetes, such as 0.5, 200m or 64Mi, and returns it as a whole number of parts of its
// unit. As there, it is rounded up. The text "none" is 0.
func quantity(text string, parts float64) (n int64, ok bool) {
	m := isQuantity.FindStringSubmatch(text)
	if m == nil {
		return 0, text == "none"
	}
	x, err := strconv.ParseFloat(m[1], 64)
	x = float64(x * float64(suffixes[m[2]]*parts))
	const roundingError = 1e-6
	return int64(math.Ceil(min(x, 1e18) - roundingError)), err == nil && x <= 1e18
}

// CPU is CPU time in thousandths of a core. A limit of 0 is none.
type CPU int

// UnmarshalText reads a text such as 250m or 1.5, or none.
func (c *CPU) UnmarshalText(text []byte) error {
	n, ok := quantity(string(text), 1000)
	if !ok || n > 1024_000 {
		return fmt.Errorf("%q, expected CPU time such as 250m or 1.5, at most 1024 cores", text)
	}
	*c = CPU(n)
	return nil
}

// String returns a text such as 250m.
func (c CPU) String() string { return strconv.Itoa(int(c)) + "m" }

// Bytes is an amount of memory. A limit of 0 is none.
type Bytes int64

// UnmarshalText reads a text such as 256Mi or 1G, or none.
func (b *Bytes) UnmarshalText(text []byte) error {
	n, ok := quantity(string(text), 1)
	if !ok {
		return fmt.Errorf("%q, expected memory such as 256Mi or 1G", text)
	}
	*b = Bytes(n)
	return nil
}

// String returns a text such as 256Mi.
func (b Bytes) String() string {
	for _, suffix := range []string{"Gi", "G", "Mi", "M", "Ki"} {
		if unit := Bytes(suffixes[suffix]); b > 0 && b%unit == 0 {
			return fmt.Sprintf("%d%s", b/unit, suffix)
		}
	}
	return strconv.FormatInt(int64(b), 10)
}

// Memory is what a program uses: an amount when idle, and more for each request that it has not answered.
type Memory struct{ Idle, PerRequest Bytes }

// UnmarshalText reads a text such as "100Mi + 2Mi per request", 100Mi, or none.
func (m *Memory) UnmarshalText(text []byte) error {
	*m = Memory{}
	idle, more, hasMore := strings.Cut(string(text), " + ")
	more, isPerRequest := strings.CutSuffix(more, " per request")
	if m.Idle.UnmarshalText([]byte(idle)) != nil || hasMore && (!isPerRequest || m.PerRequest.UnmarshalText([]byte(more)) != nil) {
		return fmt.Errorf("%q, expected memory such as 100Mi + 2Mi per request, or none", text)
	}
	return nil
}

// Requests returns the number of requests at a time for which a pod has memory. It is negative if the program cannot even
// start, and isLimited is false if any number fits.
func (s *Spec) Requests() (most int, isLimited bool) {
	switch free := s.MemoryLimit - s.Memory.Idle; {
	case s.MemoryLimit == 0:
		return 0, false
	case free < 0:
		return -1, true
	case s.Memory.PerRequest == 0:
		return 0, false
	default:
		return int(min(free/s.Memory.PerRequest, math.MaxInt32)), true
	}
}
