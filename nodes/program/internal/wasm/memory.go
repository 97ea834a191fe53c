package wasm

import (
	"context"
	"sync"

	"github.com/tetratelabs/wazero/experimental"
)

// The memory that a program can use, in bytes.
const (
	DefaultMemory = 256 << 20
	mostMemory    = 2 << 30
)

// unused are the memories of programs that have ended, by their capacity. They are empty and take only addresses.
// They are never unmapped, so a slice of one stays valid.
var unused = struct {
	sync.Mutex
	bySize map[int][][]byte
}{bySize: map[int][][]byte{}}

// withMemory lets a program grow up to a limit, or not at all if it begins with more.
func withMemory(ctx context.Context, limit int64) context.Context {
	return experimental.WithMemoryAllocator(ctx, experimental.MemoryAllocatorFunc(func(initial, _ uint64) experimental.LinearMemory {
		size := int(max(limit, int64(initial)))
		unused.Lock()
		defer unused.Unlock()
		if list := unused.bySize[size]; len(list) > 0 {
			unused.bySize[size] = list[:len(list)-1]
			return &memory{list[len(list)-1], size}
		}
		return &memory{reserve(size), size}
	}))
}

// memory is the memory of one program.
type memory struct {
	b     []byte
	limit int
}

// Reallocate returns nil beyond the limit. The program then runs out of memory.
func (m *memory) Reallocate(size uint64) []byte {
	if size > uint64(m.limit) {
		return nil
	}
	if size > uint64(cap(m.b)) { // only without reserved addresses
		m.b = append(make([]byte, 0, min(2*size, uint64(m.limit))), m.b...)
	}
	m.b = m.b[:size]
	return m.b
}

func (m *memory) Free() {
	b := m.b
	m.b = nil
	if cap(b) != m.limit || !release(b) {
		return
	}
	unused.Lock()
	defer unused.Unlock()
	unused.bySize[m.limit] = append(unused.bySize[m.limit], b[:0])
}
