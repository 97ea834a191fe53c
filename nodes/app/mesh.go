package app

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/sim"
)

// Certificate is what a node shows in a TLS handshake. The zero value means that it has none.
type Certificate struct {
	Identity            string // name of its service, or "users"
	NotBefore, NotAfter time.Time
}

// Sign asks the authority for a certificate.
type Sign struct{ Identity string }

// Hello is a TLS handshake. The answer is the certificate of the replica.
type Hello struct{ Certificate }

// ErrNoCertificate is the error of a handshake. The request was not sent.
var ErrNoCertificate = errors.New("TLS: no valid certificate")

// authority is the name of the node that signs certificates.
const authority = "certificates"

// stranger is the end of the name of a request from users without a certificate.
const stranger = " without certificate"

// allowed is a list of callers, or nil for any.
type allowed []string

// UnmarshalText reads a list such as web,users, or any.
func (n *allowed) UnmarshalText(text []byte) error {
	if *n = nil; string(text) == "any" {
		return nil
	}
	for name := range strings.SplitSeq(string(text), ",") {
		if name = strings.TrimSpace(name); name == "" {
			return fmt.Errorf("%q, expected the names of callers such as web,users, or any", text)
		}
		*n = append(*n, name)
	}
	return nil
}

// usesTLS reports whether a service needs certificates.
func (r *run) usesTLS() bool {
	return slices.ContainsFunc(r.services, func(s *deployed) bool { return s.TLS })
}

// sign is the program of the authority. As in Istio, certificates are also valid for two minutes before they are made,
// for those whose clocks are behind.
func (r *run) sign(p *sim.Proc) {
	const backdate = 2 * time.Minute
	p.Serve(func(p *sim.Proc, m sim.Message) (any, error) {
		request, ok := m.Body.(Sign)
		if !ok {
			return nil, sim.ErrRefused
		}
		now := p.Now()
		return Certificate{request.Identity, now.Add(-backdate), now.Add(r.lifetime(request.Identity))}, nil
	})
	new(sim.Cond).Wait(p) // until it crashes
}

func (r *run) lifetime(service string) time.Duration {
	i := slices.IndexFunc(r.services, func(s *deployed) bool { return s.name == service })
	return r.services[i].Lifetime
}

// renewCertificate gets a certificate for a replica, and a new one after half of its lifetime.
func (s *server) renewCertificate(p *sim.Proc) {
	for own := p.Node().Name(); ; {
		c, err := sim.Call[Certificate](p, authority, Sign{s.name}, time.Second)
		if err != nil {
			p.Sleep(s.rand.Duration(time.Second, 2*time.Second))
			continue
		}
		if s.certificates[own].Identity == "" || !s.ShowsOldCertificate {
			s.certificates[own] = c
		}
		s.watch.renews(p, s, c)
		half := s.Lifetime / 2
		p.Sleep(half - s.rand.Duration(0, half/50)) // so that not all ask at the same time
	}
}

// certificate returns what a caller shows. Those of users do not expire.
func (c *caller) certificate(p *sim.Proc) Certificate {
	switch {
	case c.stranger:
		return Certificate{}
	case p.Node().Client():
		return Certificate{"users", sim.Epoch, sim.Epoch.AddDate(100, 0, 0)}
	}
	return c.certificates[p.Node().Name()]
}

func (c Certificate) valid(now time.Time) bool {
	return c.Identity != "" && !now.Before(c.NotBefore) && now.Before(c.NotAfter)
}

// hello answers a handshake. The session lasts until one of the two restarts.
func (s *server) hello(p *sim.Proc, from string, c Certificate) (any, error) {
	if !c.valid(p.Now()) {
		p.Chance(zeroTrust)
	}
	isAllowed := s.Allow == nil || slices.Contains(s.Allow, c.Identity)
	if !isAllowed || !c.valid(p.Now()) && (!s.TrustsExpired || c.Identity == "") {
		return nil, ErrNoCertificate
	}
	if !c.valid(p.Now()) {
		s.watch.fail(p, zeroTrust, "%s accepts the certificate of %s, which has expired %v ago", p.Node().Name(), from, p.Now().Sub(c.NotAfter).Round(time.Millisecond))
	}
	s.sessions[from] = p.World().Lookup(from).Incarnation()
	return s.certificates[p.Node().Name()], nil
}

// knows reports whether there was a handshake with this node since it last started.
func (s *server) knows(p *sim.Proc, from string) bool {
	return !s.TLS || s.sessions[from] == p.World().Lookup(from).Incarnation()
}

// send sends a request, after a handshake if the service needs one.
func (c *caller) send(p *sim.Proc, to *endpoint, m Call, limits sim.CallLimits) (Answer, error) {
	if c.former.arrived != nil {
		return c.sendToBalancer(p, to, m, min(limits.Answer, limits.Total))
	}
	for c.TLS {
		if !to.greeted {
			theirs, err := exchange[Certificate](p, to.name, Hello{c.certificate(p)}, limits)
			if err == nil && (theirs.Identity != c.name || !theirs.valid(p.Now())) {
				err = ErrNoCertificate
			}
			if err != nil {
				return Answer{}, err
			}
			to.greeted = true
		}
		answer, err := exchange[Answer](p, to.name, m, limits)
		if err != ErrNoCertificate {
			return answer, err
		}
		to.greeted = false // the replica has restarted
	}
	return exchange[Answer](p, to.name, m, limits)
}
