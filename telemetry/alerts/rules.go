package alerts

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/model/rulefmt"
	"github.com/prometheus/prometheus/promql/parser"
	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/internal/base/suggest"
	"github.com/orrery-sim/orrery/internal/base/textfile"
	"github.com/orrery-sim/orrery/internal/base/textfile/yamlfile"
)

// Rules are the groups of some rule files.
type Rules struct {
	// Unknown lists the rules that need a metric that Orrery does not simulate. A program may serve it, and a run may lack
	// others: [Summary] has the rules that were skipped.
	Unknown []Unknown
	// Labels are added to all scraped series, such as namespace or cluster.
	Labels map[string]string

	paths   []string
	groups  []*group
	ignored []Unknown                // documents
	age     map[string]time.Duration // of the oldest data behind a metric that a recording rule makes

	resource string // a file with a PrometheusRule, or ""
}

// Unknown is a rule that needs a metric or a label that Orrery does not have, or a document that Prometheus ignores.
type Unknown struct {
	Place string `json:"place"` // file:line:column
	Rule  string `json:"rule"`
	Why   string `json:"why"`
}

// String returns the text of a warning.
func (u Unknown) String() string { return u.Place + ": " + u.Rule + " is skipped: " + u.Why }

// group is a list of rules that are evaluated one after the other.
type group struct {
	rulefmt.RuleGroup
	rules []*rule
}

// rule is an alerting or a recording rule.
type rule struct {
	rulefmt.Rule
	file   *file
	line   int // of the expression
	parsed parser.Expr
	window time.Duration // age of the oldest data that the expression reads
}

func (r *rule) name() string { return cmp.Or(r.Alert, r.Record) }

type file struct {
	path  string
	lines []string
}

// Load reads rule files. As in the configuration of Prometheus, a name can be a pattern such as
// rules/*.yml.
func Load(pattern string) (*Rules, error) {
	r := &Rules{age: map[string]time.Duration{}}
	paths, err := filepath.Glob(pattern)
	if len(paths) == 0 || err != nil {
		paths = []string{pattern} // reading it explains the error
	}
	r.paths = paths
	for _, path := range paths {
		if err := r.read(path); err != nil {
			return nil, err
		}
	}
	if len(r.groups) == 0 {
		return nil, fmt.Errorf("%s has no groups, expected groups with rules", pattern)
	}
	r.Unknown = slices.Clone(r.ignored)
	for _, s := range r.choose(nil).skipped {
		r.Unknown = append(r.Unknown, s.Unknown)
	}
	r.measure()
	return r, nil
}

// read adds the groups of a file.
func (r *Rules) read(path string) error {
	text, err := textfile.Read(path)
	if err != nil {
		return err
	}
	return textfile.Explain(r.parse(path, yamlfile.FromJSON(text)), path, text)
}

// parse leaves the rules to the parser of Prometheus, once the text has passed the checks for all YAML files.
func (r *Rules) parse(path string, text []byte) error {
	documents, err := yamlfile.Objects(path, text)
	if err != nil {
		return err
	}
	from := &file{path, strings.Split(string(text), "\n")}
	for i, d := range documents {
		switch kind := yamlfile.Field(d, "kind"); {
		case kind != nil && kind.Value == "PrometheusRule":
			err = r.parseResource(from, d)
		case kind != nil: // another object of Kubernetes
		case i > 0:
			place := fmt.Sprintf("%s:%d:%d", path, d.Line, d.Column)
			r.ignored = append(r.ignored, Unknown{place, "the document", "Prometheus reads only the first, so join their groups"})
		default:
			groups, errs := rulefmt.Parse(text, false, model.UTF8Validation)
			if errs != nil {
				return from.explain(errs)
			}
			err = r.addGroups(from, groups, d)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// addGroups adds parsed groups. Their tree has the places.
func (r *Rules) addGroups(from *file, groups *rulefmt.RuleGroups, tree *yaml.Node) error {
	var places struct{ Groups []rulefmt.RuleGroupNode }
	if err := tree.Decode(&places); err != nil {
		return from.explain([]error{err})
	}
	for i, g := range groups.Groups {
		to := &group{RuleGroup: g}
		r.groups = append(r.groups, to)
		for j, rule := range g.Rules {
			if err := to.add(rule, from, places.Groups[i].Rules[j].Expr.Line); err != nil {
				return err
			}
		}
	}
	return nil
}

func (g *group) add(from rulefmt.Rule, f *file, line int) error {
	parsed, err := parser.ParseExpr(from.Expr)
	if err != nil {
		return fmt.Errorf("%s:%d: %w", f.path, line, err)
	}
	all := maps.Clone(g.Labels)
	if all == nil {
		all = map[string]string{}
	}
	maps.Copy(all, from.Labels)
	from.Labels = all
	g.rules = append(g.rules, &rule{Rule: from, file: f, line: line, parsed: parsed})
	return nil
}

// place returns the position of a word at or below a line.
func (f *file) place(word string, line int) string {
	for i := max(line-1, 0); i < len(f.lines); i++ {
		if column := strings.Index(f.lines[i], word); column >= 0 {
			return fmt.Sprintf("%s:%d:%d", f.path, i+1, column+1)
		}
	}
	return fmt.Sprintf("%s:%d", f.path, max(line, 1))
}

var (
	atLine       = regexp.MustCompile(`^\s*(?:yaml: )?line (\d+): `)
	unknownField = regexp.MustCompile(`field (\S+) not found in type rulefmt\.(\w+)`)
	namedText    = regexp.MustCompile(`^group .*, rule \d+, "([^"]+)"|"([^"]+)"$`)
)

// explain gives each error a place, which Prometheus writes in several ways or not at all.
func (f *file) explain(errs []error) error {
	fields := map[string]string{
		"RuleGroups": "groups", "RuleGroup": "name, interval, query_offset, limit, labels, rules",
		"Rule": "record, alert, expr, for, keep_firing_for, labels, annotations",
	}
	var list []error
	for line := range strings.SplitSeq(errors.Join(errs...).Error(), "\n") {
		place := f.path + ": "
		if strings.Contains("0123456789", line[:min(1, len(line))]) { // it begins with its place
			place = f.path + ":"
		}
		if m := atLine.FindStringSubmatch(line); m != nil {
			place, line = f.path+":"+m[1]+": ", line[len(m[0]):]
		} else if m := namedText.FindStringSubmatch(line); m != nil && place == f.path+": " {
			place = f.place(m[1]+m[2], 0) + ": "
		}
		if m := unknownField.FindStringSubmatch(line); m != nil {
			line = fmt.Sprintf("unknown field %q%s", m[1], cmp.Or(suggest.Hint(m[1], strings.Split(fields[m[2]], ", ")), ", expected "+fields[m[2]]))
		}
		err := errors.New(place + line)
		if line != "yaml: unmarshal errors:" && !slices.ContainsFunc(list, func(e error) bool { return e.Error() == err.Error() }) {
			list = append(list, err)
		}
	}
	return errors.Join(list...)
}

// all returns the rules of all groups.
func (r *Rules) all() (list []*rule) {
	for _, g := range r.groups {
		list = append(list, g.rules...)
	}
	return list
}

// offset returns how far back the rules of a group look.
func (g *group) offset() time.Duration {
	if g.QueryOffset == nil {
		return 0
	}
	return time.Duration(*g.QueryOffset)
}

// metricName returns the name that a selector asks for, or "" if it is a pattern.
func metricName(matchers []*labels.Matcher) string {
	for _, m := range matchers {
		if m.Name == labels.MetricName && m.Type == labels.MatchEqual {
			return m.Value
		}
	}
	return ""
}

// measure finds how old the data is that each rule reads. Recording rules can build on one another.
func (r *Rules) measure() {
	const deepest = 10
	for range deepest {
		for _, rule := range r.all() {
			rule.window = r.window(rule.parsed)
			if rule.Record != "" {
				r.age[rule.Record] = max(r.age[rule.Record], rule.window)
			}
		}
	}
}

func (r *Rules) window(expr parser.Expr) (longest time.Duration) {
	parser.Inspect(expr, func(node parser.Node, path []parser.Node) error {
		v, ok := node.(*parser.VectorSelector)
		if !ok {
			return nil
		}
		sum := v.OriginalOffset + r.age[v.Name]
		for _, outer := range path {
			switch outer := outer.(type) {
			case *parser.MatrixSelector:
				sum += outer.Range
			case *parser.SubqueryExpr:
				sum += outer.Range + outer.OriginalOffset
			}
		}
		longest = max(longest, sum)
		return nil
	})
	return longest
}
