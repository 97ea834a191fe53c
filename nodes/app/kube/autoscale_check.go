package kube

import (
	"fmt"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/internal/importer/podspec"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// decision is one look of an autoscaler, seen from outside.
type decision struct {
	at               time.Duration
	wanted, from, to int
}

// judgeScaling compares a decision with the limits, windows and policies of the autoscaler. It keeps its own history.
func (k *Cluster) judgeScaling(p *sim.Proc, d *Deployment, wanted, next int) {
	now := decision{k.world.Now(), wanted, d.Replicas, next}
	if d.decisions == nil && d.hasBehavior() {
		d.decisions = []decision{{0, d.declared, d.declared, d.declared}}
	}
	d.decisions = append(d.decisions, now)
	if min(max(wanted, d.Least), d.Most) != now.from {
		p.Chance("autoscaling")
	}
	if wrong := d.faultOf(now); wrong != "" && k.Scaling.Verdict == checker.OK {
		k.Scaling = scenarios.Violated("%s %s", ControlPlane, wrong)
		k.Scaling.Event = p.World().Events()
	}
}

// faultOf says what is wrong with the latest decision, or returns "".
func (d *Deployment) faultOf(now decision) string {
	scales := fmt.Sprintf("scales %s from %d to %d pods", d.Name, now.from, now.to)
	if now.from < d.Least || now.from > d.Most { // the limits come before all other rules
		now.from = min(max(now.from, d.Least), d.Most)
		if now.to == now.from {
			return ""
		}
	}
	if now.to != now.from {
		if why := d.forbids(now); why != "" {
			return scales + ", but " + why
		}
		return ""
	}
	for _, now.to = range []int{now.from + 1, now.from - 1} {
		if d.forbids(now) == "" {
			return fmt.Sprintf("leaves %s at %d pods, although the load asks for %d and no rule forbids a change", d.Name, now.from, now.wanted)
		}
	}
	return ""
}

// forbids returns the rule that forbids a change, or "".
func (d *Deployment) forbids(change decision) string {
	way := d.autoscaler.down
	if change.to > change.from {
		way = d.autoscaler.up
	}
	beyond := func(bound int) bool { return way.isUp && change.to > bound || !way.isUp && change.to < bound }
	switch {
	case change.to < d.Least || change.to > d.Most:
		return fmt.Sprintf("the limits are %d and %d", d.Least, d.Most)
	case way.Never:
		return "it may never scale in this direction"
	}
	for _, earlier := range slices.Backward(d.decisions) {
		if age := change.at - earlier.at; age > way.window {
			break
		} else if beyond(earlier.wanted) {
			return fmt.Sprintf("the load asked for %d pods %s ago, within the window of %s",
				earlier.wanted, podspec.Time(age.Round(time.Second)), podspec.Time(way.window))
		}
	}
	broken := 0
	for _, policy := range way.Policies {
		if beyond(policy.Bound(d.replicasBefore(change, policy.Period), way.isUp)) {
			broken++
		}
	}
	if broken == len(way.Policies) || broken > 0 && way.All {
		return "its policy allows only " + podspec.Scaling{Policies: way.Policies, All: way.All}.String()
	}
	return ""
}

// replicasBefore returns the replicas without the changes in the period before a decision.
func (d *Deployment) replicasBefore(now decision, period time.Duration) int {
	replicas := d.Replicas
	for _, earlier := range slices.Backward(d.decisions[:len(d.decisions)-1]) {
		if now.at-earlier.at >= period {
			break
		}
		replicas -= earlier.to - earlier.from
	}
	return replicas
}
