package wasm

import (
	"cmp"
	"hash/fnv"

	"github.com/orrery-sim/orrery/sim"
)

// A file is what a file descriptor stands for. It can also be waitable, a reader and a writer.
type file interface{ close(g *guest) }

type (
	waitable interface{ ready(write bool) bool }
	reader   interface {
		read(g *guest, b []byte) (int, errno)
	}
	writer interface {
		write(g *guest, b []byte) (int, errno)
	}
	// A seeker reads and writes at its position, or at another one.
	seeker interface {
		position() *int64
		size() int64
	}
)

// Flags of open, as Linux numbers them.
const (
	openRead      = 0
	openWrite     = 1
	openReadWrite = 2
	openAccess    = 3
	openCreate    = 0o100
	openExclusive = 0o200
	openTruncate  = 0o1000
	openAppend    = 0o2000
	openNonblock  = 0o4000
	openSync      = 0o10000 // O_DSYNC, which is a part of O_SYNC
	openDirectory = 0o200000
	openNoFollow  = 0o400000
	openTemporary = 0o20000000
)

// longestFile is far below the limit of ext4, because the index of a file takes memory.
const longestFile = 64 << 30

type noClose struct{}

func (noClose) close(*guest) {}

// noInput is the standard input, which is empty.
type noInput struct{ noClose }

func (noInput) read(*guest, []byte) (int, errno) { return 0, 0 }

// open returns the lowest free descriptor, which then stands for the file.
func (g *guest) open(f file) uint32 {
	fd := g.openFrom(g.next, f)
	g.next = fd + 1
	return fd
}

func (g *guest) openFrom(fd uint32, f file) uint32 {
	for g.files[fd] != nil {
		fd++
	}
	g.files[fd] = f
	return fd
}

// file returns the file of a descriptor.
func (g *guest) file(fd uint64) file {
	f := g.files[uint32(fd)]
	if f == nil {
		panic(eBadf)
	}
	return f
}

// close frees a descriptor, and closes its file if that has no other.
func (g *guest) close(fd uint32) errno {
	f := g.file(uint64(fd))
	delete(g.files, fd)
	g.next = min(g.next, fd)
	last := g.copies[f] == 0
	g.unlockOnClose(f, last)
	if !last {
		g.copies[f]--
		return 0
	}
	delete(g.copies, f)
	delete(g.blocking, f)
	f.close(g)
	return 0
}

// A mover is [readFrom] or [writeTo].
type mover func(g *guest, f file, b []byte) (int, errno)

func readFrom(g *guest, f file, b []byte) (int, errno) {
	if r, ok := f.(reader); ok {
		return r.read(g, b)
	}
	return 0, eBadf
}

func writeTo(g *guest, f file, b []byte) (int, errno) {
	if w, ok := f.(writer); ok {
		return w.write(g, b)
	}
	return 0, eBadf
}

// moveTo sets the position of a file until back is called.
func moveTo(f file, at int64) (back func()) {
	s, ok := f.(seeker)
	switch {
	case !ok:
		panic(eSeekPipe)
	case at < 0:
		panic(eInval)
	}
	before := *s.position()
	*s.position() = at
	return func() { *s.position() = before }
}

func (g *guest) seek(f file, by int64, whence uint64) (int64, errno) {
	const seekData, seekHole = 3, 4
	s, ok := f.(seeker)
	if !ok {
		return 0, eSeekPipe
	}
	switch {
	case whence > seekHole:
		return 0, eInval
	case whence >= seekData && by >= s.size():
		return 0, eNxIO
	case whence == seekHole: // a file system need not show its holes
		by = s.size()
	case whence < seekData:
		by += []int64{0, *s.position(), s.size()}[whence]
	}
	if by < 0 {
		return 0, eInval
	}
	*s.position() = by
	return by, 0
}

// A diskFile is on the simulated disk.
type diskFile struct {
	noClose
	f     *sim.File
	at    int64
	flags uint64 // of open
}

func (f *diskFile) position() *int64 { return &f.at }
func (f *diskFile) size() int64      { return f.f.Size() }
func (f *diskFile) writable() bool   { return f.flags&openAccess != openRead }

func (f *diskFile) read(g *guest, b []byte) (int, errno) {
	if f.flags&openAccess == openWrite {
		return 0, eBadf
	}
	if e := g.writeMapped(f.f); e != 0 {
		return 0, e
	}
	n, err := f.f.ReadAt(g.p, b, f.at)
	f.at += int64(n)
	return n, numberOf(err)
}

func (f *diskFile) write(g *guest, b []byte) (int, errno) {
	if !f.writable() {
		return 0, eBadf
	}
	if f.flags&openAppend != 0 {
		f.at = f.f.Size()
	}
	g.checkLength(max(f.at, f.at+int64(len(b))))
	n, err := f.f.WritePart(g.p, b, f.at)
	g.checkWindows(f.f)
	g.updateMapped(f.f, b[:n], f.at)
	f.f.Attributes().Modified = g.now()
	e := numberOf(err)
	if e != 0 && e != eNoSpace {
		return 0, e
	}
	f.at += int64(n)
	return n, e
}

func (g *guest) checkLength(n int64) {
	if n > longestFile {
		panic(g.lack("a file of more than 64 GiB", eFileBig))
	}
}

func (g *guest) truncate(opened file, size int64) errno {
	if _, ok := opened.(*assertions); ok { // older versions of the SDK empty their file first
		return 0
	}
	f, ok := opened.(*diskFile)
	if !ok || !f.writable() || size < 0 {
		return eInval
	}
	g.checkLength(size)
	must(g.writeMapped(f.f))
	before := f.f.Size()
	must(numberOf(f.f.Truncate(g.p, size)))
	g.checkWindows(f.f)
	g.resizeMapped(f.f, before)
	f.f.Attributes().Modified = g.now()
	return 0
}

// syncer returns the function that makes a file or a directory durable.
func (g *guest) syncer(f file, sync func(*sim.File, *sim.Proc) error) func(*sim.Proc) error {
	switch f := g.copiedUp(f).(type) {
	case *diskFile:
		must(g.writeMapped(f.f))
		return func(p *sim.Proc) error { return sync(f.f, p) }
	case *directory:
		return (*sim.Proc).SyncDir
	}
	panic(eInval)
}

// A systemFile has a content that follows from the world, such as /etc/hosts, or from the [image].
type systemFile struct {
	noClose
	name, content string
	at            int64
}

func (f *systemFile) position() *int64 { return &f.at }
func (f *systemFile) size() int64      { return int64(len(f.content)) }
func (f *systemFile) read(_ *guest, b []byte) (int, errno) {
	n := copy(b, f.content[min(f.at, f.size()):])
	f.at += int64(n)
	return n, 0
}

// A device is /dev/null, /dev/zero, /dev/random or /dev/urandom.
type device struct {
	noClose
	name string
	at   int64
}

func (d *device) position() *int64                      { return &d.at }
func (d *device) size() int64                           { return 0 }
func (d *device) write(_ *guest, b []byte) (int, errno) { return len(b), 0 }

func (d *device) read(g *guest, b []byte) (int, errno) {
	switch d.name {
	case "dev/null":
		return 0, 0
	case "dev/zero":
		clear(b)
	default:
		g.fillRandom(b)
	}
	return len(b), 0
}

// Types in a mode.
const (
	modeType      = 0o170000
	modeSocket    = 0o140000
	modeLink      = 0o120000
	modeRegular   = 0o100000
	modeDirectory = 0o040000
	modeDevice    = 0o020000
	modePipe      = 0o010000
)

// status is what stat shows.
type status struct {
	sim.Attributes
	sim.Inode
	size int64
}

func (g *guest) status(f file) status {
	s := status{Inode: sim.Inode{Links: 1}}
	if a := attributesOf(f); a != nil {
		s.Attributes = *a
	}
	mode := uint32(modePipe | 0o600)
	switch f := f.(type) {
	case *diskFile:
		mode, s.Inode, s.size = modeRegular|0o644, f.f.Inode(), max(f.size(), int64(len(s.Target)))
	case *directory:
		if mode, s.Number, s.size = modeDirectory|0o755, hash(f.name), pageSize; f.f != nil {
			s.Inode = f.f.Inode()
		}
	case *systemFile:
		mode, s.Number, s.size = modeRegular|0o644, hash(f.name), f.size()
	case *device:
		mode, s.Number = modeDevice|0o666, hash(f.name)
	case *socket:
		mode = modeSocket | 0o777
	}
	s.Mode = cmp.Or(s.Mode, mode) // Go code for the simulation creates files without attributes
	if s.Modified.IsZero() {
		s.Modified = g.now().Add(startOfClock - g.monotonic())
	}
	if s.Accessed.IsZero() {
		s.Accessed = s.Modified
	}
	return s
}

// attributesOf returns nil for a file that is not on the disk.
func attributesOf(f file) *sim.Attributes {
	switch f := f.(type) {
	case *diskFile:
		return f.f.Attributes()
	case *directory:
		if f.f != nil {
			return f.f.Attributes()
		}
	}
	return nil
}

func hash(text string) uint64 {
	h := fnv.New64a()
	h.Write([]byte(text))
	return h.Sum64()
}
