package installed

import (
	"errors"
	"regexp"
	"strings"

	"github.com/orrery-sim/orrery/internal/base/textfile"
	"github.com/orrery-sim/orrery/sim"
)

// command is a statement of a script, or a command of psql, which begins with a backslash.
type command struct {
	at   int // in the script, in bytes
	text string
	data string // of COPY FROM STDIN
}

// run does what psql does with ON_ERROR_STOP. It does not start psql, which could start other programs.
func (s Script) run(p *sim.Proc, in *Instance) error {
	user, database := in.server.Spec.User, in.server.Spec.Database
	session, err := in.open(p, user, database)
	if err != nil {
		return s.errorAt(0, err.Error())
	}
	for _, c := range split(s.Text) {
		words := strings.Fields(c.text)
		switch {
		case !strings.HasPrefix(c.text, `\`):
			_, err = session.copyIn(c.text, c.data)
		case (words[0] == `\c` || words[0] == `\connect`) && (len(words) == 2 || len(words) == 3):
			if database = strings.Trim(words[1], `";`); len(words) == 3 {
				user = strings.Trim(words[2], `";`)
			}
			session.Close()
			session, err = in.open(p, user, database)
		case !ignored.MatchString(c.text):
			err = errors.New("cannot run psql's command " + words[0] + "\nhint: scripts can have SQL, COPY FROM stdin and \\connect")
		}
		if err != nil {
			if e := new(SQLError); errors.As(err, &e) && e.Position > 0 && e.Position <= len([]rune(c.text)) {
				c.at += len(string([]rune(c.text)[:e.Position-1]))
			}
			return s.errorAt(c.at, err.Error())
		}
	}
	session.Close()
	return nil
}

func (s Script) errorAt(at int, text string) error {
	return textfile.ErrorAfter(s.Name, []byte(s.Text[:min(at, len(s.Text))]), text)
}

var (
	// ignored are commands of psql that change no data. pg_dump writes some of them.
	ignored = regexp.MustCompile(`^\\(echo|restrict|unrestrict|timing|set ON_ERROR_STOP)\b`)

	word       = regexp.MustCompile(`^[\pL_][\pL\pN_$]*`)
	dollarTag  = regexp.MustCompile(`^\$([\pL_][\pL\pN_]*)?\$`)
	routine    = regexp.MustCompile(`(?i)^create\s+(or\s+replace\s+)?(function|procedure)\b`)
	copiesData = regexp.MustCompile(`(?is)^copy\b.*\bfrom\s+stdin\b`)
	endOfData  = regexp.MustCompile(`(?m)^\\\.\r?$`)
)

// split returns the commands of a script. Each statement is a transaction of its own, so they cannot be sent together.
// It follows psqlscan.l: a semicolon ends a statement, except in quotes, comments, parentheses and the body of a routine.
func split(script string) (commands []command) {
	start, depth := -1, 0
	for at := 0; at < len(script); {
		token, blank := nextToken(script[at:])
		if start < 0 && !blank && token != ";" {
			start = at
		}
		at += len(token)
		switch lower := strings.ToLower(token); {
		case start < 0:
		case token[0] == '\\' && start == at-len(token):
			commands, start = append(commands, command{at: start, text: strings.TrimSpace(token)}), -1
		case token == "(" || (lower == "begin" || lower == "case") && routine.MatchString(script[start:at]):
			depth++
		case token == ")" || lower == "end" && routine.MatchString(script[start:at]):
			depth = max(depth-1, 0)
		case token == ";" && depth == 0:
			c := command{at: start, text: script[start:at]}
			if copiesData.MatchString(c.text) {
				c.data, at = copyData(script, at)
			}
			commands, start = append(commands, c), -1
		}
	}
	if start >= 0 {
		commands = append(commands, command{at: start, text: script[start:]})
	}
	return commands
}

// copyData returns the lines after the current one, up to the line \. or the end.
func copyData(script string, at int) (data string, end int) {
	_, data, _ = strings.Cut(script[at:], "\n")
	if found := endOfData.FindStringIndex(data); found != nil {
		return data[:found[0]], len(script) - len(data) + found[1]
	}
	return data, len(script)
}

// nextToken returns the beginning of a text that is not empty. A quote or a comment without an end takes all the rest.
func nextToken(text string) (token string, blank bool) {
	through := func(from int, end string) string {
		if i := strings.Index(text[from:], end); i >= 0 {
			return text[:from+i+len(end)]
		}
		return text
	}
	switch first := text[0]; {
	case strings.ContainsRune(" \t\r\n\f", rune(first)):
		return text[:1], true
	case strings.HasPrefix(text, "--"):
		return through(0, "\n"), true
	case strings.HasPrefix(text, "/*"):
		return blockComment(text)
	case first == '\\':
		return through(0, "\n"), false
	case first == '\'' || first == '"':
		return through(1, text[:1]), false // a doubled quote looks like two tokens
	case strings.HasPrefix(text, "E'") || strings.HasPrefix(text, "e'"):
		return escapedString(text), false
	}
	const longestWord = 256 // so that a pattern does not get the whole script
	head := text[:min(len(text), longestWord)]
	if tag := dollarTag.FindString(head); tag != "" {
		return through(len(tag), tag), false
	}
	return text[:max(len(word.FindString(head)), 1)], false
}

// blockComment counts one without an end as text, so that the server reports it.
func blockComment(text string) (token string, blank bool) {
	depth := 0
	for i := 0; i+1 < len(text); i++ {
		switch text[i : i+2] {
		case "/*":
			depth++
			i++
		case "*/":
			i++
			if depth--; depth == 0 {
				return text[:i+1], true
			}
		}
	}
	return text, false
}

func escapedString(text string) string {
	for i := len("E'"); i < len(text); i++ {
		switch {
		case text[i] == '\\' || strings.HasPrefix(text[i:], "''"):
			i++
		case text[i] == '\'':
			return text[:i+1]
		}
	}
	return text
}
