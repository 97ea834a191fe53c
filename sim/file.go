package sim

import (
	"fmt"
	"io"
	"strings"
)

// File is an open file on a node's [Disk]. Several processes can use it, and a file can be
// open several times. There is no Close. After a crash of the node it is stale, so the node
// must open its files again at boot.
//
// A sync takes time and blocks. A read or write blocks only if the [DiskConfig] or a fault
// gives it a duration. Inline handlers may call only methods that do not block. Errors are
// [ErrDisk], [ErrDiskFull] and [ErrStale], wrapped.
type File struct {
	disk  *Disk
	inode *inode
	name  string
	epoch uint32

	opener *Proc
}

// Open opens a file and creates it if it does not exist. Any text except "" is a valid
// name; there are no directories, so a slash is an ordinary character.
func (p *Proc) Open(name string) (*File, error) { return p.open(name, nil) }

// open gives a new file the attributes a, which can be nil.
func (p *Proc) open(name string, a *Attributes) (*File, error) {
	if name == "" {
		panic("sim: Open: the file name is empty")
	}
	if p.mustBeRunning().crashed() {
		return nil, staleError("open", name)
	}
	d := p.node.Disk()
	in := d.files[name]
	if in == nil {
		o := d.operation(p, "create", name, 0)
		if o.fails(d.total.WriteError) {
			return nil, o.finish(ErrDisk)
		}
		in = &inode{created: d.appendJournal(nil, name), attributes: a}
		d.bind(name, in)
		p.passMoment("create", name)
	}
	return &File{disk: d, inode: in, name: name, epoch: d.epoch, opener: p}, nil
}

// Exists reports whether the node's disk has a file with this name.
func (p *Proc) Exists(name string) bool {
	return !p.mustBeRunning().crashed() && p.node.Disk().files[name] != nil
}

// Files returns the names of all files on the node's disk, sorted.
func (p *Proc) Files() []string {
	if p.mustBeRunning().crashed() {
		return nil
	}
	return p.node.Disk().Files()
}

// Rename changes the name of a file and replaces any file that has the new name. It is
// atomic, even if the node crashes, and durable after the next sync on the disk. It does
// not sync the content. The error is [ErrNotExist], [ErrDisk] or [ErrStale].
//
// If both names end with a slash, they stand for directories: Rename also changes all names
// that begin with from, in the same atomic step.
func (p *Proc) Rename(from, to string) error {
	if to == "" {
		panic("sim: Rename: the new file name is empty")
	}
	if err := p.rename("rename", from, to); err != nil {
		return err
	}
	if strings.HasSuffix(from, "/") && strings.HasSuffix(to, "/") {
		p.node.Disk().renameWithin(from, to)
	}
	p.passMoment("rename", from)
	return nil
}

// renameWithin changes the names in a directory that was just renamed.
func (d *Disk) renameWithin(from, to string) {
	for _, name := range d.Files() {
		if rest, ok := strings.CutPrefix(name, from); ok {
			d.journal = append(d.journal, d.entry(name, to+rest)) // with the number of the first one
			d.move(name, to+rest)
		}
	}
}

// Remove removes a file. Processes that have it open can continue to use it. The removal is
// durable after the next sync on the disk. The error is [ErrNotExist], [ErrDisk] or
// [ErrStale].
func (p *Proc) Remove(name string) error {
	if err := p.rename("remove", name, ""); err != nil {
		return err
	}
	p.passMoment("remove", name)
	return nil
}

func (p *Proc) rename(verb, from, to string) error {
	if p.mustBeRunning().crashed() {
		return staleError(verb, from)
	}
	d := p.node.Disk()
	o := d.operation(p, verb, from, 0)
	switch {
	case d.files[from] == nil:
		return o.finish(ErrNotExist)
	case o.fails(d.total.WriteError):
		return o.finish(ErrDisk)
	}
	in := d.files[from]
	if d.config.Ext4 && d.files[to] != nil && !d.total.SyncLies {
		d.flush(in) // the mount option auto_da_alloc
	}
	in.changed = d.appendJournal(nil, from, to)
	d.move(from, to)
	return nil
}

// SyncDir blocks until all earlier creations, renames, removals and truncations on the
// node's disk are durable, like fsync on a directory. The error is [ErrDisk] or [ErrStale].
func (p *Proc) SyncDir() error {
	if p.mustBeRunning().crashed() {
		return staleError("sync", "directory")
	}
	o := p.node.Disk().operation(p, verbSync, wholeDirectory, 0)
	return o.sync(callSyncDir, nil, true)
}

// Name returns the name under which the file was opened.
func (f *File) Name() string { return f.name }

// Size returns the file's length in bytes, or 0 if the file is stale.
func (f *File) Size() int64 {
	if f.epoch != f.disk.epoch {
		return 0
	}
	return f.inode.data.size
}

// ReadAt reads up to len(b) bytes at an offset and returns how many it read. If there are
// fewer than len(b), the error is [io.EOF]. Gaps that were never written read as zeros.
func (f *File) ReadAt(p *Proc, b []byte, off int64) (int, error) {
	checkOffset("ReadAt", f.name, off)
	o, err := f.operation(p, "read", min(int64(len(b)), max(f.Size()-off, 0)))
	if err == nil {
		err = o.read()
	}
	if err != nil {
		return 0, err
	}
	n := f.inode.data.read(b, off)
	copy(b, o.maybeCorrupt(b[:n], f.disk.total.ReadMistake))
	if n < len(b) {
		return n, io.EOF
	}
	return n, nil
}

// ReadAll returns a copy of the file's content.
func (f *File) ReadAll(p *Proc) ([]byte, error) {
	o, err := f.operation(p, "read", f.Size())
	if err == nil {
		err = o.read()
	}
	if err != nil {
		return nil, err
	}
	return o.maybeCorrupt(f.inode.data.bytes(), f.disk.total.ReadMistake), nil
}

// read waits for the device and returns the result of the read.
func (o *operation) read() error {
	d, epoch := o.disk, o.disk.epoch
	o.useDevice("File.Read", o.time(&d.config.Read, o.bytes))
	switch {
	case d.epoch != epoch:
		return o.finish(ErrStale)
	case o.fails(d.total.ReadError):
		return o.finish(ErrDisk)
	}
	return o.finish(nil)
}

// WriteAt writes b at an offset, and fills a gap after the old end with zeros. The data is
// durable after the next Sync. If it fails, a first part of b may have been written.
func (f *File) WriteAt(p *Proc, b []byte, off int64) error {
	_, err := f.WritePart(p, b, off)
	return err
}

// WritePart is like [File.WriteAt], and returns how many bytes it has written.
func (f *File) WritePart(p *Proc, b []byte, off int64) (int, error) {
	checkOffset("WriteAt", f.name, off)
	return f.write(p, "write", b, off)
}

// WriteMapped changes the cache as a write to mapped memory does: it takes no time, and does not make the file longer.
// It also works after the program was killed. It reports false if the disk has no room, or has crashed or was wiped.
func (f *File) WriteMapped(b []byte, off int64) bool {
	checkOffset("WriteMapped", f.name, off)
	d, n := f.disk, min(int64(len(b)), max(f.inode.data.size-off, 0))
	if f.epoch < d.cacheEpoch || d.room(f.inode, off, n) < n {
		return false
	}
	d.write(f.inode, b[:n], off)
	return true
}

// Append writes b at the current end of the file. The data is durable after the next Sync.
// If it fails, a first part of b may have been written.
func (f *File) Append(p *Proc, b []byte) error {
	_, err := f.write(p, "append", b, f.Size())
	return err
}

func (f *File) write(p *Proc, verb string, b []byte, off int64) (int, error) {
	o, err := f.operation(p, verb, int64(len(b)))
	if err != nil {
		return 0, err
	}
	t := o.time(&f.disk.config.Write, 0)
	if t != (diskTime{}) {
		o.startBlocking("File.Write")
	}
	n, err := o.writableBytes(f.inode, int64(len(b)), off)
	f.disk.write(f.inode, o.maybeCorrupt(b[:n], f.disk.total.WriteMistake), off)
	o.wait(t, false)
	return int(n), o.finish(err)
}

// writableBytes returns how many of n bytes can be written at off, and the error if not all
// can.
func (o *operation) writableBytes(in *inode, n, off int64) (int64, error) {
	d := o.disk
	if chance := d.total.WriteError; chance > 0 {
		if r := o.rand(drawError); r.Bool(chance) {
			return int64(r.IntN(int(n) + 1)), ErrDisk
		}
	}
	if fit := d.room(in, off, n); fit < n {
		return fit, ErrDiskFull
	}
	return n, nil
}

// Truncate sets the file's length to n bytes, and pads a longer file with zeros. It is
// durable after the next sync on the disk.
func (f *File) Truncate(p *Proc, n int64) error {
	checkOffset("Truncate", f.name, n)
	o, err := f.operation(p, "truncate", n)
	if err != nil {
		return err
	}
	d := f.disk
	switch grown := n - f.Size(); {
	case o.fails(d.total.WriteError):
		return o.finish(ErrDisk)
	case !d.config.Ext4 && (grown > d.freeSpace() || grown > 0 && d.total.Full):
		return o.finish(ErrDiskFull)
	case grown != 0:
		d.truncate(f.inode, n)
	}
	return o.finish(nil)
}

// Dirty reports whether a crash could undo changes to the content of the file, or the rename that gave it its name.
func (f *File) Dirty() bool {
	f.disk.catchUp(f.inode)
	for i := range f.disk.journal {
		if f.disk.journal[i].names[1].name == f.name {
			return true
		}
	}
	return len(f.inode.changes) > 0
}

// Sync blocks until all earlier writes to the file are durable, and all earlier creations,
// renames, removals and truncations on the disk. After an error, the data may or may not be
// durable. Calling Sync again does not help: write the data again first.
//
// [DiskConfig.Ext4] promises less about the names of other files.
func (f *File) Sync(p *Proc) error { return f.sync(p, false) }

// SyncData is like fdatasync. It differs from [File.Sync] only with [DiskConfig.Ext4]: if the writes have needed no new
// space, it makes no names durable.
func (f *File) SyncData(p *Proc) error { return f.sync(p, true) }

func (f *File) sync(p *Proc, dataOnly bool) error {
	f.disk.catchUp(f.inode)
	o, err := f.operation(p, verbSync, f.inode.dirty)
	if err != nil {
		return err
	}
	return o.sync(callSync, f.inode, f.disk.needsJournal(f.inode, dataOnly))
}

// sync makes the data of a file durable, if in is not nil, and the journal, both as they
// were at the call.
func (o *operation) sync(call string, in *inode, journal bool) error {
	d, epoch, upto := o.disk, o.disk.epoch, o.disk.lastChange
	o.useDevice(call, o.time(&d.config.Sync, o.bytes))
	switch {
	case d.epoch != epoch:
		return o.finish(ErrStale)
	case o.fails(d.total.SyncError):
		if in != nil {
			in.markFailed(upto)
		}
		return o.finish(ErrDisk)
	case !d.total.SyncLies:
		if journal {
			d.commit(upto)
		}
		if in != nil {
			in.persist(upto)
		}
	}
	return o.finish(nil)
}

// operation starts an operation on the file. It fails if the file is stale or the process
// belongs to a crashed incarnation.
func (f *File) operation(p *Proc, verb string, bytes int64) (operation, error) {
	if p = f.user(p); p.node != nil && p.node != f.disk.node {
		panic(fmt.Sprintf("sim: process %s uses file %q of another node, %s", p.name, f.name, f.disk.node.name))
	}
	if p.mustBeRunning().crashed() || f.epoch != f.disk.epoch {
		return operation{}, staleError(verb, f.name)
	}
	return f.disk.operation(p, verb, f.name, bytes), nil
}

func staleError(verb, name string) error { return fmt.Errorf("%s %s: %w", verb, name, ErrStale) }

func checkOffset(call, name string, off int64) {
	if off < 0 {
		panic(fmt.Sprintf("sim: %s of file %q at %d: the offset is negative", call, name, off))
	}
}
