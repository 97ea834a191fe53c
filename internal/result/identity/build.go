package identity

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
)

// ThisBuild returns the build of this process. Only copies of its executable agree with it.
var ThisBuild = sync.OnceValues(func() (Build, error) {
	path, err := os.Executable()
	if err != nil {
		return Build{}, err
	}
	mark, err := executableMark(path)
	return Build{Go: runtime.Version(), Marks: []string{mark}}, err
})

// buildID matches the text that the go command puts near the start of an executable. Its last part is a hash of
// the file, see cmd/go/internal/work/buildid.go.
var buildID = regexp.MustCompile(`(?:[\w-]{20}/){3}([\w-]{20})`)

// executableMark avoids reading the whole file, because every worker of a sweep calls it.
func executableMark(path string) (mark string, err error) {
	f, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	head, err := io.ReadAll(io.LimitReader(f, 32<<10))
	if err != nil {
		return "", err
	}
	if found := buildID.FindSubmatch(head); found != nil {
		return Digest(string(found[1])), nil
	}
	rest, err := io.ReadAll(f)
	return Digest(string(head), string(rest)), err
}

// PortableBuild is [ThisBuild] with the marks by which builds from other folders and for other machines agree.
// It can take a few seconds.
func PortableBuild(ctx context.Context) (Build, error) {
	b, err := ThisBuild()
	info, ok := debug.ReadBuildInfo()
	if err != nil || !ok {
		return b, err
	}
	path, err := os.Executable()
	if err != nil {
		return b, err
	}
	return executable{path, info}.extend(ctx, b, ".", mainFolder()), nil
}

// mainFolder returns where the source of package main was during the build, if main has called it.
func mainFolder() string {
	for depth := 0; ; depth++ {
		pc, file, _, ok := runtime.Caller(depth)
		if !ok {
			return "."
		}
		if runtime.FuncForPC(pc).Name() == "main.main" {
			return filepath.Dir(file)
		}
	}
}

type executable struct {
	path string
	*debug.BuildInfo
}

// extend adds the libraries, a mark for a version that stands for all code, and a mark for the source in one of
// the folders.
func (e executable) extend(ctx context.Context, b Build, folders ...string) Build {
	b.Marks, b.Libraries = slices.Clone(b.Marks), map[string]string{}
	pinned := e.Main.Sum != "" || e.setting("vcs.modified") == "false" && strings.HasPrefix(e.Main.Version, "v")
	for _, m := range e.Deps {
		used := m
		if m.Replace != nil {
			used = m.Replace
		}
		if used.Sum == "" { // a folder
			pinned = false
		} else {
			b.Libraries[m.Path] = used.Sum
		}
	}
	flags := Digest(e.Path, e.setting("-tags"), strings.Join(linkedValue.FindAllString(e.setting("-ldflags"), -1), " "))
	if pinned {
		b.Marks = append(b.Marks, Digest(flags, e.Main.Version))
	}
	for _, dir := range slices.Compact(folders) {
		if source, err := e.source(ctx, dir, b.Libraries); err == nil && e.builtFrom(ctx, dir) {
			b.Marks = append(b.Marks, Digest(flags, source))
			break
		}
	}
	return b
}

// linkedValue matches the flags of the linker from the first that sets a variable.
var linkedValue = regexp.MustCompile(`-X.*`)

func (e executable) setting(key string) string {
	for _, s := range e.Settings {
		if s.Key == key {
			return s.Value
		}
	}
	return ""
}

// source returns a digest of the packages outside of the libraries, with their files for all operating systems.
func (e executable) source(ctx context.Context, dir string, libraries map[string]string) (string, error) {
	const fields = "-json=ImportPath,Dir,Module,GoFiles,CgoFiles,IgnoredGoFiles,SFiles,CFiles,HFiles,IgnoredOtherFiles,EmbedFiles"
	out, err := e.goCommand(ctx, dir, "list", "-deps", fields).Output()
	if err != nil {
		return "", err
	}
	var digests []string
	for d := json.NewDecoder(bytes.NewReader(out)); d.More(); {
		var p struct {
			ImportPath, Dir                               string
			Module                                        *struct{ Path, GoVersion string }
			GoFiles, CgoFiles, IgnoredGoFiles, EmbedFiles []string
			SFiles, CFiles, HFiles, IgnoredOtherFiles     []string
		}
		if err := d.Decode(&p); err != nil {
			return "", err
		}
		if p.Module == nil || libraries[p.Module.Path] != "" {
			continue
		}
		ignored := slices.DeleteFunc(p.IgnoredGoFiles, func(name string) bool { return strings.HasSuffix(name, "_test.go") })
		names := slices.Concat(p.GoFiles, p.CgoFiles, ignored, p.SFiles, p.CFiles, p.HFiles, p.IgnoredOtherFiles, p.EmbedFiles)
		for _, name := range names {
			text, err := os.ReadFile(filepath.Join(p.Dir, name))
			if err != nil {
				return "", err
			}
			digests = append(digests, Digest(p.ImportPath, p.Module.GoVersion, name, string(text)))
		}
	}
	if len(digests) == 0 {
		return "", fmt.Errorf("%s is in no module", e.Path)
	}
	slices.Sort(digests)
	return Digest(digests...), nil
}

// justBuilt matches the executables of go run and go tool, which have checked the source a moment ago.
var justBuilt = regexp.MustCompile(`/(go-build\d+/b\d+/exe|[0-9a-f]{64}-d)/[^/]+$`)

// builtFrom reports whether the source is still that of the executable. If so, go build would only touch the file.
func (e executable) builtFrom(ctx context.Context, dir string) bool {
	if justBuilt.MatchString(filepath.ToSlash(e.path)) {
		return e.Main.Sum == "" // else it was downloaded
	}
	plan, err := e.goCommand(ctx, dir, "build", "-n", "-o", e.path).CombinedOutput()
	return err == nil && onlyTouches.Match(plan)
}

var onlyTouches = regexp.MustCompile(`\Atouch .*\s*\z`)

// goCommand returns a go command for the main package, with the settings of the build. It downloads nothing.
func (e executable) goCommand(ctx context.Context, dir string, args ...string) *exec.Cmd {
	env := append(os.Environ(), "GOPROXY=off")
	for _, s := range e.Settings {
		switch {
		case slices.Contains([]string{"-tags", "-ldflags", "-gcflags", "-trimpath", "-race"}, s.Key):
			args = append(args, s.Key+"="+s.Value)
		case s.Key == strings.ToUpper(s.Key):
			env = append(env, s.Key+"="+s.Value)
		}
	}
	c := exec.CommandContext(ctx, "go", append(args, fmt.Sprintf("-buildvcs=%t", e.setting("vcs") != ""), e.Path)...)
	c.Dir, c.Env = dir, env
	return c
}
