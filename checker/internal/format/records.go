package format

import "io"

// Records calls each for the maps of a file, which may stand in one vector or list. The file is EDN or JSON.
func Records(in io.Reader, isJSON bool, p *Problems, each func(Node)) {
	s := &ednStream{parser: newEDNParser(in, MaxBytes), p: p, each: each}
	s.parser.json = isJSON
	for s.next() {
	}
}

// ednStream reads the maps of a file one by one.
type ednStream struct {
	parser    *ednParser
	p         *Problems
	each      func(Node)
	bracket   Position // position of the vector or list that contains the maps
	closing   int      // the expected closing bracket, or 0 outside the vector or list
	afterward bool     // the closing bracket has been read
}

// next reads one form or bracket. It returns false at the end of the input, or if reading can't
// continue.
func (s *ednStream) next() bool {
	b, at := s.parser.skipSpace(), s.parser.at
	switch {
	case s.parser.failed != nil:
		s.p.Add(s.parser.failed.At, "%s", s.parser.failed.Text)
		return false
	case b == eof && s.closing != 0:
		s.p.Cut(s.bracket, "the file ends within the list of operations that begins here")
		return false
	case b == eof:
		return false
	case s.afterward:
		s.p.Add(at, "more after the list of operations, expected the end")
		return false
	case s.closing == 0 && (b == '[' || b == '('):
		s.parser.next()
		s.bracket, s.closing = at, map[int]int{'[': ']', '(': ')'}[b]
		return true
	case b == ')' || b == ']' || b == '}':
		return s.close(b, at)
	}
	n, ok, err := s.parser.form()
	switch {
	case err == nil && ok:
		s.each(n)
	case err == nil: // only a discarded form before a bracket or the end
	case err.End:
		s.p.Cut(err.At, err.Text)
		return false
	default:
		s.p.Add(err.At, "%s", err.Text)
		s.parser.skipToMap()
		return !err.stop
	}
	return true
}

func (s *ednStream) close(b int, at Position) bool {
	s.parser.next()
	if b != s.closing {
		s.p.Add(at, "%q closes nothing", rune(b))
		return true
	}
	s.closing, s.afterward = 0, true
	return true
}
