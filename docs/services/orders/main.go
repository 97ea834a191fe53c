// Command orders is a service on PostgreSQL and Redis with four common bugs. FIXED=yes repairs them.
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"strconv"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/redis/go-redis/v9"
)

type shop struct {
	db    *pgxpool.Pool
	cache *redis.Client
	fixed bool
}

func main() {
	db, err := pgxpool.New(context.Background(), os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}
	s := &shop{db, redis.NewClient(&redis.Options{Addr: "cache:6379"}), os.Getenv("FIXED") == "yes"}
	http.Handle("GET /stock/{name}", handler(s.stock))
	http.Handle("POST /stock/{name}", handler(s.addStock))
	http.Handle("GET /price/{name}", handler(s.price))
	http.Handle("PUT /price/{name}", handler(s.setPrice))
	http.Handle("POST /invoice/{name}", handler(s.invoice))
	http.Handle("POST /order", handler(s.order))
	log.Fatal(http.ListenAndServe(":8080", nil))
}

// handler gets the name in the path and the number in the body, and answers with a number.
type handler func(ctx context.Context, name string, n int64) (int64, error)

func (h handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	const patience = 2 * time.Second
	ctx, cancel := context.WithTimeout(r.Context(), patience)
	defer cancel()
	body, err := io.ReadAll(r.Body)
	var n int64
	if err == nil && len(body) > 0 {
		n, err = strconv.ParseInt(string(body), 10, 64)
	}
	if err == nil {
		n, err = h(ctx, r.PathValue("name"), n)
	}
	switch {
	case errors.Is(err, pgx.ErrNoRows):
		http.NotFound(w, r)
	case err != nil:
		log.Print(err)
		http.Error(w, err.Error(), http.StatusInternalServerError)
	default:
		_, _ = fmt.Fprint(w, n) // the client may be gone
	}
}
