package sim

import (
	"iter"
	"slices"
)

// chunkSize is the unit in which a file's content takes memory, in bytes.
const chunkSize = 64 << 10

// content holds the bytes of a file. Holes take no memory: everything after the end of a chunk's slice is zero.
type content struct {
	chunks [][]byte
	size   int64 // the file's length
	stored int64 // sum of the lengths of the chunks
}

// span is the part of a range of bytes that lies in one chunk.
type span struct {
	chunk    int
	from, to int // in the chunk
}

// spans splits the range [from, to) at the borders of chunks.
func spans(from, to int64) iter.Seq[span] {
	return func(yield func(span) bool) {
		for from < to {
			start := from / chunkSize * chunkSize
			end := min(to, start+chunkSize)
			if !yield(span{int(from / chunkSize), int(from - start), int(end - start)}) {
				return
			}
			from = end
		}
	}
}

// held returns the first bytes of a span, up to its hole.
func (c *content) held(s span) []byte {
	if s.chunk >= len(c.chunks) {
		return nil
	}
	chunk := c.chunks[s.chunk]
	return chunk[min(s.from, len(chunk)):min(s.to, len(chunk))]
}

// read fills b from an offset, and returns how many bytes the file has there.
func (c *content) read(b []byte, off int64) int {
	n := 0
	for s := range spans(off, min(off+int64(len(b)), c.size)) {
		part := b[n : n+s.to-s.from]
		clear(part[copy(part, c.held(s)):])
		n += len(part)
	}
	return n
}

// appendTo appends the range [from, to) of the file to b.
func (c *content) appendTo(b []byte, from, to int64) []byte {
	if from >= to {
		return b
	}
	at := len(b)
	b = slices.Grow(b, int(to-from))[:at+int(to-from)]
	c.read(b[at:], from)
	return b
}

// bytes returns a copy of the whole file.
func (c *content) bytes() []byte { return c.appendTo([]byte{}, 0, c.size) }

// write stores b at an offset, and makes the file longer if necessary.
func (c *content) write(b []byte, off int64) {
	for s := range spans(off, off+int64(len(b))) {
		if missing := s.chunk + 1 - len(c.chunks); missing > 0 {
			c.chunks = append(c.chunks, make([][]byte, missing)...)
		}
		chunk := c.chunks[s.chunk]
		if before := len(chunk); before < s.to {
			if s.to > cap(chunk) { // append alone grows in small steps and copies four times as much
				chunk = append(make([]byte, 0, min(max(s.to, 2*before, s.chunk*chunkSize), chunkSize)), chunk...)
			}
			chunk = chunk[:s.to]
			clear(chunk[before:max(before, s.from)])
			c.chunks[s.chunk] = chunk
			c.stored += int64(s.to - before)
		}
		b = b[copy(chunk[s.from:s.to], b):]
		c.size = max(c.size, int64(s.chunk)*chunkSize+int64(s.to))
	}
}

// zero clears the range [from, to).
func (c *content) zero(from, to int64) {
	for s := range spans(from, min(to, c.extent())) {
		clear(c.held(s))
	}
}

// resize cuts the file, or adds a hole to its end.
func (c *content) resize(n int64) {
	for s := range spans(n, c.extent()) {
		if cut := len(c.held(s)); cut > 0 {
			c.chunks[s.chunk] = c.chunks[s.chunk][:s.from]
			c.stored -= int64(cut)
		}
	}
	for last := len(c.chunks) - 1; last >= 0 && len(c.chunks[last]) == 0; last-- {
		c.chunks[last] = nil
		c.chunks = c.chunks[:last]
	}
	c.size = n
}

// extent returns the offset after which the file has only a hole.
func (c *content) extent() int64 {
	last := len(c.chunks) - 1
	if last < 0 {
		return 0
	}
	return int64(last)*chunkSize + int64(len(c.chunks[last]))
}

// holes returns how many bytes of the range [from, to) are not stored.
func (c *content) holes(from, to int64) int64 {
	n := to - from
	for s := range spans(from, to) {
		n -= int64(len(c.held(s)))
	}
	return n
}
