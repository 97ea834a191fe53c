package incidents

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"

	"github.com/orrery-sim/orrery/internal/base/format"
	"github.com/orrery-sim/orrery/internal/result/identity"
)

// storedLabel is the file label.json.
type storedLabel struct {
	Format int `json:"format"` // 0 if the file has neither a number nor an identity
	Label
	Identity identity.Identity `json:"identity"`
}

// checkReplaces returns an error unless the folder is free, or has the same incident.
func (l *storedLabel) checkReplaces(dir string) error {
	path := filepath.Join(dir, "label.json")
	text, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		if entries, _ := os.ReadDir(dir); len(entries) > 0 {
			return fmt.Errorf("%s exists already, and is no incident\nhint: choose another folder", dir)
		}
		return nil
	} else if err != nil {
		return err
	}
	var old storedLabel
	err = json.Unmarshal(text, &old) // it reads the format even if other fields have new types
	if newer := format.Incident.Check(old.Format); newer != nil {
		err = newer
	}
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	why := old.Identity.Difference(l.Identity)
	if old.Format == 0 {
		why = "an earlier Orrery, with another label"
		if old.Command = l.Command; reflect.DeepEqual(old.Label, l.Label) {
			why = ""
		}
	}
	if why != "" {
		return fmt.Errorf("%s has an incident from %s\nhint: choose another folder, or remove this one", dir, why)
	}
	return nil
}

// install gives a finished incident its name. If the folder exists, people's own files in it stay.
func install(temporary, dir string) error {
	if _, err := os.Stat(dir); errors.Is(err, fs.ErrNotExist) {
		return os.Rename(temporary, dir)
	}
	return fs.WalkDir(os.DirFS(temporary), ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir():
			return os.MkdirAll(filepath.Join(dir, name), 0o755)
		}
		return os.Rename(filepath.Join(temporary, name), filepath.Join(dir, name))
	})
}
