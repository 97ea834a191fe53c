// Command payments charges an order once for each idempotency key.
package main

import (
	"context"
	"log"
	"net/http"
	"os"

	"github.com/jackc/pgx/v5/pgxpool"
)

func main() {
	db, err := pgxpool.New(context.Background(), os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}
	http.HandleFunc("POST /charge/{order}", func(w http.ResponseWriter, r *http.Request) {
		const insert = "INSERT INTO charges VALUES ($1, $2) ON CONFLICT DO NOTHING"
		if _, err := db.Exec(r.Context(), insert, r.Header.Get("Idempotency-Key"), r.PathValue("order")); err != nil {
			log.Print(err)
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	})
	log.Fatal(http.ListenAndServe(":8080", nil))
}
