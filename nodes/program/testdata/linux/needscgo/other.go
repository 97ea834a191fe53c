//go:build !linux

package needscgo

// System names the file that was compiled.
const System = "other"
