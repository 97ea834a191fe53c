// Package standin has Go programs that run in place of Redis, Kafka and S3. They need no installation. Each is a few lines around
// a library, in a module of their own that the go command downloads at the first use. So they are no dependencies of Orrery.
package standin

import (
	"crypto/sha256"
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/orrery-sim/orrery/nodes/program/internal/cache"
	"github.com/orrery-sim/orrery/nodes/program/internal/toolchain"
)

// StandIn is one of the programs.
type StandIn struct {
	Name   string
	For    string // the server that it replaces
	Port   string // the default of its variable PORT
	Limits string // how it differs from that server in a run with faults

	module string
}

// The stand-ins.
var (
	Miniredis = &StandIn{"miniredis", "Redis", "6379", "each restart loses all its data", "github.com/alicebob/miniredis/v2"}
	Kfake     = &StandIn{"kfake", "Kafka", "9092", "it is one broker, and syncs each write", "github.com/twmb/franz-go/pkg/kfake"}
	Gofakes3  = &StandIn{"gofakes3", "S3", "9000", "it checks no credentials, and every bucket exists", "github.com/johannesboyne/gofakes3"}

	all = []*StandIn{Miniredis, Kfake, Gofakes3}
)

// Names returns the names of all stand-ins.
func Names() (names []string) {
	for _, s := range all {
		names = append(names, s.Name)
	}
	return names
}

// Named returns the stand-in with a name, or nil.
func Named(name string) *StandIn {
	for _, s := range all {
		if s.Name == name {
			return s
		}
	}
	return nil
}

// The names of the files end in .txt, because a module cannot embed another one.
//
//go:embed module
var source embed.FS

// String returns the name with the version of the library.
func (s *StandIn) String() string {
	goMod, _ := source.ReadFile("module/go.mod.txt") // it is embedded
	return s.Name + " " + string(regexp.MustCompile(regexp.QuoteMeta(s.module) + ` (v\S+)`).FindSubmatch(goMod)[1])
}

// Folder returns the folder of the main package, in the user's cache folder. Its content never changes.
func (s *StandIn) Folder() (string, error) {
	names, _ := fs.Glob(source, "module/*.txt") // the pattern is valid
	files, digest := map[string][]byte{}, sha256.New()
	for _, name := range names {
		content, _ := source.ReadFile(name) // it is embedded
		content = toolchain.Unix(content)
		digest.Write(content)
		name = strings.TrimSuffix(filepath.Base(name), ".txt")
		if program, isGo := strings.CutSuffix(name, ".go"); isGo {
			name = filepath.Join(program, "main.go")
		}
		files[name] = content
	}
	module, err := cache.StandIns.Folder(fmt.Sprintf("module-%x", digest.Sum(nil)[:8]), func(dir string) (err error) {
		for name, content := range files {
			name = filepath.Join(dir, name)
			err = errors.Join(err, os.MkdirAll(filepath.Dir(name), 0o755), os.WriteFile(name, content, 0o644))
		}
		return err
	})
	return filepath.Join(module, s.Name), err
}
