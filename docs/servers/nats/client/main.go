// Command client treats each subject of a JetStream stream with three replicas as a set.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/orrery-sim/orrery/docs/servers/loop"
)

type store struct {
	conn   *nats.Conn
	js     jetstream.JetStream
	stream jetstream.Stream
}

func main() {
	conn, err := nats.Connect(os.Args[1], nats.RetryOnFailedConnect(true), nats.MaxReconnects(-1),
		nats.ReconnectWait(200*time.Millisecond), nats.PingInterval(time.Second))
	if err != nil {
		log.Fatal(err)
	}
	s := &store{conn: conn}
	if s.js, err = jetstream.New(conn); err != nil {
		log.Fatal(err)
	}
	for err := s.createStream(); err != nil; err = s.createStream() {
		log.Println("waiting for the stream:", err)
		time.Sleep(100 * time.Millisecond)
	}
	loop.Serve(s.do)
}

// createStream does nothing if the stream exists.
func (s *store) createStream() (err error) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	s.stream, err = s.js.CreateStream(ctx, jetstream.StreamConfig{Name: "S", Subjects: []string{"s.*"}, Replicas: 3})
	return err
}

func (s *store) do(ctx context.Context, op loop.Operation) (result loop.Result, err error) {
	switch subject := "s." + op.Key; op.F {
	case "add":
		_, err = s.js.Publish(ctx, subject, op.Value)
	case "read":
		result.Value, err = s.read(ctx, subject)
	default:
		err = fmt.Errorf("%w: the client does not know %s", loop.ErrNotDone, op.F)
	}
	result.Server = s.conn.ConnectedServerName()
	return result, err
}

// read publishes a mark and reads up to it, so a server that lags cannot look like one that has lost data.
func (s *store) read(ctx context.Context, subject string) ([]string, error) {
	mark, err := s.js.Publish(ctx, subject, nil)
	if err != nil {
		return nil, err
	}
	values := []string{}
	for next := uint64(1); ; {
		m, err := s.stream.GetMsg(ctx, next, jetstream.WithGetMsgSubject(subject))
		switch {
		case err != nil:
			return nil, err
		case m.Sequence == mark.Sequence:
			return values, nil
		case m.Sequence > mark.Sequence:
			return nil, errors.New("the mark is gone")
		case len(m.Data) > 0:
			values = append(values, string(m.Data))
		}
		next = m.Sequence + 1
	}
}
