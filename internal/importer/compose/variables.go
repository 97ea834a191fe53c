package compose

// This file reads variables, and puts them into texts.

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/compose-spec/compose-go/v2/dotenv"
	"github.com/compose-spec/compose-go/v2/template"
	"github.com/compose-spec/compose-go/v2/types"
)

// The bytes that variables may add to all texts of a project, and to one text. Forty variables that double each other would
// fill any memory. Linux allows no longer variable or argument, and the time to split a command grows with its square.
const (
	mostInserted = 1 << 20
	mostInOne    = 128 << 10
)

var errTooLong = fmt.Errorf("variables add more than the limit of %d MiB, or %d KiB to one text\n"+
	"hint: look for variables that repeat each other", mostInserted>>20, mostInOne>>10)

// allowance is the number of bytes that variables have added so far.
type allowance int

func (a *allowance) isExceeded() bool { return *a > mostInserted }

// count returns a lookup that counts the bytes of its values. Beyond the limit all values are empty, and the caller must fail.
func (a *allowance) count(lookup func(string) (string, bool)) func(string) (string, bool) {
	return func(name string) (string, bool) {
		value, ok := lookup(name)
		*a += allowance(len(value))
		if a.isExceeded() {
			return "", ok
		}
		return value, ok
	}
}

// substitute replaces the variables of one text. After [errTooLong], the allowance stays exceeded.
func (a *allowance) substitute(text string, lookup template.Mapping) (string, error) {
	result, err := template.SubstituteWithOptions(text, a.count(lookup), template.WithoutLogging)
	if len(result) > len(text)+mostInOne {
		*a += mostInserted
	}
	if a.isExceeded() {
		return "", errTooLong
	}
	return result, err
}

// projectVariables returns the values for ${NAME}: those of the named files, or else those of .env. The shell can only
// choose the profiles, because a run must be the same on every machine.
func (r *Reader) projectVariables() (types.Mapping, error) {
	paths := r.envFiles
	if paths == nil {
		// COMPOSE_FILE can lead from the folder to files elsewhere. Then both places count, and the folder wins.
		for _, folder := range []string{filepath.Dir(r.documents[0].Path), r.folder} {
			path := filepath.Join(folder, ".env")
			if folder != "" && r.has(path) && (paths == nil || paths[0] != path) {
				paths = append(paths, path)
			}
		}
	}
	variables := types.Mapping{}
	for _, path := range paths {
		if err := r.readVariables(variables, path, "", nil); err != nil {
			return nil, err
		}
	}
	r.takeFromShell(variables, "COMPOSE_PROFILES")
	return variables, nil
}

// takeFromShell lets a variable of this process override that of the files, with a note.
func (r *Reader) takeFromShell(variables map[string]string, name string) {
	value, isSet := os.LookupEnv(name)
	if r.onMachine && isSet && value != variables[name] {
		variables[name] = value
		r.note("%s=%s comes from your shell, so this run needs it again", name, value)
	}
}

var lineInError = regexp.MustCompile(`: line (\d+)`)

// readVariables adds the variables of a file. For ${NAME}, the known ones come before those of the file. Errors show no values.
func (r *Reader) readVariables(to map[string]string, path, format string, known types.Mapping) error {
	text, err := r.read(path)
	if err != nil {
		return err
	}
	defer func() {
		for name, value := range to { // order-free: they end in a set
			r.variables = append(r.variables, variable{name, value})
		}
	}()
	if format == "raw" {
		for line := range strings.Lines(string(text)) {
			name, value, ok := strings.Cut(strings.TrimLeft(strings.TrimSuffix(line, "\n"), " \t"), "=")
			if ok && !strings.HasPrefix(name, "#") {
				to[name] = value
			}
		}
		return nil
	}
	defer muteLibrary()()
	err = dotenv.ParseWithFormat(bytes.NewReader(text), path, to, r.inserted.count(func(name string) (string, bool) {
		if value, ok := known[name]; ok {
			return value, true
		}
		value, ok := to[name]
		return value, ok
	}), format)
	switch {
	case r.inserted.isExceeded():
		return fmt.Errorf("%s: %w", path, errTooLong)
	case err != nil:
		if line := lineInError.FindStringSubmatch(err.Error()); line != nil {
			path += ":" + line[1]
		}
		return fmt.Errorf("%s: expected lines such as NAME=value", path)
	}
	return nil
}

// substitute replaces the variables of a text. It notes those without a value, and those that the shell would override.
func (r *Reader) substitute(text string, lookup template.Mapping) (string, error) {
	for name, v := range template.ExtractVariables(map[string]any{"": text}, nil) { // order-free: the lists are sorted later
		value, ok := lookup(name)
		if !ok && v.DefaultValue == "" && v.PresenceValue == "" && !strings.Contains(text, name+":-") {
			r.unset = append(r.unset, name)
		} else if other, isSet := os.LookupEnv(name); r.onMachine && isSet && other != value && other != v.DefaultValue {
			r.shadowed = append(r.shadowed, name)
		}
	}
	result, err := r.inserted.substitute(text, lookup)
	if errors.As(err, new(*template.InvalidTemplateError)) {
		return "", errors.New("a $ that begins no variable\nhint: write $$ for the sign itself") // the library would show the value
	}
	return result, err
}

// environmentOf returns the variables of a service, and the required files of env_file that are missing. The field
// environment overrides the files.
func (r *Reader) environmentOf(project *types.Project, c *types.ServiceConfig) (env map[string]string, missing []string, err error) {
	given := c.Environment.Resolve(project.Environment.Resolve)
	known := given.ToMapping()
	maps.Copy(known, project.Environment)
	env = map[string]string{}
	for _, file := range c.EnvFiles {
		path := within(project.WorkingDir, file.Path)
		if r.has(path) {
			if err := r.readVariables(env, path, file.Format, known); err != nil {
				return nil, nil, err
			}
		} else if bool(file.Required) && path != os.DevNull {
			missing = append(missing, filepath.Base(path))
		}
	}
	for name, value := range given { // order-free: each name has its own entry
		if value == nil {
			delete(env, name)
		} else {
			env[name] = *value
		}
	}
	return env, missing, nil
}
