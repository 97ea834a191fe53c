package wasm

import (
	"errors"
	"io"
	"path"
	"strings"

	"github.com/orrery-sim/orrery/sim"
)

// errno is an error number of WASI preview 1.
type errno uint32

const (
	eAddrInUse    errno = 3
	eAddrNotAvail errno = 4
	eAgain        errno = 6
	eBadf         errno = 8
	eConnRefused  errno = 14
	eConnReset    errno = 15
	eExist        errno = 20
	eFault        errno = 21
	eHostUnreach  errno = 23
	eInProgress   errno = 26
	eInval        errno = 28
	eIO           errno = 29
	eIsDir        errno = 31
	eNoEnt        errno = 44
	eNoSpace      errno = 51
	eNoSys        errno = 52
	eNotConn      errno = 53
	eNotDir       errno = 54
	eNotEmpty     errno = 55
	ePipe         errno = 64
	eStale        errno = 72
	eTimedOut     errno = 73
)

// numberOf returns the error number for an error of the simulator.
func numberOf(err error) errno {
	for _, known := range []struct {
		err error
		errno
	}{
		{nil, 0}, {io.EOF, 0}, {sim.ErrDiskFull, eNoSpace}, {sim.ErrNotExist, eNoEnt}, {sim.ErrStale, eStale},
		{sim.ErrReset, eConnReset}, {sim.ErrRefused, eConnRefused}, {sim.ErrNoSuchHost, eHostUnreach},
		{sim.ErrTimeout, eTimedOut}, {sim.ErrBroken, eTimedOut}, {sim.ErrClosed, ePipe},
	} {
		if errors.Is(err, known.err) {
			return known.errno
		}
	}
	return eIO
}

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
		reader
		writer
		position() *int64
		size() int64
	}
)

type noClose struct{}

func (noClose) close(*guest) {}

// noInput is the standard input, which is empty.
type noInput struct{ noClose }

func (noInput) read(*guest, []byte) (int, errno) { return 0, 0 }

// A diskFile is on the simulated disk.
type diskFile struct {
	noClose
	f      *sim.File
	at     int64
	append bool
	sync   bool // after each write
}

func (f *diskFile) position() *int64 { return &f.at }
func (f *diskFile) size() int64      { return f.f.Size() }

func (f *diskFile) read(g *guest, b []byte) (int, errno) {
	if e := g.writeMapped(f.f); e != 0 {
		return 0, e
	}
	n, err := f.f.ReadAt(g.p, b, f.at)
	f.at += int64(n)
	return n, numberOf(err)
}

func (f *diskFile) write(g *guest, b []byte) (int, errno) {
	if f.append {
		f.at = f.f.Size()
	}
	n, err := f.f.WritePart(g.p, b, f.at)
	full := numberOf(err)
	if full != 0 && full != eNoSpace {
		return 0, full
	}
	g.updateMapped(f.f, b[:n], f.at)
	if f.sync {
		g.pay()
		if err := f.f.Sync(g.p); err != nil {
			return 0, numberOf(err)
		}
	}
	f.at += int64(n)
	return n, full
}

// A systemFile has a content that follows from the world, such as /etc/hosts.
type systemFile struct {
	noClose
	content string
	at      int64
}

func (f *systemFile) position() *int64                  { return &f.at }
func (f *systemFile) size() int64                       { return int64(len(f.content)) }
func (f *systemFile) write(*guest, []byte) (int, errno) { return 0, eBadf }
func (f *systemFile) read(_ *guest, b []byte) (int, errno) {
	n := copy(b, f.content[min(f.at, f.size()):])
	f.at += int64(n)
	return n, 0
}

// A directory is a file of the simulated disk whose name ends with a slash, because that disk has no
// directories. The root and /tmp always exist.
type directory struct {
	noClose
	name    string   // "" is the root
	entries []string // the names of directories end with a slash
}

func (g *guest) isDir(name string) bool { return name == "" || name == "tmp" || g.p.Exists(name+"/") }

func parent(name string) string {
	if dir := path.Dir(name); dir != "." {
		return dir
	}
	return ""
}

func (g *guest) list(dir string) (entries []string) {
	if dir != "" {
		dir += "/"
	}
	for _, name := range g.p.Files() {
		entry, ok := strings.CutPrefix(name, dir)
		if ok && entry != "" && !strings.Contains(strings.TrimSuffix(entry, "/"), "/") {
			entries = append(entries, entry)
		}
	}
	return entries
}

// syncing becomes ready when a sync has ended.
type syncing struct {
	noClose
	done bool
	err  errno
}

func (s *syncing) ready(bool) bool { return s.done }

func (s *syncing) read(*guest, []byte) (int, errno) {
	if !s.done {
		return 0, eAgain
	}
	return 0, s.err
}

func (g *guest) open(f file) uint32 {
	fd := g.next
	g.next++
	g.files[fd] = f
	return fd
}

// path reads a path, relative to an open directory, and returns it without the first slash.
func (g *guest) path(dir, address, size uint64) string {
	d, ok := g.files[uint32(dir)].(*directory)
	if !ok {
		panic(eNotDir)
	}
	return path.Join("/", d.name, string(g.at(address, size)))[1:]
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
	const (
		create, wantsDir, exclusive, truncate = 1, 2, 4, 8
		appends, syncs                        = 1, 2 | 16
	)
	name, flags := g.path(a[0], a[2], a[3]), a[4]
	content, isSystem := g.systemFile(name)
	exists := isSystem || g.isDir(name) || g.p.Exists(name)
	var f file
	switch {
	case exists && flags&create != 0 && flags&exclusive != 0:
		return eExist
	case !exists && (flags&create == 0 || !g.isDir(parent(name))):
		return eNoEnt
	case g.isDir(name):
		f = &directory{name: name}
	case flags&wantsDir != 0:
		return eNotDir
	case isSystem:
		f = &systemFile{content: content}
	default:
		opened, err := g.p.Open(name)
		if err == nil && flags&truncate != 0 {
			err = opened.Truncate(g.p, 0)
		}
		if err != nil {
			return numberOf(err)
		}
		f = &diskFile{f: opened, append: a[7]&appends != 0, sync: a[7]&syncs != 0}
	}
	g.put32(a[8], g.open(f))
	return 0
}

func (g *guest) fdClose(a []uint64) errno {
	f := g.files[uint32(a[0])]
	if f == nil {
		return eBadf
	}
	delete(g.files, uint32(a[0]))
	f.close(g)
	return 0
}

// fileType returns the type of a file as WASI numbers it.
func fileType(f file) byte {
	switch f.(type) {
	case *directory:
		return 3
	case seeker:
		return 4
	case *datagrams:
		return 5
	case *conn, *listener:
		return 6
	}
	return 2 // a character device
}

func (g *guest) fdFdstatGet(a []uint64) errno {
	const appends, nonblocking = 1, 4
	f := g.files[uint32(a[0])]
	if f == nil {
		return eBadf
	}
	b := g.at(a[1], 24)
	clear(b)
	b[0] = fileType(f)
	if d, ok := f.(*diskFile); ok && d.append {
		b[2] = appends
	}
	if _, ok := f.(waitable); ok {
		b[2] = nonblocking
	}
	if s, ok := f.(*signals); ok {
		s.wanted = true // signal.Notify opens this file
	}
	order.PutUint64(b[8:], 1<<30-1) // all rights
	order.PutUint64(b[16:], 1<<30-1)
	return 0
}

func (g *guest) putStat(address uint64, f file, name string) errno {
	b := g.at(address, 64)
	clear(b)
	order.PutUint64(b[8:], hash(name)) // the inode
	b[16] = fileType(f)
	b[24] = 1 // links
	if s, ok := f.(seeker); ok {
		order.PutUint64(b[32:], uint64(s.size()))
	}
	return 0
}

func (g *guest) fdFilestatGet(a []uint64) errno {
	switch f := g.files[uint32(a[0])].(type) {
	case nil:
		return eBadf
	case *diskFile:
		return g.putStat(a[1], f, f.f.Name())
	case *directory:
		return g.putStat(a[1], f, f.name)
	default:
		return g.putStat(a[1], f, "")
	}
}

func (g *guest) pathFilestatGet(a []uint64) errno {
	name := g.path(a[0], a[2], a[3])
	content, isSystem := g.systemFile(name)
	switch {
	case isSystem:
		return g.putStat(a[4], &systemFile{content: content}, name)
	case g.isDir(name):
		return g.putStat(a[4], &directory{}, name)
	case !g.p.Exists(name):
		return eNoEnt
	}
	f, err := g.p.Open(name)
	if err != nil {
		return numberOf(err)
	}
	return g.putStat(a[4], &diskFile{f: f}, name)
}

func (g *guest) fdSeek(a []uint64) errno {
	f, ok := g.files[uint32(a[0])].(seeker)
	if !ok {
		return eInval
	}
	at := f.position()
	to := int64(a[1]) + []int64{0, *at, f.size()}[a[2]%3]
	if to < 0 {
		return eInval
	}
	*at = to
	g.put64(a[3], uint64(to))
	return 0
}

func (g *guest) fdTell(a []uint64) errno { return g.fdSeek([]uint64{a[0], 0, 1, a[1]}) }

// fdSync stops the whole program until the sync has ended.
func (g *guest) fdSync(a []uint64) errno {
	g.pay()
	switch f := g.files[uint32(a[0])].(type) {
	case *diskFile:
		return numberOf(f.f.Sync(g.p))
	case *directory:
		return numberOf(g.p.SyncDir())
	}
	return eInval
}

// fileSync starts a sync in another process, so that the program can go on.
func (g *guest) fileSync(a []uint64) errno {
	s := &syncing{}
	f, ok := g.files[uint32(a[0])].(*diskFile)
	if _, isDir := g.files[uint32(a[0])].(*directory); !ok && !isDir {
		return eInval
	}
	if ok {
		if e := g.writeMapped(f.f); e != 0 {
			return e
		}
	}
	g.p.Go("fsync", func(p *sim.Proc) {
		var err error
		if ok {
			err = f.f.Sync(p)
		} else {
			err = p.SyncDir()
		}
		s.done, s.err = true, numberOf(err)
		g.changed.Signal()
	})
	g.put32(a[1], g.open(s))
	return 0
}

func (g *guest) fdFilestatSetSize(a []uint64) errno {
	f, ok := g.files[uint32(a[0])].(*diskFile)
	if !ok {
		return eInval
	}
	if e := g.writeMapped(f.f); e != 0 {
		return e
	}
	size := int64(a[1])
	if cut := f.f.Size() - size; cut > 0 {
		g.updateMapped(f.f, make([]byte, cut), size)
	}
	return numberOf(f.f.Truncate(g.p, size))
}

func (g *guest) pathCreateDirectory(a []uint64) errno {
	name := g.path(a[0], a[1], a[2])
	switch {
	case g.isDir(name) || g.p.Exists(name):
		return eExist
	case !g.isDir(parent(name)):
		return eNoEnt
	}
	_, err := g.p.Open(name + "/")
	return numberOf(err)
}

func (g *guest) pathUnlinkFile(a []uint64) errno {
	name := g.path(a[0], a[1], a[2])
	if g.isDir(name) {
		return eIsDir
	}
	return numberOf(g.p.Remove(name))
}

func (g *guest) pathRemoveDirectory(a []uint64) errno {
	name := g.path(a[0], a[1], a[2])
	switch {
	case g.p.Exists(name):
		return eNotDir
	case len(g.list(name)) > 0:
		return eNotEmpty
	}
	return numberOf(g.p.Remove(name + "/"))
}

func (g *guest) pathRename(a []uint64) errno {
	from, to := g.path(a[0], a[1], a[2]), g.path(a[3], a[4], a[5])
	switch {
	case !g.isDir(parent(to)):
		return eNoEnt
	case !g.isDir(from) && g.isDir(to):
		return eIsDir
	case !g.isDir(from):
		return numberOf(g.p.Rename(from, to))
	case g.isDir(to) && len(g.list(to)) > 0:
		return eNotEmpty
	}
	return numberOf(g.p.Rename(from+"/", to+"/"))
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
		name, isDir := strings.CutSuffix(d.entries[i], "/")
		var entry [24]byte
		order.PutUint64(entry[:], uint64(i+1))
		order.PutUint64(entry[8:], hash(path.Join(d.name, name)))
		order.PutUint32(entry[16:], uint32(len(name)))
		if entry[20] = fileType(&diskFile{}); isDir {
			entry[20] = fileType(d)
		}
		out = append(append(out, entry[:]...), name...)
	}
	n := copy(g.at(a[1], a[2]), out)
	g.put32(a[4], uint32(n))
	return 0
}

// Calls with a position, fdPread and fdPwrite, do not move the position of the file.
func (g *guest) fdRead(a []uint64) errno   { return g.transfer(a, a[3], readFrom) }
func (g *guest) fdWrite(a []uint64) errno  { return g.transfer(a, a[3], writeTo) }
func (g *guest) fdPread(a []uint64) errno  { return g.transferAt(a, readFrom) }
func (g *guest) fdPwrite(a []uint64) errno { return g.transferAt(a, writeTo) }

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

func (g *guest) transferAt(a []uint64, move func(*guest, file, []byte) (int, errno)) errno {
	f, ok := g.files[uint32(a[0])].(seeker)
	if !ok {
		return eBadf
	}
	before := *f.position()
	defer func() { *f.position() = before }()
	*f.position() = int64(a[3])
	return g.transfer(a, a[4], move)
}

// transfer moves data between a file and a list of buffers, and stores the number of bytes.
func (g *guest) transfer(a []uint64, result uint64, move func(*guest, file, []byte) (int, errno)) errno {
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
