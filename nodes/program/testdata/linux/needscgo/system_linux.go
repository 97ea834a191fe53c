// Package needscgo does not compile for Linux without cgo.
package needscgo

// System names the file that was compiled.
const System = withCgo
