package search

import (
	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/scenarios"
)

// Document is what the index stores. It never changes.
type Document struct {
	Word  string // what searches look for
	Value checker.Value
}

// Subject returns the write of the document, for stories.
func (d Document) Subject() scenarios.Subject {
	return scenarios.Subject{Name: d.Word, Value: d.Value.String()}
}

// String returns a text such as "k7=12".
func (d Document) String() string { return d.Word + "=" + d.Value.String() }

// Index asks any server to store a document. The answer is true.
type Index struct{ Document }

// Get asks any server whether a document exists, even if no search can find it yet. The answer is a bool.
type Get struct{ Document }

// Search asks any server for all documents with a word. The answer is a []checker.Value.
type Search struct{ Word string }

// Find asks a copy of a shard for the documents with a word. The answer is a []checker.Value.
type Find struct {
	Shard int
	Word  string
}
