package sweep

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/orrery-sim/orrery/internal/result/identity"
)

// admit returns the stream for the results of an identity. Every stream has the identity of its first worker.
//
// If workers of another identity run the same command, this one is refused. If they have all ended, their stream
// stays for their return, and a new one begins.
func (c *crew) admit(ctx context.Context, id identity.Identity, note func(string, ...any)) (jetstream.Stream, error) {
	command := "orrery-" + identity.Digest(topic(c.sweep, id), fmt.Sprint(c.sweep.From, c.sweep.To))
	own, err := json.Marshal(id)
	if err != nil {
		return nil, err
	}
	var config jetstream.StreamConfig
	var why string
	err = c.insist(ctx, "listing the streams", func(ctx context.Context) error {
		streams := c.js.ListStreams(ctx)
		for s := range streams.Info() {
			if s.Config.Metadata["command"] == command {
				if why = difference([]byte(s.Config.Metadata["identity"]), id); why == "" {
					config = s.Config
				}
			}
		}
		return streams.Err()
	})
	if err != nil {
		return nil, err
	}
	if config.Name == "" {
		if err := c.checkOthers(command, id); err != nil {
			return nil, err
		}
		if why != "" {
			note("starting anew: the results on the server are from %s", why)
		}
		name := command + "-" + identity.Digest(string(own))
		config = jetstream.StreamConfig{
			Name: name, Subjects: []string{name + ".>"}, MaxAge: keptFor,
			Metadata: map[string]string{"command": command, "identity": string(own)},
		}
	}
	c.name = config.Name
	_, err = c.conn.Subscribe(command, func(m *nats.Msg) {
		_ = m.Respond(own) // without an answer, the new worker ends with a timeout
	})
	if err != nil {
		return nil, err
	}
	var stream jetstream.Stream
	err = c.insist(ctx, "opening the stream", func(ctx context.Context) (err error) {
		if stream, err = c.js.Stream(ctx, config.Name); errors.Is(err, jetstream.ErrStreamNotFound) {
			stream, err = c.create(ctx, config, note)
		}
		return err
	})
	return stream, err
}

// create creates a stream. In a cluster it has three replicas, so that it survives the loss of a server.
func (c *crew) create(ctx context.Context, config jetstream.StreamConfig, note func(string, ...any)) (jetstream.Stream, error) {
	if c.conn.ConnectedClusterName() != "" {
		config.Replicas = 3
		stream, err := c.js.CreateStream(ctx, config)
		if !hasCode(err, server.JSClusterNoPeersErrF, server.JSStreamReplicasNotSupportedErr, server.JSInsufficientResourcesErr) {
			return stream, err
		}
		note("the sweep will not survive the loss of a server, because the cluster refuses three replicas: %v", err)
	}
	config.Replicas = 1
	return c.js.CreateStream(ctx, config)
}

// checkOthers returns an error if a worker of another identity runs the command.
func (c *crew) checkOthers(command string, id identity.Identity) error {
	answer, err := c.conn.Request(command, nil, batchLease)
	if errors.Is(err, nats.ErrNoResponders) {
		return nil
	} else if err != nil {
		return fmt.Errorf("asking the other workers which code they run: %w", cmp.Or(context.Cause(c.refusal), err))
	}
	if why := difference(answer.Data, id); why != "" {
		return fmt.Errorf("refused: the workers there run this sweep with %s\n"+
			"hint: use the same files and the same Go everywhere, and build Orrery anew or copy its executable", why)
	}
	return nil
}

// difference compares an identity with one in JSON.
func difference(text []byte, id identity.Identity) string {
	var other identity.Identity
	if json.Unmarshal(text, &other) != nil {
		return "another version of Orrery"
	}
	return other.Difference(id)
}
