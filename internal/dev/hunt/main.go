//go:build unix

// Hunt measures the search: the CPU time until the storm of a system finds each of its mutants.
//
//	go run ./internal/dev/hunt [flags] [SYSTEM | SYSTEM/MUTANT]...
//
// It prints the table of docs/project/track-record.md, a row at a time. Without arguments it measures all systems.
// With -shrink it measures the shrinker, for docs/project/track-record.md.
package main

import (
	"cmp"
	"flag"
	"fmt"
	"io"
	"log"
	"os"
	"os/exec"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/orrery-sim/orrery/internal/base/version"
	"github.com/orrery-sim/orrery/nodes"
	"github.com/orrery-sim/orrery/scenarios"
)

func main() {
	log.SetFlags(0)
	t := table{hunter: hunter{clock: cpuTime}}
	flag.DurationVar(&t.limit, "cpu", 25*time.Second, "the CPU time after which a search gives up")
	flag.IntVar(&t.finds, "finds", 5, "the number of failures over which the time is averaged")
	flag.Uint64Var(&t.from, "from", uint64(time.Now().Unix()), "the first seed; the default is the clock, so seeds are fresh")
	flag.StringVar(&t.against, "against", "", "also measure the storm files of this release or git commit")
	flag.DurationVar(&t.clients, "clients", 25*time.Second, "the same as -cpu, for a search with only the checks of clients; 0 skips it")
	shrinks := flag.Bool("shrink", false, "measure how small the first failure of each mutant becomes")
	flag.Parse()
	if t.limit <= 0 || t.finds <= 0 {
		log.Fatal("-cpu and -finds must be positive")
	}
	runtime.GOMAXPROCS(1) // idle threads would add to the CPU time
	debug.SetGCPercent(800)
	write := t.write
	if *shrinks {
		write = t.writeShrunk
	}
	if err := write(os.Stdout, flag.Args()); err != nil {
		log.Fatal(err)
	}
}

func cpuTime() time.Duration {
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		log.Fatal(err)
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// target is a mutant of a system.
type target struct {
	system *scenarios.System
	mutant string
	storm  string // "storm", unless the mutant needs the workload or the checks of another
}

func (t target) String() string { return t.system.Name + "/" + t.mutant }

func targets(names []string) ([]target, error) {
	var all, chosen []target
	for _, s := range nodes.All {
		for _, m := range s.Mutants {
			all = append(all, target{s, m.Name, cmp.Or(m.Storm, "storm")})
		}
	}
	if len(names) == 0 {
		return all, nil
	}
	for _, name := range names {
		found := slices.DeleteFunc(slices.Clone(all), func(t target) bool { return name != t.system.Name && name != t.String() })
		if len(found) == 0 {
			return nil, fmt.Errorf("%q is neither a system nor a mutant such as %s", name, all[0])
		}
		chosen = append(chosen, found...)
	}
	return chosen, nil
}

// table measures mutants and adds up the results.
type table struct {
	hunter
	against string
	clients time.Duration // the limit of the search with their checks

	gains       gains
	now, before actions
}

func (t *table) write(out io.Writer, names []string) error {
	list, err := targets(names)
	if err != nil {
		return err
	}
	lines := log.New(out, "", 0)
	lines.Printf("CPU-seconds per failure: seeds from %d, up to %d failures or %v.\n\n", t.from, t.finds, t.limit)
	if t.against == "" {
		lines.Print("| mutant | all checks | clients only | first seed | found by |\n|---|--:|--:|--:|---|")
	} else {
		lines.Print("| mutant | all checks | clients only | before | first seed | found by |\n|---|--:|--:|--:|--:|---|")
	}
	for _, m := range list {
		cells, err := t.row(m)
		if err != nil {
			return fmt.Errorf("%s: %w", m, err)
		}
		lines.Printf("| %s |", strings.Join(cells, " | "))
	}
	lines.Printf("\nFault actions: %v.", t.now)
	if t.against != "" {
		lines.Printf("Before (%s): %v.", t.against, t.before)
	}
	if len(t.gains.factors) > 0 {
		lines.Print(t.gains)
	}
	return nil
}

func (t *table) row(m target) ([]string, error) {
	storm, err := m.system.Scenario(m.storm)
	if err != nil {
		return nil, err
	}
	all, err := t.hunt(storm, m.mutant, &t.now)
	if err != nil {
		return nil, err
	}
	var clients, before result
	if seen := clientsOnly(storm); t.clients > 0 && all.needsOnly(seen.Checks) {
		clients = all
	} else if t.clients > 0 {
		h := t.hunter
		h.limit = min(t.limit, t.clients)
		if clients, err = h.hunt(seen, m.mutant, new(actions)); err != nil {
			return nil, err
		}
	}
	if t.against != "" {
		if before, err = t.huntBefore(m); err != nil {
			return nil, err
		}
		t.gains.add(before, all)
	}
	seed, check := "", ""
	if len(all.found) > 0 {
		seed, check = fmt.Sprint(all.found[0].seed), all.found[0].check
	} else if all.breaches > 0 {
		check = fmt.Sprintf("(runs with a breach: %d)", all.breaches)
	}
	name := m.String()
	if m.storm != "storm" {
		name += " (" + m.storm + ")"
	}
	if t.against == "" {
		return []string{name, all.String(), clients.String(), seed, check}, nil
	}
	return []string{name, all.String(), clients.String(), before.String(), seed, check}, nil
}

// huntBefore runs an earlier storm file on today's code. A file keeps its schedule, so only the search differs.
// The result is empty if the commit did not have the file.
func (t *table) huntBefore(m target) (result, error) {
	path := "nodes/" + m.system.Name + "/scenarios/" + m.storm + ".yaml"
	switch listed, err := exec.Command("git", "ls-tree", "--full-tree", version.Commit(t.against), path).Output(); {
	case err != nil:
		return result{}, fmt.Errorf("git ls-tree %s: %w", t.against, err)
	case len(listed) == 0:
		return result{}, nil
	}
	file := version.Commit(t.against) + ":" + path
	text, err := exec.Command("git", "show", file).Output()
	if err != nil {
		return result{}, fmt.Errorf("git show %s: %w", file, err)
	}
	storm, err := scenarios.Parse(file, text, func(string) (*scenarios.System, []string) {
		return m.system, []string{m.system.Name}
	})
	if err != nil {
		return result{}, err
	}
	return t.hunt(storm, m.mutant, &t.before)
}
