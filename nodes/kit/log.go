package kit

import (
	"fmt"
	"slices"
)

// Position names an entry of a replicated log: two entries with the same position are the
// same entry. The zero Position is before the first entry.
type Position struct{ Epoch, Index uint64 }

// After reports whether a is newer than b: of a later epoch, or later in the same one.
func (a Position) After(b Position) bool {
	return a.Epoch > b.Epoch || a.Epoch == b.Epoch && a.Index > b.Index
}

// Epochs has the epoch of every entry of a log, also of those that are no longer kept. It
// stores only the first entry of each epoch, so it is short enough to send. Two logs that
// both have a position are equal up to it, so comparing their epochs shows where they
// diverge, as with PostgreSQL's timelines and Kafka's leader epochs (KIP-101).
//
// It is a value: a copy does not change with the original.
type Epochs struct {
	Firsts []Position // the first entry of each epoch
	Length uint64     // index of the last entry
}

// Epoch returns the epoch of an entry, or 0 if the log does not have it.
func (l *Epochs) Epoch(index uint64) uint64 {
	if index > l.Length {
		return 0
	}
	return l.first(index).Epoch
}

// first returns the first entry of the epoch that an entry belongs to.
func (l *Epochs) first(index uint64) Position {
	i := len(l.Firsts) - 1
	for i >= 0 && l.Firsts[i].Index > index {
		i--
	}
	if i < 0 {
		return Position{}
	}
	return l.Firsts[i]
}

// At returns the position of an index.
func (l *Epochs) At(index uint64) Position { return Position{l.Epoch(index), index} }

// Last returns the position of the last entry.
func (l *Epochs) Last() Position { return l.At(l.Length) }

// Has reports whether the log has an entry, kept or compacted.
func (l *Epochs) Has(x Position) bool {
	return x.Index == 0 || x.Index <= l.Length && l.Epoch(x.Index) == x.Epoch
}

// Begin returns the index of the first entry of an epoch, or 0 if the log has none.
func (l *Epochs) Begin(epoch uint64) uint64 {
	for _, f := range l.Firsts {
		if f.Epoch == epoch {
			return f.Index
		}
	}
	return 0
}

// Common returns the index of the last entry that two logs have in common.
func (l *Epochs) Common(other *Epochs) uint64 {
	i := min(l.Length, other.Length)
	for i > 0 && l.Epoch(i) != other.Epoch(i) {
		i = max(l.first(i).Index, other.first(i).Index) - 1
	}
	return i
}

// Extend adds an entry of an epoch.
func (l *Epochs) Extend(epoch uint64) {
	l.Length++
	if n := len(l.Firsts); n == 0 || l.Firsts[n-1].Epoch != epoch {
		l.Firsts = append(slices.Clip(l.Firsts), Position{epoch, l.Length})
	}
}

// Truncate removes all entries after an index.
func (l *Epochs) Truncate(last uint64) {
	l.Length = min(l.Length, last)
	n := len(l.Firsts)
	for n > 0 && l.Firsts[n-1].Index > last {
		n--
	}
	l.Firsts = l.Firsts[:n:n]
}

// Entry is an entry of the log of a [Replica]. The first entry of an epoch often has an empty
// Command.
type Entry struct {
	Position
	Time int64 // when the leader appended it: its wall clock, in nanoseconds
	Command
}

// Log is a replicated log with entries of type E. Its oldest entries may be compacted: then only
// their epochs are known.
type Log[E any] struct {
	Epochs
	entries []E // the newest; shared with messages, so never changed
}

// First returns the index of the first entry that is kept, or of the next entry if none is.
func (l *Log[E]) First() uint64 { return l.Length + 1 - uint64(len(l.entries)) }

// Entry returns an entry that is kept.
func (l *Log[E]) Entry(index uint64) E {
	l.mustKeep(index, index)
	return l.entries[index-l.First()]
}

// mustKeep panics unless the log has the content of all entries from first to last.
func (l *Log[E]) mustKeep(first, last uint64) {
	if first < l.First() {
		panic(fmt.Sprintf("kit: entry %d is needed, but the log keeps entries from %d on: use the snapshot", first, l.First()))
	}
	if last > l.Length {
		panic(fmt.Sprintf("kit: entry %d is needed, but the log ends at %d", last, l.Length))
	}
}

// Append adds the next entry, which must have the next index.
func (l *Log[E]) Append(at Position, e E) {
	if at.Index != l.Length+1 {
		panic(fmt.Sprintf("kit: entry %d appended to a log that ends at %d", at.Index, l.Length))
	}
	l.Extend(at.Epoch)
	l.entries = append(l.entries, e)
}

// Truncate removes all entries after an index, also compacted ones.
func (l *Log[E]) Truncate(last uint64) {
	if last < l.Length {
		keep := max(last+1, l.First()) - l.First()
		l.entries = l.entries[:keep:keep]
		l.Epochs.Truncate(last)
	}
}

// Compact drops the content of all entries before an index.
func (l *Log[E]) Compact(first uint64) {
	if first > l.First() {
		l.mustKeep(l.First(), first-1)
		l.entries = slices.Clone(l.entries[first-l.First():])
	}
}

// After returns the entries that are kept after an index.
func (l *Log[E]) After(index uint64) []E {
	return l.entries[min(max(index+1, l.First())-l.First(), uint64(len(l.entries))):]
}

// Range returns at most n entries after one index and up to another. It panics unless the log keeps them.
func (l *Log[E]) Range(after, upTo uint64, n int) []E {
	if upTo <= after || n == 0 {
		return nil
	}
	count := min(upTo-after, uint64(n))
	l.mustKeep(after+1, after+count)
	return slices.Clip(l.After(after)[:count])
}
