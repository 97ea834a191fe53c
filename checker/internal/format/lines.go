package format

import (
	"bufio"
	"bytes"
	"errors"
	"io"

	"github.com/orrery-sim/orrery/internal/base/textfile"
)

// errTooLong is the error for a file longer than MaxBytes.
var errTooLong = errors.New("the file is longer than 256 MiB")

// Lines calls each for every line of in, until it returns false. The line is passed without its line
// break; ended reports whether it had one. Lines that are too long are reported as problems, and so
// is an input longer than most bytes.
func Lines(in *bufio.Reader, p *Problems, most int, each func(line []byte, number int, ended bool) bool) error {
	var long []byte
	total, number := 0, 1
	for {
		part, err := in.ReadSlice('\n')
		total += len(part)
		if total > most {
			p.Add(At(number, 1), "%s", errTooLong)
			return nil
		}
		if len(long)+len(part) > MaxLine {
			p.Add(At(number, 1), "the line is longer than 4 MiB")
			return nil
		}
		if errors.Is(err, bufio.ErrBufferFull) {
			long = append(long, part...)
			continue
		}
		if errors.Is(err, textfile.ErrUTF16) {
			p.Add(At(number, len(long)+len(part)+1), "%v", err)
			return nil
		}
		if err != nil && err != io.EOF {
			return err
		}
		if len(long) > 0 {
			part = append(long, part...)
			long = long[:0]
		}
		if len(part) > 0 {
			line, ended := bytes.CutSuffix(part, []byte("\n"))
			if !each(line, number, ended) {
				return nil
			}
		}
		if err == io.EOF {
			return nil
		}
		number++
	}
}
