package sweep

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// connection is the way of a worker to the servers. It waits for servers that are gone, and ends the sweep if one refuses.
type connection struct {
	server *server.Server // nil unless it runs in this process
	conn   *nats.Conn
	js     jetstream.JetStream

	refusal context.Context // ends with the first reason why the sweep cannot go on
	refuse  context.CancelCauseFunc
}

const (
	answerWithin   = 5 * time.Second // for one request
	longestFailure = time.Minute     // of a server that is connected; a cluster elects a leader within 10 s
)

// connect connects to the servers at an address, or starts one there.
func connect(to *address, note func(string, ...any)) (*connection, error) {
	if to.isOpen() {
		note("warning: without a secret, anybody who reaches %s can forge results: set %s on all machines", to.urls(), secretVariable)
	}
	c := &connection{}
	c.refusal, c.refuse = context.WithCancelCause(context.Background())
	err := c.dial(to, note)
	if err != nil && !isDenied(err) && !isTLS(err) && to.mayStart() {
		var unstarted error
		c.server, unstarted = startServer(to)
		if err = c.dial(to, note); unstarted != nil && err != nil && !isDenied(err) { // else another worker was faster
			return nil, fmt.Errorf("no server answers, and none can start here: %w", unstarted)
		}
	}
	switch {
	case isDenied(err):
		err = fmt.Errorf("the server refuses this worker: %w\nhint: set %s to its secret or to user:password, or %s to a file of credentials",
			err, secretVariable, credsVariable)
	case isTLS(err):
		err = fmt.Errorf("%w\nhint: %s names the server's authority, and %s with %s the worker's certificate",
			err, caVariable, certVariable, keyVariable)
	case err != nil:
	case to.secret != (secret{}) && !c.conn.AuthRequired():
		err = errors.New("the server asks for no secret, so strangers could join\nhint: start it with the same secret, or use another port")
	default:
		c.js, err = jetstream.New(c.conn)
	}
	if err != nil {
		c.close()
		return nil, err
	}
	return c, nil
}

func (c *connection) dial(to *address, note func(string, ...any)) (err error) {
	options := append([]nats.Option{
		nats.Token(to.secret.token), nats.UserInfo(to.secret.user, to.secret.password),
		nats.MaxReconnects(-1), nats.ReconnectWait(again), nats.PingInterval(answerWithin), nats.NoCallbacksAfterClientClose(),
		nats.DisconnectErrHandler(func(conn *nats.Conn, err error) {
			switch {
			case err == nil:
			case len(conn.Servers()) > 1:
				note("a server of the cluster is lost, trying the others")
			default:
				note("waiting for the server at %s, which has ended: start the sweep there again", to.servers[0].Host)
			}
		}),
		nats.ErrorHandler(func(_ *nats.Conn, _ *nats.Subscription, err error) {
			if errors.Is(err, nats.ErrPermissionViolation) || errors.Is(err, nats.ErrMaxSubscriptionsExceeded) {
				c.refuse(fmt.Errorf("the server refuses: %w", err))
			}
		}),
		nats.ClosedHandler(func(conn *nats.Conn) {
			c.refuse(fmt.Errorf("the server has closed the connection: %w", cmp.Or(conn.LastError(), nats.ErrConnectionClosed)))
		}),
	}, to.files...)
	c.conn, err = nats.Connect(to.urls(), options...)
	return err
}

// isDenied reports whether a server has answered, and does not accept the credentials.
func isDenied(err error) bool {
	if err == nil {
		return false
	}
	text := strings.ToLower(err.Error()) // the client has no value for each of the server's texts
	return strings.Contains(text, "authorization") || strings.Contains(text, "authentication")
}

// isTLS reports whether a server has answered, and the handshake has failed.
func isTLS(err error) bool {
	return err != nil && (errors.Is(err, nats.ErrTLS) || strings.Contains(err.Error(), "tls: "))
}

// startServer starts a server of NATS. Its streams are files, so they survive its end.
func startServer(at *address) (*server.Server, error) {
	u := at.servers[0]
	probe, err := net.Listen("tcp", u.Host)
	if err != nil {
		return nil, err
	}
	_ = probe.Close() // the server says if the port is still taken
	dir, err := os.UserCacheDir()
	if err != nil {
		return nil, err
	}
	s, err := server.NewServer(&server.Options{
		Host: u.Hostname(), Port: port(u), NoSigs: true, NoLog: true, JetStream: true, StoreDir: filepath.Join(dir, "orrery", "nats", u.Port()),
		Authorization: at.secret.token, Username: at.secret.user, Password: at.secret.password,
	})
	if err != nil {
		return nil, err
	}
	s.Start()
	for end := time.Now().Add(longestFailure); !s.ReadyForConnections(again); {
		other, err := net.DialTimeout("tcp", u.Host, again)
		if err == nil {
			_ = other.Close() // nothing was sent
		}
		if err == nil && s.Addr() == nil || time.Now().After(end) { // another process has taken the port since the probe
			s.Shutdown()
			return nil, errors.New("the server does not start")
		}
	}
	return s, nil
}

// insist repeats a request until it succeeds, the server refuses it, or ctx ends. Time without a connection does not count,
// because the server may return.
func (c *connection) insist(ctx context.Context, doing string, request func(context.Context) error) error {
	for since := time.Now(); ; pause(ctx) {
		attempt, cancel := context.WithTimeout(ctx, answerWithin)
		release := context.AfterFunc(c.refusal, cancel)
		err := request(attempt)
		release()
		cancel()
		switch {
		case err == nil:
			return nil
		case c.refusal.Err() != nil:
			return context.Cause(c.refusal)
		case ctx.Err() != nil:
			return ctx.Err()
		case !c.conn.IsConnected():
			since = time.Now()
		case errors.Is(err, nats.ErrMaxPayload):
			return fmt.Errorf("%s: the server refuses: %w\nhint: raise its max_payload of %d bytes", doing, err, c.conn.MaxPayload())
		case isRefusal(err):
			return fmt.Errorf("%s: the server refuses: %w", doing, err)
		case errors.Is(err, nats.ErrNoResponders) && c.lacksJetStream():
			return fmt.Errorf("%s: the server has no JetStream\nhint: start it with --jetstream", doing)
		case time.Since(since) > longestFailure:
			return fmt.Errorf("%s: the server has failed for %v: %w", doing, longestFailure, err)
		}
	}
}

// lacksJetStream reports whether the server has no JetStream, and no cluster whose other servers could have it.
func (c *connection) lacksJetStream() bool {
	enabled, _ := c.conn.ConnectedServerJetStream()
	return c.conn.IsConnected() && !enabled && c.conn.ConnectedClusterName() == ""
}

// isRefusal reports whether a request would fail again. JetStream also has the status 503 for storage that is full.
func isRefusal(err error) bool {
	var e *jetstream.APIError
	if !errors.As(err, &e) || hasCode(err, server.JSStreamWrongLastSequenceConstantErr) { // another worker's write is in flight
		return false
	}
	return e.Code == http.StatusBadRequest || hasCode(err, server.JSInsufficientResourcesErr, server.JSStorageResourcesExceededErr,
		server.JSMemoryResourcesExceededErr, server.JSNotEnabledForAccountErr)
}

func hasCode(err error, codes ...server.ErrorIdentifier) bool {
	var e *jetstream.APIError
	return errors.As(err, &e) && slices.Contains(codes, server.ErrorIdentifier(e.ErrorCode))
}

// close closes the connection, and ends a server in this process.
func (c *connection) close() {
	c.conn.Close()
	if c.server != nil {
		c.server.Shutdown()
		c.server.WaitForShutdown()
	}
}
