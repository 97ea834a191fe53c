package statement

import (
	"fmt"
	"strings"
)

// Row is a row that a query has returned. It has a value for each column.
type Row struct {
	Columns, Values []string

	// These say where the row comes from, if it breaks a claim.
	Server  string
	Since   uint64   // the event at which the query first returned it
	Sources []Source // none if they are unknown

	During Unfinished // the statement in whose middle it was committed
}

// Unfinished is a statement that has no answer yet. If Text is empty, no statement is running.
type Unfinished struct{ Client, Text string }

// String renders "id=7, stock=-1", with the beginnings of long values.
func (r Row) String() string {
	const longest = 60 // characters of a value
	var cells []string
	for i, column := range r.Columns {
		cells = append(cells, fmt.Sprintf("%s=%.*s", column, longest, r.Values[i]))
	}
	return strings.Join(cells, ", ")
}
