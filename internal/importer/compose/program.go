//go:build !js

package compose

import (
	"errors"
	"fmt"
	"go/parser"
	"go/token"
	"io/fs"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/orrery-sim/orrery/internal/base/inputs"
)

// withoutShell returns the command that sh -c would run, if it is a single one.
func withoutShell(words []string, env map[string]string, inserted *allowance) ([]string, error) {
	if len(words) == 0 {
		return nil, nil
	}
	name := path.Base(words[0])
	isShell := name == "sh" || name == "bash" || name == "ash"
	switch {
	case isShell && len(words) >= 3 && words[1] == "-c" && !strings.ContainsAny(strings.TrimSpace(words[2]), ";&|<>`(\n"):
		line, err := expand(strings.TrimPrefix(words[2], "exec "), env, inserted)
		if err != nil {
			return nil, err
		}
		return withoutShell(splitWords(line), env, inserted)
	case (name == "tini" || name == "dumb-init" || name == "--") && len(words) > 1:
		return withoutShell(words[1:], env, inserted)
	case isShell || strings.HasSuffix(name, ".sh"):
		return nil, fmt.Errorf("it starts with a shell script, which Orrery cannot run: %s", strings.Join(words, " "))
	}
	return words, nil
}

// findProgram finds the main package that the words of a command start.
func (s *Service) findProgram(words []string, built *stage, context string) {
	if len(words) > 2 && words[0] == "go" && words[1] == "run" {
		if p, rest, ok := built.goCommand(words[2:], context); ok {
			s.Package, s.Tags, s.Args = p.folder, p.tags, rest
			s.LeftOut = append(s.LeftOut, p.leftOut...)
			return
		}
	}
	name := s.Name
	if len(words) > 0 {
		name, s.Args = path.Base(words[0]), words[1:]
	}
	candidates := built.programs
	if len(candidates) == 0 && !otherLanguage(name, built.base) { // such as after RUN make
		candidates = mainPackages(context)
	}
	i := slices.IndexFunc(candidates, func(p program) bool { return p.name == name })
	if i < 0 && !slices.ContainsFunc(candidates, func(p program) bool { return p.folder != candidates[0].folder }) {
		i = 0
	}
	switch {
	case len(candidates) == 0:
		s.Problem = errors.New("it is not a Go program: its build has no package main")
	case i < 0:
		s.Problem = fmt.Errorf("its build has several main packages, and none is called %s", name)
	default:
		s.Package, s.Tags = candidates[i].folder, candidates[i].tags
		s.LeftOut = append(s.LeftOut, candidates[i].leftOut...)
	}
}

// otherLanguage reports whether a command or an image shows that a service is not Go, although its context may have some.
func otherLanguage(command, image string) bool {
	name, _ := splitImage(image)
	others := strings.Fields("node npm yarn pnpm bun deno python python3 ruby java php dotnet nginx httpd caddy envoy haproxy")
	return slices.Contains(others, command) || slices.Contains(others, name)
}

// mainPackages returns the context itself if it is one, and else those below it.
func mainPackages(context string) (found []program) {
	_ = filepath.WalkDir(context, func(folder string, entry fs.DirEntry, err error) error { // an unreadable folder has none
		switch {
		case err != nil || !entry.IsDir():
		case folder != context && unneeded.MatchString(entry.Name()):
			return fs.SkipDir
		case isMain(folder):
			found = append(found, program{name: entry.Name(), folder: folder})
			return fs.SkipDir
		default:
			inputs.Note(folder)
		}
		return nil
	})
	return found
}

func isMain(folder string) bool {
	names, _ := filepath.Glob(filepath.Join(folder, "*.go"))
	return slices.ContainsFunc(names, func(name string) bool {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.PackageClauseOnly)
		return err == nil && file.Name.Name == "main" && !strings.HasSuffix(name, "_test.go")
	})
}
