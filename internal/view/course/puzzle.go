package course

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/internal/view/scene"
	"github.com/orrery-sim/orrery/sim/record"
)

// puzzle asks to make a check fail by delivering, holding and dropping messages.
type puzzle struct {
	small `yaml:",inline"`
	Goal  string
	Text  string
	Check string
	Moves int
	Hint  string
	Why   string // shown when it is solved
}

// isMove reports whether a fault is one move at one time. A puzzle accepts nothing else, because a state can come from a link.
func isMove(text string) bool {
	f, err := faults.Parse(text)
	_, isAction := f.Step.(faults.Action)
	return err == nil && isAction && len(f.Moves()) == 1 && f.When == faults.When{At: f.At}
}

func (c *Course) showPuzzle(v *View, ch *chapter, s State) error {
	z := &ch.Break
	v.Title, v.Text = "Break it: "+z.Goal, paragraphs(z.Text)
	if len(s.Moves) > z.Moves || slices.ContainsFunc(s.Moves, func(move string) bool { return !isMove(move) }) {
		return fmt.Errorf("expected at most %s with messages", record.Count(z.Moves, "move"))
	}
	p, err := c.play(z.small, s.Moves)
	if err != nil {
		return err
	}
	start := p.Operations()[0].Called
	last := max(p.end, p.Operations()[len(p.Operations())-1].Ended) // a client can read once more after the moves
	s.At = max(s.At, start)
	if s.At >= p.end {
		v.Lanes = p.lanes(start, last, last, nil)
		judge(v, ch, s, p)
		return nil
	}
	tray := p.standstill(s.At).Tray()
	held := map[uint64]bool{}
	for _, pending := range tray {
		held[pending.ID] = pending.Held
	}
	v.Lanes = p.lanes(start, s.At, last, held)
	v.say("", "Time stands still. You have %s left.", record.Count(z.Moves-len(s.Moves), "move"))
	if s.Hint {
		v.say("", "Hint: %s", paragraphs(z.Hint)[0])
	}
	later, ended, hinted := s, s, s
	later.At, ended.At, hinted.Hint = p.next(s.At, p.end), p.end, true
	v.add(goTo("Next message", later), goTo("Run to the end", ended))
	for _, pending := range tray {
		if m, isShown := p.message(pending.ID); isShown {
			v.Rows = append(v.Rows, p.trayRow(pending, m, s, len(s.Moves) < z.Moves))
		}
	}
	v.add(append(takeBack(s), goTo("Hint", hinted))...)
	return nil
}

func (p *played) standstill(at time.Duration) scene.Standstill {
	return scene.Standstill{Record: p.Run, Faults: p.schedule, FaultsEnd: p.end, At: at}
}

func (p *played) trayRow(pending scene.Pending, m message, s State, canMove bool) Row {
	row := Row{Line: Line{Text: fmt.Sprintf("%s → %s  %s", pending.From, pending.To, m.kind)}, Actions: []Action{}}
	if pending.Held {
		row.Note = "held"
	} else if pending.Lost {
		row.Note = "lost, and will be sent again"
	}
	for _, move := range pending.Moves {
		if f, err := p.standstill(s.At).Intervene(move, pending.ID); err == nil && canMove {
			moved := s
			moved.At, moved.Moves = f.At, append(slices.Clip(s.Moves), f.String())
			row.Actions = append(row.Actions, goTo(strings.ToUpper(string(move[:1]))+string(move[1:]), moved))
		}
	}
	return row
}

// takeBack returns the actions that undo the last move, and all of them.
func takeBack(s State) []Action {
	again := goTo("Start again", State{Chapter: s.Chapter, Step: s.Step, Hint: s.Hint})
	if len(s.Moves) == 0 {
		return []Action{again}
	}
	last, _ := faults.Parse(s.Moves[len(s.Moves)-1]) // the run has accepted it
	s.At, s.Moves = last.At-time.Nanosecond, s.Moves[:len(s.Moves)-1]
	return []Action{goTo("Undo", s), again}
}

func judge(v *View, ch *chapter, s State, p *played) {
	z := &ch.Break
	play := &Play{Name: ch.Name + "-break", Text: z.Scenario, Seed: p.report.Seed, Faults: s.Moves}
	v.add(append(takeBack(s), Action{Label: "Open in the player", Play: play})...)
	for _, result := range p.report.Checks {
		if result.Check != z.Check {
			continue
		}
		if !p.report.Failed(z.Check) {
			v.say(Bad, "Not yet. The checker finds nothing against this claim: %s.", result.Claim)
			return
		}
		v.say(Good, "Solved in %s. The checker says: %s.", record.Count(len(s.Moves), "move"), result.Reason)
		v.say("", "%s", paragraphs(z.Why)[0])
		v.Earns, v.First = []string{ch.key(breakStep)}, 1
	}
}
