//go:build wasip1

package chosen

// System names the file that was compiled.
const System = "simulated"
