package scenarios

import (
	"fmt"
	"strings"
	"time"
)

// Story tells why a run failed, or what a passing run shows, in a few sentences. Package story makes it.
type Story struct {
	Sentences []Sentence `json:"sentences"` // in the order of their times; at most six
	Rule      string     `json:"rule"`      // the claim that broke, as the check says it

	Follows Subject `json:"follows,omitzero"` // pictures highlight it
}

// Subject is the one thing that a story follows. It is zero if the story is about the system as a whole.
type Subject struct {
	Name       string   `json:"name,omitempty"`       // of a key, a file, a server or a transaction
	Value      string   `json:"value,omitempty"`      // the input of one write of that key, such as the ID of an order
	Operations []uint64 `json:"operations,omitempty"` // the call events of the client operations that it consists of
}

// Sentence is a fact about a run, with its moment.
type Sentence struct {
	At    time.Duration `json:"at_ns"`
	Event uint64        `json:"event"`
	Nodes []string      `json:"nodes,omitempty"` // servers and clients that the text names
	Text  string        `json:"text"`
}

// String returns a line for each sentence, with its time.
func (s *Story) String() string {
	var b strings.Builder
	for _, x := range s.Sentences {
		fmt.Fprintf(&b, "  %8s  %s\n", seconds(x.At), x.Text)
	}
	return b.String()
}
