package sweep

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/orrery-sim/orrery/internal/base/format"
	"github.com/orrery-sim/orrery/internal/result/identity"
	"github.com/orrery-sim/orrery/scenarios"
)

// Header is the first line of a journal. Each further line has the result of a seed.
type Header struct {
	Format   int               `json:"format"` // 0 if the journal has no header, and so no identity
	Scenario string            `json:"scenario"`
	From     uint64            `json:"from"`
	To       uint64            `json:"to"`
	Identity identity.Identity `json:"identity"`
	Workload string            `json:"workload,omitempty"` // for people; earlier releases have none
}

// Stored is the content of a journal.
type Stored struct {
	Header
	Seeds []scenarios.Seed
}

// ReadJournal reads a journal of any release. It leaves out lines that a crash has damaged: those seeds run again.
func ReadJournal(path string) (*Stored, error) { return readJournal(path, true) }

func readJournal(path string, withSeeds bool) (stored *Stored, err error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	stored = &Stored{}
	for lines, first := bufio.NewReader(f), true; first || withSeeds; first = false {
		line, err := lines.ReadBytes('\n')
		if errors.Is(err, io.EOF) {
			break
		}
		if err == nil && first {
			err = stored.read(line)
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
		var r scenarios.Seed
		if json.Unmarshal(line, &r) == nil && r.Outcome != "" {
			stored.Seeds = append(stored.Seeds, r)
		}
	}
	return stored, nil
}

// read reads a line if it is a header.
func (h *Header) read(line []byte) error {
	var only struct{ Format int }
	if isHeader := json.Unmarshal(line, &only) == nil && only.Format > 0; !isHeader {
		return nil
	}
	if err := format.Journal.Check(only.Format); err != nil {
		return err
	}
	return json.Unmarshal(line, h)
}

// A journal keeps the results of a sweep, so that --resume can go on after an interruption, a crash or a power loss.
// Each process writes a new file, so no sweep changes the file of another.
type journal struct {
	Header
	dir, topic string
	file       *os.File // nil before the first result
	err        error    // the first; nothing is written after it
}

func newJournal(s scenarios.Sweep, id identity.Identity) *journal {
	cache, err := os.UserCacheDir()
	return &journal{
		Header: Header{format.Journal.Number, s.Scenario.FullName(), s.From, s.To, id, s.Options.Extend(s.Scenario).WorkloadText()},
		dir:    filepath.Join(cache, "orrery", "sweeps"), topic: topic(s, id), err: err,
	}
}

// add appends a result, which then survives the end of this process. It returns only the first error.
func (j *journal) add(r scenarios.Seed) error {
	if j.err != nil {
		return nil
	}
	if j.file == nil {
		j.err = j.create()
	}
	if j.err == nil {
		j.err = json.NewEncoder(j.file).Encode(r)
	}
	return j.err
}

func (j *journal) create() (err error) {
	if err := os.MkdirAll(j.dir, 0o755); err != nil {
		return err
	}
	if j.file, err = os.CreateTemp(j.dir, j.topic+"-*.jsonl"); err != nil {
		return err
	}
	return json.NewEncoder(j.file).Encode(j.Header)
}

// close removes the files of a finished sweep: those with its identity and its range of seeds.
func (j *journal) close(finished bool) (err error) {
	if j.file != nil {
		err = j.file.Close()
	}
	if !finished {
		return err
	}
	for _, path := range j.files(j.topic + "-*") {
		s, unread := readJournal(path, false)
		if unread == nil && s.From == j.From && s.To == j.To && s.Identity.Difference(j.Identity) == "" {
			err = errors.Join(err, os.RemoveAll(path))
		}
	}
	return err
}
