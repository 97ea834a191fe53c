package draw_test

import (
	"testing"

	"github.com/orrery-sim/orrery/tui/draw"
)

func TestShortenCutsNoNumber(t *testing.T) {
	for _, c := range []struct {
		text  string
		width int
		want  string
	}{{"running 1138", 10, "running …"}, {"took 1,250ms in all", 12, "took …"}, {"n1 follower", 8, "n1 foll…"}} {
		if got := draw.Shorten(c.text, c.width); got != c.want {
			t.Errorf("%q in %d columns is %q, expected %q", c.text, c.width, got, c.want)
		}
	}
}

func TestFlaws(t *testing.T) {
	c := draw.New(10, 2)
	c.Box("", false)
	c.Text(1, 0, "stock", draw.Plain)
	c.Part(1, 0, 2, 1).Fill(' ', draw.Plain)
	c.Text(1, 0, "cl", draw.Plain)
	if flaws := c.Flaws(); len(flaws) > 0 {
		t.Errorf("a title and an erased text have the flaws %q", flaws)
	}
	c.Set(3, 0, '●', draw.Plain)
	c.Part(0, 1, 3, 1).Text(0, 0, "1138", draw.Plain)
	if flaws := c.Flaws(); len(flaws) != 2 {
		t.Errorf("flaws %q, expected a covered text and a cut one", flaws)
	}
}
