package sweep

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/internal/base/format"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim/record"
)

// resume returns the results in all journals with this identity. If there are none, it says why.
func (j *journal) resume(note func(format string, args ...any)) (done []scenarios.Seed, err error) {
	var newer error
	var why string
	for _, path := range j.files(j.topic + "-*") {
		s, err := readJournal(path, false)
		if err == nil && s.Identity.Difference(j.Identity) == "" {
			if s, err = ReadJournal(path); err == nil {
				done = append(done, s.Seeds...)
				continue
			}
		}
		switch {
		case errors.As(err, new(*format.NewerError)):
			newer = err
		case err != nil:
			note("%v", err)
		case s.Format > 0:
			why = cmp.Or(why, fmt.Sprintf("the interrupted sweep ran with %s. Its journal stays in %s",
				s.Identity.Difference(j.Identity), path))
		}
	}
	switch {
	case len(done) > 0:
		return done, nil
	case newer != nil:
		return nil, fmt.Errorf("%w, or leave out --resume", newer)
	case why != "":
		note("starting anew: %s", why)
		return nil, nil
	}
	note("starting anew: no journal is known to belong to this sweep")
	for _, path := range j.files(strings.Repeat("[0-9a-f]", 64)) { // the names of journals without a header
		if s, err := ReadJournal(path); err != nil {
			note("%v", err)
		} else if len(s.Seeds) > 0 {
			note("%s is from an earlier Orrery and does not say which code ran. It stays, and does not count here:\n%s",
				path, s.describe())
		}
	}
	return nil, nil
}

// describe returns the outcomes in a journal, and the commands of its first failures.
func (s *Stored) describe() string {
	const mostFailures = 10
	outcomes := map[string]int{}
	var counts, failures []string
	for _, r := range s.Seeds {
		if outcomes[r.Outcome]++; r.Failed && len(failures) < mostFailures {
			failures = append(failures, fmt.Sprintf("\n  %s: %s", r.Outcome, r.Command))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(outcomes)) {
		counts = append(counts, fmt.Sprintf("%d %s", outcomes[name], name))
	}
	bySeed := func(a, b scenarios.Seed) int { return cmp.Compare(a.Seed, b.Seed) }
	return fmt.Sprintf("  %s from %d to %d: %s%s", record.Count(len(s.Seeds), "seed"),
		slices.MinFunc(s.Seeds, bySeed).Seed, slices.MaxFunc(s.Seeds, bySeed).Seed,
		strings.Join(counts, ", "), strings.Join(failures, ""))
}

// files returns the journals whose names match a pattern, the newest first.
func (j *journal) files(pattern string) []string {
	names, _ := fs.Glob(os.DirFS(j.dir), pattern+".jsonl") // the pattern is valid
	written := map[string]time.Time{}
	for _, name := range names {
		path := filepath.Join(j.dir, name)
		if info, err := os.Stat(path); err == nil {
			written[path] = info.ModTime()
		}
	}
	return slices.SortedFunc(maps.Keys(written), func(a, b string) int { return written[b].Compare(written[a]) })
}
