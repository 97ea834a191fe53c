package otlp

import (
	"bytes"
	"compress/gzip"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"mime"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"go.opentelemetry.io/collector/pdata/plog/plogotlp"
	"go.opentelemetry.io/collector/pdata/pmetric/pmetricotlp"
	"go.opentelemetry.io/collector/pdata/ptrace/ptraceotlp"
	"google.golang.org/genproto/googleapis/rpc/status"
	"google.golang.org/protobuf/proto"
)

const protobuf = "application/x-protobuf"

// httpTransport is OTLP/HTTP with protobuf.
type httpTransport struct {
	*endpoint
	signal signal
	client *http.Client
}

func newHTTP(to *endpoint, of signal) *httpTransport {
	base := strings.TrimSuffix(to.url.Path, "/")
	for _, s := range []signal{traceSignal, metricSignal, logSignal} { // people also pass the URL of one signal
		base = strings.TrimSuffix(base, "/v1/"+s.name)
	}
	to.url.Path, to.url.RawPath = base+"/v1/"+of.name, ""
	return &httpTransport{to, of, &http.Client{
		Transport:     &http.Transport{Proxy: http.ProxyFromEnvironment, TLSClientConfig: to.tls, ForceAttemptHTTP2: true},
		CheckRedirect: keepsRequest,
	}}
}

// keepsRequest follows only redirects that keep the body, and that show the headers to no other server.
func keepsRequest(next *http.Request, earlier []*http.Request) error {
	const most = 10
	first := earlier[0].URL
	if next.Method != http.MethodPost || next.URL.Host != first.Host || next.URL.Scheme != first.Scheme || len(earlier) >= most {
		return http.ErrUseLastResponse
	}
	return nil
}

func (t *httpTransport) close() { t.client.CloseIdleConnections() }

func (t *httpTransport) export(ctx context.Context, body []byte) (partial, error) {
	request, err := t.request(ctx, body)
	if err != nil {
		return partial{}, err
	}
	answer, err := t.client.Do(request)
	if err != nil {
		return partial{}, connectionError(err)
	}
	defer answer.Body.Close()
	const most = 4 << 20
	text, err := io.ReadAll(io.LimitReader(answer.Body, most))
	format, _, _ := mime.ParseMediaType(answer.Header.Get("Content-Type")) // without one, the body says nothing
	switch {
	case answer.StatusCode/100 != 2:
		return partial{}, t.refusal(answer, format, text)
	case err != nil:
		return partial{}, fmt.Errorf("reading the answer: %w", err)
	case format == "text/html":
		return partial{}, fmt.Errorf("%s returned a web page", t.url.Path)
	case len(text) > 0 && (format == protobuf || format == "application/json"):
		return t.signal.decode(text, format == protobuf)
	}
	return partial{}, nil
}

func (t *httpTransport) request(ctx context.Context, body []byte) (*http.Request, error) {
	headers := t.headers.Clone()
	headers.Set("Content-Type", protobuf)
	if t.gzip {
		var packed bytes.Buffer
		w := gzip.NewWriter(&packed)
		if _, err := w.Write(body); errors.Join(err, w.Close()) != nil {
			return nil, errors.New("cannot compress the request")
		}
		body = packed.Bytes()
		headers.Set("Content-Encoding", "gzip")
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, t.url.String(), bytes.NewReader(body))
	if err == nil {
		request.Header = headers
	}
	return request, err
}

// connectionError classifies a request without an answer, and drops its URL, whose query can hold a key.
func connectionError(err error) error {
	if outer := new(url.Error); errors.As(err, &outer) {
		err = outer.Err
	}
	if untrusted := new(tls.CertificateVerificationError); errors.As(err, &untrusted) {
		return fmt.Errorf("%w: %w", errCertificate, err)
	}
	return &temporary{error: err, unreachable: true}
}

// refusal returns the error for an answer that is no success.
func (t *httpTransport) refusal(answer *http.Response, format string, text []byte) error {
	reason := string(text)
	if s := new(status.Status); format == protobuf && proto.Unmarshal(text, s) == nil {
		reason = s.Message
	}
	message := t.url.Path + " returned " + answer.Status
	if line, _, _ := strings.Cut(strings.TrimSpace(reason), "\n"); line != "" {
		message += fmt.Sprintf(": %.300s", line)
	}
	switch answer.StatusCode {
	case http.StatusTooManyRequests, http.StatusBadGateway, http.StatusServiceUnavailable, http.StatusGatewayTimeout:
		return &temporary{error: errors.New(message), after: retryAfter(answer.Header.Get("Retry-After"), time.Now())}
	case http.StatusUnauthorized, http.StatusForbidden:
		return fmt.Errorf("%w: %s", errCredentials, message)
	}
	return errors.New(message)
}

// retryAfter reads a number of seconds or a date (RFC 9110, section 10.2.3). Anything else is 0.
func retryAfter(header string, now time.Time) time.Duration {
	if seconds, err := strconv.ParseUint(header, 10, 31); err == nil || errors.Is(err, strconv.ErrRange) {
		return time.Duration(seconds) * time.Second
	}
	if date, err := http.ParseTime(header); err == nil {
		return max(date.Sub(now), 0)
	}
	return 0
}

// decode reads the answer to an accepted request, as protobuf or else as JSON.
func (s signal) decode(text []byte, binary bool) (p partial, err error) {
	read := func(answer interface {
		UnmarshalProto([]byte) error
		UnmarshalJSON([]byte) error
	}) error {
		if binary {
			return answer.UnmarshalProto(text)
		}
		return answer.UnmarshalJSON(text)
	}
	switch s {
	case traceSignal:
		a := ptraceotlp.NewExportResponse()
		err = read(a)
		p = partial{a.PartialSuccess().RejectedSpans(), a.PartialSuccess().ErrorMessage()}
	case metricSignal:
		a := pmetricotlp.NewExportResponse()
		err = read(a)
		p = partial{a.PartialSuccess().RejectedDataPoints(), a.PartialSuccess().ErrorMessage()}
	case logSignal:
		a := plogotlp.NewExportResponse()
		err = read(a)
		p = partial{a.PartialSuccess().RejectedLogRecords(), a.PartialSuccess().ErrorMessage()}
	}
	if err != nil {
		return partial{}, fmt.Errorf("the answer is not OTLP: %w", err)
	}
	return p, nil
}
