package faults

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/internal/base/suggest"
)

// Share is a number of servers, or a part of them that depends on the size of the cluster.
// The zero value is none.
type Share int

// The shares that have a name.
const (
	NoServer        Share = 0
	MinorityServers Share = -1 // the largest number that leaves a majority
	AllServers      Share = -2
)

// ParseShare reads "none", "minority", "all" or a number.
func ParseShare(text string) (Share, error) {
	switch text {
	case "none":
		return NoServer, nil
	case minority:
		return MinorityServers, nil
	case all:
		return AllServers, nil
	}
	n, err := strconv.Atoi(text)
	if err != nil || n < 0 {
		known := []string{"none", minority, all}
		return 0, fmt.Errorf("%q is not a number of servers%s", text,
			cmp.Or(suggest.Hint(text, known), ", expected none, minority, all or a number"))
	}
	return Share(n), nil
}

// String renders the share as ParseShare reads it.
func (s Share) String() string {
	switch s {
	case NoServer:
		return "none"
	case MinorityServers:
		return minority
	case AllServers:
		return all
	}
	return strconv.Itoa(int(s))
}

// Of returns the number of servers in a cluster of the given size.
func (s Share) Of(servers int) int {
	switch s {
	case MinorityServers:
		return max(servers-1, 0) / 2
	case AllServers:
		return servers
	}
	return int(s)
}

// Budget limits what a storm may break at any instant: what the system claims to survive.
// Overlapping faults add up as they do in the cluster. The zero value of a field allows
// nothing.
type Budget struct {
	// Down is how many servers may be unavailable at once: crashed, paused or disconnected.
	// A partition counts the servers outside its largest group. In general, disconnected are
	// the fewest servers without which all others reach each other.
	Down Share

	// PowerLoss replaces Down, if it is larger, while servers are down that lost power at
	// the same instant.
	PowerLoss Share

	// Recover is how long a server still counts as down after it is back, to catch up.
	Recover time.Duration

	Loss      Amount        // a Percent: messages lost, duplicated, reordered and corrupted, added up
	Delay     time.Duration // the latency that is added
	Bandwidth Amount        // a Rate: the lowest of a link
	Slow      Amount        // a Factor: how much slower processors and disks may be
	Drift     Amount        // a PPM: of a clock, fast or slow
	Jump      time.Duration // of a clock, forward or back

	Disk   Share // servers whose disks are full or return errors, at once
	Damage Share // servers whose disks lose or corrupt data, in the whole run
}

// BudgetField is one field of a [Budget], with the name that it has in files.
type BudgetField struct {
	Name  string
	value any  // *Share, *Amount or *time.Duration
	unit  Unit // of an amount
}

// Fields returns all fields. They refer to the budget.
func (b *Budget) Fields() []BudgetField {
	return []BudgetField{
		{"down", &b.Down, 0}, {"power-loss", &b.PowerLoss, 0}, {"recover", &b.Recover, 0},
		{"loss", &b.Loss, Percent}, {"delay", &b.Delay, 0}, {"bandwidth", &b.Bandwidth, Rate}, {"slow", &b.Slow, Factor},
		{"clock-drift", &b.Drift, PPM}, {"clock-jump", &b.Jump, 0}, {"disk", &b.Disk, 0}, {"damage", &b.Damage, 0},
	}
}

// String renders the value as Set reads it. It is empty if the field allows nothing.
func (f BudgetField) String() string {
	switch v := f.value.(type) {
	case *Share:
		if *v != NoServer {
			return v.String()
		}
	case *Amount:
		if v.N != 0 {
			return v.String()
		}
	case *time.Duration:
		if *v != 0 {
			return durationText(*v)
		}
	}
	return ""
}

// Set reads a value such as "minority", "20%" or "100ms".
func (f BudgetField) Set(text string) (err error) {
	switch v := f.value.(type) {
	case *Share:
		*v, err = ParseShare(text)
	case *Amount:
		*v, err = ParseAmount(f.unit, text)
	case *time.Duration:
		if *v, err = time.ParseDuration(text); err != nil || *v < 0 {
			err = fmt.Errorf("%q is not a duration such as 100ms", text)
		}
	}
	return err
}

// String renders what the budget allows: "down minority, power-loss all, loss 20%".
func (b *Budget) String() string {
	var parts []string
	for _, f := range b.Fields() {
		if text := f.String(); text != "" {
			parts = append(parts, f.Name+" "+text)
		}
	}
	return strings.Join(parts, ", ")
}

// ParseBudget reads a budget as String renders it.
func ParseBudget(text string) (Budget, error) {
	var b Budget
	fields := b.Fields()
	for part := range strings.SplitSeq(text, ",") {
		name, value, _ := strings.Cut(strings.TrimSpace(part), " ")
		i := slices.IndexFunc(fields, func(f BudgetField) bool { return f.Name == name })
		if i < 0 {
			var known []string
			for _, f := range fields {
				known = append(known, f.Name)
			}
			return Budget{}, fmt.Errorf("%q is not part of a budget%s\nhint: a budget has %s", name, suggest.Hint(name, known), strings.Join(known, ", "))
		}
		if err := fields[i].Set(strings.TrimSpace(value)); err != nil {
			return Budget{}, fmt.Errorf("budget %q: %w", strings.TrimSpace(part), err)
		}
	}
	return b, nil
}

// usage is the part of a budget that a fault uses while it is active.
type usage struct {
	out       serverSet // servers that are down or disconnected
	powerLoss bool      // they lost power
	disk      serverSet
	damage    serverSet
	clients   int // faults between clients and servers

	loss, drift       int64 // in the units of their amounts
	delay, jump       time.Duration
	slowCPU, slowDisk int64 // factors, in the unit of Factor; 0 if not slowed
}

// serverSet is a set of servers, some of which are known only by their number.
type serverSet struct {
	names   []string
	unknown int // selected during the run; at worst, none of them is in names
}

func (s *serverSet) add(more serverSet) {
	for _, name := range more.names {
		if !slices.Contains(s.names, name) {
			s.names = append(s.names, name)
		}
	}
	s.unknown += more.unknown
}

// size is the number of servers in the worst case.
func (s *serverSet) size() int { return len(s.names) + s.unknown }

// add makes u the usage of two faults that are active together.
func (u *usage) add(v *usage) {
	u.out.add(v.out)
	u.powerLoss = u.powerLoss || v.powerLoss
	u.disk.add(v.disk)
	u.damage.add(v.damage)
	u.clients += v.clients
	u.loss += v.loss
	u.drift += v.drift
	u.delay += v.delay
	u.jump += v.jump
	u.slowCPU = multiply(u.slowCPU, v.slowCPU)
	u.slowDisk = multiply(u.slowDisk, v.slowDisk)
}

// multiply combines two factors, of which 0 means not slowed.
func multiply(a, b int64) int64 {
	const one = 1000
	if a == 0 || b == 0 {
		return a + b
	}
	return min(a, units[Factor].most) * min(b, units[Factor].most) / one
}

// allows reports whether the usage is within the budget of a cluster with that many servers.
func (b *Budget) allows(u *usage, servers int) bool {
	out := b.Down.Of(servers)
	if u.powerLoss {
		out = max(out, b.PowerLoss.Of(servers))
	}
	return min(u.out.size(), servers) <= out &&
		min(u.disk.size(), servers) <= b.Disk.Of(servers) &&
		min(u.damage.size(), servers) <= b.Damage.Of(servers) &&
		u.loss <= b.Loss.N && u.drift <= b.Drift.N && u.delay <= b.Delay && u.jump <= b.Jump &&
		max(u.slowCPU, u.slowDisk) <= b.Slow.N &&
		u.clients <= 1 // several could silence all clients, and then no fault is noticed
}

// check reports values that are impossible in a cluster with that many servers.
func (b *Budget) check(servers int, fail func(field, format string, args ...any)) {
	for _, f := range b.Fields() {
		switch v := f.value.(type) {
		case *Share:
			if *v < AllServers || v.Of(servers) > servers {
				fail("budget."+f.Name, "%v servers, but there are only %d", *v, servers)
			}
		case *Amount:
			if u := &units[f.unit]; *v != (Amount{}) && (v.Unit != f.unit || v.N < max(u.least, 1) || v.N > u.most) {
				fail("budget."+f.Name, "%v is not a %s %s", *v, u.name, u.bounds)
			}
		case *time.Duration:
			if *v < 0 || *v > longest || *v > 0 && *v < time.Millisecond {
				fail("budget."+f.Name, "%v, expected at least 1ms", *v)
			}
		}
	}
}
