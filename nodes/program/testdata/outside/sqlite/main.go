// Command sqlite keeps counters in SQLite, through several connections. Only its locks keep an update from being lost.
package main

import (
	"database/sql"
	"errors"
	"fmt"
	"log"
	"net/http"
	"os"
	"time"

	_ "github.com/ncruces/go-sqlite3/driver"
)

func main() {
	db, err := sql.Open("sqlite3", "file:/shop.db?_txlock=immediate&_pragma=busy_timeout(500)&_pragma=synchronous(extra)&"+os.Getenv("MODE"))
	if err == nil {
		_, err = db.Exec("CREATE TABLE IF NOT EXISTS counters (key PRIMARY KEY, n)")
	}
	if err != nil {
		log.Fatal(err)
	}
	http.HandleFunc("/{key}", func(w http.ResponseWriter, r *http.Request) {
		var more int
		_, _ = fmt.Fscan(r.Body, &more) // a read has no body
		n, err := add(db, r.PathValue("key"), more)
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		_, _ = fmt.Fprint(w, n) // the client may be gone
	})
	log.Fatal(http.ListenAndServe(":8080", nil))
}

func add(db *sql.DB, key string, more int) (n int, err error) {
	tx, err := db.Begin()
	if err != nil {
		return 0, err
	}
	if err := tx.QueryRow("SELECT coalesce(max(n), 0) FROM counters WHERE key = ?", key).Scan(&n); err != nil {
		return 0, errors.Join(err, tx.Rollback())
	}
	time.Sleep(10 * time.Millisecond)
	if _, err := tx.Exec("REPLACE INTO counters VALUES (?, ?)", key, n+more); err != nil {
		return 0, errors.Join(err, tx.Rollback())
	}
	return n + more, tx.Commit()
}
