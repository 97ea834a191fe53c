package podspec

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// Scaling is the behavior of a HorizontalPodAutoscaler in one direction. The zero value uses the cluster's defaults.
type Scaling struct {
	Never    bool
	Policies []Policy
	All      bool           // a change must keep to all policies (selectPolicy Min), not just to one
	Window   *time.Duration // of the stabilization; nil: 0s upwards, and the cluster's window downwards
}

// Policy limits the change of the replicas.
type Policy struct {
	N      int
	Unit   Unit
	Period time.Duration // the changes within this time count together
}

// Unit says what the number of a policy means.
type Unit uint8

// The units of policies.
const (
	Pods    Unit = iota
	Percent      // of the replicas at the beginning of the period
	Total        // replicas that may always be reached
)

// IsStated reports whether the service has rules of its own.
func (s Scaling) IsStated() bool { return s.Never || s.Policies != nil }

// Bound returns the highest or lowest number of replicas that the policy allows, if its period began with start replicas.
// A percentage is rounded up, so that a change is always possible (calculateScaleUpLimitWithScalingRules in
// pkg/controller/podautoscaler/horizontal.go).
func (p Policy) Bound(start int, up bool) int {
	change := p.N
	switch p.Unit {
	case Total:
		return p.N
	case Percent:
		change = (start*p.N + 99) / 100
	}
	if up {
		return start + change
	}
	return start - change
}

var (
	isPolicy = regexp.MustCompile(`^(?:([1-9]\d{0,5})(%?) per (\S+)|to ([1-9]\d{0,5}))$`)
	joints   = map[bool]string{false: " or ", true: " and "}
)

// UnmarshalText reads "cluster", "never", or a text such as "4 per 1m or 10% per 1m after 5m". With "and" in place of
// "or", a change must keep to all policies. The policy "to 4" allows any change as far as 4 replicas.
func (s *Scaling) UnmarshalText(text []byte) error {
	if *s = (Scaling{Never: string(text) == "never"}); s.Never || string(text) == "cluster" {
		return nil
	}
	wrong := fmt.Errorf("%q, expected never, or policies and a window such as: 4 per 1m or 10%% per 1m after 5m", text)
	policies, window, hasWindow := strings.Cut(string(text), " after ")
	if hasWindow {
		t, ok := parseTime(window)
		if !ok {
			return wrong
		}
		s.Window = &t
	}
	s.All = strings.Contains(policies, joints[true])
	for part := range strings.SplitSeq(policies, joints[s.All]) {
		p, ok := parsePolicy(part)
		if !ok {
			return wrong
		}
		s.Policies = append(s.Policies, p)
	}
	return nil
}

func parsePolicy(text string) (p Policy, ok bool) {
	m := isPolicy.FindStringSubmatch(text)
	if m == nil {
		return p, false
	}
	n, err := strconv.Atoi(m[1] + m[4])
	if p.N = n; m[4] != "" {
		p.Unit = Total
		return p, err == nil
	}
	if m[2] == "%" {
		p.Unit = Percent
	}
	p.Period, ok = parseTime(m[3])
	return p, ok && err == nil
}

// String returns the text for [Scaling.UnmarshalText].
func (s Scaling) String() string {
	if s.Never {
		return "never"
	}
	if !s.IsStated() {
		return "cluster"
	}
	var parts []string
	for _, p := range s.Policies {
		parts = append(parts, p.String())
	}
	text := strings.Join(parts, joints[s.All])
	if s.Window != nil {
		text += " after " + Time(*s.Window)
	}
	return text
}

// String returns a text such as "10% per 1m".
func (p Policy) String() string {
	switch p.Unit {
	case Total:
		return fmt.Sprintf("to %d", p.N)
	case Percent:
		return fmt.Sprintf("%d%% per %s", p.N, Time(p.Period))
	}
	return fmt.Sprintf("%d per %s", p.N, Time(p.Period))
}
