package deploy

import (
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// Role is a name for servers in faults, which follows from the lines that they print. A process that ends loses its roles.
type Role struct {
	Name  string
	From  *regexp.Regexp
	Until *regexp.Regexp // with nil, only the server that printed From last has the role
}

func (d *Deployment) printedRoles() []scenarios.Role {
	var roles []scenarios.Role
	for _, role := range d.Roles {
		find := func(c *scenarios.Cluster) []string {
			r := runningIn(c)
			return slices.DeleteFunc(c.Up(r.names()), func(name string) bool { return !r.servers[name].roles[role.Name] })
		}
		roles = append(roles, scenarios.Role{Name: role.Name, Help: "follows from printed lines", Find: find})
	}
	return roles
}

func (r *Running) noticeRoles(p *sim.Proc, line string) {
	own := r.servers[p.Node().Name()].roles
	for _, role := range r.Roles {
		switch has := own[role.Name]; {
		case !has && role.From.MatchString(line):
			if role.Until == nil {
				for _, s := range r.servers { // order-free: all lose it
					delete(s.roles, role.Name)
				}
			}
			own[role.Name] = true
			r.cluster.Milestone(p, "becomes "+role.Name)
		case has && role.Until != nil && role.Until.MatchString(line):
			delete(own, role.Name)
			r.cluster.Milestone(p, "is no longer "+role.Name)
		}
	}
}

func (r *Reader) roles(n *yaml.Node) []Role {
	var roles []Role
	r.entries(n, "roles", "{leader: became leader}", func(key, value *yaml.Node) {
		role := Role{Name: r.name(key)}
		if value.Kind != yaml.MappingNode {
			role.From = r.pattern(value)
		} else {
			fields := r.Fields(value, "a role", "from", "until")
			if fields["from"] == nil || fields["until"] == nil {
				r.Fail(value, "roles: expected a part of a line, or two: {from: became follower, until: became candidate}")
				return
			}
			role.From, role.Until = r.pattern(fields["from"]), r.pattern(fields["until"])
		}
		roles = append(roles, role)
	})
	return roles
}

// pattern reads a part of a line, in which * is any text.
func (r *Reader) pattern(n *yaml.Node) *regexp.Regexp {
	text := r.text(n, "roles", "a part of a line, in quotes if it has a colon")
	pattern, err := regexp.Compile(strings.ReplaceAll(regexp.QuoteMeta(text), `\*`, ".*"))
	if err != nil {
		r.Fail(n, "roles: %v", err)
	}
	return pattern
}
