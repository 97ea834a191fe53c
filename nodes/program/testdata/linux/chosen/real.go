//go:build !wasip1

// Package chosen has a file of its own for the simulation.
package chosen

// System names the file that was compiled.
const System = "real"
