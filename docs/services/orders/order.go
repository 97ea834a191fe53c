package main

import (
	"context"
	"crypto/rand"
	"errors"
	"net/http"
	"time"
)

var payments = http.Client{Timeout: 300 * time.Millisecond}

// order charges twice after a timeout, because each try has a new idempotency key.
func (s *shop) order(ctx context.Context, _ string, _ int64) (_ int64, err error) {
	const tries, idLength = 3, 8
	id := rand.Text()[:idLength]
	for range tries {
		key := rand.Text()[:idLength]
		if s.fixed {
			key = id
		}
		if err = charge(ctx, id, key); err == nil {
			break
		}
	}
	return 0, err
}

func charge(ctx context.Context, order, key string) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://payments:8080/charge/"+order, nil)
	if err != nil {
		return err
	}
	request.Header.Set("Idempotency-Key", key)
	answer, err := payments.Do(request)
	if err != nil {
		return err
	}
	if answer.StatusCode != http.StatusOK {
		err = errors.New("payments: " + answer.Status)
	}
	return errors.Join(err, answer.Body.Close())
}
