package sweep

import (
	"errors"
	"fmt"
	"net/netip"
	"net/url"
	"os"
	"strconv"
	"strings"

	"github.com/nats-io/nats.go"
)

// secretVariable holds a token, or user:password. The other variables name files.
const (
	secretVariable = "ORRERY_SHARE_SECRET"
	credsVariable  = "ORRERY_SHARE_CREDS"
	nkeyVariable   = "ORRERY_SHARE_NKEY"
	caVariable     = "ORRERY_SHARE_CA"
	certVariable   = "ORRERY_SHARE_CERT"
	keyVariable    = "ORRERY_SHARE_KEY"
)

// address says where the servers of a shared sweep are, and how a worker gets in.
type address struct {
	servers []*url.URL // without secrets
	secret  secret
	files   []nats.Option // credentials and certificates
	proves  bool          // a file shows who the worker is
	tls     bool
}

// secret is a token, or a user with a password.
type secret struct{ token, user, password string }

// parseAddress reads [nats:// or tls://][secret@]host:port, several with commas, and the variables.
func parseAddress(text string) (*address, error) {
	a := &address{}
	for part := range strings.SplitSeq(text, ",") {
		if part = strings.TrimSpace(part); !strings.Contains(part, "://") {
			part = "nats://" + part
		}
		u, err := url.Parse(part)
		if err != nil || u.Scheme != "nats" && u.Scheme != "tls" || strings.Trim(u.Path, "/")+u.RawQuery+u.Fragment != "" || port(u) == 0 {
			return nil, errors.New("expected an address such as 127.0.0.1:4222, or tls://nats-1:4222,tls://nats-2:4222\n" +
				"hint: a secret with special characters belongs in " + secretVariable)
		}
		if password, ok := u.User.Password(); ok {
			a.secret = secret{user: u.User.Username(), password: password}
		} else if u.User.Username() != "" {
			a.secret = secret{token: u.User.Username()}
		}
		u.User, u.Path = nil, ""
		a.servers, a.tls = append(a.servers, u), a.tls || u.Scheme == "tls"
	}
	if a.secret == (secret{}) {
		a.secret.token = os.Getenv(secretVariable)
		if user, password, found := strings.Cut(a.secret.token, ":"); found {
			a.secret = secret{user: user, password: password}
		}
	}
	if (a.secret.user == "") != (a.secret.password == "") {
		return nil, errors.New("the secret has an empty user or password, expected a token or user:password")
	}
	return a, a.readFiles()
}

// port returns the port of a server, or 0 if it has no valid one.
func port(u *url.URL) int {
	n, err := strconv.ParseUint(u.Port(), 10, 16)
	if err != nil {
		return 0
	}
	return int(n)
}

// readFiles adds the files that the variables name.
func (a *address) readFiles() error {
	for _, name := range []string{credsVariable, nkeyVariable, caVariable, certVariable, keyVariable} {
		if path := os.Getenv(name); path != "" {
			if _, err := os.Stat(path); err != nil { // its text could be a key that was taken for a path
				return fmt.Errorf("%s must name a file: %w", name, errors.Unwrap(err))
			}
		}
	}
	if path := os.Getenv(credsVariable); path != "" {
		a.files = append(a.files, nats.UserCredentials(path))
	}
	if path := os.Getenv(nkeyVariable); path != "" {
		option, err := nats.NkeyOptionFromSeed(path)
		if err != nil {
			return fmt.Errorf("%s: %w", nkeyVariable, err)
		}
		a.files = append(a.files, option)
	}
	cert, key := os.Getenv(certVariable), os.Getenv(keyVariable)
	if (cert == "") != (key == "") {
		return fmt.Errorf("expected both %s and %s, or neither", certVariable, keyVariable)
	}
	if cert != "" {
		a.files = append(a.files, nats.ClientCert(cert, key))
	}
	a.proves = len(a.files) > 0
	if path := os.Getenv(caVariable); path != "" {
		a.files = append(a.files, nats.RootCAs(path))
	}
	return nil
}

// urls returns the servers as the client wants them.
func (a *address) urls() string {
	var list []string
	for _, u := range a.servers {
		list = append(list, u.String())
	}
	return strings.Join(list, ",")
}

// mayStart reports whether a sweep starts a server if none answers. Otherwise the user means servers that exist.
func (a *address) mayStart() bool { return len(a.servers) == 1 && !a.tls && len(a.files) == 0 }

// isOpen reports whether the worker shows no credentials to a server that other machines can reach.
func (a *address) isOpen() bool {
	if a.secret != (secret{}) || a.proves {
		return false
	}
	for _, u := range a.servers {
		if ip, err := netip.ParseAddr(u.Hostname()); u.Hostname() != "localhost" && (err != nil || !ip.IsLoopback()) {
			return true
		}
	}
	return false
}
