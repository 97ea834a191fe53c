//go:build !linux

package wasm

// On other systems than Linux, the memory of programs is in Go's heap.

func reserve(int) []byte { return nil }

func release([]byte) bool { return false }

func useHugePages() {}
