package sim

import (
	"io/fs"
	"time"
)

// Attributes are what a file system notes about a file, as stat shows it. The disk only stores them: it checks no
// permissions, follows no links and sets no times. A crash does not undo their changes.
type Attributes struct {
	Mode               uint32 // the type and the permissions, as in st_mode
	User, Group        uint32
	Accessed, Modified time.Time
	Target             string // of a symbolic link
}

// Inode describes the file behind a name.
type Inode struct {
	Number uint64 // no other file of the disk has it
	Links  int    // the number of its names
	Space  int64  // the bytes that it takes on the disk
}

// Attributes returns the attributes of the file, which the caller may change.
func (f *File) Attributes() *Attributes {
	if f.inode.attributes == nil {
		f.inode.attributes = &Attributes{}
	}
	return f.inode.attributes
}

// Inode returns the identity of the file.
func (f *File) Inode() Inode {
	return Inode{Number: f.inode.created, Links: f.inode.links, Space: f.inode.space}
}

// Create creates a file with its attributes in one step. The error is [fs.ErrExist], [ErrDisk] or [ErrStale].
func (p *Proc) Create(name string, a Attributes) (*File, error) {
	if p.Exists(name) {
		return nil, &fs.PathError{Op: "create", Path: name, Err: fs.ErrExist}
	}
	return p.open(name, &a)
}

// Link gives a file another name, which is durable like a creation. The error is [ErrNotExist], [fs.ErrExist], [ErrDisk] or
// [ErrStale].
func (p *Proc) Link(from, to string) error {
	if to == "" {
		panic("sim: Link: the new file name is empty")
	}
	if p.mustBeRunning().crashed() {
		return staleError("link", from)
	}
	d := p.node.Disk()
	o := d.operation(p, "create", to, 0)
	in := d.files[from]
	switch {
	case in == nil:
		return o.finish(ErrNotExist)
	case d.files[to] != nil:
		return o.finish(fs.ErrExist)
	case o.fails(d.total.WriteError):
		return o.finish(ErrDisk)
	}
	in.changed = d.appendJournal(nil, to)
	d.bind(to, in)
	return o.finish(nil)
}

// Allocate reserves space for the first n bytes of the file, like fallocate with FALLOC_FL_KEEP_SIZE. Writes to this part
// then succeed on a full disk. It does nothing without [DiskConfig.Ext4]. The error is [ErrDiskFull] or [ErrStale].
func (f *File) Allocate(p *Proc, n int64) error {
	checkOffset("Allocate", f.name, n)
	o, err := f.operation(p, "truncate", n)
	if err != nil {
		return err
	}
	d, in := f.disk, f.inode
	if more := n - in.space; d.config.Ext4 && more > 0 && (d.total.Full || more > d.freeSpace()) {
		return o.finish(ErrDiskFull)
	}
	in.reserved = max(in.reserved, n)
	d.recount(in)
	return o.finish(nil)
}
