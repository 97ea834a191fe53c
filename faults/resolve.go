package faults

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/orrery-sim/orrery/internal/base/suggest"
	"github.com/orrery-sim/orrery/sim"
)

// resolver finds the nodes that an action selects. Each run of an action needs a new one.
type resolver struct {
	cluster Cluster
	servers []string
	rand    *sim.Rand
	next    int // how often "next" was resolved before

	// Before the run, only the number of nodes is certain: no node has a role, and the run
	// will draw other nodes.
	beforeRun   bool
	roleUnknown bool // a role was needed before the run
	drawn       bool // some nodes are random, or others at the next repetition
	inSet       bool // the name is part of a union or intersection, so it may match no node

	isActive func(n *sim.Node) bool // whether the action could have affected a node a moment ago

	selected map[string]bool     // the nodes selected so far
	halves   map[string][]string // the minority and the majority, once drawn
}

// resolved is an action with the nodes that it affects.
type resolved struct {
	entry  *Entry
	action Action // rewritten to name these nodes
	groups [][]string
	links  []Link

	message Sent // of a move
}

func newResolver(c Cluster, r *sim.Rand) *resolver {
	return &resolver{cluster: c, servers: c.Servers(), rand: r, selected: map[string]bool{}}
}

// resolve resolves an action. The error is why it is impossible.
func (r *resolver) resolve(a Action) (resolved, error) {
	out := resolved{entry: lookup(a.Name), action: a}
	found, err := r.terms(a.Target, out.entry.affects)
	if err != nil || r.roleUnknown {
		return out, err
	}
	out.action.Target.Groups = nil
	for i, sel := range a.Target.Groups {
		var names []string
		var written Selection
		for j, t := range sel {
			for _, name := range found[i][j] {
				if !slices.Contains(names, name) {
					names = append(names, name)
				}
			}
			switch {
			case !r.isFixed(t):
				written = append(written, named(found[i][j])...)
			case slices.Contains(keywords, t.Name) && strings.Contains(a.Target.Sep, ">"):
				written = append(written, named(others(found[i][j], found[1-i]))...)
			default:
				written = append(written, t)
			}
		}
		out.groups = append(out.groups, names)
		out.action.Target.Groups = append(out.action.Target.Groups, written)
	}
	if err = r.checkDisks(&out); err == nil && out.entry.resolve != nil {
		err = out.entry.resolve(r, &out)
	}
	return out, err
}

// others removes the node at the other end of an arrow, if it is a single one: no node has a
// link to itself.
func others(names []string, end [][]string) []string {
	if single := slices.Concat(end...); len(single) == 1 && len(names) > 1 {
		return without(slices.Clone(names), single[0])
	}
	return names
}

// isFixed reports whether a term always selects the same nodes and reads well as it is.
func (r *resolver) isFixed(t Term) bool {
	return !t.isDrawn() && (t.Name == all || t.Name == clients || t.Name == everyone || r.cluster.World().Lookup(t.Name) != nil)
}

// terms resolves all terms. Random terms come after the others, to avoid the nodes that those
// select, and "rest" comes last.
func (r *resolver) terms(target Target, affects *subject) ([][][]string, error) {
	groups := target.Groups
	found := make([][][]string, len(groups))
	since := affects.recently(r.cluster.World(), r.servers)
	for i, sel := range groups {
		found[i] = make([][]string, len(sel))
	}
	for pass := range 3 {
		for i, sel := range groups {
			for j, t := range sel {
				if t.pass() != pass {
					continue
				}
				r.isActive = func(n *sim.Node) bool { return affects.affected(n, r.opposite(affects, target.Sep, i, found), since) }
				names, err := r.term(t)
				if err == errNotActive && len(sel) > 1 {
					err = nil
				}
				if err != nil {
					return nil, err
				}
				for _, name := range names {
					r.selected[name] = true
				}
				found[i][j] = names
			}
		}
	}
	for _, names := range found {
		if len(slices.Concat(names...)) == 0 && !r.roleUnknown {
			return nil, errNotActive
		}
	}
	return found, nil
}

// opposite returns the nodes at the other end of the links of group i, as far as they are known.
func (r *resolver) opposite(affects *subject, sep string, i int, found [][][]string) ends {
	e := ends{nodes: r.servers, sends: sep != "->" || i == 0, receives: sep != "->" || i == 1}
	if len(found) == 1 {
		e.nodes = r.nodes(func(n *sim.Node) bool { return !n.Client() || affects != nil && !affects.inCluster })
	}
	if len(found) == 2 {
		if other := slices.Concat(found[1-i]...); len(other) > 0 {
			e.nodes = other
		}
	}
	return e
}

func (t Term) pass() int {
	switch {
	case t.Name == rest:
		return 2
	case t.isDrawn() || strings.Contains(t.Name, active):
		return 1
	}
	return 0
}

// term returns the nodes that a term selects, or nil if that is not known yet.
func (r *resolver) term(t Term) ([]string, error) {
	names, err := r.names(t)
	if err != nil || !t.isDrawn() || names == nil {
		return names, err
	}
	count := t.count(len(names))
	if t.Name == active {
		count = min(count, len(names))
	}
	if count > len(names) {
		return nil, &Error{Word: t.String(), Text: fmt.Sprintf("%s: found only %d", t, len(names))}
	}
	if t.UpTo {
		count = 1 + r.rand.IntN(count)
	}
	fresh := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return r.selected[name] })
	if len(fresh) >= count {
		names = fresh
	}
	r.drawn = true
	return r.draw(names, count), nil
}

// draw picks n of the names and keeps their order.
func (r *resolver) draw(names []string, n int) []string {
	picked := make([]bool, len(names))
	for _, i := range r.rand.Perm(len(names))[:n] {
		picked[i] = true
	}
	var out []string
	for i, name := range names {
		if picked[i] {
			out = append(out, name)
		}
	}
	return out
}

// names returns the nodes that a term's name selects, or nil if that is not known yet.
func (r *resolver) names(t Term) ([]string, error) {
	var names []string
	switch t.Name {
	case there:
		return nil, &Error{Word: there, Text: `"there" is the whole target and cannot be combined with other nodes`}
	case all:
		names = r.servers
	case clients:
		names = r.nodes(func(n *sim.Node) bool { return n.Client() })
	case everyone:
		names = r.nodes(func(*sim.Node) bool { return true })
	case rest:
		names = slices.DeleteFunc(slices.Clone(r.servers), func(name string) bool { return r.selected[name] })
	case majority, minority:
		names = r.split()[t.Name]
	case active:
		return r.intersection(all + "&" + active)
	case next:
		if len(r.servers) > 0 {
			names = r.servers[r.next%len(r.servers):][:1]
		}
		r.next++
		r.drawn = true
	default:
		return r.pattern(t.Name)
	}
	if len(names) == 0 {
		return nil, &Error{Word: t.Name, Text: fmt.Sprintf("%q selects none of the %d servers", t.Name, len(r.servers))}
	}
	return names, nil
}

// Select returns the nodes that a name selects now, such as n1, n?, zone=a, clients or a role. The
// words that depend on an action, such as rest, select none.
func Select(c Cluster, name string) ([]string, error) {
	r := newResolver(c, nil)
	switch {
	case name == all || name == clients || name == everyone:
		return r.names(Term{Name: name})
	case !IsName(name):
		return nil, &Error{Word: name, Text: fmt.Sprintf("%q, expected nodes such as n1, n?, or a role", name)}
	}
	return r.pattern(name)
}

func (r *resolver) nodes(want func(*sim.Node) bool) []string {
	var names []string
	for _, n := range r.cluster.World().Nodes() {
		if want(n) {
			names = append(names, n.Name())
		}
	}
	return names
}

// pattern returns the nodes of a name that is not a keyword: sets joined by + and &, a
// wildcard, a label, a node or a role.
func (r *resolver) pattern(name string) ([]string, error) {
	key, value, isLabel := strings.Cut(name, "=")
	var matches func(n *sim.Node) bool
	switch {
	case strings.ContainsAny(name, "+&"):
		return r.union(name)
	case isLabel:
		matches = func(n *sim.Node) bool { return hasLabel(n, key, value) }
	case strings.ContainsAny(name, "*?"):
		matches = func(n *sim.Node) bool { return matchesWildcard(name, n.Name()) }
	default:
		return r.nodeOrRole(name)
	}
	names := r.nodes(func(n *sim.Node) bool { return matches(n) && !r.isDeleted(n) })
	if len(names) == 0 && r.inSet {
		return []string{}, nil
	}
	if len(names) == 0 {
		hint := "servers are " + brief(r.servers)
		if isLabel {
			hint = r.labelHint(strings.TrimSuffix(key, "!"), value)
		}
		return nil, &Error{Word: name, Text: "no node matches " + name, Hint: hint}
	}
	return names, nil
}

// labelHint lists the values that a label has, or says how to give it to nodes.
func (r *resolver) labelHint(key, value string) string {
	var values []string
	for _, n := range r.cluster.World().Nodes() {
		value := n.Label(key)
		if key == "site" {
			value = n.Site()
		}
		if value != "" && !slices.Contains(values, value) {
			values = append(values, value)
		}
	}
	const few = 2
	hint := fmt.Sprintf("say which nodes have this label, as in --label '%s=%s: %s'", key, value, strings.Join(r.servers[:min(few, len(r.servers))], " "))
	if values != nil {
		hint = fmt.Sprintf("values of %s are %s; or %s", key, brief(values), hint)
	}
	return hint
}

func (r *resolver) nodeOrRole(name string) ([]string, error) {
	isNode, isRole := r.cluster.World().Lookup(name) != nil, slices.Contains(r.cluster.Roles(), name)
	switch {
	case isNode && isRole:
		return nil, &Error{Word: name, Text: fmt.Sprintf("%q is both a node and a role", name)}
	case isNode:
		return []string{name}, nil
	case !isRole:
		return nil, unknownName(r.cluster, name)
	case r.beforeRun:
		r.roleUnknown = true
		return nil, nil
	}
	names := r.role(name)
	if len(names) == 0 {
		return nil, &Error{Word: name, Text: "no " + name}
	}
	return names, nil
}

// union returns the nodes of sets joined by +, such as "zone=a&followers+n1".
func (r *resolver) union(name string) ([]string, error) {
	r.inSet = true
	defer func() { r.inSet = false }()
	var union []string
	for part := range strings.SplitSeq(name, "+") {
		names, err := r.intersection(part)
		if err != nil || names == nil {
			return nil, err
		}
		for _, n := range names {
			if !slices.Contains(union, n) {
				union = append(union, n)
			}
		}
	}
	if len(union) == 0 {
		err := &Error{Word: name, Text: "no node matches " + name}
		for _, set := range strings.FieldsFunc(name, func(c rune) bool { return c == '+' || c == '&' }) {
			if key, value, ok := (Term{Name: set}).label(); ok && err.Hint == "" && len(r.nodes(func(n *sim.Node) bool { return hasLabel(n, key, value) })) == 0 {
				err.Hint = r.labelHint(strings.TrimSuffix(key, "!"), value)
			}
		}
		return nil, err
	}
	return union, nil
}

// errNotActive is no error if the target selects another node.
var errNotActive = &Error{Word: active, Text: "no node is active"}

// intersection returns the nodes of sets joined by &, or nil if they are not known yet.
func (r *resolver) intersection(text string) ([]string, error) {
	var both []string
	for i, set := range strings.Split(text, "&") {
		if set == active && i > 0 {
			if r.beforeRun {
				r.roleUnknown = true
				return nil, nil
			}
			both = slices.DeleteFunc(both, func(name string) bool { return !r.isActive(r.cluster.World().Lookup(name)) })
			if len(both) == 0 {
				return nil, errNotActive
			}
			continue
		}
		names, err := r.names(Term{Name: set})
		if err != nil || names == nil {
			return nil, err
		}
		if i == 0 {
			both = slices.Clone(names)
		}
		both = slices.DeleteFunc(both, func(name string) bool { return !slices.Contains(names, name) })
	}
	return both, nil
}

// matchesWildcard reports whether a name matches a pattern, in which * is any text and ? any
// character. When the text after a * does not match, the * takes one character more. Only the
// last * has to be tried again.
func matchesWildcard(pattern, name string) bool {
	p, n := []rune(pattern), []rune(name)
	i, j, star, taken := 0, 0, -1, 0
	for j < len(n) {
		switch {
		case i < len(p) && p[i] == '*':
			star, taken = i, j
			i++
		case i < len(p) && (p[i] == '?' || p[i] == n[j]):
			i++
			j++
		case star < 0:
			return false
		default:
			taken++
			i, j = star+1, taken
		}
	}
	return strings.Trim(string(p[i:]), "*") == ""
}

func (r *resolver) role(name string) []string {
	names := r.cluster.Role(name)
	for _, n := range names {
		if r.cluster.World().Lookup(n) == nil {
			panic(fmt.Sprintf("faults: the cluster's %s is %q, which is not a node", name, n))
		}
	}
	return names
}

// hasLabel reports whether the node has the label, or does not have it if the key ends with an
// exclamation mark. The label site is the node's site, and a region includes its zones.
func hasLabel(n *sim.Node, key, value string) bool {
	if key, not := strings.CutSuffix(key, "!"); not {
		return !hasLabel(n, key, value)
	}
	if key == "site" {
		return n.Site() == value || strings.HasPrefix(n.Site(), value+"/")
	}
	label := n.Label(key)
	return label != "" && matchesWildcard(value, label)
}

func unknownName(c Cluster, name string) error {
	known := slices.Concat(c.Roles(), keywords)
	for _, n := range c.World().Nodes() {
		known = append(known, n.Name())
	}
	hint := fmt.Sprintf("servers are %s", brief(c.Servers()))
	if roles := c.Roles(); len(roles) > 0 {
		hint += fmt.Sprintf("; roles are %s", brief(roles))
	}
	switch _, err := strconv.Atoi(name); {
	case err == nil:
		hint = fmt.Sprintf(`write "random %s" for that many servers`, name)
	case slices.Contains([]string{"from", "to", "between", "with"}, name):
		hint = `write a link as "n1 <-> n2", or as "n1 -> n2" for one direction: cut n1 <-> n2`
	case slices.Contains([]string{"the", "a", "an"}, name):
		return &Error{Word: name, Text: fmt.Sprintf("unknown node or role %q", name), Hint: fmt.Sprintf("leave out %q", name)}
	}
	return &Error{Word: name, Text: fmt.Sprintf("unknown node or role %q%s", name, suggest.Hint(name, known)), Hint: hint}
}

// brief lists at most 8 names.
func brief(names []string) string {
	const most = 8
	if len(names) > most {
		return strings.Join(names[:most], ", ") + fmt.Sprintf(" and %d more", len(names)-most)
	}
	return strings.Join(names, ", ")
}

// split draws a minority and a majority of the servers, once for each action. The leader is in
// the minority, where it cannot commit anything.
func (r *resolver) split() map[string][]string {
	if r.halves != nil {
		return r.halves
	}
	r.drawn = true
	var leaders []string
	if !r.beforeRun && slices.Contains(r.cluster.Roles(), "leader") {
		leaders = r.role("leader")
	}
	order := make([]string, len(r.servers))
	for i, j := range r.rand.Perm(len(order)) {
		order[i] = r.servers[j]
	}
	rank := func(name string) int {
		if slices.Contains(leaders, name) {
			return 0
		}
		return 1
	}
	slices.SortStableFunc(order, func(a, b string) int { return rank(a) - rank(b) })
	small := order[:max(len(order)-1, 0)/2]
	r.halves = map[string][]string{}
	for _, name := range r.servers {
		side := majority
		if slices.Contains(small, name) {
			side = minority
		}
		r.halves[side] = append(r.halves[side], name)
	}
	return r.halves
}
