package main

import (
	"context"
	"crypto/rand"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/redis/go-redis/v9"
)

var unlock = redis.NewScript(`return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1]) or 0`)

// invoice gives out a number twice if its lock expires while it works.
func (s *shop) invoice(ctx context.Context, series string, _ int64) (number int64, err error) {
	const lease, pause = 500 * time.Millisecond, 20 * time.Millisecond
	lock, token := "lock:"+series, rand.Text()
	for {
		locked, err := s.cache.SetNX(ctx, lock, token, lease).Result()
		if err != nil {
			return 0, err
		}
		if locked {
			break
		}
		time.Sleep(pause)
	}
	defer unlock.Run(context.WithoutCancel(ctx), s.cache, []string{lock}, token)
	err = pgx.BeginFunc(ctx, s.db, func(tx pgx.Tx) error {
		if s.fixed { // this lock ends only together with the transaction
			if _, err := tx.Exec(ctx, "SELECT pg_advisory_xact_lock(hashtext($1))", series); err != nil {
				return err
			}
		}
		if err := tx.QueryRow(ctx, "SELECT count(*) + 1 FROM invoices WHERE series = $1", series).Scan(&number); err != nil {
			return err
		}
		time.Sleep(pause) // it renders the invoice
		_, err := tx.Exec(ctx, "INSERT INTO invoices VALUES ($1, $2)", series, number)
		return err
	})
	return number, err
}
