// Package digits writes counts for people.
package digits

import "fmt"

// Grouped returns a count with commas between the thousands, such as 10,307.
func Grouped[N int | uint64](n N) string {
	if n < 1000 {
		return fmt.Sprint(n)
	}
	return fmt.Sprintf("%s,%03d", Grouped(n/1000), n%1000)
}
