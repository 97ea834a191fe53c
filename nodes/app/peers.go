package app

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// This file has the rules by which nginx sets failing servers aside (src/http/ngx_http_upstream_round_robin.c).

// peer is what nginx knows of a server. Like nginx, it counts time in whole seconds.
type peer struct {
	fails    int
	accessed time.Duration // the last failure
	checked  time.Duration // the last failure, or a later request that tests the server
	penalty  int           // is taken from its weight, and shrinks with each choice
}

// byReplica has a value for each replica. The last one holds for all further replicas.
type byReplica[T any] []T

func (l byReplica[T]) of(to *endpoint) T { return l[min(to.number, len(l)-1)] }

// maxFails is the setting max-fails.
type maxFails struct{ byReplica[int] }

// UnmarshalText reads a list such as 1,3,1.
func (l *maxFails) UnmarshalText(text []byte) error {
	if (*weights)(&l.byReplica).UnmarshalText(text) != nil {
		return fmt.Errorf("%q, expected a number below 1024, or one for each replica such as 1,3,1", text)
	}
	return nil
}

// failTimeouts is the setting fail-timeout.
type failTimeouts struct{ byReplica[time.Duration] }

// UnmarshalText reads a list such as 10s,30s.
func (l *failTimeouts) UnmarshalText(text []byte) error {
	l.byReplica = nil
	for word := range strings.SplitSeq(string(text), ",") {
		d, err := time.ParseDuration(strings.TrimSpace(word))
		if err != nil || d < 0 || d > never || d%time.Second != 0 {
			return fmt.Errorf("%q, expected whole seconds, or a time for each replica such as 10s,30s", text)
		}
		l.byReplica = append(l.byReplica, d)
	}
	return nil
}

// choosePeer is ngx_http_upstream_get_peer. No server gets a second try, and backups get one after all others.
func (c *caller) choosePeer(key string, now time.Duration, tried []*endpoint) *endpoint {
	for _, to := range c.pool.endpoints {
		c.setAside(to, now)
	}
	in := withoutBackups(slices.DeleteFunc(c.pool.usable(now), func(to *endpoint) bool { return slices.Contains(tried, to) }))
	if len(in) == 0 {
		return nil
	}
	to := c.pool.pick(key, now, in)
	to.outstanding++
	if second := now.Truncate(time.Second); second-to.peer.checked > c.FailTimeout.of(to) {
		to.peer.checked = second
	}
	return to
}

// setAside ejects a server while it has too many failures, and readmits it afterwards.
func (c *caller) setAside(to *endpoint, now time.Duration) {
	most, until := c.MaxFails.of(to), to.peer.checked+c.FailTimeout.of(to)+time.Second
	to.ejected = most > 0 && to.peer.fails >= most && (now < until || c.NeverReadmitted)
	to.changed = until
}

// freePeer is ngx_http_upstream_free_round_robin_peer. A status is a failure only if another try follows
// (ngx_http_upstream_test_next). A lone server is never set aside.
func (c *caller) freePeer(to *endpoint, now time.Duration, err error, retries bool) {
	k := kindOf(err)
	failed := k != "" && (k.status() == 0 || retries && k != "403" && k != "404")
	switch {
	case len(c.pool.endpoints) == 1:
	case failed:
		c.disturbed = true
		to.peer.fails++
		to.peer.accessed = now.Truncate(time.Second)
		to.peer.checked = to.peer.accessed
		if most := c.MaxFails.of(to); most > 0 {
			to.peer.penalty = min(to.weight, to.peer.penalty+to.weight/most)
		}
	case to.peer.accessed < to.peer.checked:
		to.peer.fails = 0
	}
	c.setAside(to, now)
}

// present returns the number of replicas that exist.
func (p *pool) present() (n int) {
	for _, to := range p.endpoints {
		n += boolInt(!to.absent)
	}
	return n
}
