// Package chart draws a comparison as bar charts, in SVG or PNG.
package chart

import (
	"fmt"
	"image/color"
	"io"
	"slices"
	"strings"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
	"gonum.org/v1/plot/vg/vgimg"
	"gonum.org/v1/plot/vg/vgsvg"

	"github.com/orrery-sim/orrery/internal/base/textfile"
	"github.com/orrery-sim/orrery/scenarios/compare"
)

// Sizes of the chart. People must be able to read it on a projector.
const (
	plotPanel  = 260 * vg.Length(1) // width of a panel
	plotBar    = 14 * vg.Length(1)
	plotStep   = 24 * vg.Length(1) // from bar to bar
	plotHead   = 44 * vg.Length(1) // a panel's title
	plotTitle  = 24 * vg.Length(1)
	plotAcross = 3 // panels in a row
	plotMargin = 16 * vg.Length(1)
)

// CheckName returns an error if the file of a chart has an unknown format.
func CheckName(path string) error {
	if ext := textfile.Ext(path); ext != ".svg" && ext != ".png" {
		return fmt.Errorf("--plot %s: expected a name that ends in .svg or .png", path)
	}
	return nil
}

// Write draws a small bar chart for each row of the table, in the format of a file with this path.
func Write(w io.Writer, path string, t *compare.Table) error {
	charts, err := barCharts(t)
	if err != nil {
		return err
	}
	rows, columns := vg.Length(len(charts)), vg.Length(len(charts[0]))
	width := plotPanel*columns + 2*plotMargin
	height := plotTitle + (plotHead+plotStep*vg.Length(len(t.Columns)))*rows + 2*plotMargin
	var canvas interface {
		vg.CanvasSizer
		io.WriterTo
	}
	if textfile.Ext(path) == ".svg" {
		canvas = vgsvg.New(width, height)
	} else {
		const dotsPerInch = 192
		canvas = vgimg.PngCanvas{Canvas: vgimg.NewWith(vgimg.UseWH(width, height), vgimg.UseDPI(dotsPerInch))}
	}
	all := draw.New(canvas)
	all.SetColor(color.White)
	all.Fill(all.Rectangle.Path())
	title := charts[0][0].Title.TextStyle
	title.XAlign, title.YAlign = draw.XLeft, draw.YTop
	all.FillText(title, vg.Point{X: plotMargin, Y: height - plotMargin}, fmt.Sprintf("%s, seeds %d-%d", strings.Join(t.Scenarios, ", "), t.From, t.To))
	tiles := draw.Tiles{
		Rows: len(charts), Cols: len(charts[0]), PadX: plotMargin, PadY: plotMargin,
		PadTop: plotMargin + plotTitle, PadBottom: plotMargin, PadLeft: plotMargin, PadRight: plotMargin,
	}
	for y, line := range plot.Align(charts, tiles, all) {
		for x, part := range line {
			if charts[y][x] != nil {
				charts[y][x].Draw(part)
			}
		}
	}
	_, err = canvas.WriteTo(w)
	return err
}

// barCharts returns the charts in rows. If the last row has empty places, they are nil.
func barCharts(t *compare.Table) ([][]*plot.Plot, error) {
	panels := t.Panels()
	across := min(plotAcross, len(panels))
	var labels []string
	for i := range t.Columns {
		labels = append(labels, t.Label(i))
	}
	slices.Reverse(labels) // the first is on top
	var rows [][]*plot.Plot
	for i, panel := range panels {
		if i%across == 0 {
			rows = append(rows, make([]*plot.Plot, across))
		}
		p, err := barChart(panel, labels)
		if err != nil {
			return nil, err
		}
		rows[i/across][i%across] = p
	}
	return rows, nil
}

// barChart draws a row of the table: a bar with its value for each column.
func barChart(panel compare.Panel, labels []string) (*plot.Plot, error) {
	p := plot.New()
	p.Title.Text = panel.Name
	for _, s := range []*draw.TextStyle{&p.Title.TextStyle, &p.Y.Tick.Label} {
		s.Font.Variant = "Sans"
	}
	p.HideX()
	values := plotter.Values(slices.Clone(panel.Values))
	texts := slices.Clone(panel.Texts)
	slices.Reverse(values)
	slices.Reverse(texts)
	bars, err := plotter.NewBarChart(values, plotBar)
	if err != nil {
		return nil, err
	}
	bars.Horizontal = true
	bars.Color = color.RGBA{R: 0x4c, G: 0x78, B: 0xa8, A: 0xff}
	bars.LineStyle.Width = 0
	ends := plotter.XYLabels{Labels: texts}
	for i, v := range values {
		ends.XYs = append(ends.XYs, plotter.XY{X: v, Y: float64(i)})
	}
	marks, err := plotter.NewLabels(ends)
	if err != nil {
		return nil, err
	}
	for i := range marks.TextStyle {
		marks.TextStyle[i].YAlign = draw.YCenter
		marks.TextStyle[i].Font.Variant = "Sans"
	}
	marks.Offset.X = 3
	p.Add(bars, marks)
	p.NominalY(labels...)
	p.X.Min, p.X.Max = 0, 1.35*slices.Max(values) // room for the value after the longest bar
	return p, nil
}
