package podspec

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// ProbeKind says how the kubelet examines a container.
type ProbeKind uint8

// The kinds of probes.
const (
	OfCluster ProbeKind = iota // for readiness: the simple probe that the cluster has for all pods; else none
	NoProbe
	HTTP // the program must answer
	TCP  // its port must be open, which it is even while the program hangs
)

// Probe is a readiness, liveness or startup probe.
type Probe struct {
	Kind                  ProbeKind
	After, Every, Timeout time.Duration
	Failures, Successes   int // in a row that change the result
}

// DefaultProbe has the defaults of Kubernetes (SetDefaults_Probe in pkg/apis/core/v1/defaults.go).
var DefaultProbe = Probe{Kind: HTTP, Every: 10 * time.Second, Timeout: time.Second, Failures: 3, Successes: 1}

// Runs reports whether the pod has a probe of its own.
func (p Probe) Runs() bool { return p.Kind == HTTP || p.Kind == TCP }

// UnmarshalText reads "none", "cluster", or a text such as "http after 20s every 3s timeout 1s failures 3 successes 1".
// Each part of that can be left out.
func (p *Probe) UnmarshalText(text []byte) error {
	if kind, ok := map[string]ProbeKind{"cluster": OfCluster, "none": NoProbe}[string(text)]; ok {
		*p = Probe{Kind: kind}
		return nil
	}
	*p = DefaultProbe
	words := strings.Fields(string(text))
	ok := len(words) > 0
	if ok && (words[0] == "http" || words[0] == "tcp") {
		if words[0] == "tcp" {
			p.Kind = TCP
		}
		words = words[1:]
	}
	for pair := range slices.Chunk(words, 2) {
		ok = ok && len(pair) == 2 && p.set(pair[0], pair[1])
	}
	if !ok {
		return fmt.Errorf("%q, expected none, or a probe such as: http after 20s every 10s timeout 1s failures 3 successes 1", text)
	}
	return nil
}

// set reports whether a part and its value are valid.
func (p *Probe) set(part, value string) bool {
	const shortest = 10 * time.Millisecond
	if into := map[string]*int{"failures": &p.Failures, "successes": &p.Successes}[part]; into != nil {
		n, err := strconv.ParseUint(value, 10, 31)
		*into = int(n)
		return err == nil && n > 0
	}
	into := map[string]*time.Duration{"after": &p.After, "every": &p.Every, "timeout": &p.Timeout}[part]
	t, ok := parseTime(value)
	if into == nil || !ok || t < shortest && part != "after" {
		return false
	}
	*into = t
	return true
}

// String returns the text for [Probe.UnmarshalText], without the parts that have their defaults.
func (p Probe) String() string {
	text := map[ProbeKind]string{OfCluster: "cluster", NoProbe: "none", HTTP: "http", TCP: "tcp"}[p.Kind]
	if !p.Runs() {
		return text
	}
	for _, part := range []struct{ name, value, usual string }{
		{"after", Time(p.After), Time(DefaultProbe.After)},
		{"every", Time(p.Every), Time(DefaultProbe.Every)},
		{"timeout", Time(p.Timeout), Time(DefaultProbe.Timeout)},
		{"failures", strconv.Itoa(p.Failures), strconv.Itoa(DefaultProbe.Failures)},
		{"successes", strconv.Itoa(p.Successes), strconv.Itoa(DefaultProbe.Successes)},
	} {
		if part.value != part.usual {
			text += " " + part.name + " " + part.value
		}
	}
	return text
}
