package wasm

import "github.com/orrery-sim/orrery/sim"

// A mapping is a part of a file in the memory of the program. On a real machine both are the same pages.
// Here, the machine copies changes: those of the file at once, and those of the memory before somebody
// reads or syncs the file.
type mapping struct {
	f             *sim.File
	offset        int64
	address, size uint64
	shared        []byte // what the file has; nil if the program does not write to the memory
}

func (g *guest) fileMap(a []uint64) errno {
	f, ok := g.files[uint32(a[0])].(*diskFile)
	if !ok {
		return eInval
	}
	if e := g.writeMapped(f.f); e != 0 {
		return e
	}
	m := &mapping{f: f.f, offset: int64(a[1]), address: a[2], size: a[3]}
	b := g.at(m.address, m.size)
	if _, err := f.f.ReadAt(g.p, b, m.offset); numberOf(err) != 0 {
		return numberOf(err)
	}
	if a[4] != 0 {
		m.shared = append([]byte(nil), b...)
	}
	g.mappings = append(g.mappings, m)
	return 0
}

func (g *guest) fileUnmap(a []uint64) errno {
	for i, m := range g.mappings {
		if m.address == a[0] {
			e := g.writeMapped(m.f)
			g.mappings = append(g.mappings[:i:i], g.mappings[i+1:]...)
			return e
		}
	}
	return 0 // memory without a file
}

// fileMsync stops the whole program, because it has one thread.
func (g *guest) fileMsync(a []uint64) errno {
	for _, m := range g.mappings {
		if a[0] < m.address || a[0] >= m.address+m.size {
			continue
		}
		if e := g.writeMapped(m.f); e != 0 {
			return e
		}
		g.pay()
		return numberOf(m.f.Sync(g.p))
	}
	return eInval
}

// writeMapped writes to a file what the program has changed in memory.
func (g *guest) writeMapped(f *sim.File) errno {
	const page = 4096
	for _, m := range g.mappings {
		if m.shared == nil || *m.f != *f {
			continue
		}
		b := g.at(m.address, m.size)
		b = b[:min(int64(len(b)), max(f.Size()-m.offset, 0))] // the rest is beyond the end of the file
		for at := 0; at < len(b); at += page {
			end := min(at+page, len(b))
			if string(b[at:end]) == string(m.shared[at:end]) {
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

// updateMapped copies a part of a file to all places in memory that show it.
func (g *guest) updateMapped(f *sim.File, b []byte, at int64) {
	for _, m := range g.mappings {
		from, to := max(at, m.offset), min(at+int64(len(b)), m.offset+int64(m.size))
		if from >= to || *m.f != *f {
			continue
		}
		part := b[from-at : to-at]
		copy(g.at(m.address, m.size)[from-m.offset:], part)
		if m.shared != nil {
			copy(m.shared[from-m.offset:], part)
		}
	}
}
