package wasm

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/sim"
)

// Databases reserve gigabytes of addresses for what may grow, but WebAssembly has 4 GiB in all. So a mapping that the program
// cannot write gets only a window. If the program outgrows it, the run ends as unknown.
const (
	fileWindow  = 64 << 20 // in addition to the length of the file
	emptyWindow = 32 << 20 // for addresses without a file and without access
)

// mappedDelay is how long a change of mapped memory can take to reach its file, if the program does not ask for it.
const mappedDelay = time.Second

// Arguments of mmap.
const (
	protectWrite = 2

	mapShared    = 1
	mapFixed     = 0x10
	mapAnonymous = 0x20
)

// A region is a range of the program's memory.
type region struct{ address, size uint64 }

func (r region) end() uint64             { return r.address + r.size }
func (r region) has(address uint64) bool { return r.address <= address && address < r.end() }

func wholePages(n uint64) uint64 { return (n + pageSize - 1) &^ (pageSize - 1) }

// A mapping is memory from mmap. On a real machine, a file and its mappings are the same pages. Here, the machine copies
// changes: those of the file at once, and those of the memory before the program reads, syncs or unmaps the file, or ends.
type mapping struct {
	region
	asked  uint64    // more than the size if it is a window
	f      *sim.File // nil if the memory does not follow a file
	offset int64
	shares bool   // writes to the memory reach the file
	shared []byte // what the file has; nil while the program cannot write to the memory
}

func (m *mapping) shows(f *sim.File) bool {
	return m.f != nil && m.f.Inode().Number == f.Inode().Number
}

// part returns the mapping limited to some of its addresses.
func (m *mapping) part(from, to uint64) *mapping {
	p := *m
	p.region, p.asked, p.offset = region{from, to - from}, to-from, m.offset+int64(from-m.address)
	if to == m.end() {
		p.asked = m.asked - (from - m.address)
	}
	if m.shared != nil {
		p.shared = m.shared[from-m.address : to-m.address]
	}
	return &p
}

func (g *guest) mappingAt(address uint64) *mapping {
	for _, m := range g.mappings {
		if m.has(address) {
			return m
		}
	}
	return nil
}

// addMemory takes memory for mappings, which is filled with zeros. An address of 0 means that the program has no more.
func (g *guest) addMemory(r region) errno {
	if r.address == 0 {
		return g.lackMemory(r.size)
	}
	all := append(g.spare, r)
	slices.SortFunc(all, func(a, b region) int { return cmp.Compare(a.address, b.address) })
	g.spare = all[:1]
	for _, next := range all[1:] {
		if last := &g.spare[len(g.spare)-1]; last.end() == next.address {
			last.size += next.size
		} else {
			g.spare = append(g.spare, next)
		}
	}
	return 0
}

func (g *guest) lackMemory(size uint64) errno {
	e := g.lack(fmt.Sprintf("a mapping of %d MiB, beyond the memory of the program", size>>20), eNoMem)
	g.lacked.sign = "cannot allocate memory"
	return e
}

// allocate returns an address, or asks the program for memory.
func (g *guest) allocate(size uint64) (uint64, errno) {
	const wasmPage = 64 << 10
	for i := range g.spare {
		if r := &g.spare[i]; r.size >= size {
			r.address, r.size = r.address+size, r.size-size
			return r.address - size, 0
		}
	}
	if size >= 1<<32 {
		return 0, g.lackMemory(size)
	}
	return (size + wasmPage - 1) &^ (wasmPage - 1), eNeedsMemory
}

func (g *guest) sysMmap(a arguments) (uint64, errno) {
	m := &mapping{asked: wholePages(a[1]), offset: int64(a[5]), shares: a[3]&mapShared != 0}
	writes := a[2]&protectWrite != 0
	if int64(m.asked) <= 0 || m.offset < 0 || m.offset%pageSize != 0 {
		return 0, eInval
	}
	if m.size = m.asked; a[3]&mapAnonymous == 0 {
		f, ok := g.copiedUp(g.file(a[4])).(*diskFile)
		switch {
		case !ok:
			return 0, eNoDev
		case f.flags&openAccess == openWrite, writes && m.shares && !f.writable():
			return 0, eAccess
		case !writes:
			m.size = min(m.asked, wholePages(uint64(max(f.size()-m.offset, 0)))+fileWindow)
		}
		m.f = f.f
	} else if a[2] == 0 {
		m.size = min(m.asked, emptyWindow)
	}
	if a[3]&mapFixed == 0 {
		return g.place(m, writes)
	}
	m.address, m.size = a[0], m.asked
	if !g.isMapped(m.region) {
		return 0, g.lack("a mapping at a fixed address outside of other mappings", eNoMem)
	}
	g.unmap(m.region)
	return m.address, g.fill(m, writes)
}

func (g *guest) isMapped(r region) bool {
	for at := r.address; at < r.end(); {
		m := g.mappingAt(at)
		if m == nil {
			return false
		}
		at = m.end()
	}
	return true
}

// place finds memory for a mapping.
func (g *guest) place(m *mapping, writes bool) (uint64, errno) {
	address, e := g.allocate(m.size)
	if e != 0 {
		return address, e
	}
	m.address = address
	return address, g.fill(m, writes)
}

// fill copies the file into a new mapping.
func (g *guest) fill(m *mapping, writes bool) errno {
	if m.f != nil {
		e := g.writeMapped(m.f)
		if e == 0 {
			_, err := m.f.ReadAt(g.p, g.at(m.address, m.size), m.offset)
			e = numberOf(err)
		}
		if e != 0 {
			g.addMemory(m.region)
			return e
		}
	}
	if g.mappings = append(g.mappings, m); writes {
		g.allowWrites(m)
	}
	return 0
}

func (g *guest) allowWrites(m *mapping) {
	switch {
	case m.f == nil || m.shared != nil:
	case m.shares:
		m.shared = make([]byte, m.size)
		copy(m.shared[:m.inFile()], g.at(m.address, m.size))
	default:
		m.f = nil
	}
}

// inFile returns how many bytes of the mapping are before the end of its file.
func (m *mapping) inFile() uint64 { return min(m.size, uint64(max(m.f.Size()-m.offset, 0))) }

// unmap removes a region from all mappings, clears it, and returns the parts that were mapped.
func (g *guest) unmap(r region) (freed []region) {
	var kept []*mapping
	for _, m := range g.mappings {
		from, to := max(m.address, r.address), min(m.end(), r.end())
		if from >= to {
			kept = append(kept, m)
			continue
		}
		if m.f != nil {
			must(g.writeMapped(m.f))
		}
		if m.address < from {
			kept = append(kept, m.part(m.address, from))
		}
		if to < m.end() {
			kept = append(kept, m.part(to, m.end()))
		}
		freed = append(freed, region{from, to - from})
	}
	g.mappings = kept
	for _, r := range freed {
		g.clearPages(r)
	}
	return freed
}

// clearPages does not write to pages that the program has not used, so that they take no real memory.
func (g *guest) clearPages(r region) {
	var zeros [pageSize]byte
	for page := range slices.Chunk(g.at(r.address, r.size), pageSize) {
		if !bytes.Equal(page, zeros[:len(page)]) {
			clear(page)
		}
	}
}

// within returns the memory that exists for a range of addresses. It ends with the first window, because the addresses after
// that belong to others.
func (g *guest) within(address, size uint64) region {
	r := region{address, wholePages(size)}
	if address%pageSize != 0 {
		panic(eInval)
	}
	for m := g.mappingAt(address); m != nil && m.end() < r.end(); m = g.mappingAt(m.end()) {
		if m.asked > m.size {
			r.size = m.end() - address
		}
	}
	return r
}

func (g *guest) sysMunmap(a arguments) errno {
	for _, r := range g.unmap(g.within(a[0], a[1])) {
		g.addMemory(r)
	}
	return 0
}

func (g *guest) sysMremap(a arguments) (uint64, errno) {
	const mayMove = 1
	old, size := g.mappingAt(a[0]), wholePages(a[2])
	switch {
	case old == nil || old.address != a[0] || old.asked != wholePages(a[1]) || a[3] != mayMove:
		return 0, g.lack("mremap for a part of a mapping, or without MREMAP_MAYMOVE", eInval)
	case int64(size) <= 0:
		return 0, eInval
	}
	m := &mapping{region: region{size: size}, asked: size, f: old.f, offset: old.offset, shares: old.shares}
	address, e := g.place(m, old.shared != nil)
	if e != 0 {
		return address, e
	}
	if m.f == nil {
		copy(g.at(address, size), g.at(old.address, old.size))
	}
	return address, g.sysMunmap(a)
}

// sysMprotect protects nothing. It notes what the program may write.
func (g *guest) sysMprotect(a arguments) errno {
	r := g.within(a[0], a[1])
	if a[2] != 0 && (r.size < wholePages(a[1]) || !g.isMapped(r)) {
		g.giveUp(fmt.Sprintf("more than %d MiB of reserved addresses", emptyWindow>>20))
	}
	for _, m := range g.mappings {
		if a[2]&protectWrite != 0 && m.address < r.end() && r.address < m.end() {
			g.allowWrites(m)
		}
	}
	return 0
}

func (g *guest) sysMadvise(a arguments) errno {
	const dontNeed = 4
	if m := g.mappingAt(a[0]); a[2] == dontNeed && m != nil && m.f == nil && !m.shares {
		g.clearPages(region{a[0], min(wholePages(a[1]), m.end()-a[0])})
	}
	return 0
}

func (g *guest) sysMsync(a arguments) (uint64, errno) {
	const waits = 4
	m := g.mappingAt(a[0])
	switch {
	case a[0]%pageSize != 0:
		return 0, eInval
	case m == nil:
		return 0, eNoMem
	case m.f == nil:
		return 0, 0
	case a[2]&waits == 0:
		return 0, g.writeMapped(m.f)
	}
	return g.sync(&diskFile{f: m.f}, (*sim.File).SyncData, 0)
}

// writeMapped writes to a file what the program has changed in memory.
func (g *guest) writeMapped(f *sim.File) errno {
	for _, m := range g.mappings {
		if m.shared == nil || !m.shows(f) {
			continue
		}
		b := g.at(m.address, m.inFile())
		for at := 0; at < len(b); at += pageSize {
			end := min(at+pageSize, len(b))
			if bytes.Equal(b[at:end], m.shared[at:end]) {
				continue
			}
			e := numberOf(f.WriteAt(g.p, b[at:end], m.offset+int64(at)))
			if e == eNoSpace {
				g.stderr.write(g, []byte("fatal error: fault\n[signal SIGBUS: bus error]\n")) // as Go's runtime does
				g.procExit([]uint64{2})
			}
			if e != 0 {
				return e
			}
			g.updateMapped(f, b[at:end], m.offset+int64(at))
		}
	}
	return 0
}

// releaseMapped passes the changes of all mappings to the cache of the disk, without a fault and without time. That cache
// outlives a killed program, and writes them back. If the disk is full, [guest.writeMapped] fails later.
func (g *guest) releaseMapped() {
	g.mappedAt = g.clock
	for _, m := range g.mappings {
		for at := uint64(0); at < uint64(len(m.shared)); at += pageSize {
			page, offset := g.at(m.address+at, pageSize), m.offset+int64(at)
			if !bytes.Equal(page, m.shared[at:at+pageSize]) && m.f.WriteMapped(page, offset) {
				g.updateMapped(m.f, page, offset)
			}
		}
	}
}

// updateMapped copies a part of a file to all places in memory that show it.
func (g *guest) updateMapped(f *sim.File, b []byte, at int64) {
	for _, m := range g.mappings {
		if !m.shows(f) {
			continue
		}
		from, to := max(at, m.offset), min(at+int64(len(b)), m.offset+int64(m.size))
		if from >= to {
			continue
		}
		part := b[from-at : to-at]
		copy(g.at(m.address, m.size)[from-m.offset:], part)
		if m.shared != nil {
			copy(m.shared[from-m.offset:], part)
		}
	}
}

// resizeMapped shows the new length of a file in its mappings.
func (g *guest) resizeMapped(f *sim.File, before int64) {
	for _, m := range g.mappings {
		if !m.shows(f) {
			continue
		}
		if from, to := m.inFile(), min(m.size, uint64(max(before-m.offset, 0))); from < to {
			g.clearPages(region{m.address + from, to - from})
			if m.shared != nil {
				clear(m.shared[from:to])
			}
		}
	}
}

// checkWindows ends the run if a file has outgrown a mapping.
func (g *guest) checkWindows(f *sim.File) {
	for _, m := range g.mappings {
		if m.asked > m.size && m.shows(f) && f.Size()-m.offset > int64(m.size) {
			g.giveUp(fmt.Sprintf("a file that grows by more than %d MiB within one mapping", fileWindow>>20))
		}
	}
}
