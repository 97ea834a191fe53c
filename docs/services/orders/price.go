package main

import (
	"context"
	"errors"

	"github.com/redis/go-redis/v9"
)

// price can put an old price into the cache after setPrice has emptied it.
func (s *shop) price(ctx context.Context, item string, _ int64) (int64, error) {
	cents, err := s.cache.HGet(ctx, "price:"+item, "cents").Int64()
	if !errors.Is(err, redis.Nil) {
		return cents, err
	}
	var version int64
	if err := s.db.QueryRow(ctx, "SELECT cents, version FROM prices WHERE item = $1", item).Scan(&cents, &version); err != nil {
		return 0, err
	}
	if s.fixed {
		return s.cacheNewer(ctx, item, cents, version)
	}
	return cents, s.cache.HSet(ctx, "price:"+item, "cents", cents).Err()
}

func (s *shop) setPrice(ctx context.Context, item string, cents int64) (int64, error) {
	const upsert = `INSERT INTO prices VALUES ($1, $2, 1)
		ON CONFLICT (item) DO UPDATE SET cents = $2, version = prices.version + 1 RETURNING version`
	var version int64
	if err := s.db.QueryRow(ctx, upsert, item, cents).Scan(&version); err != nil {
		return 0, err
	}
	if s.fixed {
		return s.cacheNewer(ctx, item, cents, version)
	}
	return cents, s.cache.Del(ctx, "price:"+item).Err()
}

var setIfNewer = redis.NewScript(`
if tonumber(redis.call('HGET', KEYS[1], 'version') or 0) < tonumber(ARGV[2]) then
	redis.call('HSET', KEYS[1], 'cents', ARGV[1], 'version', ARGV[2])
end
return redis.call('HGET', KEYS[1], 'cents')`)

// cacheNewer never replaces a price by an older one, and returns the price in the cache. Redis must not forget a version.
func (s *shop) cacheNewer(ctx context.Context, item string, cents, version int64) (int64, error) {
	return setIfNewer.Run(ctx, s.cache, []string{"price:" + item}, cents, version).Int64()
}
