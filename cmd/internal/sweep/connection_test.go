package sweep

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"

	"github.com/orrery-sim/orrery/internal/dev/effort"
	"github.com/orrery-sim/orrery/scenarios"
)

func calm(t *testing.T, seeds uint64) scenarios.Sweep {
	t.Helper()
	scenario, err := systems.Load("echo/calm")
	if err != nil {
		t.Fatal(err)
	}
	return scenarios.Sweep{Scenario: scenario, Options: scenarios.Options{Until: 200 * time.Millisecond}, From: 1, To: seeds, Workers: 1}
}

func writeFile(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// existing starts a server on loopback from the text of its configuration, in which STORE stands for a folder.
func existing(t *testing.T, config string) *server.Server {
	t.Helper()
	config = strings.ReplaceAll(config, "STORE", fmt.Sprintf("%q", t.TempDir()))
	options, err := server.ProcessConfigFile(writeFile(t, "listen: \"127.0.0.1:-1\"\n"+config))
	if err != nil {
		t.Fatal(err)
	}
	options.NoLog, options.NoSigs = true, true
	s, err := server.NewServer(options)
	if err != nil {
		t.Fatal(err)
	}
	s.Start()
	t.Cleanup(func() { s.Shutdown(); s.WaitForShutdown() })
	if !s.ReadyForConnections(time.Minute) {
		t.Fatal("the server does not start")
	}
	return s
}

const withJetStream = "jetstream {store_dir: STORE}\n"

// share runs a sweep, and expects an error with this text, or else all seeds.
func share(t *testing.T, address, want string) {
	t.Helper()
	const seeds = 25
	sum, err := Run(t.Context(), calm(t, seeds), Config{Share: address, Notes: io.Discard})
	switch {
	case want == "" && (err != nil || sum.Done != seeds):
		t.Errorf("%s: %v, %+v", address, err, sum)
	case want != "" && (err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "sesame")):
		t.Errorf("%s: the error is %v, expected %q and no secret", address, err, want)
	}
}

func TestSecret(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	for _, secret := range []string{"sesame", "ann:sesame"} {
		address, s := freeAddress(t), calm(t, 1)
		t.Setenv(secretVariable, secret)
		first, err := Config{Share: address, Notes: io.Discard}.joinCrew(t.Context(), s, identified(t, s))
		if err != nil {
			t.Fatal(err)
		}
		share(t, address, "")
		t.Setenv(secretVariable, "")
		share(t, address, "refuses this worker")
		share(t, secret+"2@"+address, "refuses this worker")
		share(t, "nats://"+secret+"@"+address, "")
		first.leave(t.Context(), false)
	}
	share(t, "sesame@"+existing(t, withJetStream).Addr().String(), "asks for no secret")
	share(t, "sesame/@nowhere", "expected an address")
}

// TestOpenAddresses only reads the addresses.
func TestOpenAddresses(t *testing.T) {
	for text, want := range map[string]bool{
		"127.0.0.1:1": false, "[::1]:1": false, "localhost:1": false, "s@192.0.2.1:1": false,
		"192.0.2.1:1": true, ":1": true, "0.0.0.0:1": true, "a.invalid:1": true, "127.0.0.1:1,a.invalid:1": true,
	} {
		if a, err := parseAddress(text); err != nil || a.isOpen() != want {
			t.Errorf("%s: %+v, %v, expected open to be %v", text, a, err, want)
		}
	}
}

func TestRefusals(t *testing.T) {
	for config, want := range map[string]string{
		withJetStream + "max_payload: 512":             "raise its max_payload of 512 bytes",
		"jetstream {store_dir: STORE, max_file: 1500}": "the server refuses",
		"": "no JetStream",
		withJetStream + "authorization {user: ann, password: sesame}": "Authorization Violation",
		withJetStream + `no_auth_user: ann
			authorization {users: [{user: ann, password: x, permissions: {publish: {deny: "*.result.*"}}}]}`: "Permissions Violation",
	} {
		share(t, existing(t, config).Addr().String(), want)
	}
}

func TestMutualTLS(t *testing.T) {
	public, private, err := ed25519.GenerateKey(nil)
	template := &x509.Certificate{IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}, NotAfter: time.Date(9999, 1, 1, 0, 0, 0, 0, time.UTC)}
	signed, err2 := x509.CreateCertificate(rand.Reader, template, template, public, private)
	key, err3 := x509.MarshalPKCS8PrivateKey(private)
	if err := errors.Join(err, err2, err3); err != nil {
		t.Fatal(err)
	}
	cert := writeFile(t, string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: signed})))
	keyFile := writeFile(t, string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})))
	s := existing(t, withJetStream+fmt.Sprintf(`authorization {user: ann, password: sesame}
		tls {cert_file: %q, key_file: %q, ca_file: %[1]q, verify: true, timeout: 60}`, cert, keyFile))
	address := "tls://ann:sesame@" + s.Addr().String()
	share(t, address, caVariable)
	share(t, strings.TrimPrefix(address, "tls://"), caVariable)
	t.Setenv(caVariable, cert)
	share(t, address, "--share tls://ann:xxxxx@") // the text depends on when the server closes
	t.Setenv(certVariable, cert)
	t.Setenv(keyVariable, keyFile)
	share(t, address, "")
}

// TestCluster lets two workers share a sweep on three servers, and ends the leader of its stream after the first results.
func TestCluster(t *testing.T) {
	if !effort.All() {
		t.Skip("elections take 10 seconds")
	}
	defer func(lease time.Duration) { batchLease = lease }(batchLease)
	batchLease = 2 * time.Second
	routes := []string{freeAddress(t), freeAddress(t), freeAddress(t)}
	var servers []*server.Server
	var addresses []string
	for i, route := range routes {
		s := existing(t, withJetStream+fmt.Sprintf(`server_name: s%d
			authorization {user: ann, password: sesame}
			cluster {name: three, listen: %q, routes: ["nats://%s"]}`, i, route, strings.Join(routes, `", "nats://`)))
		servers, addresses = append(servers, s), append(addresses, s.Addr().String())
	}
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	for peers := 0; peers < len(servers) && ctx.Err() == nil; pause(ctx) {
		for _, s := range servers {
			peers = max(peers, len(s.JetStreamClusterPeers()))
		}
	}
	t.Setenv(secretVariable, "ann:sesame")
	const seeds = 1000
	config, s := Config{Share: strings.Join(addresses, ","), Notes: io.Discard}, calm(t, seeds)
	watcher, err := config.joinCrew(ctx, s, identified(t, s))
	if err != nil {
		t.Fatal(err)
	}
	defer watcher.close()
	lost := false
	lose := sync.OnceFunc(func() {
		for _, s := range servers {
			if !lost && s.JetStreamIsStreamLeader("$G", watcher.name) {
				s.Shutdown()
				lost = true
			}
		}
	})
	var all sync.WaitGroup
	for range 2 {
		all.Go(func() {
			s, counted := s, map[uint64]int{}
			s.Found = func(r scenarios.Seed) { counted[r.Seed]++; lose() }
			sum, err := Run(ctx, s, config)
			if err != nil || sum.Done != seeds || len(counted) != seeds {
				t.Errorf("%d different seeds, %v: %+v", len(counted), err, sum)
			}
		})
	}
	all.Wait()
	err = watcher.insist(ctx, "counting", func(ctx context.Context) error { _, err := watcher.stream.Info(ctx); return err })
	if stored := watcher.stream.CachedInfo().State.Msgs; !lost || err != nil || stored != 2*seeds/batchSize {
		t.Errorf("server lost: %v; %d messages, expected a task and a result for each batch: %v", lost, stored, err)
	}
}

// FuzzAddress only reads addresses. The list for the client and for notes must not contain a secret.
func FuzzAddress(f *testing.F) {
	f.Add("tls://ann:sesame@[::1]:1, token@a.invalid:2/")
	f.Fuzz(func(t *testing.T, text string) {
		if a, err := parseAddress(text); err == nil && (len(a.servers) == 0 || strings.Contains(a.urls(), "@")) {
			t.Errorf("%q gives %q", text, a.urls())
		}
	})
}

// TestSimultaneousStart lets two workers find no server at the same time. One starts it, and the other joins.
func TestSimultaneousStart(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	to, err := parseAddress(freeAddress(t))
	if err != nil {
		t.Fatal(err)
	}
	var all sync.WaitGroup
	for range 2 {
		all.Go(func() {
			if c, err := connect(to, func(string, ...any) {}); err != nil {
				t.Error(err)
			} else {
				t.Cleanup(c.close)
			}
		})
	}
	all.Wait()
}
