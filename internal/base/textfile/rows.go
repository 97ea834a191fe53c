package textfile

import (
	"bytes"
	"encoding/csv"
	"errors"
	"io"
	"regexp"
	"slices"
	"strings"
)

// Row is a row of a table, and the line in which it begins.
type Row struct {
	Line  int
	Cells []string
}

// Rows parses the text of a CSV file, whose cells may also be separated by semicolons or tabs. It leaves out lines that begin
// with #, empty rows, and empty cells at the end of a row. White space in a cell becomes single spaces.
func Rows(path string, text []byte) ([]Row, error) {
	r := csv.NewReader(bytes.NewReader(text))
	r.FieldsPerRecord, r.Comment, r.Comma = -1, '#', separator(text)
	r.TrimLeadingSpace = r.Comma != '\t' // which would skip empty cells
	var rows []Row
	for {
		cells, err := r.Read()
		if errors.Is(err, io.EOF) {
			return rows, nil
		} else if e := new(csv.ParseError); errors.As(err, &e) {
			return nil, &Error{path, e.Line, e.Column, e.Err.Error()}
		} else if err != nil {
			return nil, err
		}
		used := 0
		for i := range cells {
			if cells[i] = strings.Join(strings.Fields(cells[i]), " "); cells[i] != "" {
				used = i + 1
			}
		}
		if line, _ := r.FieldPos(0); used > 0 && (line > 1 || cells[0] != "sep=") { // Excel names the separator
			rows = append(rows, Row{line, cells[:used]})
		}
	}
}

// noSeparator matches comments, quoted cells, and the tabs that align cells behind a comma.
var noSeparator = regexp.MustCompile(`(?m)^#.*|"[^"]*"|(,)\t+`)

// separator returns the most frequent one.
func separator(text []byte) rune {
	plain := string(noSeparator.ReplaceAll(text, []byte("$1")))
	return slices.MaxFunc([]rune(",;\t"), func(a, b rune) int {
		return strings.Count(plain, string(a)) - strings.Count(plain, string(b))
	})
}
