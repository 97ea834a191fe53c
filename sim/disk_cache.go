package sim

import (
	"iter"
	"math"
	"slices"
	"time"
)

// sectorSize is the unit of writes in bytes: a disk writes a whole sector or nothing.
const sectorSize = 512

// cacheLimit is the number of cached bytes at which the older half of a file is written
// back. It bounds the memory of a program that never syncs, as vm.dirty_background_bytes
// does in Linux.
const cacheLimit = 16 << 20

// changeSize is roughly the memory of one change, without its data, in bytes.
const changeSize = 64

// inode is a file, independent of its name. data holds the content that programs see.
// Undoing the changes, newest first, restores the durable content.
type inode struct {
	data        content
	durable     int64    // the file's length on the disk
	written     int64    // the file's length without the part that only a truncation has added
	changes     []change // not yet durable, oldest first
	undo        []byte   // the bytes that the changes have overwritten or cut off
	dirty       int64    // bytes that the next sync has to write
	failedCount int      // number of changes with failed set

	links            int           // number of its names; 0 after the file was removed or replaced
	space            int64         // bytes that it takes on the disk
	reserved         int64         // see File.Allocate
	created, changed uint64        // numbers of its first and last change
	dirtySince       time.Duration // time of the oldest change that is not written back; only for Ext4
	attributes       *Attributes   // or nil
}

// change is a write or a truncation that a crash can undo.
type change struct {
	off, n     int64  // the range that was written, added or cut off
	sizeBefore int64  // the file's length before the change
	saved      int64  // number of bytes in undo; the rest of the range was zero or did not exist
	number     uint64 // position among the disk's changes; a truncation has the same number in the journal
	undoAt     int    // where the overwritten bytes start in undo
	truncates  bool
	allocates  bool // it writes to a hole or after the end
	failed     bool // a sync failed to write it, and later syncs skip it
}

func (c *change) end() int64 { return c.off + c.n }

// sizeAfter returns the file's length after a truncation.
func (c *change) sizeAfter() int64 {
	if c.off < c.sizeBefore {
		return c.off
	}
	return c.end()
}

// part returns the change limited to [from, to).
func (c *change) part(from, to int64) change {
	p := *c
	p.off, p.n = from, to-from
	skipped := min(from-c.off, c.saved)
	p.undoAt += int(skipped)
	p.saved = min(c.saved-skipped, p.n)
	return p
}

// undoBytes returns the bytes that the change has overwritten or cut off.
func (in *inode) undoBytes(c *change) []byte {
	return in.undo[c.undoAt : c.undoAt+int(c.saved)]
}

// writeBackSize returns how much memory a write-back of all changes would free, in bytes.
func (in *inode) writeBackSize() int64 {
	return in.dirty + changeSize*int64(len(in.changes)-in.failedCount)
}

// write writes b at off.
func (in *inode) write(b []byte, off int64, number uint64) {
	c := change{off: off, n: int64(len(b)), sizeBefore: in.data.size, number: number}
	stored := in.data.stored
	in.save(&c, min(c.end(), c.sizeBefore))
	in.data.write(b, off)
	c.allocates = in.data.stored > stored
	in.changes = append(in.changes, c)
	in.dirty += c.n
	in.written = max(in.written, c.end())
}

// truncate sets the file's length to n. If the file is sparse, a hole at its end needs no undo bytes.
func (in *inode) truncate(n int64, number uint64, sparse bool) {
	before := in.data.size
	c := change{off: min(n, before), sizeBefore: before, number: number, truncates: true}
	c.n = max(n, before) - c.off
	if sparse {
		in.save(&c, in.data.extent())
	} else {
		in.save(&c, before)
	}
	in.changes = append(in.changes, c)
	in.data.resize(n)
	if n < before {
		in.written, in.reserved = min(in.written, n), min(in.reserved, n)
	}
}

// save keeps the bytes from the start of a change up to an offset, to undo it.
func (in *inode) save(c *change, upto int64) {
	c.undoAt, c.saved = len(in.undo), max(upto-c.off, 0)
	in.undo = in.data.appendTo(in.undo, c.off, upto)
}

// markFailed records that a sync failed to write the changes up to this number. Like Linux,
// later syncs treat them as written.
func (in *inode) markFailed(upto uint64) {
	for i := range in.changes {
		c := &in.changes[i]
		if c.number > upto {
			return
		}
		if !c.truncates && !c.failed {
			c.failed = true
			in.failedCount++
			in.dirty -= c.n
		}
	}
}

// persist makes the changes up to this number durable, except changes that a sync has
// failed to write.
func (in *inode) persist(upto uint64) {
	k := 0
	for k < len(in.changes) && in.changes[k].number <= upto {
		if !in.changes[k].truncates {
			in.dirty -= in.changes[k].n
		}
		k++
	}
	switch {
	case in.failedCount > 0:
		in.persistExceptFailed(k)
	case k == len(in.changes):
		in.durable = in.data.size
		in.dropChanges()
	case k > 0:
		in.durable = in.changes[k].sizeBefore
		in.retainLast(in.changes[k:])
	}
}

// maxSpareCapacity is the largest capacity, in bytes, that an empty buffer keeps for reuse.
const maxSpareCapacity = 1 << 20

// dropChanges forgets all changes, because everything is durable.
func (in *inode) dropChanges() {
	in.changes, in.undo = in.changes[:0], in.undo[:0]
	in.dirty, in.failedCount = 0, 0
	if cap(in.undo) > maxSpareCapacity || cap(in.changes) > maxSpareCapacity/changeSize {
		in.changes, in.undo = nil, nil
	}
}

// retainLast drops all changes except the given last ones.
func (in *inode) retainLast(last []change) {
	base := last[0].undoAt
	in.undo = in.undo[:copy(in.undo, in.undo[base:])]
	in.changes = in.changes[:copy(in.changes, last)]
	for i := range in.changes {
		in.changes[i].undoAt -= base
	}
}

// maxFailedPieces bounds the memory for failed changes. Older ones become durable, which is
// a possible outcome for any of them.
const maxFailedPieces = 1024

// persistExceptFailed makes the first k changes durable, except the failed ones. The device
// writes whole sectors as programs see them, so a failed change does become durable if a
// later write to the same sector does.
func (in *inode) persistExceptFailed(k int) {
	written := sectorsOf(in.changes[:k])
	var left []change // newest first
	size, limit, reach := int64(-1), int64(math.MaxInt64), int64(0)
	for i := k - 1; i >= 0; i-- {
		c := &in.changes[i]
		switch {
		case c.truncates:
			if size < 0 {
				size = max(reach, c.sizeAfter())
			}
			limit = min(limit, c.sizeAfter())
			continue
		case !c.failed:
			for from := range c.pieces() {
				written.add(from)
			}
			reach = max(reach, c.end())
			continue
		}
		for from, to := range c.pieces() {
			if to = min(to, limit); from >= to {
				break
			}
			if written.has(from) || len(left) >= maxFailedPieces {
				reach = max(reach, to)
			} else {
				left = append(left, c.part(from, to))
			}
		}
	}
	if size < 0 {
		size = max(reach, in.durable)
	}
	in.durable = size
	in.rebuild(left, in.changes[k:])
}

// rebuild replaces the changes by left, which is in reverse order, followed by last.
func (in *inode) rebuild(left, last []change) {
	slices.Reverse(left)
	left = append(left, last...)
	var undo []byte
	in.dirty, in.failedCount = 0, 0
	for i := range left {
		c := &left[i]
		at := len(undo)
		undo = append(undo, in.undoBytes(c)...)
		c.undoAt = at
		if c.failed {
			in.failedCount++
		} else if !c.truncates {
			in.dirty += c.n
		}
	}
	in.changes, in.undo = left, undo
}

// flip flips a bit of the durable content. If unsynced changes cover the bit, its durable
// value is in the undo bytes of the first of them.
func (in *inode) flip(at int64, bit int) {
	for i := range in.changes {
		c := &in.changes[i]
		if c.off <= at && at < c.end() {
			if old := in.undoBytes(c); at-c.off < int64(len(old)) {
				old[at-c.off] ^= 1 << bit
			}
			return
		}
	}
	var b [1]byte
	in.data.read(b[:], at)
	b[0] ^= 1 << bit
	in.data.write(b[:], at)
}

// pieces splits the range of the change at sector boundaries.
func (c *change) pieces() iter.Seq2[int64, int64] {
	return func(yield func(from, to int64) bool) {
		for from := c.off; from < c.end(); {
			to := min((from/sectorSize+1)*sectorSize, c.end())
			if !yield(from, to) {
				return
			}
			from = to
		}
	}
}

type sectorSet struct {
	first int64
	bits  []uint64
}

// sectorsOf returns an empty set with room for the sectors that the changes write.
func sectorsOf(changes []change) sectorSet {
	first, last := int64(math.MaxInt64), int64(-1)
	for i := range changes {
		if c := &changes[i]; !c.truncates {
			first = min(first, c.off/sectorSize)
			last = max(last, (c.end()-1)/sectorSize)
		}
	}
	return sectorSet{first, make([]uint64, max(last-first+64, 0)/64)}
}

// has reports whether the set contains the sector of the byte at off.
func (s *sectorSet) has(off int64) bool {
	i := off/sectorSize - s.first
	return s.bits[i/64]>>(i%64)&1 != 0
}

// add adds the sector of the byte at off.
func (s *sectorSet) add(off int64) {
	i := off/sectorSize - s.first
	s.bits[i/64] |= 1 << (i % 64)
}
