// Package assembly has one function, in assembly for x86-64 and in Go for other processors.
package assembly

// Double returns 2n.
func Double(n int) int
