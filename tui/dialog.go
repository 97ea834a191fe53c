package tui

import (
	"os"
	"slices"
	"strings"

	"github.com/orrery-sim/orrery/internal/base/suggest"
	"github.com/orrery-sim/orrery/tui/draw"
	"github.com/orrery-sim/orrery/tui/screen"
)

// dialog is a text, a line to type in, and a list of commands that the line filters. Each part may be missing.
// All menus and questions of the player are dialogs.
type dialog struct {
	title string
	text  string // above the line

	line    *input
	hint    string                                    // in the line while it is empty
	typed   func(text string) (screen.Command, error) // the command that was typed, if it is not in the list
	files   bool                                      // what is typed is a path
	literal bool                                      // what is typed counts, rather than an entry that begins with it

	entries []screen.Command
	topics  func(entry int, search string) bool // whether an entry is about what was typed; may be nil
	hidden  func(entry int, search string) bool // may be nil
	details func(entry int) string              // more than its help; may be nil
	terms   []string                            // to suggest if nothing matches
	shown   []int                               // entries that match the line
	list    draw.List                           // of shown, and then of the typed command
	valid   bool                                // what was typed is a command

	problem string // with what was typed
	rows    [2]int // the first line of the list, and its height
	x, y    int    // of the upper left corner
	scroll  int    // of a text without a list
}

// filter updates the list after the line has changed.
func (d *dialog) filter() {
	search := ""
	if d.line != nil {
		search = strings.TrimSpace(d.line.String())
	}
	d.problem, d.shown, d.valid = "", nil, false
	best := make([][]int, 3) // names that begin with the search, names that contain it, others
	for i := range d.entries {
		if rank := d.rank(i, search); rank < len(best) && (d.hidden == nil || !d.hidden(i, search)) {
			best[rank] = append(best[rank], i)
		}
	}
	d.shown = slices.Concat(best...)
	if search != "" && d.typed != nil && len(d.entries) > 0 && !slices.ContainsFunc(d.shown, func(i int) bool { return d.entries[i].Name == search }) {
		d.valid = d.isValid(search)
	}
	d.list = draw.List{Count: len(d.shown)}
	if d.valid {
		d.list.Count++
	}
	if d.literal && search != "" {
		d.list.Selected = slices.IndexFunc(d.shown, func(i int) bool { return d.entries[i].Name == search })
		if d.list.Selected < 0 {
			d.list.Selected = d.list.Count - 1
		}
		d.list.Selected = max(d.list.Selected, 0)
	}
}

// isValid reports whether a text is a command. It is asked at each key, so it reads no file.
func (d *dialog) isValid(text string) bool {
	if d.files {
		info, err := os.Stat(text)
		return err == nil && info.Mode().IsRegular()
	}
	_, err := d.typed(text)
	return err == nil
}

// rank tells how well an entry matches a search: 0 is best, 3 is not at all.
func (d *dialog) rank(entry int, search string) int {
	e := &d.entries[entry]
	name, search := strings.ToLower(e.Name), strings.ToLower(search)
	has := func(text string) bool {
		return !slices.ContainsFunc(strings.Fields(search), func(w string) bool { return !strings.Contains(text, w) })
	}
	switch {
	case strings.HasPrefix(name, search):
		return 0
	case has(name):
		return 1
	case has(name + " " + strings.ToLower(e.Help)), d.topics != nil && d.topics(entry, search):
		return 2
	}
	return 3
}

// chosen returns the command to carry out, or false if there is none yet.
func (d *dialog) chosen() (screen.Command, bool) {
	if d.list.Selected < len(d.shown) {
		return d.entries[d.shown[d.list.Selected]], true
	}
	if d.typed == nil {
		return screen.Command{}, false
	}
	c, err := d.typed(strings.TrimSpace(d.line.String()))
	if err != nil {
		d.problem = oneLine(err)
	}
	return c, err == nil
}

// press answers a key. It returns a command if one was chosen.
func (d *dialog) press(key, text string) (do func(), closed bool) {
	switch {
	case key == "esc":
		return nil, true
	case key == "enter" && d.line == nil && len(d.entries) == 0:
		return nil, true
	case key == "enter":
		if c, ok := d.chosen(); ok {
			return c.Do, true
		}
	case len(d.entries) == 0 && d.line == nil:
		list := draw.List{Count: 1 << 10, Selected: d.scroll}
		list.Press(key, d.rows[1])
		d.scroll = list.Selected
	case d.list.Press(key, d.rows[1]):
	case d.line == nil: // the keys of the commands work
		if i := slices.IndexFunc(d.entries, func(c screen.Command) bool { return c.Key == key }); i >= 0 {
			return d.entries[i].Do, true
		}
	case d.line.press(key, text):
		d.filter()
	}
	return nil, false
}

// click selects the entry at a place of the screen, or chooses it if it is selected.
func (d *dialog) click(x, y int) (do func(), closed bool) {
	before := d.list.Selected
	if row := y - d.y - d.rows[0]; row >= 0 && row < d.rows[1] && d.list.Click(row) && d.list.Selected == before {
		return d.press("enter", "")
	}
	return nil, false
}

// draw draws the dialog over the middle of a canvas, no larger than necessary.
func (d *dialog) draw(c *draw.Canvas) {
	width := min(c.Width(), 100)
	var text []string
	if d.text != "" {
		text = draw.Wrap(d.text, width-4)
	}
	height := min(2+len(text)+len(d.entries)+5, c.Height()-2)
	if len(d.entries) > 0 {
		height = max(height, min(14, c.Height()-2))
	}
	d.x, d.y = (c.Width()-width)/2, max(1, (c.Height()-height)/3)
	box := c.Part(d.x, d.y, width, height)
	box.Fill(' ', draw.Plain)
	box.Box(d.title, true)
	d.drawInside(box.Part(2, 1, width-4, height-2), text)
	d.rows[0]++
}

// drawInside draws the parts below each other. The last lines show what is wrong, or the whole help of the
// selected entry.
func (d *dialog) drawInside(c *draw.Canvas, text []string) {
	if d.line == nil && len(d.entries) == 0 {
		d.rows = [2]int{0, c.Height()}
		d.scroll = max(min(d.scroll, len(text)-c.Height()), 0)
		text = text[d.scroll:]
	}
	if room := c.Height() - min(len(d.entries), 3) - 2; len(d.entries) > 0 && len(text) > room {
		text = text[len(text)-max(room, 0):] // a question stands at the end
	}
	y := 0
	for ; y < min(len(text), c.Height()); y++ {
		c.Text(0, y, text[y], draw.Plain)
	}
	if d.line != nil {
		c.Text(0, y, ">", draw.Key)
		d.line.draw(c.Part(2, y, c.Width()-2, 1), d.hint)
		y++
	}
	about, ink := d.problem, draw.Bad
	if about == "" {
		if about, ink = "", draw.Dim; d.list.Selected < len(d.shown) {
			about = d.entries[d.shown[d.list.Selected]].Help
			if d.details != nil {
				about += "\n" + d.details(d.shown[d.list.Selected])
			}
		} else if d.list.Count == 0 && len(d.entries) > 0 {
			about = "nothing matches" + suggest.Hint(strings.TrimSpace(d.line.String()), d.terms)
		}
	}
	below, foot := draw.Wrap(about, c.Width()), 0
	switch {
	case d.problem != "": // what to do about it stands at the end
		foot = min(len(below), c.Height()*2/3)
	case d.details != nil:
		below, foot = append([]string{""}, below...), min(7, c.Height()/3)
	case len(d.entries) > 0:
		foot = min(max(len(below), 2), 3, c.Height()/3) // the list does not jump while one moves in it
	default:
		foot = min(len(below), 3)
	}
	d.rows = [2]int{y, max(c.Height()-y-foot, 0)}
	d.drawList(c.Part(0, y, c.Width(), d.rows[1]))
	for i := range min(len(below), foot) {
		c.Text(0, c.Height()-foot+i, below[i], ink)
	}
}

func (d *dialog) drawList(c *draw.Canvas) {
	names := 0
	if d.valid {
		names = draw.Width(d.line.String())
	}
	for _, i := range d.shown {
		names = max(names, draw.Width(d.entries[i].Name))
	}
	if slices.ContainsFunc(d.entries, func(e screen.Command) bool { return e.Help != "" }) {
		names = min(names, c.Width()*3/5)
	}
	from, to := d.list.Show(c.Height())
	for row := from; row < to; row++ {
		e := screen.Command{Help: "as you typed it"}
		if row < len(d.shown) {
			e = d.entries[d.shown[row]]
		} else {
			e.Name = strings.TrimSpace(d.line.String())
		}
		y := row - from
		c.Fit(2, y, names, e.Name, draw.Plain)
		key := keyNames.Replace(e.Key)
		c.Fit(names+4, y, c.Width()-names-7-draw.Width(key), e.Help, draw.Dim)
		c.Right(c.Width()-2, y, key, draw.Key)
		if row == d.list.Selected {
			c.Set(0, y, '▸', draw.Selected)
			c.Ink(0, y, c.Width()-2, draw.Selected)
		}
	}
	d.list.Mark(c)
}

// keyNames maps the names of keys to those that people read.
var keyNames = strings.NewReplacer("left", "←", "right", "→", "up", "↑", "down", "↓")

// oneLine returns the text of an error in one line.
func oneLine(err error) string { return strings.Join(strings.Fields(err.Error()), " ") }
