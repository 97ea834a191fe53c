package tui

import (
	"os/exec"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"
)

// Frame is the message that time has passed on the wall.
func Frame(passed time.Duration) tea.Msg { return frame{passed} }

// Recording reports whether a run on display is not complete.
func (m *Model) Recording() bool { return m.recording() }

// WithoutFrames lets the model have frames only when a test sends them.
func (m *Model) WithoutFrames() {
	m.timer = func() tea.Cmd { return nil }
	m.poller = m.timer
}

// Poll is the message that it is time to look at the file.
func Poll() tea.Msg { return poll{} }

// WithEditor lets a function take the place of the editor. It gets the arguments of the command.
func (m *Model) WithEditor(edit func(args []string) error) {
	m.execute = func(c *exec.Cmd, then tea.ExecCallback) tea.Cmd {
		return func() tea.Msg { return then(edit(c.Args)) }
	}
}

// EditorCommand returns the command that edits a file.
var EditorCommand = editorCommand

// Keys returns the keys of all commands on the current screen.
func (m *Model) Keys() []string {
	var keys []string
	for _, c := range m.commands() {
		if c.Key != "" {
			keys = append(keys, c.Key)
		}
	}
	return keys
}

var named = map[string]rune{
	"enter": tea.KeyEnter, "esc": tea.KeyEscape, "space": tea.KeySpace, "tab": tea.KeyTab, "up": tea.KeyUp, "down": tea.KeyDown,
	"left": tea.KeyLeft, "right": tea.KeyRight, "home": tea.KeyHome, "end": tea.KeyEnd, "backspace": tea.KeyBackspace,
	"pgup": tea.KeyPgUp, "pgdown": tea.KeyPgDown,
}

// KeyNamed is the key of a name such as enter or ctrl+c.
func KeyNamed(name string) (tea.KeyPressMsg, bool) {
	for prefix, mod := range map[string]tea.KeyMod{"ctrl+": tea.ModCtrl, "alt+": tea.ModAlt, "shift+": tea.ModShift} { // order-free: one fits
		if rest, ok := strings.CutPrefix(name, prefix); ok {
			key, isNamed := KeyNamed(rest)
			if !isNamed {
				key.Code = rune(rest[0])
			}
			key.Mod |= mod
			return key, true
		}
	}
	code, ok := named[name]
	return tea.KeyPressMsg{Code: code}, ok
}
