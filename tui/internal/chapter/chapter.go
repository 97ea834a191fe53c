// Package chapter draws the views of the course in a terminal, and answers their keys.
package chapter

import (
	"slices"

	"github.com/orrery-sim/orrery/internal/view/course"
	"github.com/orrery-sim/orrery/tui/draw"
)

// Page is a view with its selection.
type Page struct {
	view   *course.View
	rows   draw.List
	action int // of the selected row
	scroll int // of the text above the rows, if it does not fit

	buttons []button // as they were drawn last
}

type button struct{ x, y, width, row, action int }

// Show shows a view. Within a step, the selection stays on its button, unless the view asks for another row.
func (p *Page) Show(v *course.View, isSameStep bool) {
	before, had := p.selected()
	p.view, p.rows.Count, p.scroll = v, len(v.Rows), 0
	if isSameStep && had && v.First == 0 && p.rows.Selected < len(v.Rows) {
		sameLabel := func(a course.Action) bool { return a.Label == before.Label }
		if i := slices.IndexFunc(v.Rows[p.rows.Selected].Actions, sameLabel); i >= 0 && v.Lanes == nil {
			p.action = i
			return
		}
	}
	p.rows.Selected = v.First
	p.enterRow()
}

// Update replaces an unfinished view, and keeps the selection.
func (p *Page) Update(v *course.View) { p.view, p.rows.Count = v, len(v.Rows) }

// enterRow selects the chosen action of the row, or its first one.
func (p *Page) enterRow() {
	p.action = 0
	if p.rows.Selected < len(p.view.Rows) {
		p.action = max(0, slices.IndexFunc(p.view.Rows[p.rows.Selected].Actions, func(a course.Action) bool { return a.Chosen }))
	}
}

func (p *Page) selected() (course.Action, bool) {
	if p.view == nil || p.rows.Selected >= len(p.view.Rows) || p.action >= len(p.view.Rows[p.rows.Selected].Actions) {
		return course.Action{}, false
	}
	return p.view.Rows[p.rows.Selected].Actions[p.action], true
}

// Press answers a key, and returns the action that it chooses, if any.
func (p *Page) Press(key string) (course.Action, bool) {
	const page = 5 // lines
	if p.view == nil {
		return course.Action{}, false
	}
	switch key {
	case "enter", "space":
		return p.selected()
	case "left":
		p.action = max(p.action-1, 0)
	case "right", "tab":
		p.action = max(0, min(p.action+1, len(p.view.Rows[p.rows.Selected].Actions)-1))
	case "pgdown":
		p.scroll += page
	case "pgup":
		p.scroll = max(p.scroll-page, 0)
	default:
		if p.rows.Press(key, len(p.view.Rows)) {
			p.enterRow()
		}
	}
	return course.Action{}, false
}

// Click returns the action at a place, if any.
func (p *Page) Click(x, y int) (course.Action, bool) {
	for _, b := range p.buttons {
		if y == b.y && x >= b.x && x < b.x+b.width {
			p.rows.Selected, p.action = b.row, b.action
			return p.selected()
		}
	}
	return course.Action{}, false
}
