package otlp

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/orrery-sim/orrery/internal/base/escape"
)

// endpoint says where and how one signal is sent. The variables are those of "OTLP Exporter Configuration Options" in the
// specification of OpenTelemetry.
type endpoint struct {
	url     *url.URL // without user and password
	grpc    bool
	headers http.Header
	tls     *tls.Config // nil unless a variable names a certificate
	gzip    bool
	timeout time.Duration // 0 for none
}

func newEndpoint(address string, of signal) (*endpoint, error) {
	u, err := url.Parse(address)
	if err != nil || u.Host == "" {
		return nil, fmt.Errorf("%q is not the URL of a collector: expected http://127.0.0.1:4318 or grpc://127.0.0.1:4317, for example",
			escape.Address(address))
	}
	if !slices.Contains([]string{"http", "https", "grpc", "grpcs"}, u.Scheme) {
		return nil, fmt.Errorf("%q: unknown scheme %q, expected http, https, grpc or grpcs", escape.Address(address), u.Scheme)
	}
	e := &endpoint{url: u, grpc: strings.HasPrefix(u.Scheme, "grpc"), timeout: 10 * time.Second}
	if e.headers, err = parseHeaders(of.variable("HEADERS")); err != nil {
		return nil, err
	}
	if u.User != nil && e.headers.Get("Authorization") == "" {
		password, _ := u.User.Password()
		e.headers.Set("Authorization", "Basic "+base64.StdEncoding.EncodeToString([]byte(u.User.Username()+":"+password)))
	}
	u.User = nil
	if name, value := of.variable("TIMEOUT"); value != "" {
		milliseconds, err := strconv.ParseUint(value, 10, 31)
		if err != nil {
			return nil, fmt.Errorf("%s=%s: expected a number of milliseconds", name, value)
		}
		e.timeout = time.Duration(milliseconds) * time.Millisecond
	}
	name, value := of.variable("COMPRESSION")
	if e.gzip = strings.EqualFold(value, "gzip"); !e.gzip && !strings.EqualFold(cmp.Or(value, "none"), "none") {
		return nil, fmt.Errorf("%s=%s: expected gzip or none", name, value)
	}
	e.tls, err = loadCertificates(of)
	return e, err
}

// variable returns the variable for this signal if it is set, or else the one for all signals.
func (s signal) variable(option string) (name, value string) {
	const prefix = "OTEL_EXPORTER_OTLP_"
	if name = prefix + strings.ToUpper(s.name) + "_" + option; os.Getenv(name) == "" {
		name = prefix + option
	}
	return name, strings.TrimSpace(os.Getenv(name))
}

var headerName = regexp.MustCompile("^[-!#$%&'*+.^_`|~0-9A-Za-z]+$")

// parseHeaders reads name=value pairs with percent-encoded values. Errors do not show them, because they are often keys.
func parseHeaders(variable, text string) (http.Header, error) {
	headers := http.Header{}
	for i, pair := range strings.Split(text, ",") {
		if strings.TrimSpace(pair) == "" {
			continue
		}
		name, encoded, found := strings.Cut(pair, "=")
		name = strings.TrimSpace(name)
		value, err := url.PathUnescape(strings.TrimSpace(encoded))
		if !found || err != nil || !headerName.MatchString(name) || strings.ContainsFunc(value, unicode.IsControl) {
			return nil, fmt.Errorf("%s: header %d is not name=value, with %%2C for a comma and %%25 for a percent sign", variable, i+1)
		}
		headers.Set(name, value)
	}
	return headers, nil
}

// loadCertificates returns the settings of TLS, or nil if no variable names a file.
func loadCertificates(of signal) (*tls.Config, error) {
	authorityName, authority := of.variable("CERTIFICATE")
	certificateName, certificate := of.variable("CLIENT_CERTIFICATE")
	keyName, key := of.variable("CLIENT_KEY")
	if authority+certificate+key == "" {
		return nil, nil
	}
	config := &tls.Config{MinVersion: tls.VersionTLS12}
	if authority != "" {
		text, err := os.ReadFile(authority)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", authorityName, err)
		}
		if config.RootCAs = x509.NewCertPool(); !config.RootCAs.AppendCertsFromPEM(text) {
			return nil, fmt.Errorf("%s: %s has no certificate, expected PEM", authorityName, authority)
		}
	}
	if certificate+key != "" {
		pair, err := tls.LoadX509KeyPair(certificate, key)
		if err != nil {
			return nil, fmt.Errorf("%s and %s must name a certificate and its key: %w", certificateName, keyName, err)
		}
		config.Certificates = []tls.Certificate{pair}
	}
	return config, nil
}
