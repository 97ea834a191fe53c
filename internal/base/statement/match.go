package statement

import (
	"regexp"
	"slices"
	"strings"
)

// Source is a table that a query has read, with the keys of the rows from which its result comes.
type Source struct {
	Table string // without its schema
	Keys  []Key  // none if no column of the result comes straight from this table
}

// Key names a row: a statement that has all of its cells is about that row.
type Key []Cell

// Cell is a value in a column.
type Cell struct {
	Column   string
	Position int // of the column in its table, from 0
	Value    string
}

// token is a word, a sign or a literal of a statement.
type token struct {
	text    string // without quotes; a word is in lower case
	literal bool
}

var tokenForm = regexp.MustCompile(`'(?:[^']|'')*'?|"[^"]*"?|-?\d+(?:\.\d+)?\b|[\pL\pN_$]+|[<>!]=|<>|::|\S`)

func tokens(text string) (list []token) {
	for _, t := range tokenForm.FindAllString(text, -1) {
		switch t[0] {
		case '\'':
			list = append(list, token{strings.ReplaceAll(strings.TrimSuffix(t[1:], "'"), "''", "'"), true})
		case '"':
			list = append(list, token{text: strings.Trim(t, `"`)})
		default:
			list = append(list, token{strings.ToLower(t), number.MatchString(t)})
		}
	}
	return list
}

func word(text string) token { return token{text: text} }

// after returns the tokens behind the first place at which a table follows one of some verbs.
func after(list []token, table string, verbs ...string) (verb string, rest []token) {
	for i := range list {
		for _, verb := range verbs {
			rest, found := cutWords(list[i:], verb)
			if !found {
				continue
			}
			rest, _ = cutWords(rest, "only")
			if len(rest) > 2 && rest[1] == word(".") { // a schema
				rest = rest[2:]
			}
			if len(rest) > 0 && rest[0] == word(table) {
				return verb, rest[1:]
			}
		}
	}
	return "", nil
}

func cutWords(list []token, words string) (rest []token, found bool) {
	rest = list
	for w := range strings.FieldsSeq(words) {
		if len(rest) == 0 || rest[0] != word(w) {
			return list, false
		}
		rest = rest[1:]
	}
	return rest, true
}

const insertInto = "insert into"

var (
	writingVerbs = []string{insertInto, "update", "delete from", "merge into"}
	noRowChanged = regexp.MustCompile(`^(UPDATE|DELETE|MERGE|INSERT 0) 0$|^no rows$`)
	hasFailed    = regexp.MustCompile(`(^|, )(ERROR|FATAL): `)
)

// Failed reports whether PostgreSQL has answered with an error.
func (s Statement) Failed() bool { return hasFailed.MatchString(s.Result) }

// Changes reports whether an SQL statement has changed rows of a table, by its own text and result.
func (s Statement) Changes(table string) bool {
	verb, _ := after(tokens(s.Text), table, writingVerbs...)
	return verb != "" && !s.Failed() && !noRowChanged.MatchString(s.Result)
}

// Reads reports whether a statement is a query of a table.
func (s Statement) Reads(table string) bool {
	list := tokens(s.Text)
	verb, _ := after(list, table, "from", "join")
	return verb != "" && list[0] == word("select") && !s.Failed()
}

// IsAbout reports whether a statement inserts a row of a source, or selects one by a key.
func (s Statement) IsAbout(source Source) bool {
	list := tokens(s.Text)
	verb, rest := after(list, source.Table, writingVerbs...)
	return slices.ContainsFunc(source.Keys, func(key Key) bool {
		if verb == insertInto {
			return inserts(rest, key)
		}
		where := slices.Index(list, word("where"))
		return where >= 0 && !slices.ContainsFunc(key, func(c Cell) bool { return !compares(list[where:], c) })
	})
}

// has reports whether a literal is the value of a cell. Long values end early, see [short].
func (t token) has(c Cell) bool {
	start, isCut := strings.CutSuffix(t.text, "…")
	return t.literal && (t.text == c.Value || isCut && len(start) > longestValue/2 && strings.HasPrefix(c.Value, start))
}

// compares reports whether a condition has column = value, or column IN (..., value, ...).
func compares(list []token, c Cell) bool {
	for i := range list {
		rest := list[i+1:]
		if list[i] != word(c.Column) || len(rest) < 2 {
			continue
		}
		if rest[0] == word("=") && rest[1].has(c) {
			return true
		}
		items, _ := tuple(rest[1:])
		if rest[0] == word("in") && slices.ContainsFunc(items, func(item token) bool { return item.has(c) }) {
			return true
		}
	}
	return false
}

// inserts reports whether one of the rows behind INSERT INTO and its table has a key.
func inserts(list []token, key Key) bool {
	if alias, found := cutWords(list, "as"); found && len(alias) > 0 {
		list = alias[1:]
	}
	columns, list := tuple(list)
	list, more := cutWords(list, "values")
	for more {
		var values []token
		values, list = tuple(list)
		lacks := func(c Cell) bool {
			i := c.Position
			if columns != nil {
				i = slices.Index(columns, word(c.Column))
			}
			return i < 0 || i >= len(values) || !values[i].has(c)
		}
		if !slices.ContainsFunc(key, lacks) {
			return true
		}
		list, more = cutWords(list, ",")
	}
	return false
}

// tuple reads a list in parentheses, and returns the first token of each item. An item that is more than one token, with
// or without a cast, is an empty word. Without a list, it returns nil and all tokens.
func tuple(list []token) (items, rest []token) {
	if len(list) == 0 || list[0] != word("(") {
		return nil, list
	}
	depth, start := 0, 1
	for i, t := range list {
		switch t {
		case word("("), word("["):
			depth++
		case word(")"), word("]"):
			depth--
		}
		if depth > 1 || depth == 1 && t != word(",") {
			continue
		}
		item := word("")
		if i == start+1 || i > start+1 && list[start+1] == word("::") {
			item = list[start]
		}
		items, start = append(items, item), i+1
		if depth == 0 {
			return items, list[i+1:]
		}
	}
	return items, nil // the text was cut short
}
