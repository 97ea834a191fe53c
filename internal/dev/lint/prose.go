package lint

import (
	"fmt"
	"go/ast"
	"go/token"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// A sentence of a comment, a message, a help text, a scenario or a document.
type sentence struct {
	line int // at which it starts
	text string
}

// sentences returns the prose of a file, without code, tables of output and identifiers.
func (f *file) sentences(r *repo) []sentence { return f.proseCutAt(r, sentenceEnd) }

// proseCutAt returns the prose of a file in pieces. Each piece ends with its paragraph, or with a match of end.
func (f *file) proseCutAt(r *repo, end *regexp.Regexp) []sentence {
	c := collector{end: end}
	switch path.Ext(f.path) {
	case ".go":
		if f.syntax != nil {
			c.goFile(r, f)
		}
	case ".md":
		c.markdown(f.text)
	case ".yaml", ".yml":
		for i, line := range strings.Split(f.text, "\n") {
			if m := yamlProse.FindStringSubmatch(line); m != nil {
				c.add(i+1, m[1])
			}
			c.flush()
		}
	}
	slices.SortStableFunc(c.found, func(a, b sentence) int { return a.line - b.line })
	return c.found
}

var (
	yamlProse   = regexp.MustCompile(`^(?:shows: *|\s*# ?)(.*)$`)
	sentenceEnd = regexp.MustCompile(`[.!?:;]["')]?\s+`)
	listItem    = regexp.MustCompile(`^\s*([-*]|\d+\.)\s+`)
	markup      = regexp.MustCompile(`\]\([^)]*\)|[*\[\]|]`)
)

// A collector joins the lines of a paragraph and cuts it into sentences.
type collector struct {
	end       *regexp.Regexp // of a sentence
	found     []sentence
	paragraph string
	starts    []int // offset in paragraph at which each line starts
	lines     []int
}

// add appends a line of text to the paragraph.
func (c *collector) add(line int, text string) {
	c.starts, c.lines = append(c.starts, len(c.paragraph)), append(c.lines, line)
	c.paragraph += strings.TrimSpace(text) + " "
}

// flush ends the paragraph.
func (c *collector) flush() {
	cut := func(from, to int) {
		if text := strings.TrimSpace(c.paragraph[from:to]); text != "" {
			i, exact := slices.BinarySearch(c.starts, from)
			if !exact {
				i--
			}
			c.found = append(c.found, sentence{c.lines[i], text})
		}
	}
	from := 0
	for _, end := range c.end.FindAllStringIndex(c.paragraph, -1) {
		cut(from, end[1])
		from = end[1]
	}
	cut(from, len(c.paragraph))
	*c = collector{end: c.end, found: c.found}
}

// goFile collects comments, and string constants that read like sentences.
func (c *collector) goFile(r *repo, f *file) {
	for _, group := range f.syntax.Comments {
		for _, comment := range group.List {
			for i, line := range strings.Split(comment.Text, "\n") {
				text := strings.TrimPrefix(strings.TrimPrefix(line, "//"), "/*")
				if strings.TrimSpace(text) == "" || strings.HasPrefix(text, "\t") || strings.HasPrefix(text, "   ") {
					c.flush() // a blank line or code
					continue
				}
				c.add(r.line(comment.Pos())+i, text)
			}
		}
		c.flush()
	}
	ast.Inspect(f.syntax, func(n ast.Node) bool {
		if lit, ok := n.(*ast.BasicLit); ok && lit.Kind == token.STRING {
			if text, err := strconv.Unquote(lit.Value); err == nil && !strings.Contains(text, "\n") && strings.Count(text, " ") >= 4 {
				c.add(r.line(lit.Pos()), text)
				c.flush()
			}
		}
		return true
	})
}

// markdown collects all text outside code blocks. Each cell of a table is a paragraph.
func (c *collector) markdown(text string) {
	code := false
	for i, line := range strings.Split(text, "\n") {
		fence := strings.HasPrefix(strings.TrimSpace(line), "```")
		if fence {
			code = !code
		}
		switch {
		case code || fence || strings.TrimSpace(line) == "":
			c.flush()
		case strings.HasPrefix(line, "|"):
			for cell := range strings.SplitSeq(line, "|") {
				c.add(i+1, markup.ReplaceAllString(cell, ""))
				c.flush()
			}
		default:
			if listItem.MatchString(line) || strings.HasPrefix(line, "#") {
				c.flush()
			}
			c.add(i+1, markup.ReplaceAllString(strings.TrimLeft(line, "# "), ""))
		}
	}
	c.flush()
}

// plainWords are constructions that are hard to read, each with a better alternative. See the guide
// in CONTRIBUTING.md.
var plainWords = []struct {
	pattern *regexp.Regexp
	instead string
}{
	{regexp.MustCompile(`\bso (many|often|much) [a-z]+(s|[.,;])`), `name the number: "the number of messages", "the limit"`},
	{regexp.MustCompile(`\bbut for\b`), `write "except"`},
	{regexp.MustCompile(`\b(is|are) (told|nothing)\b`), `say who does what: "the client gets no reply", "does nothing"`},
	{regexp.MustCompile(`\b(of|to|for|from|by|with) whom\b`), "name the subject"},
	{regexp.MustCompile(`^(Who|What|Whoever) [a-z]+ [a-z ]+ (is|has|does|gets|goes|was)\b[^?]*$`), "name the subject: the client, the message, the server"},
	{regexp.MustCompile(`[,;] (who|whoever) [a-z]+ [a-z ]+ (is|has|does|gets|goes|was)\b`), "name the subject: the client, the server"},
	{regexp.MustCompile(`(?i)\b(under way|on purpose)\b`), `write "in flight", "pending" or "running"; "deliberately" or "injected"`},
}

// maxWords is the maximum length of a sentence.
const maxWords = 40

// older are packages with the number of such sentences that they may still have. Lower a number
// when a package gets better.
var older = []struct {
	dir       string
	sentences int
}{
	{"checker", 5},
}

// checkProse finds sentences that are hard to read.
func checkProse(r *repo, report reporter) {
	found := map[string][]finding{}
	for _, f := range r.files {
		if f.path == "internal/dev/lint/prose.go" || f.path == "CONTRIBUTING.md" {
			continue // they quote bad examples
		}
		add := func(line int, format string, args ...any) {
			found[f.dir] = append(found[f.dir], finding{"", f.path, line, fmt.Sprintf(format, args...)})
		}
		for _, s := range f.sentences(r) {
			for _, p := range plainWords {
				if match := p.pattern.FindString(s.text); match != "" {
					add(s.line, "%q: %s", strings.TrimSpace(match), p.instead)
				}
			}
			if n := len(strings.Fields(s.text)); n > maxWords {
				add(s.line, "a sentence of %d words, at most %d: %.60s...", n, maxWords, s.text)
			}
		}
	}
	for _, o := range older {
		switch n := len(found[o.dir]); {
		case n == o.sentences:
			delete(found, o.dir)
		case n < o.sentences && len(r.files) > 100: // the whole project
			report("internal/dev/lint/prose.go", 0, "%s has only %d such sentences left: lower its number from %d", o.dir, n, o.sentences)
			delete(found, o.dir)
		}
	}
	for _, list := range found { // order-free: findings are sorted later
		for _, f := range list {
			report(f.file, f.line, "%s", f.what)
		}
	}
}
