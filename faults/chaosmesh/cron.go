package chaosmesh

import (
	"strings"
	"time"

	"github.com/robfig/cron/v3"
	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/internal/base/textfile/yamlfile"
)

// cronParser has the options of StandardCronParser in Chaos Mesh's api/v1alpha1/schedule_types.go.
var cronParser = cron.NewParser(cron.SecondOptional | cron.Minute | cron.Hour | cron.Dom | cron.Month | cron.Dow | cron.Descriptor)

// recurrence is a first time and the repetitions that follow.
type recurrence struct {
	first, period time.Duration // without a period, there is only the first time
	count         int           // 0 has no limit
}

// concurrency says what happens to a time that comes while the previous job runs.
type concurrency struct {
	forbid   bool          // the next job waits
	deadline time.Duration // for at most this long; 0 has no limit
	length   time.Duration // of a job
}

// mostRecurrences limits the faults that one experiment of a Schedule becomes.
const mostRecurrences = 60

// recurrences reads a rule, and returns when its jobs begin. The Schedule is applied at the start of a day that matches.
func (r *reader) recurrences(v *yaml.Node, policy concurrency) []recurrence {
	const expected = `a rule such as "@every 5s", "@hourly" or "*/5 * * * *"`
	text, ok := r.scalar(v, expected)
	if !ok {
		return nil
	}
	if strings.HasPrefix(text, "TZ=") || strings.HasPrefix(text, "CRON_TZ=") {
		_, text, _ = strings.Cut(text, " ")
		r.note(v, "the time zone is ignored: the run begins shortly before the first experiment")
	}
	rule, err := cronParser.Parse("CRON_TZ=UTC " + strings.TrimSpace(text)) // not the zone of this machine
	if err != nil {
		r.fail(v, "%s, expected %s: %v", yamlfile.Describe(v), expected, err)
		return nil
	}
	if every, ok := rule.(cron.ConstantDelaySchedule); ok && policy.deadline > 0 && policy.deadline < every.Delay {
		r.note(v, "startingDeadlineSeconds is ignored: it is below the interval, so Chaos Mesh would never begin the experiment")
		policy.deadline = 0
	}
	times, waited := starts(rule, policy)
	switch {
	case len(times) == 0:
		r.fail(v, "%s never comes, expected a day that exists", yamlfile.Describe(v))
		return nil
	case policy.length == forever:
		r.note(v, "the experiment has no duration: it begins once and does not end")
		return []recurrence{{first: times[0]}}
	case waited:
		r.note(v, "concurrencyPolicy Forbid: the experiment lasts %v, so a repetition waits for the previous one", amountOf(policy.length))
	}
	list, rest := fold(times)
	if len(rest) > 0 {
		r.note(v, "%s is irregular: the repetitions from %v after the first one on are left out", v.Value, amountOf(rest[0]-times[0]))
	}
	return list
}

// starts returns enough times at which jobs begin to show their pattern, and whether a job delayed another. It follows
// Chaos Mesh's controllers/schedule/cron: a time that was missed is made up for, unless its deadline has passed.
func starts(rule cron.Schedule, policy concurrency) (times []time.Duration, waited bool) {
	const day = 24 * time.Hour
	applied := time.Date(2024, time.January, 1, 0, 0, 0, 0, time.UTC)
	if _, isCalendar := rule.(*cron.SpecSchedule); isCalendar {
		if applied = rule.Next(applied.Add(-time.Second)).Truncate(day); applied.IsZero() {
			return nil, false
		}
	}
	var last, free time.Duration // when the previous job began, and when the next one may
	for len(times) <= 2*mostRecurrences || last-times[0] <= day+time.Hour {
		if policy.deadline > 0 {
			last = max(last, free-policy.deadline)
		}
		next := rule.Next(applied.Add(last))
		due := next.Sub(applied)
		if next.IsZero() || max(due, free) > latest {
			break
		}
		waited = waited || len(times) > 0 && rule.Next(applied.Add(times[len(times)-1])).Sub(applied) < free
		last = max(due, free)
		times = append(times, last)
		if policy.forbid {
			free = last + min(policy.length, latest)
		}
	}
	return times, waited
}

// fold turns times into few recurrences. A pattern that holds up to the last time goes on without end. The rest are the
// times for which there is no room.
func fold(times []time.Duration) (list []recurrence, rest []time.Duration) {
	for len(times) > 0 {
		size, covered := pattern(times)
		if len(list)+size > mostRecurrences {
			break
		}
		for i := range size {
			t := recurrence{first: times[i]}
			if covered > size {
				t.period = times[size] - times[0]
			}
			if covered > size && covered < len(times) {
				t.count = (covered - i + size - 1) / size
			}
			list = append(list, t)
		}
		times = times[covered:]
	}
	return list, times
}

// pattern returns the number of first times whose repetition covers the most times for its size, and how many it covers.
func pattern(times []time.Duration) (size, covered int) {
	size, covered = 1, 1
	for k := 1; k <= mostRecurrences && 2*k <= len(times); k++ {
		n := k
		for n < len(times) && times[n]-times[n-k] == times[k]-times[0] {
			n++
		}
		if n == len(times) {
			return k, n
		}
		if n >= 2*k && n*size > covered*k {
			size, covered = k, n
		}
	}
	return size, covered
}
