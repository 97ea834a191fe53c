package otlp

import (
	"context"
	"fmt"
	"strings"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/encoding/gzip"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"
)

// grpcTransport is OTLP/gRPC.
type grpcTransport struct {
	signal  signal
	conn    *grpc.ClientConn
	headers metadata.MD
}

func newGRPC(to *endpoint, of signal) (transport, error) {
	security := insecure.NewCredentials()
	if to.url.Scheme == "grpcs" || to.tls != nil {
		security = credentials.NewTLS(to.tls)
	}
	calls := []grpc.CallOption{grpc.ForceCodec(encoded{})}
	if to.gzip {
		calls = append(calls, grpc.UseCompressor(gzip.Name))
	}
	conn, err := grpc.NewClient(to.url.Host, grpc.WithTransportCredentials(security), grpc.WithDefaultCallOptions(calls...))
	headers := metadata.MD{}
	for name, values := range to.headers { // order-free: into a map
		headers.Set(name, values...)
	}
	return &grpcTransport{of, conn, headers}, err
}

func (t *grpcTransport) close() { t.conn.Close() }

func (t *grpcTransport) export(ctx context.Context, request []byte) (partial, error) {
	var answer []byte
	var server peer.Peer
	err := t.conn.Invoke(metadata.NewOutgoingContext(ctx, t.headers), t.signal.method, &request, &answer, grpc.Peer(&server))
	if err == nil {
		return t.signal.decode(answer, true)
	}
	s := status.Convert(err)
	again := &temporary{error: fmt.Errorf("%v: %s", s.Code(), s.Message()), unreachable: server.Addr == nil}
	recovers := false
	for _, detail := range s.Details() {
		if info, ok := detail.(*errdetails.RetryInfo); ok {
			again.after, recovers = info.GetRetryDelay().AsDuration(), true
		}
	}
	if again.unreachable && strings.Contains(s.Message(), "x509:") { // gRPC keeps only the text
		return partial{}, fmt.Errorf("%w: %s", errCertificate, s.Message())
	}
	switch s.Code() {
	case codes.Canceled, codes.DeadlineExceeded, codes.Aborted, codes.OutOfRange, codes.Unavailable, codes.DataLoss:
		return partial{}, again
	case codes.ResourceExhausted:
		if recovers {
			return partial{}, again
		}
	case codes.Unauthenticated, codes.PermissionDenied:
		return partial{}, fmt.Errorf("%w: %s", errCredentials, s.Message())
	}
	return partial{}, again.error
}

// encoded is a codec for messages that are protobuf already, of the type *[]byte.
type encoded struct{}

func (encoded) Name() string                  { return "proto" }
func (encoded) Marshal(v any) ([]byte, error) { return *v.(*[]byte), nil }

func (encoded) Unmarshal(data []byte, v any) error {
	*v.(*[]byte) = append([]byte(nil), data...)
	return nil
}
