package traces

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"

	"github.com/orrery-sim/orrery/internal/base/textfile"
)

// stream walks through JSON without holding more of it than one span.
type stream struct {
	decoder *json.Decoder
	input   *io.LimitedReader // limits one value, not the file
	depth   int
}

func newStream(text io.Reader) *stream {
	input := &io.LimitedReader{R: text, N: textfile.MaxBytes}
	return &stream{decoder: json.NewDecoder(input), input: input}
}

// each calls read for all values of a file, which can have one on each line.
func (s *stream) each(read func() error) error {
	for s.decoder.More() {
		if err := read(); err != nil {
			return err
		}
	}
	if token, err := s.decoder.Token(); err == nil {
		return fmt.Errorf("unexpected %v", token)
	} else if !errors.Is(err, io.EOF) {
		return err
	}
	return nil
}

// decode reads the next value as a whole.
func (s *stream) decode(value any) error {
	s.input.N = textfile.MaxBytes
	err := s.decoder.Decode(value)
	if err != nil && s.input.N == 0 {
		return fmt.Errorf("a value is longer than the limit of %d MiB", textfile.MaxBytes>>20)
	}
	return err
}

func (s *stream) skip() error { return s.decode(new(json.RawMessage)) }

// walk reads a list, an object or null. It calls item for each item of a list, or field for each key of an object and
// then done. These must read the value. A nil function means that such a value is an error.
func (s *stream) walk(item func() error, field func(key string) error, done func()) error {
	if s.depth++; s.depth > textfile.MaxDepth {
		return fmt.Errorf("nested deeper than the limit of %d levels", textfile.MaxDepth)
	}
	defer func() { s.depth-- }()
	opening, err := s.decoder.Token()
	isList, isObject := opening == json.Delim('[') && item != nil, opening == json.Delim('{') && field != nil
	switch {
	case err != nil || opening == nil:
		return err
	case !isList && !isObject && field != nil:
		return errors.New("expected an object")
	case !isList && !isObject:
		return errors.New("expected a list")
	}
	for s.decoder.More() {
		s.input.N = textfile.MaxBytes
		if isList {
			err = item()
		} else {
			err = s.field(field)
		}
		if err != nil {
			return err
		}
	}
	if _, err = s.decoder.Token(); err == nil && isObject && done != nil {
		done()
	}
	return err
}

func (s *stream) field(read func(key string) error) error {
	token, err := s.decoder.Token()
	if err != nil {
		return err
	}
	key, _ := token.(string) // the decoder accepts no other key
	return read(key)
}

func (s *stream) list(item func() error) error { return s.walk(item, nil, nil) }

// offset returns the number of bytes before the value in which an error lies.
func (s *stream) offset() int64 { return s.decoder.InputOffset() }

// describe words an error of the decoder for users. It repeats no value, which could be a secret.
func describe(err error) string {
	var mismatch *json.UnmarshalTypeError
	switch {
	case errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF):
		return "the file ends in the middle of a value: export the traces again"
	case errors.As(err, &mismatch):
		got, _, _ := strings.Cut(mismatch.Value, " ")
		return strings.TrimSuffix(fmt.Sprintf("unexpected %s before this place, in %s", got, mismatch.Field), ", in ")
	}
	return err.Error()
}

// scalar is a JSON text, number or truth value. Exporters disagree on which of them to write.
type scalar string

// UnmarshalJSON implements [json.Unmarshaler].
func (v *scalar) UnmarshalJSON(text []byte) error {
	if text[0] == '"' {
		return json.Unmarshal(text, (*string)(v))
	}
	if string(text) != "null" {
		*v = scalar(text)
	}
	return nil
}

// integer returns the number, or -1 if it is none or too large.
func (v scalar) integer() int64 {
	if n, err := strconv.ParseInt(string(v), 10, 64); err == nil {
		return n
	}
	if x, err := strconv.ParseFloat(string(v), 64); err == nil && x >= 0 && x < 9e18 {
		return int64(x)
	}
	return -1
}
