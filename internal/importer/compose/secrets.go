package compose

import (
	"errors"
	"path"
	"strings"

	"github.com/orrery-sim/orrery/internal/base/secret"
)

// variable is a value that the user has not written into a scenario.
type variable struct{ name, value string }

// Secrets returns the values of the project that outputs must hide: variables, secrets, and arguments such as that of --token.
// The names of services and images are public, as are the given texts.
func (p *Project) Secrets(public ...string) *secret.Set {
	for _, s := range p.Services {
		public = append(append(public, s.Name, s.ImageName()), s.Hosts...)
	}
	set := secret.New(public...)
	for _, v := range p.variables {
		set.Add(v.name, v.value)
	}
	for _, s := range p.Services {
		s.addSecrets(set)
	}
	return set
}

func (s *Service) addSecrets(to *secret.Set) {
	for name, value := range s.Env { // order-free: into a set
		to.Add(name, value)
	}
	for _, content := range s.secrets {
		to.Add("secret", content)
	}
	for name, content := range s.Files { // order-free: into a set
		if base := path.Base(name); path.Ext(base) != ".env" && !strings.HasPrefix(base, ".env.") {
			continue
		}
		for line := range strings.Lines(content) { // the program can load it by itself
			name, value, _ := strings.Cut(line, "=")
			to.Add(name, strings.Trim(value, " \"'\r\n"))
		}
	}
	words := strings.Fields(s.command)
	for i, word := range words {
		name, value, given := strings.Cut(word, "=")
		if !given && i+1 < len(words) {
			value = words[i+1]
		}
		if strings.HasPrefix(name, "-") && secret.IsName(name) && !strings.HasPrefix(value, "-") {
			to.Add(name, strings.Trim(value, `"'`))
		}
		if given && strings.HasPrefix(name, "-") {
			word = value
		}
		to.AddCredentials(strings.Trim(word, `"'`))
	}
}

// masked returns an error without the values of variables, which the library quotes.
func (r *Reader) masked(err error) error {
	set := secret.New(r.paths()...)
	for _, v := range r.variables {
		set.Add(v.name, v.value)
	}
	return errors.New(set.Mask(err.Error()))
}

func (r *Reader) paths() (paths []string) {
	for _, d := range r.documents {
		paths = append(paths, d.Path)
	}
	return paths
}
