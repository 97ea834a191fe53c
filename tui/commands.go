package tui

import (
	"slices"

	"github.com/orrery-sim/orrery/tui/draw"
	"github.com/orrery-sim/orrery/tui/internal/services"
	"github.com/orrery-sim/orrery/tui/internal/tray"
	"github.com/orrery-sim/orrery/tui/screen"
)

// commands returns everything that can be done now: the commands of the screen first. Keys, help, the last
// line and the list of commands all come from here.
func (m *Model) commands() []screen.Command {
	var list []screen.Command
	if m.next != nil {
		list = append(list, *m.next)
	}
	switch p := m.run().Latest().Progress(); {
	case !p.Ended:
		list = append(list, screen.Command{Key: "x", Name: "stop", Help: "stop the run, and keep what it has done", Do: m.run().Close})
	case p.Report == nil && p.Err == nil:
		again := func() { m.Change(m.run().Script(), "run again") }
		list = append(list, screen.Command{Key: "x", Name: "run again", Help: "run the stopped run to its end", Do: again})
	}
	edit := screen.Command{Key: "e", Name: "edit", Help: "edit the scenario in $EDITOR; a built-in one is copied first", Do: m.edit}
	if list = append(list, m.screens[m.shown].Commands()...); m.screens[m.shown].Name() == services.Name {
		list = append(list, edit)
	}
	list = append(list, []screen.Command{
		{Key: "a", Name: "break", Help: "break something now: any fault, such as the crash of a server", Do: m.breakSomething},
		{Key: "b", Name: "what if", Help: "begin a second future here, to change it and compare both", Do: m.fork},
	}...)
	if len(m.runs) == 2 {
		list = append(list,
			screen.Command{Key: "o", Name: "other", Help: "act on the other future", Do: func() { m.active = 1 - m.active }},
			screen.Command{Name: "first difference", Help: "go to the first event in which the futures differ", Do: m.toDifference},
			screen.Command{Name: "close other future", Help: "continue with this future alone", Do: m.closeOther},
		)
	}
	list = append(list, []screen.Command{
		{Key: "m", Name: "messages", Help: "stop time, and deliver, hold or drop the pending messages", Do: func() { m.Switch(tray.Name) }},
		edit,
		{Key: "s", Name: "save", Help: "save this run as a scenario file and a Go test", Do: m.save},
		{Key: "u", Name: "undo", Help: "undo the last change", Do: m.undo},
		{Key: "c", Name: "settings", Help: "change the seed, the mutant or a knob", Do: func() { m.settings("") }, Minor: true},
		{Key: "g", Name: "gallery", Help: "search for another scenario", Do: func() { m.show(m.gallery()) }, Minor: true},
		{Key: "tab", Name: "next screen", Help: "show the next screen, such as story or services", Do: func() { m.shown = m.following() }},
		{Key: ":", Name: "more", Help: "search all commands and scenarios", Do: m.more},
		{Key: "?", Name: "help", Help: "show the keys", Do: m.help},
		{Key: "q", Name: "quit", Help: "leave the player", Do: func() { m.leave(m.quit) }},
		{Name: "faults", Help: "disable or remove faults of this run", Do: m.faults},
		{Name: "go to", Help: "go to a time or an event", Do: m.goTo},
		{Name: "redo", Help: "repeat a change that you have undone", Do: m.redo},
		{Name: "reproduce", Help: "show the command that repeats this run", Do: m.reproduce},
		{Name: "theme", Help: "change the colours", Do: m.chooseTheme},
		{Key: "esc", Name: "start page", Help: "choose another scenario", Do: func() { m.leave(m.close) }, Minor: true},
	}...)
	if s := m.run().Script().Scenario; s.Lesson != nil {
		list = append(list, screen.Command{Name: "lesson", Help: "guess what happens in this scenario, then see it", Do: func() { m.question(s, nil) }})
	}
	for _, s := range m.tabs() {
		list = append(list, screen.Command{Name: s.Name(), Help: "show this screen", Do: func() { m.Switch(s.Name()) }})
	}
	return withoutShadowed(list)
}

// withoutShadowed takes the key from each command whose key an earlier one has, and removes repeated commands.
func withoutShadowed(all []screen.Command) (list []screen.Command) {
	for _, c := range all {
		i := slices.IndexFunc(list, func(earlier screen.Command) bool { return c.Key != "" && earlier.Key == c.Key })
		if i >= 0 && list[i].Name == c.Name {
			continue
		} else if i >= 0 {
			c.Key = ""
		}
		list = append(list, c)
	}
	return list
}

// more lists all commands, and all scenarios.
func (m *Model) more() {
	list := m.commands()
	commands := len(list)
	found := m.scenarios()
	for _, s := range found {
		list = append(list, m.openCommand(s))
	}
	m.show(&dialog{
		title: "commands and scenarios", line: &input{}, hint: "search, or type the path of a scenario file", entries: list,
		topics: func(entry int, search string) bool { return entry >= commands && found[entry-commands].Matches(search) },
		terms:  terms(found),
		typed:  m.typedFile, files: true,
	})
}

// signs explains the picture of the cluster.
const signs = "★ leader, ■ server, □ client, ✕ crashed, ‖ paused, ● message, ○ reply, ╳ cut"

// help lists the keys of the screen. They also work in the list.
func (m *Model) help() {
	list := slices.DeleteFunc(m.commands(), func(c screen.Command) bool { return c.Key == "" })
	name, text := m.screens[m.shown].Name(), signs
	if name == services.Name {
		text = "✗ 5% of the calls fail, ! some fail, or it is overloaded, ▒ fault. Numbers are those of the marked period."
	}
	m.show(&dialog{title: "keys of the screen " + name, text: text, entries: list})
}

func (m *Model) goTo() {
	m.Ask("go to", "", "a time such as 5.25s, or an event number such as 8112", func(text string) error {
		_, _, err := place(text)
		return err
	}, func(text string) { m.Fail(m.goToPlace(text)) })
}

func (m *Model) chooseTheme() {
	var list []screen.Command
	for _, t := range draw.Themes {
		list = append(list, screen.Command{Name: t.Name, Help: t.Help, Do: func() { m.theme = t }})
	}
	m.Choose("theme", list)
}
