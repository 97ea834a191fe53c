//go:build !js

package web

import (
	"fmt"
	"io/fs"
	"regexp"
	"slices"
	"strings"
)

var (
	imports = regexp.MustCompile(`(?m)^import (.*) from '\./(.*)\.js';$`)
	exports = regexp.MustCompile(`(?m)^export (?:async )?(?:const|class|function) ([\w$]+)`)
)

// joinedStyles returns all style sheets as one. style.css comes first, so that the others can refine it.
func joinedStyles() (string, error) {
	const first = "page/style.css"
	names, err := fs.Glob(files, "page/*.css")
	if err != nil {
		return "", err
	}
	others := slices.DeleteFunc(names, func(name string) bool { return name == first })
	var b strings.Builder
	for _, name := range append([]string{first}, others...) {
		text, err := files.ReadFile(name)
		if err != nil {
			return "", err
		}
		b.Write(text)
	}
	return b.String(), nil
}

// joinedScripts returns app.js and all modules that it needs as one script, because a page that is opened from a folder
// cannot import others. Each module becomes a function that returns its exports.
func joinedScripts() (string, error) {
	j := joiner{done: map[string]bool{}}
	err := j.add("app")
	return "const modules = {};\n" + j.script.String(), err
}

type joiner struct {
	script strings.Builder
	done   map[string]bool // false while the imports of a module are added
}

// add adds a module after those that it imports.
func (j *joiner) add(name string) error {
	if done, begun := j.done[name]; done {
		return nil
	} else if begun {
		return fmt.Errorf("%s.js imports itself", name)
	}
	j.done[name] = false
	content, err := files.ReadFile("page/" + name + ".js")
	if err != nil {
		return err
	}
	text := string(content)
	for _, m := range imports.FindAllStringSubmatch(text, -1) {
		if err := j.add(m[2]); err != nil {
			return err
		}
	}
	var names []string
	for _, m := range exports.FindAllStringSubmatch(text, -1) {
		names = append(names, m[1])
	}
	body := imports.ReplaceAllString(text, "const $1 = modules['$2'];")
	body = exports.ReplaceAllStringFunc(body, func(line string) string { return strings.TrimPrefix(line, "export ") })
	fmt.Fprintf(&j.script, "modules['%s'] = (() => {\n%s\nreturn { %s };\n})();\n", name, body, strings.Join(names, ", "))
	j.done[name] = true
	return nil
}
