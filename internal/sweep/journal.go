package sweep

import (
	"bufio"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/orrery-sim/orrery/scenarios"
)

// A Journal keeps the results of a sweep, one line per seed, so that --resume can go on after
// an interruption, a crash or a power loss. Its name depends on the program, the scenario and
// all settings: a changed program starts anew. A nil journal keeps nothing.
type Journal struct {
	path string
	file *os.File
	err  error // the first
}

// journalPath returns the file of a sweep in the user's cache folder.
func journalPath(s scenarios.Sweep) (string, error) {
	dir, err := os.UserCacheDir()
	if err != nil {
		return "", err
	}
	program, err := os.Executable()
	if err != nil {
		return "", err
	}
	f, err := os.Open(program)
	if err != nil {
		return "", err
	}
	defer f.Close()
	sum := sha256.New()
	if _, err := io.Copy(sum, f); err != nil {
		return "", err
	}
	fmt.Fprintf(sum, "%s\n%s", s.Scenario.YAML(), s.Command(0))
	return filepath.Join(dir, "orrery", "sweeps", fmt.Sprintf("%x.jsonl", sum.Sum(nil))), nil
}

// OpenJournal opens the journal of a sweep. With resume, it returns the results in it;
// without, it starts an empty one.
func OpenJournal(s scenarios.Sweep, resume bool) (*Journal, []scenarios.Seed, error) {
	path, err := journalPath(s)
	if err != nil {
		return nil, nil, err
	}
	return openJournalAt(path, resume)
}

func openJournalAt(path string, resume bool) (*Journal, []scenarios.Seed, error) {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return nil, nil, err
	}
	f, err := os.OpenFile(path, os.O_CREATE|os.O_RDWR, 0o644)
	if err != nil {
		return nil, nil, err
	}
	var done []scenarios.Seed
	whole := int64(0)
	for lines := bufio.NewReader(f); resume; {
		line, err := lines.ReadBytes('\n')
		var r scenarios.Seed
		if err != nil || json.Unmarshal(line, &r) != nil {
			break // the end, or a line that was cut off
		}
		done = append(done, r)
		whole += int64(len(line))
	}
	if err := f.Truncate(whole); err != nil {
		return nil, nil, err
	}
	_, err = f.Seek(whole, io.SeekStart)
	return &Journal{path: path, file: f}, done, err
}

// Add appends a result. What was written survives the end of this process.
func (j *Journal) Add(r scenarios.Seed) {
	if j == nil {
		return
	}
	line, err := json.Marshal(r)
	if err == nil {
		_, err = j.file.Write(append(line, '\n'))
	}
	if j.err == nil {
		j.err = err
	}
}

// Close removes the journal if nothing is left to resume.
func (j *Journal) Close(finished bool) error {
	if j == nil {
		return nil
	}
	err := j.file.Close()
	if finished {
		os.Remove(j.path)
	}
	if j.err != nil {
		err = j.err
	}
	return err
}
