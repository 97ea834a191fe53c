// Package firstnode has the knob that says whether the servers of a program for Maelstrom begin at n0, as they do in
// Maelstrom, or at n1, as they did in the release 35ea562.
package firstnode

import (
	"regexp"
	"strconv"
)

// The knob and its values.
const (
	Knob = "first-node"
	Help = "the name of the first server; Maelstrom begins at n0"
	Zero = "n0"
	One  = "n1"
)

// Names returns the names of some servers.
func Names(servers int, first string) []string {
	from := 0
	if first == One {
		from = 1
	}
	names := make([]string, servers)
	for i := range names {
		names[i] = "n" + strconv.Itoa(from+i)
	}
	return names
}

var name = regexp.MustCompile(`\bn\d+\b`)

// Named returns the names of servers in a text.
func Named(text string) []string { return name.FindAllString(text, -1) }
