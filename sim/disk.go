package sim

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"math"
	"slices"
	"time"
)

// Errors of file operations. They are returned wrapped, with the operation and the file name.
var (
	// ErrDisk means that the device failed (EIO).
	ErrDisk = errors.New("input/output error")
	// ErrDiskFull means that the disk has no space left (ENOSPC).
	ErrDiskFull = errors.New("no space left on device")
	// ErrNotExist means that no file has this name (ENOENT).
	ErrNotExist = fs.ErrNotExist
	// ErrStale means that the node crashed or its disk was wiped after the file was
	// opened (ESTALE).
	ErrStale = errors.New("stale file handle")
)

// DiskConfig describes a disk. The zero value is an SSD without limits: reads and writes
// hit the page cache and take no time, and a sync takes 1 ms. Real drives need up to a few
// milliseconds for fsync without power-loss protection, and tens of microseconds with it
// (M. Callaghan, "SSDs, power loss protection and fsync latency", 2026).
//
// An operation that takes no time does not block.
type DiskConfig struct {
	Read  Dist // time of a read at the device; zero: every read hits the cache
	Write Dist // time of a write to the cache; zero: no time
	Sync  Dist // time of a sync at the device; zero: 1 ms

	// Bandwidth is the speed of device reads and syncs in bytes per second; 0 means
	// unlimited.
	Bandwidth int64

	// Capacity is the total size of all files in bytes; 0 means unlimited.
	Capacity int64

	// Torn is the probability that a sector that survives a crash is torn: its first bytes
	// are new, the rest is old. Disks promise 0.
	Torn float64

	// Ext4 makes the disk keep and lose what ext4 does with its default options:
	//
	//   - The journal is committed 5 s after a change, and a file is written back after 30 s.
	//   - A sync of a file commits the journal only if that file has changed since the last
	//     commit. [Proc.SyncDir] always does.
	//   - A rename that replaces a file makes the content of the new file durable first.
	//   - A file that grew ends after a write or a whole page of 4 KiB. Appends to its last
	//     durable block can leave zeros, because their length is durable before their data.
	//   - If the disk is full, files can still grow to the end of their last block of 4 KiB,
	//     so appends often write a part of the data. Holes need no space, but writes to them do.
	Ext4 bool

	// Root stands before the names in [Event.ChangedFiles], such as "/" if a program knows its files by absolute paths.
	Root string
}

// normalize fills in defaults. It panics if a value is impossible.
func (c *DiskConfig) normalize(where string) {
	if c.Bandwidth < 0 {
		panic(fmt.Sprintf("sim: %s: Bandwidth is %d bytes per second, expected 0 or more", where, c.Bandwidth))
	}
	if c.Capacity < 0 {
		panic(fmt.Sprintf("sim: %s: Capacity is %d bytes, expected 0 or more", where, c.Capacity))
	}
	checkProbability(where, "Torn", c.Torn)
	if c.Sync.IsZero() {
		c.Sync = Constant(time.Millisecond)
	}
}

func checkProbability(where, name string, p float64) {
	if !(p >= 0 && p <= 1) {
		panic(fmt.Sprintf("sim: %s: %s is %v, expected a probability between 0 and 1", where, name, p))
	}
}

// Disk is a node's disk. Its content survives a crash of the node. Processes use it through
// [Proc.Open] and [File]; the methods of Disk are for tests, faults and observers.
//
// Writes go to a cache that all processes of the node see. [File.Sync] makes durable:
//
//   - all earlier writes to this file;
//   - all earlier creations, renames, removals and truncations on the disk. They share one
//     journal, which is committed in order, as in ext4 with data=ordered (Linux,
//     Documentation/filesystems/ext4/journal.rst).
//
// A crash keeps a random part of the other changes, drawn from the seed:
//
//   - Journal: all operations up to some point, and none after it.
//   - File data: decided for each 512-byte sector. A sector keeps its durable content or
//     the result of one of the later writes, so no write survives without the earlier
//     writes to the same sector. Sectors are independent. The probability that a write
//     survives is drawn for each file and crash: 0, 1/4, 1/2, 3/4 or 1.
//   - File length: up to the last surviving byte. Gaps are zeros.
//
// There is no order between the data of two files, or between data and journal. A file that
// was renamed before it was synced can come back empty under its new name. ext4 differs:
// see [DiskConfig.Ext4]. Portable programs must expect at least these losses
// (Pillai et al., "All File Systems Are Not Created Equal", OSDI 2014, table 1).
//
// Without Ext4, nothing is written back with time. If more than 16 MiB of a
// file or 4096 journal entries are not durable, the older half becomes durable.
//
// After a failed sync, programs still see their writes, but the cache marks them as
// written. The next sync succeeds without writing them, unless the same sector was written
// again, and a crash can lose them. ext4 and XFS behave like this (Rebello et al., "Can
// Applications Recover from fsync Failures?", ATC 2020, table 1).
type Disk struct {
	node    *Node
	config  DiskConfig
	effects []*DiskEffect
	total   DiskFault // all effects combined
	key     uint64    // selects the disk's random streams

	files      map[string]*inode
	used       int64          // total size of all files in bytes
	journal    []journalEntry // not yet durable, oldest first
	lastChange uint64         // number of the last change to files or names
	epoch      uint32         // number of crashes and wipes; files opened in an earlier epoch are stale

	cacheEpoch       uint32        // the first epoch after the last power loss or wipe
	committed        uint64        // number of the last change that the journal has made durable
	uncommittedSince time.Duration // time of the first change after it; only for Ext4

	users         int           // processes that use the device; several only in a group commit
	groupTransfer time.Duration // sum of the transfers of the group
	queue         waitlist      // processes that wait for the device
	running       []running
	at            int64  // the time at which ordinal was last reset
	ordinal       uint64 // counts the operations that start at this instant
}

// journalEntry is a change of names or a truncation. Undoing it gives each name the file it
// had before, if any. Entries with the same number survive a crash together or not at all.
type journalEntry struct {
	number uint64
	names  [2]struct {
		name string
		old  *inode
	}
}

// journalLimit is the number of entries at which the older half of the journal is
// committed, as a real journal does when it is full.
const journalLimit = 4096

// Disk returns the node's disk.
func (n *Node) Disk() *Disk {
	if n.disk == nil {
		d := &Disk{node: n, config: n.w.config.Disk, files: map[string]*inode{}}
		d.config.normalize("Config.Disk")
		d.key = mix(hashString("disk"), hashString(n.name))
		d.refresh()
		n.disk = d
	}
	return n.disk
}

// SetDisk changes the properties of the node's disk. Its files and faults stay. It panics
// if a value is impossible.
func (n *Node) SetDisk(c DiskConfig) {
	c.normalize("SetDisk of node " + n.name)
	n.Disk().config = c
}

// Files returns the names of all files, sorted.
func (d *Disk) Files() []string { return slices.Sorted(maps.Keys(d.files)) }

// Content returns a copy of the file as programs see it now, and whether the file exists.
func (d *Disk) Content(name string) ([]byte, bool) {
	in := d.files[name]
	if in == nil {
		return nil, false
	}
	return in.data.bytes(), true
}

// Used returns the total size of all files in bytes. With [DiskConfig.Ext4], holes do not count.
func (d *Disk) Used() int64 { return d.used }

// Free returns the number of bytes that the files can still grow. It is very large if the disk has no capacity.
func (d *Disk) Free() int64 {
	if d.total.Full {
		return 0
	}
	return d.freeSpace()
}

// Queue returns the number of processes that wait for the device.
func (d *Disk) Queue() int {
	n := 0
	for p := d.queue.head; p != nil; p = p.next {
		n++
	}
	return n
}

// Rot flips random bits in the durable content of a file. It returns false if the file has
// no durable content. Programs get no error. They read the wrong bits unless an unsynced
// write covers them.
func (d *Disk) Rot(name string, bits int) bool {
	if bits < 1 {
		panic(fmt.Sprintf("sim: Rot(%q, %d) on node %s: expected at least 1 bit", name, bits, d.node.name))
	}
	in := d.files[name]
	if d.catchUp(in); in == nil || in.durable == 0 {
		return false
	}
	o := d.operation(nil, "rot", name, int64(bits))
	r := o.rand(drawRot)
	sum := uint64(0)
	for range bits {
		at, bit := int64(r.IntN(int(in.durable))), r.IntN(8)
		in.flip(at, bit)
		sum = mix(sum, uint64(at)<<3|uint64(bit))
	}
	d.emitNote(fmt.Sprintf("rot %s: bits flipped", name), sum, uint64(bits))
	return true
}

// Wipe replaces the disk by an empty one. Open files become stale.
func (d *Disk) Wipe() {
	d.emitNote("wipe", 0, uint64(d.used))
	clear(d.files)
	d.journal, d.used = nil, 0
	d.epoch++
	d.cacheEpoch = d.epoch
}

// emitNote emits an event for a change that no process asked for, such as a fault.
func (d *Disk) emitNote(text string, sum, arg uint64) { d.emitWithBody(text, sum, arg, nil) }

func (d *Disk) emitWithBody(text string, sum, arg uint64, body any) {
	w := d.node.w
	caller := w.running
	w.running = nil // for observers
	w.emit(&fact{kind: KindDisk, node: d.node, cause: w.cause, arg: arg, sum: mix(hashString(text), sum), text: text, body: body})
	w.running = caller
}

// bind makes name refer to in. If in is nil, it removes the name.
func (d *Disk) bind(name string, in *inode) {
	if was := d.files[name]; was != nil {
		if was.links--; was.links == 0 {
			d.used -= was.space
		}
	}
	if in == nil {
		delete(d.files, name)
		return
	}
	if in.links++; in.links == 1 {
		d.used += in.space
	}
	d.files[name] = in
}

// move gives a file another name, or none if to is "".
func (d *Disk) move(from, to string) {
	in := d.files[from]
	d.bind(from, nil)
	if to != "" {
		d.bind(to, in)
	}
}

// appendJournal records what the names refer to now, before they change. It returns the
// number of the change. in is the file that it truncates, or nil.
func (d *Disk) appendJournal(in *inode, names ...string) uint64 {
	d.nextChange(in)
	d.journal = append(d.journal, d.entry(names...))
	if len(d.journal) > journalLimit {
		d.commit(d.journal[journalLimit/2].number)
	}
	return d.lastChange
}

func (d *Disk) entry(names ...string) journalEntry {
	e := journalEntry{number: d.lastChange}
	for i, name := range names {
		e.names[i].name, e.names[i].old = name, d.files[name]
	}
	return e
}

// commit makes the journal durable up to the change with this number.
func (d *Disk) commit(upto uint64) {
	d.committed = max(d.committed, upto)
	k := 0
	for k < len(d.journal) && d.journal[k].number <= upto {
		k++
	}
	left := copy(d.journal, d.journal[k:])
	clear(d.journal[left:])
	d.journal = d.journal[:left]
}

// freeSpace returns how many bytes the files may grow, without faults.
func (d *Disk) freeSpace() int64 {
	if d.config.Capacity == 0 {
		return math.MaxInt64 / 2
	}
	return max(d.config.Capacity-d.used, 0)
}

// room returns how many of n bytes fit into the file at an offset.
func (d *Disk) room(in *inode, off, n int64) int64 {
	end := in.data.size // up to which the file can be written
	switch {
	case !d.config.Ext4 && d.total.Full:
	case !d.config.Ext4:
		end += d.freeSpace()
	case d.total.Full:
		end = wholeBlocks(max(in.written, in.reserved))
	default:
		end = max(in.reserved, off+n-max(in.data.holes(off, off+n)-d.freeSpace(), 0))
	}
	return min(max(end-off, 0), n)
}

func (d *Disk) write(in *inode, b []byte, off int64) {
	if len(b) == 0 {
		return
	}
	in.changed = d.nextChange(in)
	in.write(b, off, in.changed)
	d.recount(in)
	if in.writeBackSize() > cacheLimit {
		d.writeBack(in)
	}
}

func (d *Disk) truncate(in *inode, n int64) {
	in.changed = d.appendJournal(in)
	in.truncate(n, in.changed, d.config.Ext4)
	d.recount(in)
}

// recount updates the used space after a file has changed. A file without a name does not count.
func (d *Disk) recount(in *inode) {
	space := in.data.size
	if d.config.Ext4 {
		space = max(in.data.stored, in.reserved)
	}
	if in.links > 0 {
		d.used += space - in.space
	}
	in.space = space
}

// writeBack makes the older half of the file's cached changes durable.
func (d *Disk) writeBack(in *inode) {
	half := len(in.changes) / 2
	if half == 0 {
		return
	}
	upto := in.changes[half-1].number
	d.commit(upto)
	in.persist(upto)
}
