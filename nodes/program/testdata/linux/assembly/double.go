//go:build linux && !amd64

package assembly

// Double returns 2n.
func Double(n int) int { return 2 * n }
