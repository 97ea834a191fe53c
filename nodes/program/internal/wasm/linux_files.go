package wasm

import (
	"fmt"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/sim"
)

// This file has the system calls of Linux about files.

// Arguments of the calls whose names end in "at".
const (
	atCwd       = 1<<64 - 100
	atNoFollow  = 0x100
	atRemoveDir = 0x200
	atFollow    = 0x400
	atEmptyPath = 0x1000
)

// nameAt resolves a path that is relative to an open directory.
func (g *guest) nameAt(dir, address uint64, follow bool) string {
	path, from := g.text(address), g.cwd
	if int32(dir) != -100 && (path == "" || path[0] != '/') {
		d, ok := g.file(dir).(*directory)
		if !ok {
			panic(eNotDir)
		}
		from = d.name
	}
	return g.resolve(from, path, follow)
}

// fileAt returns the existing file at such a path.
func (g *guest) fileAt(dir, address, flags uint64) file {
	if address == 0 || flags&atEmptyPath != 0 && g.text(address) == "" {
		return g.file(dir)
	}
	return g.existing(g.nameAt(dir, address, flags&atNoFollow == 0))
}

func (g *guest) sysOpen(a arguments) (uint64, errno) {
	flags := a[2]
	follow := flags&openNoFollow == 0 && flags&(openCreate|openExclusive) != openCreate|openExclusive
	f, e := g.openFile(g.nameAt(a[0], a[1], follow), flags, uint32(a[3]))
	if e != 0 {
		return 0, e
	}
	return uint64(g.open(f)), 0
}

// single and vector return the buffers of read and of readv.
func single(g *guest, address, size uint64) [][]byte { return [][]byte{g.at(address, size)} }

func vector(g *guest, address, count uint64) (buffers [][]byte) {
	const most = 1024
	if count > most {
		panic(eInval)
	}
	for i := range count {
		buffers = append(buffers, g.at(g.get64(address+16*i), g.get64(address+16*i+8)))
	}
	return buffers
}

// moves returns a call that reads or writes. Several buffers are moved as one, so that they make one datagram.
func moves(move mover, buffers func(*guest, uint64, uint64) [][]byte) linuxAction {
	return func(g *guest, a arguments) (uint64, errno) {
		parts := buffers(g, a[1], a[2])
		b := joined(parts)
		n, e := move(g, g.file(a[0]), b)
		if n == 0 {
			return 0, e
		}
		if len(parts) > 1 {
			scatter(parts, b[:n])
		}
		return uint64(n), 0
	}
}

func joined(parts [][]byte) []byte {
	if len(parts) == 1 {
		return parts[0]
	}
	return slices.Concat(parts...)
}

func scatter(parts [][]byte, b []byte) {
	for _, part := range parts {
		b = b[copy(part, b):]
	}
}

// positioned turns read into pread.
func positioned(do linuxAction) linuxAction {
	return func(g *guest, a arguments) (uint64, errno) {
		defer moveTo(g.file(a[0]), int64(a[3]))()
		return do(g, a)
	}
}

// syncs adds the sync of O_SYNC and O_DSYNC to a write.
func syncs(write linuxAction) linuxAction {
	return func(g *guest, a arguments) (uint64, errno) {
		const alsoAttributes = 0o4000000
		n, e := write(g, a)
		f, ok := g.file(a[0]).(*diskFile)
		switch {
		case !ok || n == 0 || f.flags&openSync == 0:
			return n, e
		case f.flags&alsoAttributes != 0:
			return g.sync(f, (*sim.File).Sync, n)
		}
		return g.sync(f, (*sim.File).SyncData, n)
	}
}

// sync blocks a system call until the file is durable.
func (g *guest) sync(f file, how func(*sim.File, *sim.Proc) error, result uint64) (uint64, errno) {
	return g.inBackground(g.syncer(f, how), result)
}

func (g *guest) inBackground(sync func(*sim.Proc) error, result uint64) (uint64, errno) {
	done, e := false, errno(0)
	g.p.Go("fsync", func(p *sim.Proc) {
		e, done = numberOf(sync(p)), true
		g.changed.Signal()
	})
	return g.block(func() bool { return done }, func() (uint64, errno) { return result, e })
}

func (g *guest) sysSync(arguments) (uint64, errno) {
	var all []func(*sim.Proc) error
	for _, name := range g.p.Files() {
		f := g.onDisk(name)
		if sync := g.syncer(&diskFile{f: f}, (*sim.File).Sync); f.Dirty() {
			all = append(all, sync)
		}
	}
	return g.inBackground(func(p *sim.Proc) error {
		for _, sync := range all {
			if err := sync(p); err != nil {
				return err
			}
		}
		return p.SyncDir()
	}, 0)
}

func (g *guest) sysSeek(a arguments) (uint64, errno) {
	to, e := g.seek(g.file(a[0]), int64(a[1]), a[2])
	return uint64(to), e
}

// duplicate returns another descriptor for a file, which is at least lowest.
func (g *guest) duplicate(fd, lowest uint64) uint64 {
	f := g.file(fd)
	g.copies[f]++
	return uint64(g.openFrom(max(uint32(lowest), g.next), f))
}

func (g *guest) sysDup2(a arguments) (uint64, errno) {
	f, to := g.file(a[0]), uint32(a[1])
	if to >= signalFile {
		return 0, eBadf
	}
	g.copies[f]++
	if g.files[to] != nil {
		g.close(to)
	}
	g.files[to] = f
	return a[1], 0
}

func (g *guest) sysFcntl(a arguments) (uint64, errno) {
	const (
		dup, getFd, setFd, getFlags, setFlags = 0, 1, 2, 3, 4
		dupCloseOnExec, setPipe, getPipe      = 1030, 1031, 1032
	)
	f := g.file(a[0])
	d, onDisk := f.(*diskFile)
	_, canWait := f.(waitable)
	switch a[1] {
	case dup, dupCloseOnExec:
		return g.duplicate(a[0], a[2]), 0
	case getFd: // FD_CLOEXEC, without a meaning
		return 1, 0
	case setFd:
	case getFlags:
		switch {
		case onDisk:
			return d.flags &^ (openCreate | openExclusive | openTruncate), 0
		case canWait && !g.blocking[f]:
			return openReadWrite | openNonblock, 0
		}
		return openReadWrite, 0
	case setFlags:
		if onDisk {
			d.flags = d.flags&^openAppend | a[2]&openAppend
		}
		if canWait {
			g.blocking[f] = a[2]&openNonblock == 0
		}
	case setPipe, getPipe:
		return pipeSize, 0
	case getLock, setLock, setLockWait, getOpenLock, setOpenLock, setOpenLockWait:
		return g.lockRange(f, a[1], a[2])
	default:
		return 0, g.lack(fmt.Sprintf("the command %d of fcntl", a[1]), eInval)
	}
	return 0, 0
}

func (g *guest) sysIoctl(a arguments) errno {
	const firstOfTerminals, lastOfTerminals, ofF2FS = 0x5401, 0x5416, 0xf5
	g.file(a[0])
	if a[1] >= firstOfTerminals && a[1] <= lastOfTerminals || byte(a[1]>>8) == ofF2FS { // ext4 refuses them too
		return eNotTTY
	}
	return g.lack(fmt.Sprintf("the request %#x of ioctl", a[1]), eNotTTY)
}

func (g *guest) sysTruncate(a arguments) errno {
	f, e := g.openFile(g.nameAt(atCwd, a[0], true), openWrite, 0)
	must(e)
	return g.truncate(f, int64(a[1]))
}

func (g *guest) sysFallocate(a arguments) errno {
	const keepSize = 1
	f, ok := g.file(a[0]).(*diskFile)
	end := int64(a[2] + a[3])
	switch {
	case int64(a[2]) < 0 || int64(a[3]) <= 0 || end < 0:
		return eInval
	case !ok || !f.writable():
		return eBadf
	case a[1]&^keepSize != 0:
		return g.lack(fmt.Sprintf("the mode %#x of fallocate", a[1]), eNotSup)
	}
	must(numberOf(f.f.Allocate(g.p, end)))
	if a[1] == keepSize || end <= f.size() {
		return 0
	}
	return g.truncate(f, end)
}

func (g *guest) sysGetdents(a arguments) (uint64, errno) {
	d, ok := g.file(a[0]).(*directory)
	if !ok {
		return 0, eNotDir
	}
	if d.at == 0 {
		self := entry{".", g.status(d).Number, modeDirectory}
		d.entries = append([]entry{self, {"..", g.status(g.find(parent(d.name))).Number, modeDirectory}}, g.list(d.name)...)
	}
	b, n := g.at(a[1], a[2]), 0
	for ; d.at < d.size(); d.at++ {
		const head = 19
		e := d.entries[d.at]
		size := (head + len(e.name) + 8) &^ 7
		if n+size > len(b) && n == 0 {
			return 0, eInval
		} else if n+size > len(b) {
			break
		}
		record := b[n : n+size]
		clear(record)
		order.PutUint64(record, e.number)
		order.PutUint64(record[8:], uint64(d.at+1))
		order.PutUint16(record[16:], uint16(size))
		record[18] = byte(e.mode >> 12)
		copy(record[head:], e.name)
		n += size
	}
	return uint64(n), 0
}

func (g *guest) putStat(address uint64, f file) errno {
	const sector = 512
	s := g.status(f)
	clear(g.at(address, 144))
	g.putAll(address, 1, s.Number, uint64(s.Links), uint64(s.Mode)|uint64(s.User)<<32, uint64(s.Group), 0,
		uint64(s.size), pageSize, wholePages(uint64(s.Space))/sector)
	for i, t := range []time.Time{s.Accessed, s.Modified, s.Modified} {
		g.putAll(address+72+16*uint64(i), uint64(t.Unix()), uint64(t.Nanosecond()))
	}
	return 0
}

func (g *guest) putStatfs(address uint64, _ file) errno {
	const ext4, inodes = 0xef53, 1 << 24
	d := g.p.Node().Disk()
	free := uint64(min(d.Free(), 1<<40)) / pageSize
	clear(g.at(address, 120))
	g.putAll(address, ext4, pageSize, free+wholePages(uint64(d.Used()))/pageSize, free, free, inodes, inodes, 0, longestName, pageSize)
	return 0
}

// access allows root everything, except to run a file that nobody may run.
func (g *guest) access(f file, wanted uint64) errno {
	if mode := g.status(f).Mode; wanted&1 != 0 && mode&0o111 == 0 && mode&modeType != modeDirectory {
		return eAccess
	}
	return 0
}

func (g *guest) chmod(f file, mode uint64) errno {
	f = g.copiedUp(f)
	if a := attributesOf(f); a != nil {
		a.Mode = g.status(f).Mode&modeType | uint32(mode)&0o7777
	}
	return 0
}

func chown(f file, user, group uint64) errno {
	a := attributesOf(f)
	if a != nil && int32(user) != -1 {
		a.User = uint32(user)
	}
	if a != nil && int32(group) != -1 {
		a.Group = uint32(group)
	}
	return 0
}

func (g *guest) sysUtimens(a arguments) errno {
	const now, omit = 1<<30 - 1, 1<<30 - 2
	attributes := attributesOf(g.fileAt(a[0], a[1], a[3]))
	if attributes == nil {
		return 0
	}
	for i, t := range []*time.Time{&attributes.Accessed, &attributes.Modified} {
		switch at := a[2] + 16*uint64(i); {
		case a[2] == 0 || g.get64(at+8) == now:
			*t = g.now()
		case g.get64(at+8) != omit:
			*t = time.Unix(int64(g.get64(at)), int64(g.get64(at+8)))
		}
	}
	return 0
}

func (g *guest) sysUnlink(a arguments) errno {
	name := g.nameAt(a[0], a[1], false)
	if a[2]&atRemoveDir != 0 {
		return g.removeDir(name)
	}
	return g.unlink(name)
}

func (g *guest) sysRename(a arguments) errno {
	const noReplace = 1
	from, to := g.nameAt(a[0], a[1], false), g.nameAt(a[2], a[3], false)
	switch {
	case a[4]&^noReplace != 0:
		return g.lack(fmt.Sprintf("the flags %#x of renameat2", a[4]), eInval)
	case a[4] == noReplace && g.find(to) != nil:
		return eExist
	}
	return g.rename(from, to)
}

func (g *guest) sysLink(a arguments) errno {
	return g.link(g.nameAt(a[0], a[1], a[4]&atFollow != 0), g.nameAt(a[2], a[3], false))
}

func (g *guest) sysSymlink(a arguments) errno {
	target := g.text(a[0])
	if target == "" {
		return eNoEnt
	}
	g.create(g.nameAt(a[1], a[2], false), modeLink|0o777, target)
	return 0
}

func (g *guest) sysReadlink(a arguments) (uint64, errno) {
	target := executable
	if g.text(a[1]) != "/proc/self/exe" {
		target = g.status(g.fileAt(a[0], a[1], atNoFollow)).Target
	}
	if target == "" {
		return 0, eInval
	}
	return uint64(copy(g.at(a[2], a[3]), target)), 0
}

func (g *guest) sysGetcwd(a arguments) (uint64, errno) {
	path := "/" + g.cwd + "\x00"
	if uint64(len(path)) > a[1] {
		return 0, eRange
	}
	return uint64(copy(g.at(a[0], a[1]), path)), 0
}

func (g *guest) chdir(f file) errno {
	d, ok := f.(*directory)
	if !ok {
		return eNotDir
	}
	g.cwd = d.name
	return 0
}

func (g *guest) sysUmask(a arguments) (uint64, errno) {
	before := g.umask
	g.umask = uint32(a[0]) & 0o777
	return uint64(before), 0
}

func (g *guest) sysPoll(a arguments) (uint64, errno) {
	return g.poll(a[0], a[1], time.Duration(int32(a[2]))*time.Millisecond)
}

func (g *guest) sysPpoll(a arguments) (uint64, errno) {
	if a[2] == 0 {
		return g.poll(a[0], a[1], -1)
	}
	return g.poll(a[0], a[1], g.durationAt(a[2]))
}

// poll waits for ever if the timeout is negative.
func (g *guest) poll(address, count uint64, timeout time.Duration) (uint64, errno) {
	const in, out, invalid = 1, 4, 0x20
	find := func() (found uint64, _ errno) {
		for b := range slices.Chunk(g.at(address, 8*count), 8) {
			fd, events := order.Uint32(b), order.Uint16(b[4:])&(in|out)
			switch f := g.files[fd].(type) {
			case nil:
				if events = invalid; int32(fd) < 0 {
					events = 0
				}
			case waitable:
				if !f.ready(false) {
					events &^= in
				}
				if !f.ready(true) {
					events &^= out
				}
			}
			if order.PutUint16(b[6:], events); events != 0 {
				found++
			}
		}
		return found, 0
	}
	if found, _ := find(); found > 0 {
		return found, 0
	}
	passed := g.after(timeout)
	return g.block(func() bool { found, _ := find(); return found > 0 || timeout >= 0 && passed() }, find)
}
