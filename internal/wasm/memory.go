package wasm

import (
	"context"
	"sync"

	"github.com/tetratelabs/wazero/experimental"
)

// buffers are the memories of programs that have ended, filled with zeros. Most programs end by a fault
// soon after their start, and getting new memory was half of the cost of that.
var buffers sync.Pool

func withMemory(ctx context.Context) context.Context {
	return experimental.WithMemoryAllocator(ctx, experimental.MemoryAllocatorFunc(func(_, _ uint64) experimental.LinearMemory {
		b, _ := buffers.Get().([]byte)
		return &memory{b[:0]}
	}))
}

// memory is the memory of one program.
type memory struct{ b []byte }

func (m *memory) Reallocate(size uint64) []byte {
	if size > uint64(cap(m.b)) {
		b := make([]byte, size, 2*size)
		copy(b, m.b)
		m.b = b
	}
	m.b = m.b[:size]
	return m.b
}

func (m *memory) Free() {
	clear(m.b)
	buffers.Put(m.b)
	m.b = nil
}
