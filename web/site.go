//go:build !js

package web

import (
	"bytes"
	"compress/gzip"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/orrery-sim/orrery/internal/base/locate"
	"github.com/orrery-sim/orrery/internal/view/course"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim/record"
)

// WriteSite writes a site into a folder: a page with all scenarios of some systems, and the simulator. Any
// web server can serve the folder, and the page also opens from it directly. It replaces only the files of an earlier site.
//
// The simulator is this program, built again for the browser. So WriteSite needs Go, and the source of the
// program: the folder from which it was built, the current module, or a version that Go can download.
func WriteSite(ctx context.Context, dir string, systems scenarios.Catalog) error {
	return WriteSiteWith(ctx, dir, systems, nil)
}

// WriteSiteWith is like [WriteSite], and also offers the lessons of some scenario files.
func WriteSiteWith(ctx context.Context, dir string, systems scenarios.Catalog, lessons []*scenarios.Scenario) error {
	list, err := systems.Scenarios()
	if err != nil {
		return err
	}
	if len(list) == 0 {
		return errors.New("there are no scenarios to show")
	}
	if err := checkReplaced(dir, len(scenarios.Lessons(list))); err != nil {
		return err
	}
	catalog := describe(record.Version(), withFormer(systems, list))
	catalog.Course = !course.New(systems).IsEmpty()
	if err := catalog.addLessons(lessons); err != nil {
		return err
	}
	opening, err := openingRun(systems, list[0])
	if err != nil {
		return err
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	engine, err := buildEngine(ctx)
	if err != nil {
		return err
	}
	catalog.addThumbnails(list)
	catalog.Build = fmt.Sprintf("%x", sha256.Sum256(engine))[:8]
	if catalog.Recorded, err = writeRuns(dir, systems); err != nil {
		return err
	}
	var page bytes.Buffer
	if err := opening.write(&page, catalog, false); err != nil {
		return err
	}
	return errors.Join(os.WriteFile(filepath.Join(dir, "engine.js"), engine, 0o644), os.WriteFile(filepath.Join(dir, "index.html"), page.Bytes(), 0o644))
}

// writeRuns writes the record of the first run of each lesson, so that these open at once.
func writeRuns(dir string, systems scenarios.Catalog) (asks []Ask, err error) {
	lessons, err := systems.Lessons()
	if err != nil {
		return nil, err
	}
	for i, s := range lessons {
		r, _, err := recorded(s, s.Lesson.Steps[0].Options)
		if err != nil {
			return nil, err
		}
		text, err := json.Marshal(r)
		if err != nil {
			return nil, err
		}
		script := slices.Concat([]byte("orreryRun("), text, []byte(");\n"))
		if err := os.WriteFile(filepath.Join(dir, fmt.Sprintf("run%d.js", i)), script, 0o644); err != nil {
			return nil, err
		}
		asks = append(asks, r.Ask)
	}
	return asks, nil
}

// openingRun records the run with which a site opens: a stale read, or else the first scenario.
func openingRun(systems scenarios.Catalog, first *scenarios.Scenario) (*Recording, error) {
	s, o, err := Ask{Scenario: "raft/minority-leader", Seed: 2, Mutant: "reads-without-quorum"}.load(systems)
	if err != nil {
		s, o = first, scenarios.Options{Seed: first.DefaultSeed()}
	}
	r, _, err := recorded(s, o)
	return r, err
}

// buildEngine builds this program for the browser, and returns a script that hands it to the page.
func buildEngine(ctx context.Context) ([]byte, error) {
	info, ok := debug.ReadBuildInfo()
	if !ok || info.Path == "" || info.Path == "command-line-arguments" {
		return nil, errors.New("this program does not know its own package, which it builds for the browser\nhint: start it with go run and the package, such as go run ./cmd/orrery")
	}
	dir, err := os.MkdirTemp("", "orrery-site-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	if _, err := exec.LookPath("go"); err != nil {
		return nil, errors.New("the simulator is built with Go, and there is no program go here\nhint: install Go from https://go.dev/dl")
	}
	source, err := locate.Command(ctx, info)
	if err != nil {
		return nil, err
	}
	root, err := goTool(ctx, source, "env", "GOROOT")
	if err != nil {
		return nil, err
	}
	runtime, err := os.ReadFile(filepath.Join(strings.TrimSpace(root), "lib", "wasm", "wasm_exec.js"))
	if err != nil {
		return nil, fmt.Errorf("this installation of Go cannot build for the browser: %w", err)
	}
	file := filepath.Join(dir, "engine.wasm")
	if _, err := goTool(ctx, source, "build", "-trimpath", "-ldflags=-s -w", "-o", file, info.Path); err != nil {
		return nil, err
	}
	wasm, err := os.Open(file)
	if err != nil {
		return nil, err
	}
	defer wasm.Close()
	return engineScript(string(runtime), wasm)
}

func goTool(ctx context.Context, dir string, args ...string) (string, error) {
	c := exec.CommandContext(ctx, "go", args...)
	c.Dir, c.Env = dir, append(os.Environ(), "GOOS=js", "GOARCH=wasm")
	var errs strings.Builder
	c.Stderr = &errs
	out, err := c.Output()
	if err != nil {
		return "", fmt.Errorf("go %s: %w\n%s", args[0], err, strings.TrimSpace(errs.String()))
	}
	return string(out), nil
}

// engineScript returns a call of orreryEngine with Go's runtime for browsers and the zipped program.
func engineScript(runtime string, wasm io.Reader) ([]byte, error) {
	var b bytes.Buffer
	text, err := json.Marshal(runtime)
	if err != nil {
		return nil, err
	}
	fmt.Fprintf(&b, "orreryEngine(%s, \"", text)
	coder := base64.NewEncoder(base64.StdEncoding, &b)
	zipped, err := gzip.NewWriterLevel(coder, gzip.BestCompression)
	if err != nil {
		return nil, err
	}
	_, err = io.Copy(zipped, wasm)
	err = errors.Join(err, zipped.Close(), coder.Close())
	b.WriteString("\");\n")
	return b.Bytes(), err
}
