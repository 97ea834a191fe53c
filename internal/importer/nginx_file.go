package importer

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/tufanbarisyildirim/gonginx/config"
	"github.com/tufanbarisyildirim/gonginx/parser"

	"github.com/orrery-sim/orrery/internal/base/textfile"
)

// directive is a directive of nginx: its name, its arguments, and what is in its braces.
type directive struct {
	name  string
	args  []string
	block []*directive
	path  string
	line  int
	used  bool // by the model; the others are reported
}

// value returns the first argument, or "".
func (x *directive) value() string {
	if len(x.args) == 0 {
		return ""
	}
	return x.args[0]
}

func (x *directive) place() string {
	return printable(fmt.Sprintf("%s:%d: ", filepath.Base(x.path), x.line))
}

// nginxFile is a configuration, with the content of its includes in their places.
type nginxFile struct {
	path string
	top  []*directive
}

var (
	nginxName  = regexp.MustCompile(`(?i)\.conf(\.template|\.tmpl)?$`)
	nginxBlock = regexp.MustCompile(`(?m)^\s*(server|http|upstream\s+\S+)\s*\{`)
)

// isNginx reports whether a file configures nginx. Those in sites-enabled can have any name.
func isNginx(path string, text []byte) bool {
	isYAML := textfile.IsYAML(path) || textfile.Ext(path) == ".json" || strings.Contains(string(text), "apiVersion")
	return nginxName.MatchString(path) || !isYAML && nginxBlock.Match(text)
}

// nginx reads a configuration of nginx and the files that it includes.
func (d *draft) nginx(path string, text []byte) error {
	top, err := parseNginx(path, string(text))
	if err != nil {
		return err
	}
	in := includer{draft: d, folders: []string{filepath.Dir(path)}}
	if !hasDirective(top, "http", "events", "stream") { // it is a part, whose includes start at the main file
		in.folders = append(in.folders, filepath.Join(path, "../.."), filepath.Join(path, "../../.."))
	}
	if top, err = in.expand(top, []string{d.disk.identify(path)}); err != nil {
		return err
	}
	d.proxies.nginx = append(d.proxies.nginx, &nginxFile{path, top})
	return nil
}

func hasDirective(list []*directive, names ...string) bool {
	return slices.ContainsFunc(list, func(x *directive) bool { return slices.Contains(names, x.name) })
}

// mostDirectives limits a configuration with all its includes.
const mostDirectives = 200_000

var (
	placeInError   = regexp.MustCompile(`line (\d+)`)
	templateAction = regexp.MustCompile(`\{\{|\{%|<%`)
)

// parseNginx reads the directives of one file. Its errors quote nothing, since the file can have secrets.
func parseNginx(path, text string) ([]*directive, error) {
	lines := strings.Split(text, "\n")
	fail := func(line int, problem string) error {
		return &textfile.Error{File: path, Line: line, Column: 1, Text: problem}
	}
	last := strings.Count(strings.TrimRight(text, "\r\n"), "\n") + 1
	if strings.Count(text, "{") > mostDirectives { // the parser is recursive
		return nil, fail(1, fmt.Sprintf("more than %d blocks", mostDirectives))
	}
	const end = "end_of_the_file" // without it, the parser stops in silence at a brace too many
	parsed, err := parser.NewStringParser(text+"\n"+end+";", parser.WithSkipValidDirectivesErr(), parser.WithSkipComments()).Parse()
	if err != nil {
		m := placeInError.FindStringSubmatch(err.Error())
		switch template := templateAction.FindStringIndex(text); {
		case template != nil:
			return nil, textfile.ErrorAfter(path, []byte(text[:template[0]]), "a template, expected a configuration: render it first")
		case strings.Contains(err.Error(), "eof in block"):
			return nil, fail(last, "the file ends within a block, expected }")
		case m == nil: // such as "upstream directive requires a name parameter"
			return nil, fail(1, "in this file: "+err.Error())
		}
		line, _ := strconv.Atoi(m[1]) // it has only digits
		if strings.Contains(err.Error(), "end of file while") {
			return nil, fail(line, "a text in quotes or Lua code begins here, and does not end")
		}
		return nil, fail(min(line, last), "a directive ends here without a semicolon")
	}
	list := parsed.GetDirectives()
	switch n := len(list); {
	case n > 0 && list[n-1].GetName() == end:
		return convertNginx(list[:n-1], path, lines, 1, 0)
	case n > 0 && list[n-1].GetLine() > len(lines):
		return nil, fail(last, "the file ends within a directive, expected a semicolon")
	case n > 0:
		return nil, fail(list[n-1].GetLine(), "the next } after this directive closes no block")
	}
	return nil, fail(1, "a } closes no block")
}

var (
	directiveName = regexp.MustCompile(`^[a-z][a-z0-9_]*$`)
	oneArgument   = regexp.MustCompile(`^(root|alias|(proxy|fastcgi|uwsgi|scgi|grpc)_(pass|.*_timeout|.*_tries|cache|http_version))$`)
)

// nested are the directives whose blocks have directives. The others have data or code.
var nested = []string{"http", "stream", "events", "server", "upstream", "location", "if"}

// convertNginx turns the parser's directives into ours, in the order of the file. None begins before the line from.
func convertNginx(list []config.IDirective, path string, lines []string, from, depth int) (result []*directive, err error) {
	list = slices.Clone(list)
	slices.SortStableFunc(list, func(a, b config.IDirective) int { return a.GetLine() - b.GetLine() })
	for _, one := range list {
		x := &directive{name: one.GetName(), path: path, line: firstLine(lines, one.GetName(), from, one.GetLine(), result == nil)}
		words := []string{x.name}
		for _, p := range one.GetParameters() {
			word := p.Value
			if len(word) > 1 && strings.ContainsRune(`"'`, rune(word[0])) {
				word = word[1 : len(word)-1]
			} else {
				words = append(words, word)
			}
			x.args = append(x.args, word)
		}
		invisible := textfile.FirstInvisible(strings.Join(words, " "))
		switch isVariable := strings.HasPrefix(x.name, "$"); {
		case invisible != "":
			return nil, x.errorf("a directive has %s", invisible)
		case isVariable: // of a template
			x.name = "a variable in the place of a directive"
		case !directiveName.MatchString(x.name):
			return nil, x.errorf("expected a directive of nginx; render a template before you import it")
		case len(x.args) > 1 && oneArgument.MatchString(x.name):
			return nil, x.errorf("%s has %d arguments, expected one: is a semicolon missing?", x.name, len(x.args))
		case depth > textfile.MaxDepth:
			return nil, x.errorf("nested deeper than the limit of %d levels", textfile.MaxDepth)
		}
		if one.GetBlock() != nil && slices.Contains(nested, x.name) {
			if x.block, err = convertNginx(one.GetBlock().GetDirectives(), path, lines, x.line, depth+1); err != nil {
				return nil, err
			}
		}
		result, from = append(result, x), one.GetLine()
	}
	return result, nil
}

// firstLine returns the line on which a directive begins. The parser knows only its last line. The line from has the
// end of the directive before it, or the brace of its block.
func firstLine(lines []string, name string, from, last int, isFirst bool) int {
	for line := from; line < min(last, len(lines)+1); line++ {
		text, _, _ := strings.Cut(lines[line-1], "#")
		if line == from && !isFirst {
			text = text[strings.LastIndexAny(text, ";}")+1:]
		}
		if slices.Contains(strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune(" \t\r{};", r) }), name) {
			return line
		}
	}
	return last
}

func (x *directive) errorf(format string, args ...any) error {
	return &textfile.Error{File: x.path, Line: x.line, Column: 1, Text: fmt.Sprintf(format, args...)}
}

// includer replaces includes by the directives of their files.
type includer struct {
	*draft
	folders []string // from which relative paths can start
	count   int      // of directives
}

// expand replaces the includes in a list, except if they find no file. The parameter above lists the including files.
func (in *includer) expand(list []*directive, above []string) (result []*directive, err error) {
	for _, x := range list {
		if in.count++; in.count > mostDirectives {
			return nil, x.errorf("more than %d directives with all includes", mostDirectives)
		}
		var paths []string
		if x.name == "include" {
			paths = in.find(x.value())
		}
		if paths == nil {
			if x.block, err = in.expand(x.block, above); err != nil {
				return nil, err
			}
			result = append(result, x)
		}
		for _, path := range paths {
			included, err := in.include(x, path, above)
			if err != nil {
				return nil, err
			}
			result = append(result, included...)
		}
	}
	return result, nil
}

func (in *includer) include(x *directive, path string, above []string) ([]*directive, error) {
	id := in.disk.identify(path)
	if slices.Contains(above, id) {
		return nil, x.errorf("the includes form a loop: %s includes itself", filepath.Base(path))
	}
	in.seen, in.proxies.included = append(in.seen, id), append(in.proxies.included, id)
	if filepath.Base(path) == "mime.types" { // it has only the block types
		return nil, nil
	}
	text, err := in.text(path)
	if placed := new(textfile.Error); err != nil && !errors.As(err, &placed) {
		err = x.errorf("include: %v", err)
	}
	if err != nil {
		return nil, err
	}
	list, err := parseNginx(path, string(text))
	if err != nil {
		return nil, err
	}
	return in.expand(list, append(slices.Clone(above), id))
}

// installed matches the folders in which packages and images keep the configuration.
var installed = regexp.MustCompile(`^/(etc|usr/local|usr/local/etc|usr/local/openresty|opt/bitnami|opt/homebrew/etc)/nginx/(conf/)?`)

var wildcard = regexp.MustCompile(`[*?[]`)

// find returns the files of an include. A path below /etc/nginx means the folder of the configuration, not this machine's.
func (in *includer) find(pattern string) (paths []string) {
	pattern, folders := installed.ReplaceAllString(pattern, ""), in.folders
	if filepath.IsAbs(pattern) {
		folders = []string{""}
	}
	for _, folder := range folders {
		folder = wildcard.ReplaceAllString(folder, "[$0]")
		matches, _ := fs.Glob(in.disk, filepath.ToSlash(filepath.Join(folder, pattern))) // a bad pattern finds no file
		for _, path := range matches {
			isHidden := strings.HasPrefix(filepath.Base(path), ".") && !strings.HasPrefix(filepath.Base(pattern), ".")
			if info, err := fs.Stat(in.disk, path); err == nil && info.Mode().IsRegular() && !isHidden {
				paths = append(paths, path)
			}
		}
		if paths != nil {
			break
		}
	}
	return paths
}

var timeWithUnits = regexp.MustCompile(`^(?:(\d+)y *)?(?:(\d+)M *)?(?:(\d+)w *)?(?:(\d+)d *)?(?:(\d+)h *)?(?:(\d+)m *)?` +
	`(?:(\d+)s *)?(?:(\d+)ms *)?(\d+)?$`)

// nginxTime reads a time such as 30, 500ms or "1h 30m" (ngx_parse_time in src/core/ngx_parse.c).
func nginxTime(text string) (total time.Duration, ok bool) {
	const day, longest = 24 * time.Hour, 20 * 365 * 24 * time.Hour
	m := timeWithUnits.FindStringSubmatch(text)
	if m == nil || text == "" {
		return 0, false
	}
	units := []time.Duration{365 * day, 30 * day, 7 * day, day, time.Hour, time.Minute, time.Second, time.Millisecond, time.Second}
	for i, unit := range units {
		n, err := strconv.ParseInt(cmp.Or(m[i+1], "0"), 10, 64)
		if err != nil {
			return 0, false
		}
		total += min(time.Duration(n), longest/unit) * unit
	}
	return total, true
}
