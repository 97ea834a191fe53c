package tui

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/tui/draw"
	"github.com/orrery-sim/orrery/tui/internal/tray"
	"github.com/orrery-sim/orrery/tui/play"
	"github.com/orrery-sim/orrery/tui/screen"
	"github.com/orrery-sim/orrery/tui/tape"
)

// example is a fault to offer, and what it does.
type example struct{ fault, help string }

// clusterFaults are offered first, nodeFaults for each server.
var (
	clusterFaults = []example{
		{"crash leader", "the current leader loses its memory and keeps its disk"},
		{"crash random 1", "a random server loses its memory and keeps its disk"},
		{"isolate leader", "cut the leader off from the other servers"},
		{"partition majority | minority", "split the servers, with the leader in the minority"},
		{"loss 20% all", "every link loses 20% of the messages"},
		{"delay 100ms all", "100ms more latency on every link"},
		{"load 5x", "5 times as many requests"},
	}
	nodeFaults = []example{
		{"crash %s", "lose memory, keep the disk"},
		{"pause %s", "freeze it; it keeps its memory"},
		{"isolate %s", "cut it off from the other servers"},
		{"slow 10x %s", "its CPU is 10 times slower"},
		{"clock jump 2s %s", "its clock jumps ahead by 2s"},
		{"disk slow 20x %s", "its disk is 20 times slower"},
		{"disk full %s", "no space left: writes fail"},
		{"power-loss %s", "crash; unsynced writes can be lost"},
	}
)

// breakSomething offers faults that begin now, and the end of those that were added.
func (m *Model) breakSomething() {
	run := m.run()
	if end := run.Tape().Scene().FaultsEnd; run.Now() >= end {
		m.Fail(fmt.Errorf("faults end at %s: go to an earlier moment to add one", draw.Seconds(end)))
		return
	}
	list := m.messageMoves()
	do := func(fault string) func() { return func() { m.do(fault) } }
	for _, e := range clusterFaults {
		if _, err := m.parseFault(e.fault); err == nil { // not every system has a leader
			list = append(list, screen.Command{Name: e.fault, Help: e.help, Do: do(e.fault)})
		}
	}
	for i, f := range run.Script().Acts {
		if f.For == 0 && f.At <= run.At() {
			list = append(list, screen.Command{Name: "end " + f.Step.String(), Help: "end the fault of " + draw.Seconds(f.At), Do: func() {
				m.Fail(m.undoable("ended: "+f.Step.String(), run.End(i)))
			}})
		}
	}
	const most = 12 // servers for which all faults are listed
	for i, n := range run.Tape().Nodes() {
		for _, e := range nodeFaults {
			if fault := fmt.Sprintf(e.fault, n.Name); !n.Client && i < most {
				list = append(list, screen.Command{Name: fault, Help: e.help, Do: do(fault)})
			}
		}
	}
	for i := range faults.Catalog {
		if f, err := faults.Parse(faults.Catalog[i].Example); err == nil {
			what := f.Step.String()
			list = append(list, screen.Command{Name: what + " …", Help: faults.Catalog[i].Doc, Do: func() { m.editFault(what) }})
		}
	}
	m.show(&dialog{
		title: "break something at " + draw.Seconds(run.Now()), line: &input{}, hint: "search, or type a fault such as crash n2", entries: list,
		typed: func(text string) (screen.Command, error) {
			fault, err := m.parseFault(text)
			return screen.Command{Do: do(fault)}, err
		},
	})
}

// messageMoves offers the moves with the message of the event that is selected for debugging. If it has arrived, they
// are made when it is sent.
func (m *Model) messageMoves() (list []screen.Command) {
	run := m.run()
	message, found := run.Tape().Message(run.Tape().SendOf(run.Event()))
	if !found || m.screens[m.shown].Name() != "debug" {
		return nil
	}
	at := run.At()
	if message.End != 0 && message.Ended <= at {
		at = message.Sent
	}
	for _, pending := range tray.Standstill(m, at).Tray() {
		for _, move := range pending.Moves {
			if pending.ID == message.Send {
				name := pending.Action(move).Name
				help := fmt.Sprintf("%s to %s: %s", pending.Name, pending.To, tray.Help[move])
				list = append(list, screen.Command{Name: name, Help: help, Do: func() { tray.Make(m, at, move, pending) }})
			}
		}
	}
	return list
}

// editFault asks for a fault.
func (m *Model) editFault(begin string) {
	m.Ask("fault", begin, "The fault begins now, and lasts until you end it with a.", func(text string) error {
		_, err := m.parseFault(text)
		return err
	}, m.do)
}

// parseFault returns the standard form of a fault if it can begin now.
func (m *Model) parseFault(text string) (string, error) {
	step, err := faults.ParseStep(text)
	if err != nil {
		return "", err
	}
	_, err = m.run().Script().Do(m.run().Now(), step.String())
	return step.String(), err
}

// do begins a fault now.
func (m *Model) do(fault string) {
	err := m.run().Do(fault)
	m.Fail(m.undoable("at "+draw.Seconds(m.run().At())+": "+fault, err))
}

// undo takes back the last change; redo makes it again.
func (m *Model) undo() { m.revert("undone: ", m.run().Undo) }
func (m *Model) redo() { m.revert("redone: ", m.run().Redo) }

func (m *Model) revert(verb string, revert func() (did string, err error)) {
	did, err := revert()
	if did == "" {
		verb = "no change left"
	}
	m.changed(verb+did, err)
}

// faults lists the faults of the run, to disable or remove them.
func (m *Model) faults() {
	script := m.run().Script()
	var list []screen.Command
	for i, f := range script.Acts {
		list = append(list, screen.Command{Name: f.String(), Help: "added by you: remove it", Do: func() { m.Change(script.Without(i), "removed: "+f.String()) }})
	}
	for i, f := range script.Scenario.Faults {
		help, did := "part of the scenario: disable it", "disabled: "
		if slices.Contains(script.Off, i) {
			help, did = "part of the scenario, disabled: enable it", "enabled: "
		}
		list = append(list, screen.Command{Name: f.String(), Help: help, Do: func() { m.Change(script.Switch(i), did+f.String()) }})
	}
	if script.Scenario.Storm != nil {
		t := m.run().Tape()
		for _, mark := range t.Marks() {
			byHand := slices.ContainsFunc(script.Acts, func(f faults.Fault) bool { return f.String() == mark.Text })
			if e, ok := t.Event(mark.Event); ok && mark.Kind == tape.MarkFault && e.Cause == 0 && !byHand {
				list = append(list, screen.Command{Name: mark.Text, Help: "from the storm: go there", Do: func() { m.GoTo(mark.Event) }})
			}
		}
	}
	if len(list) == 0 {
		m.Say("this run has no faults; a adds one")
		return
	}
	m.Choose("faults of this run", list)
}

// save saves the run as a scenario file and a Go test.
func (m *Model) save() {
	m.saveAs(strings.ReplaceAll(m.run().Script().Scenario.Name, ".", "-")+"-by-hand", nil)
}

// saveAs asks for a name. If saving has failed before, it shows the reason.
func (m *Model) saveAs(name string, failed error) {
	script, dir := m.run().Script(), m.config.Dir
	m.Ask("save as", name, "writes NAME.yaml for "+m.program()+" run, and NAME_test.go for go test", play.CheckName, func(name string) {
		m.Say("saving: repeating the run to check it …")
		m.Background(func(context.Context) func() {
			saved, err := play.Save(script, dir, name)
			return func() {
				m.notice = ""
				if err != nil {
					m.saveAs(name, err)
					return
				}
				m.show(m.savedDialog(saved))
			}
		})
	})
	if failed != nil {
		m.dialog().problem = oneLine(failed)
	}
}

// reproduce shows the command that repeats the run.
func (m *Model) reproduce() {
	report := m.run().Report()
	if report == nil {
		m.Say("the run has not ended yet")
		return
	}
	text := report.Command
	if m.run().Script().Edited() {
		text = "You have disabled faults of the scenario, so no command repeats this run. Save it with s."
	}
	m.show(&dialog{title: "reproduce", text: text + "\n\nesc closes this."})
}

func (m *Model) program() string { return cmp.Or(m.config.Program, "orrery") }

// savedDialog says how to repeat a saved run.
func (m *Model) savedDialog(saved play.Saved) *dialog {
	title := "saved " + filepath.Base(saved.Scenario)
	test := "\nThere is no Go test: it needs the system as a variable of a package in this module."
	if saved.Test != "" {
		title += " and " + filepath.Base(saved.Test)
		test = "  " + saved.Run
	}
	const text = "Outcome: %s. To repeat the run:\n\n  %s run %s\n%s\n\nesc closes this."
	return &dialog{title: title, text: fmt.Sprintf(text, saved.Outcome, m.program(), saved.Scenario, test)}
}
