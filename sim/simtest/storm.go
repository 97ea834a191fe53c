package simtest

import (
	"slices"
	"time"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/sim"
)

// cluster is how faults see a world: every node that is not a client is a server.
type cluster struct{ *world }

func (c cluster) World() *sim.World { return c.world.World }

func (c cluster) Servers() []string {
	var names []string
	for _, n := range c.Nodes() {
		if !n.Client() {
			names = append(names, n.Name())
		}
	}
	return names
}

// Roles are the values that servers show in a field named "role", see [sim.Proc.Show].
func (c cluster) Roles() []string {
	var roles []string
	for _, name := range c.Servers() {
		if role := c.Lookup(name).Field("role"); role != "" && !slices.Contains(roles, role) {
			roles = append(roles, role)
		}
	}
	return roles
}

func (c cluster) Role(role string) []string {
	var names []string
	for _, name := range c.Servers() {
		if n := c.Lookup(name); n.Up() && n.Field("role") == role {
			names = append(names, name)
		}
	}
	return names
}

// Storm lets virtual time pass while random faults break nodes and links. They stay
// within the budget and are undone at the end of that time. The budget says what the
// servers claim to survive, see [faults.ParseBudget]:
//
//	t.Storm(20*time.Second, "down minority, loss 20%, delay 100ms")
//
// If servers show a field named "role", some faults hit the servers in one role, such as
// the leader. [T.DenseStorm] finds more.
func (t *T) Storm(d time.Duration, budget string) {
	t.Helper()
	w, storm := t.world(), t.storm(d, budget)
	if t.test.faults == nil {
		drawn := after(w.Now(), storm.Draw(cluster{w}, d))
		t.storms = append(t.storms, drawn...)
		t.pending = append(t.pending, drawn...)
	}
	t.Advance(d)
	w.healed, w.asked, w.served = w.Now(), 0, 0
}

// storm returns a checked storm for the latest world.
func (t *T) storm(d time.Duration, budget string) *faults.Storm {
	t.Helper()
	allowed, err := faults.ParseBudget(budget)
	if err != nil {
		t.Fatalf("storm: %v", err)
	}
	w := t.world()
	storm := faults.DefaultStorm
	storm.Budget = allowed
	if errs := storm.Check(cluster{w}, d); errs != nil {
		t.Fatalf("storm: %v", errs[0])
	}
	return &storm
}

func (w *world) faultPlan() *faults.Plan {
	if w.plan == nil {
		w.plan = faults.NewPlan(cluster{w})
	}
	return w.plan
}

// schedule installs the pending faults that begin before a time.
func (t *T) schedule(before time.Duration) {
	t.Helper()
	w := t.world()
	var later faults.Schedule
	for _, f := range t.pending {
		if f.At >= before {
			if len(f.Moves()) > 0 {
				w.faultPlan().Foresee(f)
			}
			later = append(later, f)
			continue
		}
		if err := w.faultPlan().Add(f); err != nil {
			t.Fatalf("%s: %v", f, err)
		}
	}
	t.pending = later
}

// after moves faults that were drawn from time 0 on to a later start.
func after(start time.Duration, drawn faults.Schedule) faults.Schedule {
	for i := range drawn {
		drawn[i].At += start
		if until := &drawn[i].Until.Time; *until > 0 {
			*until += start
		}
	}
	return drawn
}
