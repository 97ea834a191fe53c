package checker

import (
	"bufio"
	"io"
	"math"

	"github.com/orrery-sim/orrery/checker/internal/format"
	"github.com/orrery-sim/orrery/internal/base/textfile"
)

// Read adds the operations of a history in JSON lines. The lines must be ordered by call, as
// [WriteJSONL] writes the history of a [Recorder] or a simulation. The length of the input is not
// limited. Read returns after the first violation or at the end of the input. If the content is
// invalid, it returns a [*FormatError]. If the context of the limits ends first, it returns the
// context's error.
func (s *Stream) Read(r io.Reader, o ReadOptions) error {
	p := &format.Problems{AllowTruncated: o.AllowTruncated}
	in := bufio.NewReaderSize(textfile.NewReader(r), 1<<16)
	lineReader := &jsonReader{p: p, o: o, announced: -1}
	n, last := 0, int64(math.MinInt64)
	err := format.Lines(in, p, math.MaxInt, func(text []byte, number int, ended bool) bool {
		lineReader.line(text, number, ended)
		s.untimed, s.nemesis = lineReader.h.Untimed, lineReader.h.Nemesis
		for _, op := range lineReader.h.Ops {
			if op.Call < last {
				p.Add(format.At(number, 1), "called at %d, before the operation of the line above; expected lines ordered by call", op.Call)
				return false
			}
			n, last = n+1, op.Call
			s.Advance(last)
			s.Add(op)
		}
		lineReader.h.Ops = lineReader.h.Ops[:0]
		return len(p.List) < maxProblems && !lineReader.newer && !s.ended && !s.limits.canceled()
	})
	if err == nil && !s.ended {
		if s.limits.canceled() {
			return s.limits.Context.Err()
		}
		lineReader.checkNumber(n)
	}
	if err == nil {
		err = formatError(o.Name, p)
	}
	return err
}
