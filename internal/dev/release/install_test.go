package release

import (
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/internal/dev/effort"
)

// version is the tag under which the tests publish the working tree.
const version = "v0.99.0"

// shell is a folder and an environment of a user, who has a module cache and a folder for commands of their own.
type shell struct {
	t    *testing.T
	home string
	dir  string
	env  []string
}

func newShell(t *testing.T, env ...string) shell {
	home := t.TempDir()
	own := []string{
		"GOMODCACHE=" + filepath.Join(home, "modules"),
		"GOBIN=" + home,
		"GOWORK=off",
		"GOFLAGS=-modcacherw -buildvcs=false -trimpath", // with -trimpath, all users share compiled packages
	}
	return shell{t, home, home, slices.Concat(os.Environ(), own, env)}
}

// empty returns the shell in a new folder.
func (s shell) empty(t *testing.T) shell {
	s.t, s.dir = t, t.TempDir()
	return s
}

// in returns the shell in a folder below, which it creates.
func (s shell) in(dir string) shell {
	s.dir = s.path(dir)
	must(s.t, os.MkdirAll(s.dir, 0o755))
	return s
}

func (s shell) path(name string) string { return filepath.Join(s.dir, name) }

func (s shell) words(line string) []string {
	words := strings.Fields(line)
	if words[0] == "orrery" {
		words[0] = filepath.Join(s.home, "orrery")
	}
	return words
}

// run runs a command line, whose words contain no spaces, and further arguments.
func (s shell) run(line string, more ...string) result {
	s.t.Helper()
	words := append(s.words(line), more...)
	c := exec.Command(words[0], words[1:]...)
	c.Dir, c.Env = s.dir, s.env
	return execute(s.t, c)
}

// write writes a file. It gets an old date, because go test caches no result that depends on a fresh file.
func (s shell) write(name, text string) {
	s.t.Helper()
	must(s.t, os.MkdirAll(filepath.Dir(s.path(name)), 0o755))
	must(s.t, os.WriteFile(s.path(name), []byte(text), 0o644))
	old := time.Unix(1e9, 0)
	must(s.t, os.Chtimes(s.path(name), old, old))
}

func (s shell) replace(name, before, after string) {
	s.t.Helper()
	text := read(s.t, s.path(name))
	if !strings.Contains(text, before) {
		s.t.Fatalf("%s does not contain %q:\n%s", name, before, text)
	}
	s.write(name, strings.ReplaceAll(text, before, after))
}

// save opens the player with a command line, in a terminal, and saves the run.
func (s shell) save(line, name string) {
	s.t.Helper()
	effort.Program(s.t, "tmux", "tmux")
	tmux := "tmux -f /dev/null -S tmux.socket "
	s.run(tmux+"new-session -d -x 140 -y 40", s.words(line)...).expect(0)
	defer s.run(tmux + "kill-server")
	await := func(text string) {
		const tries, pause = 3000, 100 * time.Millisecond
		screen := ""
		for range tries {
			if screen = s.run(tmux + "capture-pane -p").expect(0); strings.Contains(screen, text) {
				return
			}
			time.Sleep(pause)
		}
		s.t.Fatalf("%s never shows %q:\n%s", line, text, screen)
	}
	await("seed")
	s.run(tmux + "send-keys s").expect(0)
	await("-by-hand")
	s.run(tmux+"send-keys C-u", name, "Enter").expect(0)
	await("go test -run")
}

// publish returns a git repository that has the working tree under a tag.
func publish(t *testing.T) string {
	repository := newShell(t).empty(t)
	list := exec.Command(effort.Program(t, "git", "git"), "-C", root, "ls-files", "-z", "--cached", "--others", "--exclude-standard")
	for name := range strings.SplitSeq(strings.TrimSuffix(execute(t, list).expect(0), "\x00"), "\x00") {
		if text, err := os.ReadFile(filepath.Join(root, name)); !errors.Is(err, fs.ErrNotExist) {
			must(t, err)
			repository.write(name, string(text))
		}
	}
	repository.env = append(repository.env, "GIT_CONFIG_GLOBAL="+os.DevNull)
	repository.run("git init").expect(0)
	repository.run("git add .").expect(0)
	repository.run("git -c user.name=test -c user.email=test@localhost commit -m release").expect(0)
	repository.run("git tag", version).expect(0)
	return repository.dir
}

// asProxy returns the URL under which a module cache serves its module zips.
func asProxy(cache string) string {
	return "file://" + filepath.ToSlash(filepath.Join(cache, "cache", "download"))
}

// installFromGit returns the shell of a user whose git finds Orrery in a local repository.
func installFromGit(t *testing.T) shell {
	goEnv := func(name string) string {
		return strings.TrimSpace(execute(t, exec.Command("go", "env", name)).expect(0))
	}
	user := newShell(t,
		"GOPRIVATE=github.com/orrery-sim",
		"GOPROXY="+asProxy(goEnv("GOMODCACHE"))+","+goEnv("GOPROXY"),
		"GIT_ALLOW_PROTOCOL=file",
		"GIT_CONFIG_COUNT=1",
		"GIT_CONFIG_KEY_0=url.file://"+publish(t)+".insteadOf",
		"GIT_CONFIG_VALUE_0=https://"+module,
	)
	user.run("go install", module+"/cmd/orrery@"+version).expect(0)
	return user
}

// installFromZip returns the shell of a user who has only the module zips that another user has checked.
func installFromZip(t *testing.T, other shell) shell {
	user := newShell(t, "GOPROXY="+asProxy(filepath.Join(other.home, "modules")), "GONOSUMDB=*")
	user.run("go install", module+"/cmd/orrery@"+version).expect(0)
	return user
}
