package sim

import (
	"fmt"
	"math/bits"
	"strings"
	"unsafe"
)

// address is a node and a port on it.
type address struct {
	node int32
	port uint16
}

// resolve returns the address for a text such as "db" or "db:5432". Two shortcuts compare
// the text's memory address instead of its bytes: the sender of the last message, and texts
// used before. With only the map of [World.resolveText], lookups took a tenth of the time
// of benchmark W2.
func (p *Proc) resolve(to string) address {
	w := p.w
	if sameText(w.names[p.message.from], to) {
		return address{node: p.message.from}
	}
	if k := w.addrCache.slot(to); k != nil && k.text == unsafe.StringData(to) && int(k.size) == len(to) {
		return k.addr
	}
	return w.resolveText(to)
}

func (w *World) resolveText(to string) address {
	a, ok := w.addrs[to]
	if !ok {
		a = w.resolveNew(to)
	}
	w.addrCache.add(to, a, len(w.addrs))
	return a
}

func (w *World) resolveNew(to string) address {
	name, port, _ := strings.Cut(to, ":")
	n := w.byName[name]
	if n == nil {
		panic(fmt.Sprintf("sim: there is no node named %q%s", name, w.suggest(name)))
	}
	a := address{n.id, w.portID(port)}
	w.addrs[strings.Clone(to)] = a
	return a
}

// sameText reports whether two strings share their memory. If not, they can still be equal.
func sameText(a, b string) bool {
	return len(a) == len(b) && unsafe.StringData(a) == unsafe.StringData(b)
}

// addressCache finds addresses by the memory address of their text. It keeps the texts
// alive, so no other text can have the same memory address. A collision replaces the older
// entry, which costs time but never changes a result.
type addressCache struct {
	slots []cachedAddress // the length is 0 or a power of two
	shift uint8           // shifts a hash to an index
}

type cachedAddress struct {
	text *byte
	size uint16
	addr address
}

const (
	minCacheSlots = 64
	maxCacheSlots = 1 << 14
)

// slot returns the only slot in which the text can be, or nil if the cache is empty.
func (t *addressCache) slot(text string) *cachedAddress {
	i := uint64(uintptr(unsafe.Pointer(unsafe.StringData(text)))) * golden >> (t.shift & 63)
	if i < uint64(len(t.slots)) {
		return &t.slots[i]
	}
	return nil
}

// add stores an address. The cache grows to 16 slots per text, up to maxCacheSlots; count is
// the number of texts that the world has seen.
func (t *addressCache) add(text string, addr address, count int) {
	if text == "" || len(text) > 1<<16-1 {
		return
	}
	if n := len(t.slots); n < maxCacheSlots && n < 16*count || n == 0 {
		n = min(max(minCacheSlots, 1<<bits.Len(uint(16*count))), maxCacheSlots)
		*t = addressCache{make([]cachedAddress, n), uint8(64 - bits.Len(uint(n-1)))}
	}
	*t.slot(text) = cachedAddress{unsafe.StringData(text), uint16(len(text)), addr}
}
