package traces

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"hash/fnv"
	"io"
	"io/fs"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/internal/base/textfile"
)

// MaxSpans is the number of spans that a [Reader] holds.
const MaxSpans = 10_000_000

// Reader collects the spans of several files. A trace can be spread over them. The zero value is ready for use.
type Reader struct {
	spans    []span
	names    table
	traceIDs []string
	traces   map[uint64]int32 // indexes into traceIDs, by the hash of the ID
	damage   damage
}

// span is small, because there are millions. Its texts are indexes into [Reader.names], where 0 is "".
type span struct {
	id, parent uint64 // the parent of a root is 0
	start      time.Duration
	length     time.Duration
	trace      int32
	service    name
	instance   name // such as a pod
	operation  name
	peer       name    // of a client: the service that it calls, if it knows
	sampled    float32 // the probability with which the trace was kept, or 0 if the span does not say
	kind       kind
	failed     bool
}

type kind uint8

const (
	internal kind = iota
	client
	server
	producer
	consumer // also a span that follows from its parent
)

var kinds = map[string]kind{"client": client, "server": server, "producer": producer, "consumer": consumer}

type name int32

// table stores each text once.
type table struct {
	texts   []string
	indexes map[string]name
}

func (t *table) add(text string) name {
	if t.indexes == nil {
		t.texts, t.indexes = []string{""}, map[string]name{"": 0}
	}
	n, known := t.indexes[text]
	if !known {
		n = name(len(t.texts))
		t.texts = append(t.texts, text)
		t.indexes[text] = n
	}
	return n
}

// hashID returns a number for the ID of a span or a trace, or 0 for none. Tools differ in case and leading zeros.
func hashID(id string) uint64 {
	if id = strings.TrimLeft(strings.ToLower(id), "0"); id == "" {
		return 0
	}
	h := fnv.New64a()
	_, _ = io.WriteString(h, id) // a hash never fails
	return h.Sum64() | 1
}

// add stores a span of a trace.
func (r *Reader) add(traceID string, s span) error {
	if len(r.spans) == MaxSpans {
		return fmt.Errorf("more spans than the limit of %d: export a shorter time", MaxSpans)
	}
	if r.traces == nil {
		r.traces = map[uint64]int32{}
	}
	hash := hashID(traceID)
	index, known := r.traces[hash]
	if !known {
		index = int32(len(r.traceIDs))
		r.traces[hash] = index
		r.traceIDs = append(r.traceIDs, traceID)
	}
	if s.trace = index; hash == 0 {
		s.id = 0 // which marks it as unusable
	}
	r.spans = append(r.spans, s)
	return nil
}

// ReadFile adds the spans of a file, which can be compressed with gzip. It returns false if the file is not one of traces.
// It leaves a pipe alone, because no other reader could try it afterwards.
func (r *Reader) ReadFile(files fs.FS, path string) (bool, error) {
	if info, err := fs.Stat(files, path); err != nil || !info.Mode().IsRegular() {
		return false, err
	}
	text, file, err := open(files, path)
	if err != nil {
		return false, err
	}
	defer func() { _ = file.Close() }()
	head, _ := text.Peek(headSize) // a short file has less, and the decoder meets other errors again
	read := r.readerFor(head)
	if read == nil {
		return false, nil
	}
	s := newStream(text)
	if err := s.each(func() error { return read(s) }); err != nil {
		return true, placed(files, path, s.offset(), err)
	}
	return true, nil
}

const headSize = 256 << 10

// readerFor recognises a format by its keys, and returns the function that reads one of its JSON values.
func (r *Reader) readerFor(head []byte) func(*stream) error {
	has := func(key string) bool { return bytes.Contains(head, []byte(`"`+key+`"`)) }
	switch head = bytes.TrimSpace(head); {
	case len(head) == 0 || head[0] != '{' && head[0] != '[':
		return nil
	case has("resourceSpans") || has("batches") && has("spans"):
		return r.otlp
	case has("traceID") && has("operationName"):
		return r.jaeger
	case has("traceId") && has("localEndpoint"):
		return r.zipkin
	}
	return nil
}

// open returns the text of a file, and the file to close.
func open(files fs.FS, path string) (*bufio.Reader, io.Closer, error) {
	file, err := files.Open(path)
	if err != nil {
		return nil, nil, err
	}
	raw := bufio.NewReader(file)
	var content io.Reader = raw
	if magic, _ := raw.Peek(2); string(magic) == "\x1f\x8b" {
		if content, err = gzip.NewReader(raw); err != nil {
			return nil, nil, errors.Join(fmt.Errorf("%s: %w", path, err), file.Close())
		}
	}
	return bufio.NewReaderSize(textfile.NewReader(content), headSize), file, nil
}

// placed gives an error the line and column of an offset. It reads the file again, so that good files pay nothing.
func placed(files fs.FS, path string, offset int64, cause error) error {
	text, file, err := open(files, path)
	if err != nil {
		return err
	}
	defer func() { _ = file.Close() }()
	at := &textfile.Error{File: path, Line: 1, Column: 1, Text: describe(cause)}
	for offset > 0 {
		c, size, err := text.ReadRune()
		if err != nil {
			break
		}
		offset -= int64(size)
		if at.Column++; c == '\n' {
			at.Line, at.Column = at.Line+1, 1
		}
	}
	return at
}
