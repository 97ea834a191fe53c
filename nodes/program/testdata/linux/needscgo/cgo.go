//go:build cgo || native

package needscgo

const withCgo = "cgo"
