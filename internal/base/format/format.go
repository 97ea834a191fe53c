// Package format has the format numbers of the files that Orrery saves. docs/reference/formats.md describes them.
//
// Raise a number when an earlier Orrery would misread a new file. Histories have their number in package checker,
// and links in web/page/link.js.
package format

import "fmt"

// Format is a kind of file, with the newest number that this Orrery reads. New files get that number.
type Format struct {
	Name   string
	Number int
}

// The formats.
var (
	Scenario = Format{"scenario", 1}
	Journal  = Format{"journal", 1}
	Incident = Format{"incident", 1}
	Answers  = Format{"list of answers", 1}
	Progress = Format{"progress of the course", 1}
	Grades   = Format{"folder of grades", 1}
)

// Check returns a [*NewerError] if this Orrery cannot read a file with this number. A file without one has 0.
func (f Format) Check(number int) error {
	if number > f.Number {
		return &NewerError{f, number}
	}
	return nil
}

// NewerError is about a file that a later Orrery wrote.
type NewerError struct {
	Known Format
	Found int
}

func (e *NewerError) Error() string {
	return fmt.Sprintf("the %s has format %d, and this Orrery reads up to format %d\nhint: use a newer Orrery",
		e.Known.Name, e.Found, e.Known.Number)
}
