package lab

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"strconv"
	"strings"
)

// Sheet is the name of the CSV file with all points.
const Sheet = "grades.csv"

// sheet returns a row for each mark that is not nil. Its byte order mark lets Excel read names with accents.
func (l *Lab) sheet(marks []*Mark) []byte {
	header := []string{"student", "points"}
	for _, t := range l.Tests {
		header = append(header, t.Name)
	}
	rows := [][]string{append(header, "page", "problem")}
	for _, m := range marks {
		if m == nil {
			continue
		}
		row := []string{asText(m.Student), strconv.Itoa(m.Points())}
		for i := range l.Tests {
			points := 0
			if i < len(m.Results) {
				points = m.Results[i].Points
			}
			row = append(row, strconv.Itoa(points))
		}
		rows = append(rows, append(row, m.Page, asText(m.Remark())))
	}
	b := bytes.NewBufferString("\ufeff")
	if err := csv.NewWriter(b).WriteAll(rows); err != nil {
		panic(fmt.Sprintf("lab: %v", err)) // a buffer takes everything
	}
	return b.Bytes()
}

// Remark returns the first reason for missing points in one short line, or "".
func (m *Mark) Remark() string {
	const most = 200
	text := m.Problem
	for _, r := range m.Results {
		if text == "" && r.Points < r.Of {
			text = r.Test + ": " + r.Reason
		}
	}
	if text = strings.Join(strings.Fields(text), " "); len(text) > most {
		return strings.ToValidUTF8(text[:most], "") + ".."
	}
	return text
}

// asText keeps a spreadsheet from taking a cell for a formula. Some split cells at semicolons and tabs too.
func asText(cell string) string {
	var b strings.Builder
	isStart := true
	for _, r := range cell {
		if isStart && strings.ContainsRune("=+-@", r) {
			b.WriteByte('\'')
		}
		b.WriteRune(r)
		isStart = strings.ContainsRune(";\t\r\n", r) || isStart && (r == ' ' || r == '"')
	}
	return b.String()
}
