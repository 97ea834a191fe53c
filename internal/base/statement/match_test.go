package statement

import (
	"strings"
	"testing"
)

var accounts = Source{Table: "accounts", Keys: []Key{{{"id", 0, "7"}}, {{"bank", 1, "b"}, {"name", 2, "o'k"}}}}

var aboutAccounts = []struct {
	Statement
	changes, about bool
}{
	{Statement{"UPDATE accounts SET coins = coins - 60 WHERE id = 7 RETURNING coins", "40"}, true, true},
	{Statement{"UPDATE accounts SET coins = 7 WHERE id = 17", "UPDATE 1"}, true, false},
	{Statement{"UPDATE accounts SET id = 7 WHERE owner_id = 7 AND id >= 7", "UPDATE 1"}, true, false},
	{Statement{`update only public."accounts" set coins=1 where "accounts"."id"='7'`, "UPDATE 1"}, true, true},
	{Statement{"UPDATE accounts SET coins = 0 WHERE id = 7 AND coins > 60", "UPDATE 0"}, false, true},
	{Statement{"UPDATE accounts SET coins = 0 WHERE id = 7", "ERROR: deadlock detected"}, false, true},
	{Statement{"UPDATE accounts_log SET note = 'UPDATE accounts' WHERE n = 1", "UPDATE 1"}, false, false},
	{Statement{"DELETE FROM accounts WHERE id IN (3, 7)", "DELETE 2"}, true, true},
	{Statement{"DELETE FROM accounts WHERE name = 'o''k'", "DELETE 1"}, true, false},
	{Statement{"INSERT INTO accounts VALUES (1, 'a', 'b'), (7, lower('C'), 'd')", "INSERT 0 2"}, true, true},
	{Statement{"INSERT INTO accounts VALUES (1, 'a', 'b', 7)", "INSERT 0 1"}, true, false},
	{Statement{"INSERT INTO accounts (coins) VALUES (7)", "INSERT 0 1"}, true, false},
	{Statement{"INSERT INTO accounts AS a (name, at, bank) VALUES ('o''k'::text, f(1, 2), 'b')", "INSERT 0 1"}, true, true},
	{Statement{"WITH paid AS (UPDATE accounts SET coins = 1 WHERE id = 7 RETURNING id) SELECT id FROM paid", "7"}, true, true},
	{Statement{"SELECT coins FROM accounts WHERE id = 7 FOR UPDATE", "100"}, false, true},
}

func TestStatementsAboutARow(t *testing.T) {
	for _, c := range aboutAccounts {
		if changes, about := c.Changes("accounts"), c.IsAbout(accounts); changes != c.changes || about != c.about {
			t.Errorf("%v: it changes the table: %t, and is about the row: %t", c.Statement, changes, about)
		}
	}
}

func FuzzIsAbout(f *testing.F) {
	for _, c := range aboutAccounts {
		f.Add(c.Text)
		f.Add(c.Text[:len(c.Text)*3/4])
	}
	f.Fuzz(func(t *testing.T, text string) {
		s := Statement{Text: text}
		if (s.Changes("accounts") || s.Reads("accounts")) && !strings.Contains(strings.ToLower(text), "accounts") {
			t.Errorf("%q does not name the table", text)
		}
		if s.IsAbout(accounts) && s.IsAbout(Source{Table: "accounts"}) {
			t.Errorf("%q is about a source without keys", text)
		}
	})
}
