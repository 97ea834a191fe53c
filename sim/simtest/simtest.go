// Package simtest runs a simulation from go test, over many seeds.
//
//	func TestStore(t *testing.T) {
//		simtest.Run(t, func(t *simtest.T) {
//			w := t.New(sim.Config{})
//			w.Node("store", store)
//			log := t.Record("register")
//			w.Client("alice", func(p *sim.Proc) {
//				for i := range 100 {
//					log.Do(p, "write", "k", i, func() (any, error) { return nil, put(p, "k", i) })
//					log.Do(p, "read", "k", nil, func() (any, error) { return get(p, "k") })
//				}
//			})
//			t.DenseStorm(20*time.Second, "down minority, loss 20%, delay 100ms")
//			t.Settle(10 * time.Second)
//		})
//	}
//
// [Run] runs the body once for each seed, on all cores. [T.DenseStorm] breaks nodes and links
// at random. [T.Settle] undoes all faults and waits until the clients have ended. [Vary] draws
// settings, [T.Fault] adds a fault of your choice, and [T.CrashPoints] tries a power loss after each
// disk operation.
//
// A seed fails if
//   - the body or simulated code reports a failure, panics or gets stuck;
//   - the operations in a [Log] contradict its model;
//   - no client was served, or none after the faults were undone: see [T.AllowOutage];
//   - a second run of the seed differs from the first. One seed in twenty runs twice.
//
// Each failure ends with the command that repeats it.
//
// A seed with a [Log] is not tested if no read follows a successful write, and no other check has counted
// a chance to fail: see [sim.World.Chance]. The test fails if most seeds are not tested, unless the
// clients only write or only read. go test -v prints the chances of each check.
//
// # Flags
//
//	-sim.seed=67      run this seed only
//	-sim.seeds=1000   run seeds 1 to 1000 (default 100, or 10 with -short); 1001-2000 is a range
//	-sim.within=60s   start seeds of each test for this time; without -sim.seeds, as many as fit
//	-sim.shard=2/8    run the second eighth of the seeds, for eight machines
//	-sim.sweep        report progress, and do not stop after three failures
//	-sim.strict       also fail if a log has only reads, or only writes
//	-sim.trace        print every event
//	-sim.faults=TEXT  replace the faults of storms: "at 5s for 3s: crash a; at 9s: cut a -> b"
//	-sim.shrink       reduce the faults of a failing seed to those that matter
//	-sim.play         open a seed in the player
//
// The last two need the TestMain that orrery new writes.
package simtest

import (
	"flag"
	"fmt"
	"regexp"
	"runtime"
	"strconv"
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/internal/search/testflags"
)

var (
	oneSeed   = testflags.Seed
	seedRange = testflags.Seeds
	within    = flag.Duration("sim.within", 0, "start seeds of each test for this time, such as 60s")
	shard     = flag.String("sim.shard", "", "run a part of the seeds: 2/8 is the second eighth")
	sweeping  = flag.Bool("sim.sweep", false, "report progress, and do not stop after three failures")
	trace     = flag.Bool("sim.trace", false, "print every event of the simulation")
	given     = flag.String("sim.faults", "", "replace the faults of storms by these, separated by semicolons")
	shrinking = testflags.Shrink
	playing   = testflags.Play
)

// Run runs body once for each seed, several seeds at a time. So body must create
// everything it changes.
func Run(t *testing.T, body func(t *T)) {
	t.Helper()
	test := &test{t: t, body: body, command: reproduction(t)}
	var err error
	if test.seeds, err = parseSeeds(*oneSeed, *seedRange, *shard, testing.Short()); err != nil {
		t.Fatal(err)
	}
	if *within < 0 {
		t.Fatalf("-sim.within=%v: expected a positive time such as 60s", *within)
	}
	if *within > 0 && *seedRange == "" && *oneSeed == 0 {
		test.seeds.last = endless
	}
	if *given != "" {
		if test.faults, err = parseFaults(*given); err != nil {
			t.Fatal(err)
		}
	}
	switch {
	case *playing:
		test.use(tools.Play, "-sim.play")
	case *shrinking:
		test.use(tools.Shrink, "-sim.shrink")
	default:
		test.sweep()
		if *oneSeed != 0 && !t.Failed() {
			t.Logf("seed %d passes. If it failed before, a change may only have moved its events: "+
				"try -sim.seeds=300 in place of -sim.seed", *oneSeed)
		}
	}
}

// test is a test of many seeds.
type test struct {
	t       *testing.T
	body    func(t *T)
	command string // reproduces it, without the seed
	seeds   seeds
	faults  faults.Schedule // replace the faults that T.Storm draws, unless nil
}

// endless is the last seed of a test that only -sim.within ends.
const endless = 1 << 53

// seeds are first, first+step, ... up to last.
type seeds struct{ first, last, step uint64 }

// count returns the number of seeds.
func (s seeds) count() uint64 {
	if s.first > s.last {
		return 0
	}
	return (s.last-s.first)/s.step + 1
}

// parseSeeds returns the seeds that the flags ask for.
func parseSeeds(one uint64, span, shard string, short bool) (seeds, error) {
	s := seeds{1, 100, 1}
	if short {
		s.last = 10
	}
	if span != "" {
		first, last, err := testflags.Range(span)
		if err != nil {
			return s, err
		}
		if first == 0 { // -sim.seed=0 could not repeat it
			return s, fmt.Errorf("-sim.seeds=%s: expected a range that begins at 1 or later", span)
		}
		s.first, s.last = first, last
	}
	if one != 0 {
		s.first, s.last = one, one
	}
	if shard != "" {
		part, parts, _ := strings.Cut(shard, "/")
		i, err1 := strconv.ParseUint(part, 10, 64)
		n, err2 := strconv.ParseUint(parts, 10, 64)
		if err1 != nil || err2 != nil || i == 0 || i > n {
			return s, fmt.Errorf("-sim.shard=%s: expected a part such as 2/8, the second of eight", shard)
		}
		s.first, s.step = s.first+i-1, n
	}
	return s, nil
}

// parseFaults reads the faults of -sim.faults.
func parseFaults(text string) (faults.Schedule, error) {
	list := faults.Schedule{}
	for line := range strings.SplitSeq(text, ";") {
		if strings.TrimSpace(line) == "" {
			continue
		}
		f, err := faults.Parse(strings.TrimSpace(line))
		if err != nil {
			return nil, fmt.Errorf("-sim.faults: %q: %w", strings.TrimSpace(line), err)
		}
		list = append(list, f)
	}
	return list, nil
}

// reproduction returns the command that runs the test which called Run.
func reproduction(t *testing.T) string {
	const callerOfRun = 2
	pc, _, _, _ := runtime.Caller(callerOfRun)
	name := runtime.FuncForPC(pc).Name() // path/to/package_test.TestX or path/to/package.TestX.func1
	dir, last := "", name
	if i := strings.LastIndex(name, "/"); i >= 0 {
		dir, last = name[:i+1], name[i+1:]
	}
	pkg, _, _ := strings.Cut(last, ".")
	pkg = strings.ReplaceAll(pkg, "%2e", ".") // a symbol escapes dots in the last element
	var parts []string
	for part := range strings.SplitSeq(t.Name(), "/") {
		parts = append(parts, "^"+regexp.QuoteMeta(part)+"$")
	}
	return fmt.Sprintf("go test %s%s -run %s", dir, strings.TrimSuffix(pkg, "_test"), quote(strings.Join(parts, "/")))
}

// quote quotes a word for a shell.
func quote(word string) string { return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'" }
