package story_test

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/internal/dev/effort"
	"github.com/orrery-sim/orrery/nodes"
	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/nodes/raft"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/story"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

// failureClaims are the sentences about wrong answers and broken invariants.
var failureClaims = []claim{
	{`^(\S+), the (\S+), is (?:cut off from the other servers|paused|slowed down \S+)\.$`, func(r *record.Run, report *scenarios.Report, s scenarios.Sentence, part []string) bool {
		return inTimeline(report, s) && slices.Equal(having(r, "role", part[2], s.Event-1), []string{part[1]})
	}},
	{`^(\S+) (.*), and (\S+) confirms it(?: before (\S+) has it| (before any other server has it)| when only (.*) have it| (before it is on disk))?\.$`, func(r *record.Run, report *scenarios.Report, s scenarios.Sentence, part []string) bool {
		if m, isSend := r.Message(s.Event); isSend { // the server crashes while its confirmation is in flight
			s.Event = m.End
		}
		e, _ := r.Event(s.Event)
		op := during(report, s.Event, func(op *checker.Operation) bool {
			return op.Outcome == checker.OutcomeOK && names(part[2], op)
		})
		if op == nil || op.Output == checker.Bool(false) || e.Kind != sim.KindDeliver || !e.Answer || e.Node != part[1] || e.Peer != part[3] {
			return false
		}
		have := holders(r, op, e.Message)
		switch {
		case part[7] != "":
			return !some(r, e.Call, e.Message, func(e *sim.Event) bool {
				return e.Kind == sim.KindDiskEnd && e.Node == part[3] && strings.HasPrefix(e.Text, "sync ") && e.Text != "sync directory"
			})
		case part[4] != "":
			return !slices.Contains(have, part[4])
		case part[5] != "":
			return len(slices.DeleteFunc(have, func(n string) bool { return n == part[3] })) == 0
		case part[6] != "":
			only := strings.Split(strings.ReplaceAll(part[6], " and ", ", "), ", ")
			return !slices.ContainsFunc(have, func(n string) bool { return !slices.Contains(only, n) }) && len(have) >= len(only)-1
		}
		return true
	}},
	{`^(\S+) has entry (\d+) of [a-z]+ (\d+) on its disk: (.*)\.$`, func(r *record.Run, report *scenarios.Report, s scenarios.Sentence, part []string) bool {
		view := r.At(r.ByTime(s.At)) // when everything that happened at once is over
		state := view.States[view.Index(part[1])]
		last := strings.Split(cmp.Or(state.Field("log"), state.Field("chosen")), "-")
		return number(last[len(last)-1]) >= number(part[2]) && (part[4] == "a no-op" || slices.ContainsFunc(report.History().Ops, func(op checker.Operation) bool {
			return op.CallEvent < s.Event && strings.TrimSpace(op.Op+" "+op.Key+" "+strings.TrimPrefix(op.Input.String(), "nil")) == part[4]
		}))
	}},
	{`^(\S+) votes for (\S+), (\S+) after its restart\.$`, func(r *record.Run, _ *scenarios.Report, s scenarios.Sentence, part []string) bool {
		e, _ := r.Event(s.Event)
		boot := time.Duration(0)
		some(r, 1, s.Event, func(e *sim.Event) bool {
			if e.Kind == sim.KindBoot && e.Node == part[1] {
				boot = e.At
			}
			return false
		})
		refuses := strings.Contains(strings.ToLower(record.Describe(e.Body)), "reject")
		return e.Kind == sim.KindSend && e.Node == part[1] && e.Peer == part[2] && strings.Contains(record.Name(e.Body), "Vote") && !refuses && near(part[3], e.At-boot)
	}},
	{`^(\S+) (acknowledges entry|promises|votes for) (.*?)(, before it is on disk)?\.$`, func(r *record.Run, _ *scenarios.Report, s scenarios.Sentence, part []string) bool {
		numbers := regexp.MustCompile(`\d+`).FindAllString(strings.TrimPrefix(part[3], "n"), -1)
		names := func(e *sim.Event) bool {
			return hasNumber(e.Body, numbers[0]) || strings.Contains(content(e.Body), numbers[0])
		}
		sends := some(r, s.Event, s.Event+500, func(e *sim.Event) bool { return e.Kind == sim.KindSend && e.Node == part[1] && names(e) })
		lost := some(r, s.Event, r.Events(), func(e *sim.Event) bool { return e.Kind == sim.KindCrash && e.Node == part[1] })
		began := uint64(0) // the last sync that has ended
		some(r, 1, s.Event, func(e *sim.Event) bool {
			if e.Kind == sim.KindDiskEnd && e.Node == part[1] && strings.HasPrefix(e.Text, "sync ") && e.Text != "sync directory" {
				began = e.Arg
			}
			return false
		})
		learns := some(r, began+1, s.Event, func(e *sim.Event) bool {
			return (e.Kind == sim.KindDeliver || e.Kind == sim.KindSend) && e.Node == part[1] && names(e)
		})
		return sends && lost && (part[4] == "" || learns)
	}},
	{`^(\S+) has (.*), before it is on disk\.$`, func(r *record.Run, report *scenarios.Report, s scenarios.Sentence, part []string) bool {
		lost := false // in a crash before the next sync
		some(r, s.Event, r.Events(), func(e *sim.Event) bool {
			synced := e.Kind == sim.KindDiskEnd && strings.HasPrefix(e.Text, "sync ") && e.Arg > s.Event
			lost = e.Kind == sim.KindCrash && e.Node == part[1]
			return e.Node == part[1] && (synced || lost)
		})
		s.Text = part[1] + " has " + part[2] + "."
		return lost && (isEvidence(report, s) || isBreach(report, s))
	}},
	{`^(\S+) is in ([a-z]+) (\d+), but accepts (\S+) of [a-z]+ (\d+) from (\S+)\.$`, func(r *record.Run, _ *scenarios.Report, s scenarios.Sentence, part []string) bool {
		e, _ := r.Event(s.Event)
		request, _ := r.Event(e.Call)
		return e.Kind == sim.KindSend && e.Answer && e.Node == part[1] && e.Peer == part[6] && record.Name(request.Body) == part[4] &&
			strings.Contains(strings.ToLower(fmt.Sprintf("%#v", request.Body)), fmt.Sprintf("%s:%#x", part[2], number(part[5]))) && !strings.Contains(content(e.Body), part[3]) && slices.Contains(having(r, part[2], part[3], s.Event), part[1])
	}},
	{`^(\S+) receives entry (\d+) of [a-z]+ (\d+) from (\S+), in (\S+)\.$`, func(r *record.Run, _ *scenarios.Report, s scenarios.Sentence, part []string) bool {
		e, _ := r.Event(s.Event)
		return e.Kind == sim.KindDeliver && e.Node == part[1] && e.Peer == part[4] && record.Name(e.Body) == part[5] &&
			hasNumber(e.Body, part[2]) && hasNumber(e.Body, part[3])
	}},
	{`^(\S+) sends (\S+)=(\S+) to (\S+), and no later value\.$`, func(r *record.Run, _ *scenarios.Report, s scenarios.Sentence, part []string) bool {
		to := func(e *sim.Event) bool {
			return e.Kind == sim.KindSend && e.Node == part[1] && e.Peer == part[4] && !e.Answer && regexp.MustCompile(`\b`+part[2]+`\b`).MatchString(content(e.Body))
		}
		e, _ := r.Event(s.Event)
		return to(&e) && strings.Contains(content(e.Body), part[3]) && !some(r, s.Event+1, r.Events(), func(e *sim.Event) bool {
			return to(e) && !strings.Contains(content(e.Body), part[3]) && strings.Contains(content(e.Body), "Value")
		})
	}},
	{`^From now on, every (\S+) of (\S+) to (\S+) fails: (.*)\.$`, func(r *record.Run, _ *scenarios.Report, s scenarios.Sentence, part []string) bool {
		asked, failed := map[uint64]bool{}, 0
		return !some(r, 1, r.Events(), func(e *sim.Event) bool {
			if e.Kind == sim.KindSend && e.Call != 0 && !e.Answer && e.Node == part[2] && e.Peer == part[3] && record.Name(e.Body) == part[1] {
				asked[e.Call] = true
			}
			if e.Number < s.Event || !asked[e.Call] || e.Node != part[2] || e.Kind != sim.KindDeliver {
				return false
			}
			err, _ := e.Body.(error)
			failed++
			return err == nil || err.Error() != part[4]
		}) && (failed > 0 || part[4] == "no answer in time")
	}},
	{`^(\S+) receives (\S+) from (\S+), and no further one until the run ends\.$`, func(r *record.Run, _ *scenarios.Report, s scenarios.Sentence, part []string) bool {
		is := func(e *sim.Event) bool {
			return e.Kind == sim.KindDeliver && e.Node == part[1] && record.Name(e.Body) == part[2]
		}
		e, _ := r.Event(s.Event)
		return is(&e) && e.Peer == part[3] && !some(r, s.Event+1, r.Events(), is)
	}},
	{`^(\S+) tells (\S+) that (\S+) has no value\.$`, func(r *record.Run, _ *scenarios.Report, s scenarios.Sentence, part []string) bool {
		e, _ := r.Event(s.Event)
		about := e
		if e.Answer {
			about, _ = r.Event(e.Call)
		}
		return e.Kind == sim.KindDeliver && e.Node == part[2] && e.Peer == part[1] && strings.Contains(content(about.Body), part[3]) && (strings.Contains(content(e.Body), "nil") || isNil(e.Body))
	}},
	{`^(\S+) cannot (.*): its disk fails\.$`, func(r *record.Run, _ *scenarios.Report, s scenarios.Sentence, part []string) bool {
		e, _ := r.Event(s.Event)
		return e.Kind == sim.KindDiskEnd && e.Body != nil && e.Node == part[1] && e.Text == part[2]
	}},
	{`^(\S+) (.*) and considers this done, but no server has confirmed it\.$`, func(r *record.Run, report *scenarios.Report, s scenarios.Sentence, part []string) bool {
		op := returned(report, s.Event)
		last := uint64(0) // the last try
		some(r, op.CallEvent, op.ReturnEvent, func(e *sim.Event) bool {
			if e.Kind == sim.KindSend && e.Node == part[1] && !e.Answer && strings.Contains(content(e.Body), op.Input.String()) {
				last = e.Number
			}
			return false
		})
		return op.Outcome == checker.OutcomeOK && !some(r, op.CallEvent, op.ReturnEvent, func(e *sim.Event) bool {
			return e.Kind == sim.KindDeliver && e.Answer && e.Call == last && !strings.Contains(content(e.Body), "redirect")
		})
	}},
	{`^(\S+) (.*) and gets an error, as if nothing had happened\.$`, func(_ *record.Run, report *scenarios.Report, s scenarios.Sentence, part []string) bool {
		op := returned(report, s.Event)
		return op.Outcome == checker.OutcomeFailed && op.Client == part[1] && strings.Contains(part[2], op.Input.String())
	}},
	{`^(\S+) (?:calls|adds|asks to swap) (.*) (?:of|to|in) (\S+), and (\S+) answers (\S+)\.$`,
		func(r *record.Run, report *scenarios.Report, s scenarios.Sentence, part []string) bool {
			op := returned(report, s.Event)
			return op != nil && op.Key == part[3] && op.Output.String() == part[5] && answers(r, op, part[1], part[4])
		}},
	{`^Through (\S+), (\S+) ((?:appends|writes|reads) .*)\.$`, func(r *record.Run, report *scenarios.Report, s scenarios.Sentence, part []string) bool {
		op := during(report, s.Event, func(op *checker.Operation) bool { return op.ReturnEvent == s.Event && didSteps(op, part[3]) })
		return op != nil && answers(r, op, part[2], part[1])
	}},
	{`^(\S+) runs (.*), and (\S+) answers (.*)\.$`, func(r *record.Run, report *scenarios.Report, s scenarios.Sentence, part []string) bool {
		same := func(v checker.Value, text string) bool {
			return strings.HasPrefix(v.String(), strings.TrimSuffix(text, ".."))
		}
		op := during(report, s.Event, func(op *checker.Operation) bool { // or its part about one key
			return op.ReturnEvent == s.Event && same(op.Input, part[2]) && same(op.Output, part[4])
		})
		return op != nil && answers(r, op, part[1], part[3])
	}},
	{`^(\S+) writes (\S+)=(\S+)\.$`, func(_ *record.Run, report *scenarios.Report, s scenarios.Sentence, part []string) bool {
		op := returned(report, s.Event)
		return op != nil && op.Op == "write" && op.Outcome == checker.OutcomeOK && op.Key == part[2] && op.Input.String() == part[3] && strings.HasPrefix(op.Client, part[1])
	}},
	{`^(\S+) calls (\S+) (.*) of (\S+)\.$`, func(_ *record.Run, report *scenarios.Report, s scenarios.Sentence, part []string) bool {
		op := returned(report, s.Event)
		return op != nil && op.Op == part[2] && op.Outcome == checker.OutcomeOK && op.Key == part[4] && op.Input.String() == part[3] && strings.HasPrefix(op.Client, part[1])
	}},
	{`^(\S+) begins to (?:write|call|add|ask to swap) (\S*\d.*)\.$`,
		func(_ *record.Run, report *scenarios.Report, s scenarios.Sentence, part []string) bool {
			return slices.ContainsFunc(report.History().Ops, func(op checker.Operation) bool {
				return op.CallEvent == s.Event && strings.HasPrefix(op.Client, part[1]) && names(part[2], &op)
			})
		}},
	{`^(\S+) gets no answer (?:to \S+ )?from (\S+) in time\.$`, func(r *record.Run, _ *scenarios.Report, s scenarios.Sentence, part []string) bool {
		e, _ := r.Event(s.Event)
		return e.Kind == sim.KindWake && e.Call != 0 && e.Node == part[1] && e.Peer == part[2]
	}},
	{`^(\S+) has never been told of (\S+)=(\S+)\.$`, func(r *record.Run, report *scenarios.Report, s scenarios.Sentence, part []string) bool {
		return !some(r, 1, s.Event, func(e *sim.Event) bool {
			inBytes := strings.Trim(fmt.Sprint([]byte(part[3])), "[]")
			return e.Kind == sim.KindDeliver && e.Node == part[1] && !e.Answer && (strings.Contains(content(e.Body), part[3]) || strings.Contains(content(e.Body), inBytes))
		})
	}},
	{`^(\S+) reads (\S+) through (\S+) and gets (\S+), which comes from (\S+?)(: a stale read)?\.$`, func(r *record.Run, report *scenarios.Report, s scenarios.Sentence, part []string) bool {
		op := returned(report, s.Event)
		return isRead(op, part[2], part[4]) && answers(r, op, part[1], part[3]) && (part[6] == "" || stale(report, op)) && some(r, op.CallEvent, op.ReturnEvent, func(e *sim.Event) bool {
			return e.Kind == sim.KindDeliver && e.Answer && e.Peer == part[5] && e.Node != part[1] && (op.Output.IsNil() || strings.Contains(content(e.Body), part[4]))
		})
	}},
	{`^(\S+) reads (\S+) from (\S+) and gets (\S+?)(: a stale read)?\.$`, func(r *record.Run, report *scenarios.Report, s scenarios.Sentence, part []string) bool {
		op := returned(report, s.Event)
		return isRead(op, part[2], part[4]) && answers(r, op, part[1], part[3]) && (part[5] == "" || stale(report, op))
	}},
	{`^(\S+) still believes it is the (\S+)\.$`, func(r *record.Run, _ *scenarios.Report, s scenarios.Sentence, part []string) bool {
		now := having(r, "role", part[2], s.Event)
		other := slices.DeleteFunc(slices.Clone(now), func(n string) bool { return n == part[1] })
		for n := s.Event; n > 0 && len(other) > 0; n-- { // go back until only one has the role
			had := having(r, "role", part[2], n)
			if !slices.ContainsFunc(other, func(n string) bool { return slices.Contains(had, n) }) {
				return slices.Contains(now, part[1]) && slices.Contains(had, part[1])
			}
			n = max(n, 200) - 199
		}
		return false
	}},
	{`^(\S+) has applied the log up to entry (\d+), and (\S+) up to (\d+)\.$`, func(r *record.Run, _ *scenarios.Report, s scenarios.Sentence, part []string) bool {
		return number(part[2]) < number(part[4]) && slices.Contains(having(r, "applied", part[2], s.Event), part[1]) && slices.Contains(having(r, "applied", part[4], s.Event), part[3])
	}},
	{`^(\S+) has applied its log up to entry (\d+) of (\d+)\.$`, func(r *record.Run, _ *scenarios.Report, s scenarios.Sentence, part []string) bool {
		view := r.At(s.Event)
		state := view.States[view.Index(part[1])]
		return state.Field("applied") == part[2] && strings.HasSuffix("-"+state.Field("log"), "-"+part[3]) && number(part[2]) < number(part[3])
	}},
	{`^(\S+) receives (the old value )?(\S+)=(\S+) from (\S+?)( again)?\.$`, func(r *record.Run, report *scenarios.Report, s scenarios.Sentence, part []string) bool {
		old := part[2] == "" || slices.ContainsFunc(report.Checks, func(c scenarios.Result) bool {
			return len(c.Operations) > 0 && c.Operations[0].Output.String() == part[4] && stale(report, &c.Operations[0])
		})
		e, _ := r.Event(s.Event)
		before := part[6] == "" || some(r, 1, s.Event-1, func(e *sim.Event) bool {
			return e.Kind == sim.KindDeliver && e.Node == part[1] && strings.Contains(content(e.Body), part[4])
		})
		ofRead := e.Answer && slices.ContainsFunc(report.History().Ops, func(op checker.Operation) bool {
			return op.Op == "read" && op.CallEvent == r.Context(e.Number).Root
		})
		judged := slices.ContainsFunc(report.Checks, func(c scenarios.Result) bool {
			return len(c.Operations) > 0 && c.Operations[0].Output.String() == part[4]
		})
		return (!ofRead || judged) && old && before && e.Kind == sim.KindDeliver && e.Node == part[1] && e.Peer == part[5] && strings.Contains(content(e.Body), part[4])
	}},
	{`^(\S+) receives (\S+) of (\S+) from (\S+?)(?:, but (\S+) does not)?\.$`, func(r *record.Run, _ *scenarios.Report, s scenarios.Sentence, part []string) bool {
		e, _ := r.Event(s.Event)
		same := func(e *sim.Event) bool {
			return record.Name(e.Body) == part[2] && strings.Contains(content(e.Body), part[3])
		}
		missed := part[5] == "" || !some(r, s.Event-min(s.Event-1, 200), s.Event+200, func(e *sim.Event) bool {
			return e.Kind == sim.KindDeliver && e.Node == part[5] && e.Peer == part[4] && same(e)
		})
		return e.Kind == sim.KindDeliver && e.Node == part[1] && e.Peer == part[4] && same(&e) && missed
	}},
	{`^(\S+) sends (\S+)=(\S+) to (\S+), but the connection is refused\.$`,
		func(r *record.Run, _ *scenarios.Report, s scenarios.Sentence, part []string) bool {
			m, _ := r.Message(s.Event)
			return m.Fate == sim.KindRefuse && r.Nodes()[m.To].Name == part[4]
		}},
	{`^(\S+) sends (\S+)=(\S+) to (\S+), (but it does not arrive in time|but the message is lost)\.$`,
		func(r *record.Run, report *scenarios.Report, s scenarios.Sentence, part []string) bool {
			m, _ := r.Message(s.Event)
			if !strings.Contains(content(m.Body), part[3]) || part[5] == "but the message is lost" {
				return m.Fate == sim.KindDrop
			}
			held := some(r, s.Event, m.End, func(e *sim.Event) bool { return e.Kind == sim.KindHold && e.Message == s.Event })
			return m.End == 0 || held && m.Fate == sim.KindDrop || slices.ContainsFunc(report.Checks, func(c scenarios.Result) bool {
				return len(c.Operations) > 0 && m.End > c.Operations[0].CallEvent
			})
		}},
	{`^(\S+) crashes and loses (.*)\.$`, func(r *record.Run, _ *scenarios.Report, s scenarios.Sentence, part []string) bool {
		crash, _ := r.Event(s.Event)
		count, _, _ := strings.Cut(part[2], " ")
		return crash.Kind == sim.KindCrash && some(r, s.Event, s.Event+100, func(e *sim.Event) bool {
			return e.Node == part[1] && e.Kind == sim.KindDisk && strings.HasPrefix(e.Text, "crash: ") && strings.Contains(e.Text, count+" of ")
		})
	}},
}

// isHeadline reports whether a sentence is the usual description of its event.
func isHeadline(r *record.Run, s scenarios.Sentence) bool {
	e, _ := r.Event(s.Event)
	rest, same := strings.CutPrefix(s.Text, record.Headline(&e))
	first := strings.ToUpper(record.Headline(&e)[:1]) + record.Headline(&e)[1:]
	return same && slices.Contains([]string{".", " again.", ", too."}, rest) || slices.Contains([]string{record.Sentence(&e) + ".", first + "."}, s.Text)
}

// isVerdict reports whether a sentence is the verdict of a check, at its event.
func isVerdict(report *scenarios.Report, s scenarios.Sentence) bool {
	crash := report.Outcome() == sim.Crashed && strings.EqualFold(s.Text, report.Reason+".")
	return crash || slices.ContainsFunc(report.Checks, func(c scenarios.Result) bool {
		return cmp.Or(c.Event, report.Events) == s.Event && strings.EqualFold(s.Text, c.Reason+".")
	})
}

// isEvidence reports whether a sentence tells a moment that a check has seen.
func isEvidence(report *scenarios.Report, s scenarios.Sentence) bool {
	return slices.ContainsFunc(report.Checks, func(c scenarios.Result) bool {
		return slices.ContainsFunc(c.Moments, func(m scenarios.Moment) bool { return is(s, m) })
	})
}

// isBreach reports whether a sentence tells which rule a server broke, or a moment to which such a sentence refers.
func isBreach(report *scenarios.Report, s scenarios.Sentence) bool {
	return slices.ContainsFunc(report.Breaches(), func(b scenarios.Breach) bool {
		return b.Event == s.Event && isAbout(s.Text, b.Text) || slices.ContainsFunc(b.Earlier, func(m scenarios.Moment) bool { return is(s, m) })
	})
}

func is(s scenarios.Sentence, m scenarios.Moment) bool {
	return m.Event == s.Event && s.Text == m.Who+" "+m.Text+"."
}

// having returns the servers whose field has a value after an event.
func having(r *record.Run, field, value string, event uint64) (names []string) {
	view := r.At(event)
	for i, s := range view.States {
		if s != nil && s.Up && s.Field(field) == value {
			names = append(names, view.Nodes[i].Name)
		}
	}
	return names
}

// returned returns the operation that ended with an event: one of the clients, or of a part of the system.
func returned(report *scenarios.Report, event uint64) *checker.Operation {
	ops := slices.Clone(report.History().Ops)
	for _, c := range report.Checks {
		ops = append(ops, c.Operations...)
	}
	i := slices.IndexFunc(ops, func(op checker.Operation) bool { return op.ReturnEvent == event })
	if i < 0 {
		return nil
	}
	return &ops[i]
}

// during returns an operation that had begun and not ended before an event, of the clients or of a part of the system.
func during(report *scenarios.Report, event uint64, matches func(op *checker.Operation) bool) *checker.Operation {
	ops := slices.Clone(report.History().Ops)
	for _, c := range report.Checks {
		ops = append(ops, c.Operations...)
	}
	for i := range ops {
		if op := &ops[i]; op.CallEvent < event && (event <= op.ReturnEvent || op.ReturnEvent == 0) && matches(op) {
			return op
		}
	}
	return nil
}

// holders returns the servers that had received the input of an operation from another server before an event.
func holders(r *record.Run, op *checker.Operation, until uint64) (names []string) {
	clients := map[string]bool{}
	for _, n := range r.Nodes() {
		clients[n.Name] = n.Client
	}
	some(r, op.CallEvent, until, func(e *sim.Event) bool {
		if e.Kind == sim.KindDeliver && !clients[e.Node] && !clients[e.Peer] && strings.Contains(content(e.Body), op.Input.String()) && !slices.Contains(names, e.Node) {
			names = append(names, e.Node)
		}
		return false
	})
	return names
}

// didSteps reports whether the answer of a transaction has all steps of a text.
func didSteps(op *checker.Operation, text string) bool {
	steps := workload.Steps(op.Output)
	for _, part := range regexp.MustCompile(`(appends|writes|reads) (\S+?)(?: to |=| and gets | up to | without | with )(\w+)`).FindAllStringSubmatch(text, -1) {
		if !slices.ContainsFunc(steps, func(s workload.Step) bool {
			list, _ := s.Value.Elems()
			has := slices.ContainsFunc(list, func(v checker.Value) bool { return v.String() == part[3] })
			switch {
			case part[1] == "appends":
				return s.Writes && s.Key == part[3] && s.Value.String() == part[2]
			case s.Key != part[2] || s.Writes != (part[1] == "writes"):
				return false
			case strings.Contains(part[0], " without "):
				return !has
			case part[3] == "nothing":
				return len(list) == 0
			}
			return has || s.Value.String() == part[3]
		}) {
			return false
		}
	}
	return true
}

// isRead reports whether an operation has read a key and returned a value.
func isRead(op *checker.Operation, key, value string) bool {
	return op != nil && op.Op == "read" && op.Key == key && (value == op.Output.String() || value == "nothing" && op.Output.IsNil())
}

// answers reports whether a client got an answer from a server during an operation.
func answers(r *record.Run, op *checker.Operation, client, server string) bool {
	return some(r, op.CallEvent, op.ReturnEvent, func(e *sim.Event) bool {
		return e.Kind == sim.KindDeliver && e.Answer && e.Node == client && e.Peer == server
	})
}

// stale reports whether another value had replaced the one that a read returned.
func stale(report *scenarios.Report, read *checker.Operation) bool {
	ops := slices.Clone(report.History().Ops)
	for _, c := range report.Checks {
		ops = append(ops, c.Operations...)
	}
	value := read.Output.String()
	writes := func(op checker.Operation) bool {
		return op.Key == read.Key && op.Op != "read" && (op.Input.String() == value || strings.HasSuffix(op.Input.String(), " "+value+"]"))
	}
	written := int64(0)
	for _, op := range ops {
		if writes(op) && op.Outcome != checker.OutcomeFailed {
			written = max(written, op.Return)
		}
	}
	return slices.ContainsFunc(ops, func(op checker.Operation) bool {
		return op.Key == read.Key && op.Op != "read" && op.Outcome == checker.OutcomeOK && !writes(op) && op.Call >= written && op.Return <= read.Call
	})
}

// isNil reports whether a server answers that a key has no value.
func isNil(body any) bool {
	a, ok := body.(kit.Answer)
	return ok && a.Value.IsNil()
}

// some reports whether an event in a range matches.
func some(r *record.Run, from, to uint64, match func(e *sim.Event) bool) (found bool) {
	r.Scan(from, true, func(e *sim.Event) bool {
		found = match(e)
		return !found && e.Number < to
	})
	return found
}

// content returns a message as text, with the operations that it contains as bytes.
func content(body any) string {
	text := fmt.Sprintf("%+v", body)
	if m, ok := body.(*raft.Message); ok {
		for _, e := range m.Entries {
			if op := e.Operation(); op.Key != "" {
				text += fmt.Sprintf(" %+v", kit.Decode[kit.Command](e.Data))
			}
		}
	}
	return text
}

// hasNumber reports whether a field of a message is a number.
func hasNumber(body any, text string) bool {
	return strings.Contains(fmt.Sprintf("%#v", body), fmt.Sprintf(":%#x", number(text)))
}

// TestFailureClaims checks every sentence about the known bugs of all systems against the run that it
// tells of.
func TestFailureClaims(t *testing.T) {
	named := 0
	for _, system := range nodes.All {
		for _, m := range system.Mutants[:min(effort.Of(1, len(system.Mutants)), len(system.Mutants))] {
			name := system.Name + "/" + m.Scenario
			r, report := recorded(t, name, scenarios.Options{Seed: 1, Mutant: m.Name, Knobs: m.Knobs})
			told := story.Of(r, report)
			if told == nil {
				continue // another seed shows the bug
			}
			if act, known := acts[system.Name+"/"+m.Name]; !strings.Contains(told.String(), act) {
				t.Errorf("%s, mutant %s: no sentence says %q:\n%s", name, m.Name, act, told)
			} else if known {
				named++
			}
			for _, s := range told.Sentences {
				if !holds(r, report, s) {
					t.Errorf("%s, mutant %s: not true at event %d: %s", name, m.Name, s.Event, s.Text)
				}
			}
		}
	}
	if want := effort.Of(1, len(acts)); named < want {
		t.Errorf("%d acts are named, expected at least %d", named, want)
	}
}

var stormSeeds = flag.Uint64("story.storms", 0, "number of seeds with which to check the stories of all storms with each bug")

// TestStormClaims checks every sentence about bugs that storms find. It takes minutes, so it needs a flag.
func TestStormClaims(t *testing.T) {
	for _, system := range nodes.All {
		for _, m := range system.Mutants {
			name := system.Name + "/" + cmp.Or(m.Storm, "storm")
			for seed := range *stormSeeds {
				r, report := recorded(t, name, scenarios.Options{Seed: seed + 1, Mutant: m.Name, Knobs: m.Knobs})
				told := story.Of(r, report)
				if told == nil {
					continue
				}
				for _, s := range told.Sentences {
					if !holds(r, report, s) {
						t.Errorf("%s, mutant %s, seed %d: not true at event %d: %s", name, m.Name, seed+1, s.Event, s.Text)
					}
				}
			}
		}
	}
}

// TestFailingRequests says why a server is behind if its requests fail.
func TestFailingRequests(t *testing.T) {
	s, err := nodes.All.Load("echo/calm")
	if err != nil {
		t.Fatal(err)
	}
	system := *s.System
	s.System, s.Checks = &system, []string{"behind"}
	system.Checks = []scenarios.Check{{Name: "behind", Claim: "n2 is up to date", AtEnd: true, Judge: func(*scenarios.Run) scenarios.Result {
		return scenarios.Violated("%s is behind", "n2")
	}}}
	place := system.Place
	system.Place = func(c *scenarios.Cluster) {
		place(c)
		c.World().Node("n2", func(p *sim.Proc) {
			for ; ; p.Sleep(100 * time.Millisecond) {
				_, _ = sim.Call[any](p, "n1", "hello", time.Second)
			}
		})
	}
	tape := record.New(record.Options{})
	run, err := scenarios.NewRun(s, scenarios.Options{Seed: 1, Observe: func(run *scenarios.Run) { tape.Watch(run.World) }})
	if err != nil {
		t.Fatal(err)
	}
	defer run.Close()
	report := run.Execute(nil)
	tape.Finish()
	told := story.Of(tape, report)
	if !strings.Contains(told.String(), "From now on, every string of n2 to n1 fails: connection refused.") {
		t.Error(told)
	}
	for _, s := range told.Sentences {
		if !holds(tape, report, s) {
			t.Errorf("not true at %v: %s", s.At, s.Text)
		}
	}
}

// TestShortRecord tells the same story from a record that ends with the failure.
func TestShortRecord(t *testing.T) {
	for _, name := range []string{"cache/race", "replica/own-post", "replica/failover", "raft/minority-leader", "app/every-tier"} {
		s, o, _ := execute(t, name, "", 1)
		r, report := recorded(t, name, o)
		whole := story.Of(r, report)
		short, err := story.Tell(context.Background(), s, o, report)
		if err != nil || short.String() != whole.String() {
			t.Errorf("%s: %v\n%sexpected\n%s", name, err, short, whole)
		}
	}
}

// TestHerd tells the mechanism of a failure that has neither a fault nor a broken rule.
func TestHerd(t *testing.T) {
	told := story.Of(recorded(t, "devices/herd", scenarios.Options{Seed: 1})).String()
	if want := "queues more requests than it can serve in 1s, and refuses none"; !strings.Contains(told, want) {
		t.Errorf("no sentence says %q:\n%s", want, told)
	}
}
