package sim

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
)

// crashLoss counts what a crash destroyed.
type crashLoss struct {
	writes, lost    int    // writes that were not durable, and how many of them were lost or torn
	entries, undone int    // operations in the journal, and how many of them were undone
	digest          uint64 // of all random decisions, for the run's hash
}

// crash applies a power loss: a random part of the unsynced changes survives, see [Disk].
// Each crash has its own random streams, one per file. So another crash or another file
// does not change the result for this one.
func (d *Disk) crash() {
	d.closeFiles()
	d.cacheEpoch = d.epoch
	if d.config.Ext4 {
		for _, name := range d.Files() {
			d.catchUp(d.files[name])
		}
		d.catchUp(nil)
	}
	var t crashLoss
	var damaged []string
	before := d.namesInJournal()
	r := d.crashRand("")
	undone := d.rollBackJournal(&r, &t)
	for _, name := range d.Files() {
		if in := d.files[name]; len(in.changes) > 0 {
			r, lost, size := d.crashRand(name), t.lost, in.data.size
			in.crash(d, &r, undone, &t)
			d.recount(in)
			if t.lost > lost || in.data.size != size {
				damaged = append(damaged, name)
			}
		}
	}
	d.committed = d.lastChange
	if t.writes+t.entries > 0 {
		d.emitWithBody(t.String(), t.digest, uint64(t.lost+t.undone), d.describeChanges(damaged, before))
	}
}

// closeFiles ends the use of the disk by a program.
func (d *Disk) closeFiles() {
	d.epoch++
	d.users, d.running, d.queue = 0, nil, waitlist{}
}

func (d *Disk) crashRand(file string) Rand {
	return rand3(d.node.w.draws, d.key+drawCrash, uint64(d.node.incarnation), hashString(file))
}

// torn returns the probability that a sector that survives a crash is torn.
func (d *Disk) torn() float64 { return either(d.config.Torn, d.total.Torn) }

// rollBackJournal undoes the journal from a random entry on. It returns the number of the
// first undone change.
func (d *Disk) rollBackJournal(r *Rand, t *crashLoss) (undone uint64) {
	t.entries = len(d.journal)
	kept := r.IntN(t.entries + 1)
	for kept > 0 && kept < t.entries && d.journal[kept].number == d.journal[kept-1].number {
		kept--
	}
	t.undone = t.entries - kept
	undone = math.MaxUint64
	for i := t.entries - 1; i >= kept; i-- {
		e := &d.journal[i]
		for _, n := range slices.Backward(e.names[:]) {
			if n.name != "" {
				d.bind(n.name, n.old)
			}
		}
		undone = e.number
	}
	t.digest = mix(t.digest, uint64(kept))
	d.journal = nil
	return undone
}

// crash undoes changes, newest first. Truncations
// numbered undone or later did not happen. Writes after such a truncation are lost too,
// because their blocks were never allocated in the journal.
func (in *inode) crash(d *Disk, r *Rand, undone uint64, t *crashLoss) {
	s := rollback{
		inode: in, rand: r, torn: d.torn(), loss: t, keepChance: float64(r.IntN(5)) / 4,
		final: sectorsOf(in.changes), size: -1, limit: math.MaxInt64,
	}
	first := len(in.changes) // the first change that did not happen
	for i := range in.changes {
		c := &in.changes[i]
		in.data.size = max(in.data.size, c.sizeBefore, c.end())
		if first > i && c.truncates && c.number >= undone {
			first = i
		}
	}
	for i := len(in.changes) - 1; i >= 0; i-- {
		c := &in.changes[i]
		switch {
		case i >= first:
			s.undo(c)
		case c.truncates:
			s.keepTruncation(c)
		default:
			s.filterWrite(c)
		}
	}
	switch {
	case d.config.Ext4:
		s.size = s.ext4Length(in.changes[:first], d.committed, undone)
	case s.size < 0:
		s.size = max(s.keptEnd, in.durable)
	}
	in.data.resize(s.size)
	in.durable, in.written, in.reserved = s.size, s.size, min(in.reserved, s.size)
	in.dropChanges()
}

// rollback is the state of [inode.crash] while it walks the changes, newest first.
type rollback struct {
	inode      *inode
	rand       *Rand
	keepChance float64 // probability that a sector keeps a write
	torn       float64
	loss       *crashLoss
	final      sectorSet  // sectors whose content is decided
	keptEnd    int64      // end of the last surviving byte
	size       int64      // the file's length, set by the newest truncation; -1 if there is none yet
	kept       [][2]int64 // ranges of the surviving writes after the newest truncation
	limit      int64      // a later truncation has cut off everything beyond this offset
}

// undo reverts a change completely.
func (s *rollback) undo(c *change) {
	s.restoreOld(c, c.off, c.end())
	if !c.truncates {
		s.loss.writes++
		s.loss.lost++
	}
}

// keepTruncation keeps a truncation. Earlier writes beyond its end are gone in any case,
// and do not affect the file's length.
func (s *rollback) keepTruncation(c *change) {
	if s.size < 0 {
		s.size = max(s.keptEnd, c.sizeAfter())
	}
	s.limit = min(s.limit, c.sizeAfter())
}

// filterWrite decides for each sector of a write whether the write survives there. If it
// does, the earlier writes to the sector survive with it.
func (s *rollback) filterWrite(c *change) {
	s.loss.writes++
	whole := true
	for from, to := range c.pieces() {
		if to = min(to, s.limit); from >= to {
			break
		}
		kept := to
		if !s.final.has(from) {
			kept = s.keptUpTo(from, to)
			s.restoreOld(c, kept, to)
			s.loss.digest = mix(s.loss.digest, uint64(kept))
		}
		if kept > from {
			s.final.add(from)
			s.keptEnd = max(s.keptEnd, kept)
			if s.size < 0 {
				s.kept = append(s.kept, [2]int64{from, kept})
			}
		}
		whole = whole && kept == to
	}
	if !whole {
		s.loss.lost++
	}
}

// ext4Length returns the length of the file on ext4. changes are those that the journal has not undone.
func (s *rollback) ext4Length(changes []change, committed, undone uint64) int64 {
	base := s.inode.durable
	for i, c := range slices.Backward(changes) {
		if c.truncates {
			base, changes = c.sizeAfter(), changes[i+1:]
			break
		}
	}
	if i := s.rand.IntN(2*len(changes) + 1); i < len(changes) && changes[i].number < undone {
		committed = max(committed, changes[i].number) // a later commit has ended just before the crash
	}
	length := max(s.firstHole(changes, base), journaledLength(changes, base, committed))
	s.loss.digest = mix(s.loss.digest, uint64(length))
	return length
}

// firstHole returns the last end of a write or a page before which all data after base survives.
func (s *rollback) firstHole(changes []change, base int64) int64 {
	slices.SortFunc(s.kept, func(a, b [2]int64) int { return cmp.Compare(a[0], b[0]) })
	hole := base
	for _, k := range s.kept {
		if k[0] > hole {
			break
		}
		hole = max(hole, k[1])
	}
	end := max(base, hole/blockSize*blockSize)
	for i := range changes {
		if c := &changes[i]; c.end() <= hole {
			end = max(end, c.end())
		}
	}
	return end
}

// keptUpTo draws the end of the surviving part of a write within one sector: from if it is
// lost, to if it is kept, an offset between if the sector is torn.
func (s *rollback) keptUpTo(from, to int64) int64 {
	switch {
	case !s.rand.Bool(s.keepChance):
		return from
	case to-from > 1 && s.torn > 0 && s.rand.Bool(s.torn):
		return from + 1 + int64(s.rand.IntN(int(to-from-1)))
	}
	return to
}

// restoreOld puts back the bytes that a change replaced in [from, to).
func (s *rollback) restoreOld(c *change, from, to int64) {
	old := s.inode.undoBytes(c)
	old = old[min(from-c.off, c.saved):min(to-c.off, c.saved)]
	s.inode.data.write(old, from)
	s.inode.data.zero(from+int64(len(old)), to)
}

// The parts of the text of a crash, for [crashLoss.String] and [Event.CrashLoss].
const (
	crashPrefix = "crash: "
	lostWrites  = "%d of %d unsynced writes lost or torn"
	lostEntries = "%d of %d metadata operations undone"
)

// String returns a summary such as "crash: 1 of 3 unsynced writes lost or torn".
func (t *crashLoss) String() string {
	var parts []string
	if t.writes > 0 {
		parts = append(parts, fmt.Sprintf(lostWrites, t.lost, t.writes))
	}
	if t.entries > 0 {
		parts = append(parts, fmt.Sprintf(lostEntries, t.undone, t.entries))
	}
	return crashPrefix + strings.Join(parts, ", ")
}

// CrashLoss returns how many writes a crash has lost or torn, and how many operations on names and sizes of files it
// has undone. It reports whether the event tells what a crash did to a disk with unsynced changes.
func (e *Event) CrashLoss() (writes, operations int, ok bool) {
	text, ok := strings.CutPrefix(e.Text, crashPrefix)
	if !ok || e.Kind != KindDisk {
		return 0, 0, false
	}
	for part := range strings.SplitSeq(text, ", ") {
		var n, all int
		if _, err := fmt.Sscanf(part, lostWrites, &n, &all); err == nil {
			writes = n
		} else if _, err := fmt.Sscanf(part, lostEntries, &n, &all); err == nil {
			operations = n
		}
	}
	return writes, operations, true
}
