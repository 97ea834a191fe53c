package wasm

import (
	"time"

	"github.com/orrery-sim/orrery/sim"
)

// This file has the calls about files of WASI preview 1, which programs in other languages use.

// path reads a path, relative to an open directory, and resolves it.
func (g *guest) path(dir, address, size uint64, follow bool) string {
	d, ok := g.files[uint32(dir)].(*directory)
	if !ok {
		panic(eNotDir)
	}
	return g.resolve(d.name, string(g.at(address, size)), follow)
}

// fdPrestatGet and fdPrestatDirName tell the program that descriptor 3 is the root of the file system.
func (g *guest) fdPrestatGet(a []uint64) errno {
	if a[0] != 3 {
		return eBadf
	}
	g.put32(a[1], 0)
	g.put32(a[1]+4, 1)
	return 0
}

func (g *guest) fdPrestatDirName(a []uint64) errno {
	copy(g.at(a[1], a[2]), "/")
	return 0
}

func (g *guest) pathOpen(a []uint64) errno {
	const mayRead, mayWrite = 1 << 1, 1 << 6
	flags := uint64(openReadWrite)
	switch a[5] & (mayRead | mayWrite) {
	case mayRead, 0:
		flags = openRead
	case mayWrite:
		flags = openWrite
	}
	for bit, flag := range []uint64{openCreate, openDirectory, openExclusive, openTruncate} {
		flags |= a[4] >> bit & 1 * flag
	}
	for bit, flag := range []uint64{openAppend, openSync, 0, 0, openSync} {
		flags |= a[7] >> bit & 1 * flag
	}
	name := g.path(a[0], a[2], a[3], true)
	if g.isDir(name) && flags&openCreate == 0 { // libraries ask for all rights
		flags &^= openAccess
	}
	f, e := g.openFile(name, flags, 0o666)
	if e == 0 {
		g.put32(a[8], g.open(f))
	}
	return e
}

func (g *guest) fdClose(a []uint64) errno { return g.close(uint32(a[0])) }

// fileType returns the type in a mode as WASI numbers it.
func fileType(mode uint32) byte {
	switch mode & modeType {
	case modeDirectory:
		return 3
	case modeRegular:
		return 4
	case modeSocket:
		return 6
	case modeLink:
		return 7
	}
	return 2 // a character device
}

func (g *guest) fdFdstatGet(a []uint64) errno {
	const appends, nonblocking = 1, 4
	f := g.file(a[0])
	b := g.at(a[1], 24)
	clear(b)
	b[0] = fileType(g.status(f).Mode)
	if d, ok := f.(*diskFile); ok && d.flags&openAppend != 0 {
		b[2] = appends
	}
	if _, ok := f.(waitable); ok {
		b[2] = nonblocking
	}
	order.PutUint64(b[8:], 1<<30-1) // all rights
	order.PutUint64(b[16:], 1<<30-1)
	return 0
}

func (g *guest) putFilestat(address uint64, f file) errno {
	s, b := g.status(f), g.at(address, 64)
	clear(b)
	order.PutUint64(b[8:], s.Number)
	b[16] = fileType(s.Mode)
	order.PutUint64(b[24:], uint64(s.Links))
	order.PutUint64(b[32:], uint64(s.size))
	for i, t := range []time.Time{s.Accessed, s.Modified, s.Modified} {
		order.PutUint64(b[40+8*i:], uint64(t.UnixNano()))
	}
	return 0
}

func (g *guest) fdFilestatGet(a []uint64) errno { return g.putFilestat(a[1], g.file(a[0])) }

func (g *guest) pathFilestatGet(a []uint64) errno {
	return g.putFilestat(a[4], g.existing(g.path(a[0], a[2], a[3], a[1]&1 != 0)))
}

func (g *guest) fdSeek(a []uint64) errno {
	to, e := g.seek(g.file(a[0]), int64(a[1]), a[2])
	if e == 0 {
		g.put64(a[3], uint64(to))
	}
	return e
}

func (g *guest) fdTell(a []uint64) errno { return g.fdSeek([]uint64{a[0], 0, 1, a[1]}) }

// fdSync stops the whole program until the sync has ended.
func (g *guest) fdSync(a []uint64) errno {
	g.pay()
	return numberOf(g.syncer(g.file(a[0]), (*sim.File).Sync)(g.p))
}

func (g *guest) fdFilestatSetSize(a []uint64) errno { return g.truncate(g.file(a[0]), int64(a[1])) }

func (g *guest) pathCreateDirectory(a []uint64) errno {
	return g.makeDir(g.path(a[0], a[1], a[2], false), 0o777)
}

func (g *guest) pathUnlinkFile(a []uint64) errno { return g.unlink(g.path(a[0], a[1], a[2], false)) }
func (g *guest) pathRemoveDirectory(a []uint64) errno {
	return g.removeDir(g.path(a[0], a[1], a[2], false))
}

func (g *guest) pathRename(a []uint64) errno {
	return g.rename(g.path(a[0], a[1], a[2], false), g.path(a[3], a[4], a[5], false))
}

func (g *guest) fdReaddir(a []uint64) errno {
	d, ok := g.files[uint32(a[0])].(*directory)
	if !ok {
		return eNotDir
	}
	if a[3] == 0 {
		d.entries = g.list(d.name)
	}
	var out []byte
	room := int(a[2])
	for i := int(a[3]); i < len(d.entries) && len(out) < room; i++ {
		e := d.entries[i]
		var head [24]byte
		order.PutUint64(head[:], uint64(i+1))
		order.PutUint64(head[8:], e.number)
		order.PutUint32(head[16:], uint32(len(e.name)))
		head[20] = fileType(e.mode)
		out = append(append(out, head[:]...), e.name...)
	}
	n := copy(g.at(a[1], a[2]), out)
	g.put32(a[4], uint32(n))
	return 0
}

// Calls with a position, fdPread and fdPwrite, do not move the position of the file.
func (g *guest) fdRead(a []uint64) errno   { return g.transfer(a, a[3], readFrom) }
func (g *guest) fdWrite(a []uint64) errno  { return g.transfer(a, a[3], writeAndSync) }
func (g *guest) fdPread(a []uint64) errno  { return g.transferAt(a, readFrom) }
func (g *guest) fdPwrite(a []uint64) errno { return g.transferAt(a, writeAndSync) }

func writeAndSync(g *guest, f file, b []byte) (int, errno) {
	n, e := writeTo(g, f, b)
	if d, ok := f.(*diskFile); ok && n > 0 && d.flags&openSync != 0 {
		g.pay()
		if err := d.f.Sync(g.p); err != nil {
			return 0, numberOf(err)
		}
	}
	return n, e
}

func (g *guest) transferAt(a []uint64, move mover) errno {
	defer moveTo(g.file(a[0]), int64(a[3]))()
	return g.transfer(a, a[4], move)
}

// transfer moves data between a file and a list of buffers, and stores the number of bytes.
func (g *guest) transfer(a []uint64, result uint64, move mover) errno {
	total := 0
	for i := range a[2] {
		buffer := g.at(a[1]+8*i, 8)
		b := g.at(uint64(order.Uint32(buffer)), uint64(order.Uint32(buffer[4:])))
		n, e := move(g, g.files[uint32(a[0])], b)
		if total += n; e != 0 && total == 0 {
			return e
		}
		if e != 0 || n < len(b) {
			break
		}
	}
	g.put32(result, uint32(total))
	return 0
}
