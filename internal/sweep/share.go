package sweep

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/orrery-sim/orrery/internal/budget"
	"github.com/orrery-sim/orrery/internal/crash"
	"github.com/orrery-sim/orrery/internal/identity"
	"github.com/orrery-sim/orrery/scenarios"
)

// A crew is all processes that share the seeds of a sweep, on any machines. They take batches of seeds from a stream of
// NATS JetStream. The stream accepts one result for each batch, so every seed counts once. If a process dies, another
// one gets its batch. Each process reads all results, in order, and prints the same summary.
type crew struct {
	sweep  scenarios.Sweep
	server *server.Server // nil unless it runs in this process
	conn   *nats.Conn
	js     jetstream.JetStream
	name   string // of the stream
	last   uint64 // the number of the last batch; the first is 0
	tasks  jetstream.Consumer

	read    uint64 // the batch that Run has read last, plus 1
	results []scenarios.Seed
}

const (
	batchSize = 10             // seeds
	keptFor   = 24 * time.Hour // the stream of an interrupted sweep
	again     = 200 * time.Millisecond
)

// batchLease is the time without a sign of life after which another process gets a batch. Tests change it.
var batchLease = 20 * time.Second

// shared runs a sweep together with all processes that run the same one with the same address.
func (config Config) shared(ctx context.Context, s scenarios.Sweep, id identity.Identity) (*scenarios.Summary, error) {
	var err error
	if id.Build, err = identity.PortableBuild(ctx); err != nil {
		return nil, err
	}
	c, err := config.joinCrew(ctx, s, id)
	if err != nil {
		return nil, fmt.Errorf("--share %s: %w", config.Share, err)
	}
	defer c.conn.Close()
	working, stop := context.WithCancel(ctx)
	defer stop()
	if config.Within > 0 {
		defer time.AfterFunc(config.Within, stop).Stop()
	}
	workers := scenarios.Parallel(s.Workers, c.last)
	failed := make([]error, workers)
	all := crash.Group{Cancel: stop}
	for i := range workers {
		all.Go(func() { failed[i] = c.work(working) })
	}
	reading := s // the workers use s
	reading.Workers, reading.Worker = 1, func() (scenarios.Worker, error) { return c, nil }
	sum, err := reading.Run(working)
	stop()
	all.Wait()
	c.leave(ctx, err == nil && uint64(sum.Done) == s.To-s.From+1)
	return sum, errors.Join(append(failed, err)...)
}

// joinCrew connects to the server at an address, or starts one there, and opens the stream of the sweep.
func (config Config) joinCrew(ctx context.Context, s scenarios.Sweep, id identity.Identity) (*crew, error) {
	address := config.Share
	host, port, err := net.SplitHostPort(address)
	number, e := strconv.Atoi(port)
	if err != nil || e != nil {
		return nil, errors.New("expected an address such as 127.0.0.1:4222")
	}
	c := &crew{sweep: s, last: (s.To - s.From) / batchSize}
	connect := func() error {
		c.conn, err = nats.Connect(address, nats.MaxReconnects(-1), nats.ReconnectWait(again), nats.DisconnectErrHandler(func(_ *nats.Conn, err error) {
			if err != nil {
				config.note("waiting for the server at %s, which has ended: start the sweep there again", address)
			}
		}))
		return err
	}
	if connect() != nil {
		if c.server, err = startServer(host, number); err != nil {
			return nil, fmt.Errorf("no server answers, and none can start here: %w", err)
		}
		if err := connect(); err != nil {
			return nil, err
		}
	}
	if err := c.open(ctx, id, config.note); err != nil {
		c.leave(ctx, false)
		return nil, err
	}
	return c, nil
}

// startServer starts a server of NATS. Its streams are files, so they survive its end.
func startServer(host string, port int) (*server.Server, error) {
	probe, err := net.Listen("tcp", net.JoinHostPort(host, strconv.Itoa(port)))
	if err != nil {
		return nil, err
	}
	probe.Close()
	dir, err := os.UserCacheDir()
	if err != nil {
		return nil, err
	}
	s, err := server.NewServer(&server.Options{
		Host: host, Port: port, JetStream: true, StoreDir: filepath.Join(dir, "orrery", "nats", strconv.Itoa(port)), NoSigs: true, NoLog: true,
	})
	if err != nil {
		return nil, err
	}
	s.Start()
	if !s.ReadyForConnections(batchLease) {
		s.Shutdown()
		return nil, errors.New("the server does not start")
	}
	return s, nil
}

func (c *crew) task(batch uint64) string   { return fmt.Sprintf("%s.task.%d", c.name, batch) }
func (c *crew) result(batch uint64) string { return fmt.Sprintf("%s.result.%d", c.name, batch) }

// open opens the stream, and fills it unless another process has.
func (c *crew) open(ctx context.Context, id identity.Identity, note func(string, ...any)) (err error) {
	if c.js, err = jetstream.New(c.conn); err != nil {
		return err
	}
	stream, err := c.admit(ctx, id, note)
	if err != nil {
		return err
	}
	if _, err := stream.GetLastMsgForSubject(ctx, c.task(c.last)); errors.Is(err, jetstream.ErrMsgNotFound) {
		for batch := range c.last + 1 {
			if err := c.publishOnce(ctx, c.task(batch), []byte(strconv.FormatUint(batch, 10))); err != nil {
				return err
			}
		}
	} else if err != nil {
		return err
	}
	c.tasks, err = stream.CreateOrUpdateConsumer(ctx, jetstream.ConsumerConfig{
		Durable: "workers", FilterSubject: c.name + ".task.*", AckPolicy: jetstream.AckExplicitPolicy, AckWait: batchLease,
	})
	return err
}

// publishOnce adds a message to the stream unless that has one with the same subject.
func (c *crew) publishOnce(ctx context.Context, subject string, text []byte) error {
	_, err := c.js.Publish(ctx, subject, text, jetstream.WithExpectLastSequencePerSubject(0))
	if e := new(jetstream.APIError); errors.As(err, &e) && e.ErrorCode == jetstream.JSErrCodeStreamWrongLastSequence {
		return nil
	}
	return err
}

// work runs batches of seeds until the context ends.
func (c *crew) work(ctx context.Context) error {
	w, err := budget.Start(c.sweep)
	if err != nil {
		return err
	}
	defer w.Close()
	for ctx.Err() == nil {
		batch, err := c.tasks.Fetch(1, jetstream.FetchMaxWait(time.Second))
		if err != nil { // the server has ended, and may return
			pause(ctx)
			continue
		}
		for task := range batch.Messages() {
			c.runBatch(ctx, w, task)
		}
	}
	return nil
}

// runBatch runs the seeds of a batch and publishes their results.
func (c *crew) runBatch(ctx context.Context, w scenarios.Worker, task jetstream.Msg) {
	number, err := strconv.ParseUint(string(task.Data()), 10, 64)
	if err != nil || number > c.last {
		task.Term()
		return
	}
	done, end := context.WithCancel(ctx)
	defer end()
	go func() {
		for done.Err() == nil {
			task.InProgress()
			select {
			case <-done.Done():
			case <-time.After(batchLease / 4):
			}
		}
	}()
	var results []scenarios.Seed
	first := c.sweep.From + number*batchSize
	for i := range min(batchSize, c.sweep.To-first+1) {
		r, ok := w.Run(ctx, first+i)
		if !ok {
			task.Nak() // another process gets it at once
			return
		}
		results = append(results, r)
	}
	text, err := json.Marshal(results)
	for err == nil && ctx.Err() == nil {
		if c.publishOnce(ctx, c.result(number), text) == nil {
			task.Ack()
			return
		}
		pause(ctx)
	}
}

// Run implements [scenarios.Worker]: it waits for the result of a seed, which any process of the crew may have run. Seeds must be
// asked in order.
func (c *crew) Run(ctx context.Context, seed uint64) (scenarios.Seed, bool) {
	number, i := (seed-c.sweep.From)/batchSize, (seed-c.sweep.From)%batchSize
	for c.read != number+1 {
		stream, err := c.js.Stream(ctx, c.name)
		if err == nil {
			var m *jetstream.RawStreamMsg
			if m, err = stream.GetLastMsgForSubject(ctx, c.result(number)); err == nil {
				c.results = nil
				err = json.Unmarshal(m.Data, &c.results)
			}
		}
		if err == nil && uint64(len(c.results)) > i {
			c.read = number + 1
			break
		}
		if pause(ctx); ctx.Err() != nil {
			return scenarios.Seed{}, false
		}
	}
	return c.results[i], true
}

// Close implements [scenarios.Worker].
func (c *crew) Close() {}

// pause waits a moment before the next attempt.
func pause(ctx context.Context) {
	select {
	case <-ctx.Done():
	case <-time.After(again):
	}
}

// leave closes the connection. A server in this process ends when the others have read the results of a finished sweep.
func (c *crew) leave(ctx context.Context, finished bool) {
	if c.server != nil && finished {
		for end := time.Now().Add(batchLease); c.server.NumClients() > 1 && time.Now().Before(end) && ctx.Err() == nil; {
			pause(ctx)
		}
		c.js.DeleteStream(ctx, c.name)
	}
	c.conn.Close()
	if c.server != nil {
		c.server.Shutdown()
		c.server.WaitForShutdown()
	}
}
