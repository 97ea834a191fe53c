package deploy

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/orrery-sim/orrery/internal/base/statement"
	"github.com/orrery-sim/orrery/nodes/program/internal/installed"
)

// A query often names a row by other columns than the statements of the program: by its name, where they use its ID.
// So after a promise has broken, the rows behind its result are looked up, with all of their unique keys.

// columnsRead lists the columns of the tables that the current transaction has read, with the unique indexes that have them.
const columnsRead = `SELECT c.oid, c.oid::regclass::text, c.relname, a.attnum, a.attname,
	(SELECT coalesce(string_agg(i.indexrelid::text, ' ' ORDER BY i.indexrelid), '') FROM pg_index i
		WHERE i.indrelid = c.oid AND i.indisunique AND a.attnum = ANY (i.indkey))
	FROM pg_class c JOIN pg_attribute a ON a.attrelid = c.oid AND a.attnum > 0 AND NOT a.attisdropped
	WHERE c.oid IN (SELECT relation FROM pg_locks WHERE pid = pg_backend_pid())
	AND c.relkind IN ('r', 'm', 'p') AND c.relnamespace <> 'pg_catalog'::regnamespace ORDER BY 2, 4`

// relation is a table as the catalog describes it.
type relation struct {
	path, name string // the first can stand in a query
	columns    []column
}

type column struct {
	installed.Origin
	name    string
	indexes []string // unique ones
}

func (c column) cell(value string) statement.Cell {
	return statement.Cell{Column: c.name, Position: c.Column - 1, Value: value}
}

// noteRow keeps the first row of a new answer. A broken promise with the same row keeps what is known of it.
func (a *audit) noteRow(row statement.Row) {
	if a.broken != "" && a.row.Since != 0 && slices.Equal(row.Values, a.row.Values) {
		return
	}
	a.row = row
	if a.broken != "" {
		a.row.Server, a.row.Since = a.Server, a.event
	}
}

// findSources gives the row of a broken promise the tables that the query reads, with the keys behind it. This is only
// for the story, so an error gives less and no failure.
func (a *audit) findSources(session *installed.Session) {
	if a.broken == "" || a.row.Sources != nil {
		return
	}
	tables, err := session.Query(a.SQL + "\n;" + columnsRead)
	if err != nil || len(tables) != 2 {
		return
	}
	result, relations := tables[0], relationsIn(tables[1])
	result.Rows = nil // the data may have changed since
	if len(a.row.Values) == len(result.Columns) {
		result.Rows = [][]string{a.row.Values}
	}
	for _, r := range relations {
		source := statement.Source{Table: r.name}
		if known := r.cellsIn(result, len(relations) == 1); len(known) > 0 {
			source.Keys = r.keys(session, known)
		}
		a.row.Sources = append(a.row.Sources, source)
	}
}

func relationsIn(columns installed.Table) (list []*relation) {
	for _, row := range columns.Rows {
		if len(list) == 0 || list[len(list)-1].path != row[1] {
			list = append(list, &relation{path: row[1], name: row[2]})
		}
		table, _ := strconv.ParseUint(row[0], 10, 32) // the catalog has numbers here
		number, _ := strconv.Atoi(row[3])
		last := list[len(list)-1]
		last.columns = append(last.columns, column{installed.Origin{Table: uint32(table), Column: number}, row[4], strings.Fields(row[5])})
	}
	return list
}

// cellsIn returns the values in the first row of a result that come straight from this table. Columns of a view name the
// view as their origin. They count by their names, if there is no other table.
func (r *relation) cellsIn(result installed.Table, alone bool) (known statement.Key) {
	if len(result.Rows) == 0 {
		return nil
	}
	for i, origin := range result.Origins {
		isFrom := func(c column) bool {
			return c.Origin == origin || alone && origin.Table != 0 && origin.Table != c.Table && c.name == result.Columns[i]
		}
		if j := slices.IndexFunc(r.columns, isFrom); j >= 0 && result.Rows[0][i] != "NULL" {
			known = append(known, r.columns[j].cell(result.Rows[0][i]))
		}
	}
	return known
}

// keys returns the known cells as one key, and the unique keys of the first rows that have them.
func (r *relation) keys(session *installed.Session, known statement.Key) []statement.Key {
	const most = 5 // rows
	var conditions []string
	for _, c := range known {
		conditions = append(conditions, fmt.Sprintf("format('%%s', %s) = %s", quoteName(c.Column), quoteText(c.Value)))
	}
	keys := []statement.Key{known}
	found, err := session.Query(fmt.Sprintf("SELECT * FROM %s WHERE %s LIMIT %d", r.path, strings.Join(conditions, " AND "), most))
	if err != nil || len(found) != 1 || len(found[0].Columns) != len(r.columns) {
		return keys
	}
	var indexes []string
	for _, c := range r.columns {
		indexes = append(indexes, c.indexes...)
	}
	slices.Sort(indexes)
	for _, index := range slices.Compact(indexes) {
		for _, row := range found[0].Rows {
			var key statement.Key
			for i, c := range r.columns {
				if slices.Contains(c.indexes, index) {
					key = append(key, c.cell(row[i]))
				}
			}
			keys = append(keys, key)
		}
	}
	if len(indexes) == 0 && len(found[0].Rows) == 1 { // the first column is the best guess at its key
		keys = append(keys, known[:1])
	}
	return keys
}

func quoteName(name string) string { return `"` + strings.ReplaceAll(name, `"`, `""`) + `"` }

// quoteText returns a literal that does not depend on the setting standard_conforming_strings.
func quoteText(text string) string {
	return "E'" + strings.NewReplacer(`\`, `\\`, `'`, `''`).Replace(text) + "'"
}
