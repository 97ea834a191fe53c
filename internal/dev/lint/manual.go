package lint

import (
	"path"
	"regexp"
	"slices"
	"strings"
	"unicode"
)

var manualRules = []rule{
	{"anchors", "a link to a section must still find it after the section has moved", checkAnchors},
	{"page-numbers", "pages have names and no numbers, because numbers stop following the order", checkPageNumbers},
	{"commits", "users know releases by their versions, such as 0.2: only " + upgrading + " names their commits", checkCommits},
}

// isManual reports whether a file is the README or a page below docs.
func (f *file) isManual() bool {
	return f.path == "README.md" || below(f.path, "docs") && path.Ext(f.path) == ".md"
}

// proseLines calls visit for each line of a Markdown file that is outside a block of code.
func (f *file) proseLines(visit func(number int, line string)) {
	if path.Ext(f.path) != ".md" {
		return
	}
	code := false
	for i, line := range strings.Split(f.text, "\n") {
		if strings.HasPrefix(strings.TrimSpace(line), "```") {
			code = !code
		} else if !code {
			visit(i+1, line)
		}
	}
}

var heading = regexp.MustCompile(`^#+ (.*)`)

// anchor returns the name that GitHub gives to a heading.
func anchor(title string) string {
	return strings.Map(func(c rune) rune {
		switch {
		case c == ' ':
			return '-'
		case c == '-', c == '_', unicode.IsLetter(c), unicode.IsDigit(c):
			return unicode.ToLower(c)
		}
		return -1
	}, strings.TrimSpace(title))
}

func checkAnchors(r *repo, report reporter) {
	anchors := map[string][]string{} // by page; a page without headings is missing
	for _, f := range r.files {
		f.proseLines(func(_ int, line string) {
			if m := heading.FindStringSubmatch(line); m != nil {
				anchors[f.path] = append(anchors[f.path], anchor(m[1]))
			}
		})
	}
	for _, f := range r.files {
		f.proseLines(func(number int, line string) {
			for _, m := range link.FindAllStringSubmatch(codeSpan.ReplaceAllString(line, ""), -1) {
				target, name, hasAnchor := strings.Cut(m[1], "#")
				page := f.path
				if target != "" {
					page = path.Join(f.dir, target)
				}
				if hasAnchor && anchors[page] != nil && !slices.Contains(anchors[page], name) {
					report(f.path, number, "link to %s, but %s has no such heading", m[1], page)
				}
			}
		})
	}
}

var (
	numberedPage    = regexp.MustCompile(`\bdocs/(\w+/)?\d[\w-]*\.md\b`)
	numberedChapter = regexp.MustCompile(`(?i)\bchapters? \d+`)
)

func checkPageNumbers(r *repo, report reporter) {
	eachLine(numberedPage, "names a page by a number")(r, report)
	for _, f := range r.files {
		if numberedPage.MatchString(f.path) {
			report(f.path, 1, "the name of the page begins with a number")
		}
		f.proseLines(func(number int, line string) {
			if match := numberedChapter.FindString(line); match != "" {
				report(f.path, number, "%q: link to the page by its name", match)
			}
		})
	}
}

const upgrading = "docs/project/upgrading.md"

// foreignCommits are the pages that cite commits of other projects. There, only the commits of releases can be told from those.
var foreignCommits = []string{"docs/failures/libraries.md", "docs/failures/server-bugs.md", "docs/project/accuracy.md"}

var (
	// The lengths leave out the hashes of runs, which have 16 digits, and the pseudo-versions of modules, which have 12.
	commitHash    = regexp.MustCompile(`\b([0-9a-f]{7,10}|[0-9a-f]{40})\b`)
	releaseCommit = regexp.MustCompile(`^(89b856e|35ea562|8471c95)`)
)

func checkCommits(r *repo, report reporter) {
	for _, f := range r.files {
		if path.Ext(f.path) != ".md" || f.path == upgrading {
			continue
		}
		for i, line := range strings.Split(f.text, "\n") {
			for _, hash := range commitHash.FindAllString(line, -1) {
				isNumberOrWord := !strings.ContainsAny(hash, "abcdef") || !strings.ContainsAny(hash, "0123456789")
				isForeign := slices.Contains(foreignCommits, f.path) && !releaseCommit.MatchString(hash)
				if !isNumberOrWord && !isForeign {
					report(f.path, i+1, "names the commit %s", hash)
				}
			}
		}
	}
}
