package cmd

import (
	"fmt"
	"go/ast"
	"go/doc/comment"
	"go/parser"
	"go/token"
	"strings"
	"testing"
)

// manualPage is a page of docs/reference in Markdown. Each block ends with an empty line.
type manualPage struct {
	t    *testing.T
	text strings.Builder
}

// say adds a block that is already Markdown.
func (p *manualPage) say(format string, args ...any) { fmt.Fprintf(&p.text, format+"\n\n", args...) }

// verbatim adds a block of code.
func (p *manualPage) verbatim(text string) { p.say("```\n%s\n```", strings.Trim(text, "\n")) }

var plainMarkdown = strings.NewReplacer("<", `\<`, "*", `\*`)

// table adds a table, unless it has no rows. The first column is code, and the others are plain text or links.
func (p *manualPage) table(head string, rows [][]string) {
	if len(rows) == 0 {
		return
	}
	lines := []string{"| " + head + " |", strings.Repeat("|---", len(rows[0])) + "|"}
	for _, row := range rows {
		line := "|"
		for i, cell := range row {
			if i == 0 {
				cell = "`" + cell + "`"
			} else {
				cell = plainMarkdown.Replace(strings.Join(strings.Fields(cell), " "))
			}
			line += " " + strings.ReplaceAll(cell, "|", `\|`) + " |"
		}
		lines = append(lines, line)
	}
	p.say("%s", strings.Join(lines, "\n"))
}

// topic adds the table that explain prints for a topic.
func (p *manualPage) topic(head string, t topic) {
	var rows [][]string
	for _, e := range t.entries {
		rows = append(rows, []string{e.name, e.line})
	}
	p.table(head, rows)
}

// doc adds the text of a Go doc comment.
func (p *manualPage) doc(text string) {
	reader := comment.Parser{LookupSym: func(string, string) bool { return true }}
	printer := comment.Printer{
		HeadingLevel: 2,
		HeadingID:    func(*comment.Heading) string { return "" },
		DocLinkURL:   func(*comment.DocLink) string { return "" },
	}
	for _, block := range reader.Parse(strings.TrimPrefix(text, "Package ")).Content {
		if code, ok := block.(*comment.Code); ok {
			p.verbatim(code.Text)
			continue
		}
		p.say("%s", strings.Trim(string(printer.Markdown(&comment.Doc{Content: []comment.Block{block}})), "\n"))
	}
}

// sections adds the sections of the package comment in a file, from one heading up to another.
func (p *manualPage) sections(file, first, stop string) {
	text := p.source(file).Doc.Text()
	from, to := strings.Index(text, "# "+first+"\n"), strings.Index(text, "# "+stop+"\n")
	if from < 0 || to < from {
		p.t.Fatalf("%s lacks the sections from %q to %q", file, first, stop)
	}
	p.doc(text[from:to])
}

// source parses a Go file.
func (p *manualPage) source(file string) *ast.File {
	syntax, err := parser.ParseFile(token.NewFileSet(), file, nil, parser.ParseComments|parser.SkipObjectResolution)
	if err != nil {
		p.t.Fatal(err)
	}
	return syntax
}
