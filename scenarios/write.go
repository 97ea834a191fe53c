package scenarios

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
)

// YAML writes the scenario as a file. [Parse] returns the same scenario, except for File, Lesson and
// Published: a saved run is no longer the one that these are about. Most defaults are left out.
func (s *Scenario) YAML() []byte {
	m := mapping{}
	m.text("scenario", s.Name)
	if s.Shows != "" {
		m.text("shows", s.Shows)
	}
	if len(s.Tags) > 0 {
		m.add("tags", list(s.Tags))
	}
	m.text("system", s.System.Name)
	if s.Described == nil || len(s.System.Worlds.Nodes) > 0 {
		m.text("nodes", strconv.Itoa(s.Nodes))
	}
	for _, f := range s.Described {
		m.content = append(m.content, f.Key, f.Value)
	}
	if len(s.Knobs) > 0 {
		m.add("knobs", s.Knobs.yaml())
	}
	if len(s.Labels) > 0 {
		m.add("labels", labelsYAML(s.Labels))
	}
	if s.Link != DefaultLink {
		m.add("link", linkYAML(s.Link))
	}
	defaults := workload.Defaults
	if s.Described != nil {
		defaults = workload.Spec{Rate: -1, Reads: -1, Zipf: -1, Timeout: -1} // the described system has other defaults, so write all
	}
	m.add("workload", workloadYAML(s.Workload, defaults))
	if len(s.Faults) > 0 {
		m.add("faults", faultsYAML(s.Faults))
	}
	if s.Storm != nil {
		m.add("storm", stormYAML(s.Storm, aspectsWhere(s.varies)))
	}
	if len(s.Objectives) > 0 {
		var texts []string
		for _, o := range s.Objectives {
			texts = append(texts, o.String())
		}
		m.add("objectives", list(texts))
	}
	if !slices.Equal(s.Checks, s.defaultChecks()) {
		m.add("checks", list(s.Checks))
	}
	if s.start != nil {
		m.text("start", durationText(*s.start))
	}
	m.text("run", durationText(s.Run))
	m.text("settle", durationText(s.Settle))
	m.text("expect", s.Expect.String())
	if s.Seed != nil {
		m.text("seed", strconv.FormatUint(*s.Seed, 10))
	}
	if s.Mutant != "" {
		m.text("mutant", s.Mutant)
	}
	if s.Check != "" {
		m.text("check", s.Check)
	}
	if s.Version != "" {
		m.text("orrery", s.Version)
	}
	s.writeIdentity(&m)
	var b strings.Builder
	e := yaml.NewEncoder(&b)
	const indent = 2
	e.SetIndent(indent)
	if err := e.Encode(m.node(0)); err != nil {
		panic(fmt.Sprintf("scenarios: %v", err)) // the nodes are always valid
	}
	return []byte(b.String())
}

// mapping collects the keys and values of a YAML mapping.
type mapping struct{ content []*yaml.Node }

func (m *mapping) add(key string, value *yaml.Node) {
	m.content = append(m.content, scalarNode(key), value)
}

func (m *mapping) text(key, value string) { m.add(key, scalarNode(value)) }

func (m *mapping) node(style yaml.Style) *yaml.Node {
	return &yaml.Node{Kind: yaml.MappingNode, Style: style, Content: m.content}
}

// scalarNode returns a text, which the encoder quotes if necessary.
func scalarNode(text string) *yaml.Node { return &yaml.Node{Kind: yaml.ScalarNode, Value: text} }

func list(texts []string) *yaml.Node {
	n := &yaml.Node{Kind: yaml.SequenceNode, Style: yaml.FlowStyle}
	for _, text := range texts {
		n.Content = append(n.Content, scalarNode(text))
	}
	return n
}

func (v Values) yaml() *yaml.Node {
	m := mapping{}
	for _, name := range sortedKeys(v) {
		m.text(name, v[name])
	}
	return m.node(yaml.FlowStyle)
}

func linkYAML(l sim.Link) *yaml.Node {
	m := mapping{}
	if l.Latency != DefaultLink.Latency {
		m.text("latency", l.Latency.String())
	}
	if l.Bandwidth != 0 {
		m.text("bandwidth", strconv.FormatInt(l.Bandwidth, 10))
	}
	m.number("loss", l.Loss, 0)
	m.number("duplicate", l.Duplicate, 0)
	m.number("reorder", l.Reorder, 0)
	m.number("corrupt", l.Corrupt, 0)
	return m.node(yaml.FlowStyle)
}

// workloadYAML leaves out settings that equal the defaults d.
func workloadYAML(w, d workload.Spec) *yaml.Node {
	m := mapping{}
	m.text("kind", w.Kind)
	m.text("clients", strconv.Itoa(w.Clients))
	m.text("keys", strconv.Itoa(w.Keys))
	m.text("every", durationText(w.Every))
	m.number("rate", w.Rate, d.Rate)
	if len(w.Stages) > 0 {
		m.add("stages", stagesYAML(w.Stages))
	}
	if w.Arrivals != "" {
		m.text("arrivals", w.Arrivals)
	}
	m.number("reads", w.Reads, d.Reads)
	m.number("writers", float64(w.Writers), 0)
	m.number("zipf", w.Zipf, d.Zipf)
	if w.Timeout != d.Timeout {
		m.text("timeout", durationText(w.Timeout))
	}
	return m.node(yaml.FlowStyle)
}

func stagesYAML(stages []workload.Stage) *yaml.Node {
	n := &yaml.Node{Kind: yaml.SequenceNode, Style: yaml.FlowStyle}
	for _, s := range stages {
		item := mapping{}
		item.text("for", durationText(s.For))
		item.text("rate", strconv.FormatFloat(s.Rate, 'g', -1, 64))
		item.number("to", s.To, s.Rate)
		n.Content = append(n.Content, item.node(yaml.FlowStyle))
	}
	return n
}

// number writes a number that is not the default.
func (m *mapping) number(key string, value, byDefault float64) {
	if value != byDefault {
		m.text(key, strconv.FormatFloat(value, 'g', -1, 64))
	}
}

// faultsYAML writes each fault as a mapping with one key: YAML reads "at 5s: crash n1" so.
func faultsYAML(schedule faults.Schedule) *yaml.Node {
	n := &yaml.Node{Kind: yaml.SequenceNode}
	for _, f := range schedule {
		when := f.When.String()
		what := strings.TrimPrefix(f.String(), when+": ")
		item := mapping{}
		item.text(when, what)
		n.Content = append(n.Content, item.node(0))
	}
	return n
}

func stormYAML(s *faults.Storm, varied []string) *yaml.Node {
	m := mapping{}
	if s.Dense {
		m.text("dense", "true")
		m.add("vary", list(varied))
	}
	m.add("budget", budgetYAML(&s.Budget))
	if s.Families != nil {
		m.add("families", list(s.Families))
	}
	if s.Roles != nil {
		m.add("roles", list(s.Roles))
	}
	m.text("faults", fmt.Sprintf("%d-%d", cmp.Or(s.Least, s.MinFaults), cmp.Or(s.Most, s.MaxFaults)))
	m.text("for", durationText(cmp.Or(s.Shortest, s.MinDuration))+"-"+durationText(cmp.Or(s.Longest, s.MaxDuration)))
	return m.node(0)
}

// budgetYAML writes the fields that allow something.
func budgetYAML(b *faults.Budget) *yaml.Node {
	m := mapping{}
	for _, f := range b.Fields() {
		if text := f.String(); text != "" {
			m.text(f.Name, text)
		}
	}
	return m.node(yaml.FlowStyle)
}

// durationText returns 1m, where time.Duration returns 1m0s.
func durationText(d time.Duration) string {
	text := d.String()
	if strings.HasSuffix(text, "m0s") {
		text = strings.TrimSuffix(text, "0s")
	}
	if strings.HasSuffix(text, "h0m") {
		text = strings.TrimSuffix(text, "0m")
	}
	return text
}

// labelsYAML writes a mapping of labels for each node, in their order.
func labelsYAML(labels []Label) *yaml.Node {
	nodes, of := mapping{}, map[string]*mapping{}
	var names []string
	for _, l := range labels {
		if of[l.Node] == nil {
			of[l.Node] = &mapping{}
			names = append(names, l.Node)
		}
		of[l.Node].text(l.Name, l.Value)
	}
	for _, name := range names {
		nodes.add(name, of[name].node(yaml.FlowStyle))
	}
	return nodes.node(0)
}
