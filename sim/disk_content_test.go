package sim

import (
	"bytes"
	"testing"

	"pgregory.net/rapid"
)

// A content behaves like one slice of bytes, also at the borders of its chunks.
func TestContentIsLikeASlice(t *testing.T) {
	offset := rapid.Custom(func(t *rapid.T) int {
		return max(rapid.IntRange(0, 3).Draw(t, "chunk")*chunkSize+rapid.IntRange(-5, 5).Draw(t, "beside"), 0)
	})
	rapid.Check(t, func(t *rapid.T) {
		var c content
		var plain []byte
		extend := func(n int) { plain = append(plain, make([]byte, max(n-len(plain), 0))...) }
		for step := range 8 {
			from, to := offset.Draw(t, "from"), offset.Draw(t, "to")
			switch kind := rapid.IntRange(0, 2).Draw(t, "kind"); {
			case kind == 0 && from < to:
				b := bytes.Repeat([]byte{byte(step + 1)}, to-from)
				c.write(b, int64(from))
				extend(to)
				copy(plain[from:], b)
			case kind == 1:
				c.resize(int64(to))
				extend(to)
				plain = plain[:to]
			case from < to && to <= len(plain):
				c.zero(int64(from), int64(to))
				clear(plain[from:to])
			}
			if !bytes.Equal(c.bytes(), plain) || c.stored != c.size-c.holes(0, c.size) {
				t.Fatalf("after step %d: %d bytes, of which %d are stored; expected %d", step, c.size, c.stored, len(plain))
			}
		}
	})
}
