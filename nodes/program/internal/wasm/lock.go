package wasm

import (
	"math"
	"slices"
)

// Commands of fcntl. The first three are for locks of the process, the others for locks of an open file.
const (
	getLock, setLock, setLockWait             = 5, 6, 7
	getOpenLock, setOpenLock, setOpenLockWait = 36, 37, 38
)

// Kinds of locks.
const (
	shared = iota
	exclusive
	unlocked
)

// A lock is held on a range of a file. Although a machine runs one process, locks conflict: a program can open a file twice.
type lock struct {
	inode    uint64
	owner    file // nil is the process
	whole    bool // by flock, which does not see the locks of fcntl
	from, to int64
	kind     uint16
}

func (l lock) overlaps(other lock) bool {
	return l.inode == other.inode && l.whole == other.whole && l.from < other.to && other.from < l.to
}

// conflict returns a lock that keeps l from being taken, or nil.
func (g *guest) conflict(l lock) *lock {
	for i, held := range g.locks {
		if l.kind != unlocked && held.owner != l.owner && held.overlaps(l) && (l.kind == exclusive || held.kind == exclusive) {
			return &g.locks[i]
		}
	}
	return nil
}

// take replaces what the owner holds in the range of a lock.
func (g *guest) take(l lock, wait bool) (uint64, errno) {
	if !wait && g.conflict(l) != nil {
		return 0, eAgain
	}
	return g.block(func() bool { return g.conflict(l) == nil }, func() (uint64, errno) {
		var kept []lock
		for _, held := range g.locks {
			if held.owner != l.owner || !held.overlaps(l) {
				kept = append(kept, held)
				continue
			}
			before, after := held, held
			before.to, after.from = l.from, l.to
			kept = append(kept, before, after)
		}
		g.locks = slices.DeleteFunc(append(kept, l), func(l lock) bool { return l.from >= l.to || l.kind == unlocked })
		return 0, 0
	})
}

// unlockOnClose frees the locks of the process on a file, and after the last descriptor those of the open file.
func (g *guest) unlockOnClose(f file, last bool) {
	if len(g.locks) > 0 {
		if opened, ok := f.(*systemFile); ok && g.image().has(opened.name) {
			return // a lock would have copied it up
		}
		inode := g.status(g.copiedUp(f)).Number
		g.locks = slices.DeleteFunc(g.locks, func(l lock) bool { return l.owner == nil && l.inode == inode || last && l.owner == f })
	}
}

func (g *guest) sysFlock(a arguments) (uint64, errno) {
	const noWait = 4
	f := g.file(a[0])
	kind := slices.Index([]uint64{shared: 1, exclusive: 2, unlocked: 8}, a[1]&^noWait)
	if kind < 0 {
		return 0, eInval
	}
	l := lock{inode: g.status(g.copiedUp(f)).Number, owner: f, whole: true, to: math.MaxInt64, kind: uint16(kind)}
	if g.conflict(l) != nil { // a conversion gives up the old lock first
		g.locks = slices.DeleteFunc(g.locks, func(held lock) bool { return held.whole && held.owner == f })
	}
	return g.take(l, a[1]&noWait == 0)
}

// lockRange carries out a command of fcntl with the struct flock at an address.
func (g *guest) lockRange(opened file, command, address uint64) (uint64, errno) {
	f, ok := g.copiedUp(opened).(*diskFile)
	if !ok {
		return 0, eBadf
	}
	b := g.at(address, 32)
	l, whence, length := lock{inode: f.f.Inode().Number, kind: order.Uint16(b)}, order.Uint16(b[2:]), int64(order.Uint64(b[16:]))
	if l.kind > unlocked || whence > 2 {
		return 0, eInval
	}
	start := int64(order.Uint64(b[8:])) + []int64{0, f.at, f.size()}[whence]
	if l.from, l.to = min(start, start+length), max(start, start+length); length == 0 {
		l.to = math.MaxInt64
	}
	if command >= getOpenLock {
		l.owner = f
	}
	switch {
	case l.from < 0:
		return 0, eInval
	case command == getLock || command == getOpenLock:
		g.putLock(address, g.conflict(l))
		return 0, 0
	case l.kind == exclusive && !f.writable(), l.kind == shared && f.flags&openAccess == openWrite:
		return 0, eBadf
	}
	return g.take(l, command == setLockWait || command == setOpenLockWait)
}

func (g *guest) putLock(address uint64, l *lock) {
	if l == nil {
		order.PutUint16(g.at(address, 2), unlocked)
		return
	}
	length, pid := l.to-l.from, g.pid()
	if l.to == math.MaxInt64 {
		length = 0
	}
	if l.owner != nil {
		pid = math.MaxUint32
	}
	g.putAll(address, uint64(l.kind), uint64(l.from), uint64(length), pid)
}
