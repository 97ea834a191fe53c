package importer

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/internal/base/format"
	"github.com/orrery-sim/orrery/internal/importer/traces"
	"github.com/orrery-sim/orrery/sim/record"
)

// traced is a draft whose calls, times and load come from traces. Configurations add replicas and policies.
type traced struct {
	*draft
	*traces.Model
	configured map[string]*unit // by the name of the service; nil if no configuration describes it
}

// learn returns the draft of the traces. No request gets a reserved name.
func (d *draft) learn(reserved []string) (*traced, error) {
	t := &traced{draft: d, configured: map[string]*unit{}}
	var err error
	t.Model, err = d.spans.Learn(t.deploy, reserved)
	return t, err
}

// deploy implements [traces.Deployment].
func (t *traced) deploy(service string) (name string, replicas int) {
	u := t.unitFor(service)
	if name = serviceName(service); u != nil {
		name, replicas = u.name, u.replicas()
	}
	for i, first := 2, name; ; i++ {
		if _, taken := t.configured[name]; !taken {
			break
		}
		name = first + strconv.Itoa(i)
	}
	t.configured[name] = u
	return name, replicas
}

// unitFor finds the unit of a traced service. Istio adds the namespace to its names, and people the word "service".
func (t *traced) unitFor(service string) *unit {
	short, _, _ := strings.Cut(service, ".")
	if u := cmp.Or(t.unit(serviceName(service)), t.unit(serviceName(short))); u != nil {
		return u
	}
	stem := func(name string) string { return strings.TrimSuffix(strings.ReplaceAll(name, "-", ""), "service") }
	if i := slices.IndexFunc(t.units, func(u *unit) bool { return stem(u.name) == stem(serviceName(short)) }); i >= 0 {
		return t.units[i]
	}
	return nil
}

// write returns the scenario file for the highest recorded load. The table of latencies can be empty.
func (t *traced) write(latencies string) []byte {
	b := &bytes.Buffer{}
	sources := t.sourceList()
	fmt.Fprintf(b, "# Drafted from %s. Comments say what is a guess.\n%s", sources, latencies)
	fmt.Fprintf(b, "scenario: %s\nformat: %d\n", cmp.Or(t.title, "app"), format.Scenario.Number)
	t.left = append(t.left, t.omissions()...)
	shows := fmt.Sprintf("The services of %s, a crash, and how they recover. Calls, times and load come from %s.",
		sources, record.Count(t.Traces, "trace"))
	fmt.Fprint(b, showsField(append([]string{shows}, t.leftSummary()...)))
	peak := t.Recordings[len(t.Recordings)-1]
	t.writeApplication(b, peak, t.kubernetes)
	victim := slices.MaxFunc(t.Services, func(a, b *traces.Service) int { return a.Replicas - b.Replicas })
	fmt.Fprintf(b, "faults:\n  - at 10s for 3s: kill random 1 of %s\nrun: 40s\n", victim.Name)
	t.writeSettle(b)
	t.writeLeft(b)
	return b.Bytes()
}

// writeApplication writes the fields that describe the users and the services.
func (t *traced) writeApplication(b *bytes.Buffer, load traces.Recording, kubernetes bool) {
	why := "recorded, and corrected for sampling"
	switch {
	case load.Length == 0:
		why = "a guess: one trace shows no load"
	case !t.Sampled:
		why = "recorded; multiply it if the traces are a sample"
	}
	fmt.Fprintf(b, "users:    # %s\n", why)
	for _, e := range load.Entries {
		for _, l := range e.Loads {
			fmt.Fprintf(b, "  %s: %s/s\n", l.Request, threeDigits(l.PerSecond))
		}
	}
	patience := max(time.Second, (2 * t.Slowest).Round(time.Second))
	fmt.Fprintf(b, "workload: {timeout: %v}\n", 2*patience)
	fmt.Fprintf(b, "link: {latency: %s}    # the rest of the network is in the times of the services\n", traces.Round(traces.Latency))
	if kubernetes {
		writeCluster(b, setting{"timeout", patience.String(), "a guess"})
	} else {
		fmt.Fprintf(b, "defaults: {timeout: %v}    # a guess\n", patience)
	}
	fmt.Fprint(b, "services:\n")
	for _, s := range t.Services {
		t.writeService(b, s, kubernetes)
	}
}

func (t *traced) writeService(b *bytes.Buffer, s *traces.Service, kubernetes bool) {
	u := &unit{name: s.Name}
	u.set("replicas", strconv.Itoa(s.Replicas), "instances in the traces")
	if s.Untraced {
		u.set("replicas", strconv.Itoa(s.Replicas), "a guess: only its callers are traced")
	}
	u.set("cores", strconv.Itoa(s.Cores), "a guess: enough that requests seldom wait")
	if s.Fitted {
		u.set("cores", strconv.Itoa(s.Cores), "fitted to the recorded loads, with the share that only waits")
	}
	if read := t.configured[s.Name]; read != nil {
		for _, setting := range read.settings {
			if t.keeps(read, setting.key) && (kubernetes || !slices.Contains(podSettings, setting.key)) {
				u.set(setting.key, setting.value, cmp.Or(setting.why, "configured"))
			}
		}
	}
	u.writeSettings(b)
	for _, q := range s.Requests {
		fmt.Fprintf(b, "    %s:    # %s\n", q.Name, record.Count(q.Samples, "sample"))
		for _, step := range q.Steps {
			fmt.Fprintf(b, "      - %s\n", step)
		}
	}
}

// podSettings need Kubernetes.
var podSettings = []string{"scale", "disruption", "stateful"}

// keeps reports whether a configured setting applies to a traced service. Recorded times already show the speed of its
// cores and the hits of its cache, and a store has other settings than a service.
func (t *traced) keeps(u *unit, key string) bool {
	return key == "replicas" || key == "labels" || key == "namespace" ||
		u.is == "" && !slices.Contains([]string{"cores", "speed", "cpu-limit", "keep", "items", "collapse"}, key)
}

// omissions lists what the traces and the configurations have, but the model lacks.
func (t *traced) omissions() (lines []string) {
	for _, note := range t.Notes {
		lines = append(lines, printable(note))
	}
	var unseen, unknown []string
	for _, u := range t.units {
		i := slices.IndexFunc(t.Services, func(s *traces.Service) bool { return t.configured[s.Name] == u })
		if i < 0 {
			unseen = append(unseen, u.name)
			continue
		}
		for _, s := range u.settings {
			if !t.keeps(u, s.key) {
				lines = append(lines, fmt.Sprintf("%s of %s, because its times are recorded", s.key, u.name))
			}
		}
		if u.allowed != nil {
			lines = append(lines, "the AuthorizationPolicy of "+u.name)
		}
	}
	for _, s := range t.Services {
		if t.configured[s.Name] == nil && len(t.units) > 0 {
			unknown = append(unknown, s.Name)
		}
	}
	if len(unseen) > 0 {
		lines = append(lines, "services that no trace shows: "+strings.Join(unseen, ", "))
	}
	if len(unknown) > 0 {
		lines = append(lines, "replicas and policies of services that no configuration names: "+strings.Join(unknown, ", "))
	}
	return lines
}

// sourceList names the first files.
func (d *draft) sourceList() string {
	const most = 4
	if len(d.sources) <= most {
		return strings.Join(d.sources, ", ")
	}
	return fmt.Sprintf("%s and %d more files", strings.Join(d.sources[:most-1], ", "), len(d.sources)-most+1)
}

func threeDigits(x float64) string {
	rounded, _ := strconv.ParseFloat(strconv.FormatFloat(x, 'g', 3, 64), 64) // it has just been written
	return strconv.FormatFloat(rounded, 'f', -1, 64)
}
