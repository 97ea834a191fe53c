//go:build !js

package compose

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"
	"github.com/mattn/go-shellwords"

	"github.com/orrery-sim/orrery/internal/base/inputs"
)

// stage describes a stage of a Dockerfile, as far as its text shows.
type stage struct {
	name, base          string
	folder              string
	env                 map[string]string
	entrypoint, command []string
	copies              []mount   // from the context
	programs            []program // built by this stage or an earlier one
}

// program is the result of go build.
type program struct {
	name, folder string
	tags         []string
	leftOut      []string // options of its build that change what it does, and that Orrery does not apply
}

// dockerfile follows the instructions of a Dockerfile.
type dockerfile struct {
	context string
	given   map[string]string // arguments of the build
	args    map[string]string // those that it has declared so far
	stages  []*stage

	inserted allowance
}

var (
	commentLine  = regexp.MustCompile(`(?m)^[ \t]*#.*\n?`)
	continuation = regexp.MustCompile(`\\[ \t]*\r?\n`)
	instruction  = regexp.MustCompile(`(?m)^[ \t]*([A-Za-z]+)[ \t]+(.*)$`)
)

// read returns the stage with a name, or else the last one.
func (d *dockerfile) read(text, target string) (*stage, error) {
	d.args = map[string]string{}
	text = continuation.ReplaceAllString(commentLine.ReplaceAllString(text, ""), "")
	for _, m := range instruction.FindAllStringSubmatch(text, -1) {
		d.follow(strings.ToUpper(m[1]), strings.TrimSpace(m[2]))
		if d.inserted.isExceeded() {
			return nil, fmt.Errorf("its Dockerfile: %w", errTooLong)
		}
	}
	if len(d.stages) == 0 {
		return nil, errors.New("its Dockerfile has no FROM")
	}
	if target == "" {
		return d.stages[len(d.stages)-1], nil
	}
	if s := d.stage(target); s != nil {
		return s, nil
	}
	return nil, fmt.Errorf("its Dockerfile has no stage %s", target)
}

// stage returns the stage with a name or a number, or nil.
func (d *dockerfile) stage(name string) *stage {
	for i, s := range d.stages {
		if strings.EqualFold(s.name, name) || strconv.Itoa(i) == name {
			return s
		}
	}
	return nil
}

func (d *dockerfile) follow(name, rest string) {
	s := &stage{env: map[string]string{}} // before the first FROM
	if len(d.stages) > 0 {
		s = d.stages[len(d.stages)-1]
	}
	variables := maps.Clone(d.args)
	maps.Copy(variables, s.env)
	line, err := expand(rest, variables, &d.inserted)
	if err != nil {
		return // the caller reports the limit
	}
	words := splitWords(line)
	if len(words) == 0 && name != "CMD" && name != "ENTRYPOINT" && name != "RUN" {
		return
	}
	switch name {
	case "FROM":
		d.from(withoutFlags(words))
	case "ARG":
		for _, word := range words {
			name, value, _ := strings.Cut(word, "=")
			d.args[name] = cmp.Or(d.given[name], value, d.args[name])
		}
	case "ENV":
		if !strings.Contains(words[0], "=") {
			words = []string{words[0] + "=" + strings.Join(words[1:], " ")}
		}
		for _, word := range words {
			name, value, _ := strings.Cut(word, "=")
			s.env[name] = value
		}
	case "WORKDIR":
		s.folder = s.path(words[0])
	case "COPY", "ADD":
		d.copy(s, words)
	case "RUN":
		d.run(s, line)
	case "CMD":
		s.command = commandOf(rest)
	case "ENTRYPOINT":
		s.entrypoint = commandOf(rest)
	}
}

func (d *dockerfile) from(words []string) {
	if len(words) == 0 {
		return
	}
	s := &stage{base: words[0], env: map[string]string{}}
	if earlier := d.stage(words[0]); earlier != nil {
		*s = *earlier
		s.name, s.env, s.copies, s.programs = "", maps.Clone(s.env), slices.Clone(s.copies), slices.Clone(s.programs)
	} else if name, _ := splitImage(s.base); name == "golang" {
		s.folder = "/go"
	}
	if len(words) == 3 {
		s.name = words[2]
	}
	d.stages = append(d.stages, s)
}

// path returns a path of the image without the current folder.
func (s *stage) path(name string) string {
	if path.IsAbs(name) {
		return path.Clean(name)
	}
	return path.Join("/", s.folder, name)
}

// origins returns where on this machine the files at a path of the image come from. Their paths are relative to it.
func (s *stage) origins(name string) (found []mount) {
	for _, m := range s.copies {
		if rest, ok := below(name, m.to); ok {
			matches, _ := filepath.Glob(filepath.Join(m.from, rest))
			for _, match := range matches {
				found = append(found, mount{from: match})
			}
		} else if rest, ok := below(m.to, name); ok {
			found = append(found, mount{m.from, rest})
		}
	}
	return found
}

// noteSearched notes the places in which [stage.origins] looks, because a new file there changes the image.
func (s *stage) noteSearched(name string) {
	for _, m := range s.copies {
		rest, ok := below(name, m.to)
		if !ok {
			continue
		}
		if i := strings.IndexAny(rest, "*?["); i >= 0 {
			rest = path.Dir(rest[:i+1])
		}
		inputs.Note(filepath.Join(m.from, rest))
	}
}

// below returns a path relative to a folder, if it is in the folder or the same.
func below(name, folder string) (string, bool) {
	return strings.CutPrefix(name+"/", strings.TrimSuffix(folder, "/")+"/")
}

func (d *dockerfile) copy(s *stage, words []string) {
	source := &stage{copies: []mount{{d.context, "/"}}}
	if name, ok := flagValue(words, "--from"); ok {
		if source = d.stage(name); source == nil {
			return // another image
		}
		s.programs = append(s.programs, source.programs...)
	}
	if words = withoutFlags(words); len(words) < 2 {
		return
	}
	last := words[len(words)-1]
	intoFolder := len(words) > 2 || strings.HasSuffix(last, "/") || path.Base(last) == "." || s.path(last) == s.folder
	for _, from := range words[:len(words)-1] {
		source.noteSearched(path.Join("/", from))
		for _, m := range source.origins(path.Join("/", from)) {
			if info, err := os.Stat(m.from); m.to == "" && intoFolder && err == nil && !info.IsDir() {
				m.to = info.Name()
			}
			s.copies = append(s.copies, mount{m.from, path.Join(s.path(last), m.to)})
		}
	}
}

var (
	substitution = regexp.MustCompile("\\$\\([^()]*\\)|`[^`]*`")
	separator    = regexp.MustCompile(`&&|\|\||[;|]`)
)

// run notes the programs that a line for the shell builds.
func (d *dockerfile) run(s *stage, line string) {
	folder := *s
	for _, command := range separator.Split(substitution.ReplaceAllString(line, ""), -1) {
		words := splitWords(command)
		if len(words) == 2 && words[0] == "cd" {
			folder.folder = folder.path(words[1])
		}
		if i := slices.Index(words, "go"); i >= 0 && i+1 < len(words) && (words[i+1] == "build" || words[i+1] == "install") {
			if p, _, ok := folder.goCommand(words[i+2:], d.context); ok {
				if changesCode.MatchString(s.env["GOFLAGS"]) || slices.ContainsFunc(words[:i], setsCodeFlags) {
					p.leftOut = append(p.leftOut, "the GOFLAGS of its Dockerfile")
				}
				s.programs = append(s.programs, p)
			}
		}
	}
}

// changesCode matches a value of GOFLAGS with which a program can behave differently.
var changesCode = regexp.MustCompile(`-(tags|X|modfile|overlay)\b`)

func setsCodeFlags(word string) bool {
	return strings.HasPrefix(word, "GOFLAGS=") && changesCode.MatchString(word)
}

// flagsWithValues are those of go build.
var flagsWithValues = strings.Fields("o tags ldflags gcflags asmflags installsuffix mod modfile overlay p pgo buildmode")

// goCommand reads the words after go build or go run, and also returns those after the package.
func (s *stage) goCommand(words []string, context string) (p program, rest []string, ok bool) {
	for len(words) > 0 && strings.HasPrefix(words[0], "-") {
		name, value, given := strings.Cut(strings.TrimLeft(words[0], "-"), "=")
		if words = words[1:]; !given && slices.Contains(flagsWithValues, name) && len(words) > 0 {
			value, words = words[0], words[1:]
		}
		switch name {
		case "o":
			p.name = path.Base(value)
		case "tags":
			p.tags = strings.Fields(strings.ReplaceAll(value, ",", " "))
		case "ldflags":
			if strings.Contains(value, "-X") {
				p.leftOut = append(p.leftOut, "the values of -ldflags -X")
			}
		case "modfile", "overlay":
			p.leftOut = append(p.leftOut, "-"+name)
		}
	}
	pkg := "."
	if len(words) > 0 {
		pkg, rest = words[0], words[1:]
	}
	if strings.HasSuffix(pkg, ".go") {
		pkg = path.Dir(pkg)
	}
	// The source can also be mounted for this one command.
	for _, m := range append(s.origins(s.path(pkg)), mount{from: filepath.Join(context, pkg)}) {
		if m.to == "" && isMain(m.from) {
			p.name, p.folder = cmp.Or(p.name, filepath.Base(m.from)), m.from
			return p, rest, true
		}
	}
	return p, rest, false
}

// commandOf returns the words of CMD or ENTRYPOINT.
func commandOf(text string) (words []string) {
	if json.Unmarshal([]byte(text), &words) != nil {
		return []string{"/bin/sh", "-c", text}
	}
	return words
}

// splitWords returns a list in JSON, or else the words that a shell would see.
func splitWords(text string) (words []string) {
	if json.Unmarshal([]byte(text), &words) == nil {
		return words
	}
	if !strings.ContainsAny(text, "\"'`\\()<>|&;") { // the time of the library grows with the square of a word's length
		return strings.Fields(text)
	}
	words, err := shellwords.Parse(text)
	if err != nil {
		return strings.Fields(text)
	}
	return words
}

// expand replaces the variables of a text. It keeps a text that only a shell can read.
func expand(text string, variables types.Mapping, inserted *allowance) (string, error) {
	expanded, err := inserted.substitute(text, variables.Resolve)
	if err != nil && !errors.Is(err, errTooLong) {
		return text, nil
	}
	return expanded, err
}

func withoutFlags(words []string) []string {
	for len(words) > 0 && strings.HasPrefix(words[0], "--") {
		words = words[1:]
	}
	return words
}

func flagValue(words []string, name string) (string, bool) {
	for _, word := range words {
		if value, ok := strings.CutPrefix(word, name+"="); ok {
			return value, true
		}
	}
	return "", false
}
