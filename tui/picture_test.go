package tui_test

import (
	"fmt"
	"html"
	"regexp"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/orrery-sim/orrery/internal/dev/golden"
	"github.com/orrery-sim/orrery/nodes"
	"github.com/orrery-sim/orrery/tui"
	"github.com/orrery-sim/orrery/tui/draw"
	"github.com/orrery-sim/orrery/tui/play"
)

// TestPicture compares the picture in the README with the player's screen; -update draws
// it again.
func TestPicture(t *testing.T) {
	scenario, err := nodes.All.Load("raft/minority-leader")
	if err != nil {
		t.Fatal(err)
	}
	m, err := tui.New(tui.Config{Catalog: nodes.All, Theme: draw.Themes[0], Dir: t.TempDir(), Script: &play.Script{Scenario: scenario, Seed: 2, Mutant: "reads-without-quorum"}})
	if err != nil {
		t.Fatal(err)
	}
	const width, height = 118, 32
	p := seat(t, m, width, height)
	p.keys("down", "down", "down", "down") // to the stale read
	golden.Check(t, svg(p.m.View().Content, width, height), "../docs/pictures/player.svg")
}

var escape = regexp.MustCompile("\x1b\\[([0-9;]*)m")

// svg draws what a terminal shows. Each run of one colour is stretched to its columns, so
// that frames meet whatever font the reader has.
func svg(screen string, width, height int) string {
	const w, h = 8, 17 // of a cell
	var b strings.Builder
	fmt.Fprintf(&b, `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %d %d" font-family="ui-monospace,'DejaVu Sans Mono',Menlo,Consolas,monospace" font-size="13">`+"\n", width*w+2*w, height*h+h)
	b.WriteString(`<rect width="100%" height="100%" rx="6" fill="#11151c"/>` + "\n")
	for y, line := range strings.Split(screen, "\n") {
		x, style := 0, ""
		for rest := line; rest != ""; {
			text := rest
			at := escape.FindStringSubmatchIndex(rest)
			if at != nil {
				text = rest[:at[0]]
			}
			if n := utf8.RuneCountInString(text); n > 0 {
				fill, back := colours(style)
				if back != "" {
					fmt.Fprintf(&b, `<rect x="%d" y="%d" width="%d" height="%d" fill="%s"/>`, x*w+w, y*h+h/2, n*w, h, back)
				}
				if strings.TrimSpace(text) != "" {
					fmt.Fprintf(&b, `<text x="%d" y="%d" textLength="%d" lengthAdjust="spacingAndGlyphs" xml:space="preserve" fill="%s">%s</text>`,
						x*w+w, y*h+h+5, n*w, fill, html.EscapeString(text))
				}
				x += n
			}
			if at == nil {
				break
			}
			style = rest[at[2]:at[3]]
			rest = rest[at[1]:]
		}
		b.WriteByte('\n')
	}
	b.WriteString("</svg>\n")
	return b.String()
}

var rgb = regexp.MustCompile(`(3|4)8;2;(\d+);(\d+);(\d+)`)

// colours returns the colours that an escape sequence sets.
func colours(style string) (text, back string) {
	text = "#d5dae3"
	for _, m := range rgb.FindAllStringSubmatch(style, -1) {
		colour := fmt.Sprintf("rgb(%s,%s,%s)", m[2], m[3], m[4])
		if m[1] == "3" {
			text = colour
		} else {
			back = colour
		}
	}
	return text, back
}
