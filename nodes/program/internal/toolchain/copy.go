package toolchain

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/orrery-sim/orrery/internal/result/identity"
	"github.com/orrery-sim/orrery/nodes/program/internal/cache"
)

// ForOverlays returns a Go whose standard library an overlay may change. The go command refuses that in the module cache, where
// downloaded toolchains are. So those are copied. A link would do, but most users of Windows may not create one.
func (g *Go) ForOverlays() (*Go, error) {
	if !g.InModuleCache(g.GOROOT) {
		return g, nil
	}
	root, err := cache.Toolchains.Folder(g.release()+"-"+identity.Digest(g.GOVERSION, g.GOROOT), g.CopyTo)
	if err != nil {
		return nil, fmt.Errorf("cannot copy %s out of the module cache: %w", g.GOVERSION, err)
	}
	other := g.With("GOROOT="+root, "GOTOOLCHAIN=local")
	other.GOROOT, other.command = root, filepath.Join(g.GOROOT, "bin", "go")
	return other, nil
}

// CopyTo copies the parts of GOROOT that go build needs into a folder. The go command itself is not among them.
func (g *Go) CopyTo(dir string) error {
	root := os.DirFS(g.GOROOT)
	return fs.WalkDir(root, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		to := filepath.Join(dir, filepath.FromSlash(name))
		if entry.IsDir() {
			if slices.Contains([]string{"api", "bin", "doc", "misc", "src/cmd", "test"}, name) || path.Base(name) == "testdata" {
				return fs.SkipDir
			}
			return os.MkdirAll(to, 0o755)
		}
		if strings.HasSuffix(name, "_test.go") {
			return nil
		}
		content, err := fs.ReadFile(root, name)
		if err != nil {
			return err
		}
		if strings.HasPrefix(name, "pkg/tool/") {
			return os.WriteFile(to, content, 0o755)
		}
		return os.WriteFile(to, content, 0o644)
	})
}
