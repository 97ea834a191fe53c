package main

import (
	"context"

	"github.com/jackc/pgx/v5"
)

func (s *shop) stock(ctx context.Context, item string, _ int64) (n int64, err error) {
	err = s.db.QueryRow(ctx, "SELECT coalesce(max(n), 0) FROM stock WHERE item = $1", item).Scan(&n)
	return n, err
}

// addStock loses updates: at the default isolation level, two transactions can read the same number.
func (s *shop) addStock(ctx context.Context, item string, more int64) (n int64, err error) {
	if _, err := s.db.Exec(ctx, "INSERT INTO stock VALUES ($1, 0) ON CONFLICT DO NOTHING", item); err != nil {
		return 0, err
	}
	err = pgx.BeginFunc(ctx, s.db, func(tx pgx.Tx) error {
		query := "SELECT n FROM stock WHERE item = $1"
		if s.fixed {
			query += " FOR UPDATE"
		}
		if err := tx.QueryRow(ctx, query, item).Scan(&n); err != nil {
			return err
		}
		n += more
		_, err := tx.Exec(ctx, "UPDATE stock SET n = $2 WHERE item = $1", item, n)
		return err
	})
	return n, err
}
