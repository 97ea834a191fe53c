package story

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/orrery-sim/orrery/internal/view/scene"
	"github.com/orrery-sim/orrery/tui/draw"
	"github.com/orrery-sim/orrery/tui/internal/look"
)

// tiers lists services, each indented below its callers. If there is no room for all, it keeps the worst. Replicas
// that do not run stand below their service.
func (p *picture) tiers(height int) {
	now, at := p.run.Tape().Scene(), p.run.At()
	from, to := now.Window(at)
	shown := slices.Clone(now.Services)
	room := height - 1
	if len(shown) > room {
		shown = shown[:max(room-1, 0)]
		p.c.Fit(1, height-1, p.c.Width()-1, fmt.Sprintf("and %d more, on the screen services", len(now.Services)-len(shown)), draw.Dim)
	}
	slices.SortFunc(shown, func(a, b scene.Service) int { return cmp.Or(cmp.Compare(a.Layer, b.Layer), cmp.Compare(a.Row, b.Row)) })
	t := draw.Table{Columns: []draw.Column{{Title: "service"}, {Title: "up", Right: true}}}
	for _, title := range []string{"failed", "queue", "p99", "CPU", "calls/s"}[:min(max((p.c.Width()-24)/8, 1), 5)] {
		t.Columns = append(t.Columns, draw.Column{Title: title, Right: true})
	}
	var inks []draw.Ink
	spare := room - len(now.Services)
	for _, service := range shown {
		n := now.During(service.Name, from, to)
		up, broken := look.Replicas(&service, at)
		sign, ink := look.Health(n.Health())
		if broken && ink == draw.Plain {
			sign, ink = look.Health(scene.Strained)
		}
		indent := strings.Repeat(" ", min(max(service.Layer-1, 0), 6))
		t.Rows, inks = append(t.Rows, []string{
			string(sign) + " " + indent + service.Name, up, look.Failed(n), look.Count(n.Queue), look.Latency(n.P99), look.CPU(n.CPU),
			look.Rate(n.Rate),
		}), append(inks, ink)
		for _, r := range service.Replicas {
			if word := r.WordAt(at); word != scene.Running && word != scene.NotStarted && spare > 0 {
				sign, ink := look.Word(word)
				t.Rows, inks = append(t.Rows, []string{fmt.Sprintf("  %s%c %s %s", indent, sign, r.Name, word)}), append(inks, ink)
				spare--
			}
		}
	}
	t.Ink = func(row, _ int) draw.Ink { return inks[row] }
	t.Draw(p.c.Part(1, 0, p.c.Width()-1, height))
}
