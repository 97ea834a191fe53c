package sweep

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/orrery-sim/orrery/internal/base/crash"
	"github.com/orrery-sim/orrery/internal/base/escape"
	"github.com/orrery-sim/orrery/internal/result/budget"
	"github.com/orrery-sim/orrery/internal/result/identity"
	"github.com/orrery-sim/orrery/scenarios"
)

// A crew is all processes that share the seeds of a sweep, on any machines. They take batches of seeds from a stream of
// NATS JetStream. The stream accepts one result for each batch, so every seed counts once. If a process dies, another
// one gets its batch. Each process reads all results, in order, and prints the same summary.
type crew struct {
	*connection
	sweep  scenarios.Sweep
	name   string // of the stream
	stream jetstream.Stream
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
		return nil, fmt.Errorf("--share %s: %w", escape.Address(config.Share), err)
	}
	defer c.close()
	working, stop := context.WithCancel(ctx)
	defer stop()
	defer context.AfterFunc(c.refusal, stop)()
	if config.Within > 0 {
		defer time.AfterFunc(config.Within, stop).Stop()
	}
	workers := scenarios.Parallel(s.Scenario.Workers(s.Workers), c.last)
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
	finished := err == nil && uint64(sum.Done) == s.To-s.From+1
	if refusal := context.Cause(c.refusal); refusal != nil && !finished {
		err = errors.Join(err, fmt.Errorf("--share %s: %w", escape.Address(config.Share), refusal))
	}
	c.leave(ctx, finished)
	return sum, errors.Join(append(failed, err)...)
}

// joinCrew connects to the server at an address, or starts one there, and opens the stream of the sweep.
func (config Config) joinCrew(ctx context.Context, s scenarios.Sweep, id identity.Identity) (*crew, error) {
	to, err := parseAddress(config.Share)
	if err != nil {
		return nil, err
	}
	c := &crew{sweep: s, last: (s.To - s.From) / batchSize}
	if c.connection, err = connect(to, config.note); err != nil {
		return nil, err
	}
	if err := c.open(ctx, id, config.note); err != nil {
		c.leave(ctx, false)
		return nil, err
	}
	return c, nil
}

func (c *crew) task(batch uint64) string   { return fmt.Sprintf("%s.task.%d", c.name, batch) }
func (c *crew) result(batch uint64) string { return fmt.Sprintf("%s.result.%d", c.name, batch) }

// open opens the stream, and fills it unless another process has.
func (c *crew) open(ctx context.Context, id identity.Identity, note func(string, ...any)) (err error) {
	if c.stream, err = c.admit(ctx, id, note); err != nil {
		return err
	}
	filled, err := c.get(ctx, c.task(c.last))
	if err != nil {
		return err
	}
	for batch := uint64(0); filled == nil && batch <= c.last; batch++ {
		if err := c.publishOnce(ctx, c.task(batch), []byte(strconv.FormatUint(batch, 10))); err != nil {
			return err
		}
	}
	const name = "workers"
	return c.insist(ctx, "opening the queue of seeds", func(ctx context.Context) (err error) {
		if c.tasks, err = c.stream.Consumer(ctx, name); errors.Is(err, jetstream.ErrConsumerNotFound) {
			c.tasks, err = c.stream.CreateOrUpdateConsumer(ctx, jetstream.ConsumerConfig{
				Durable: name, FilterSubject: c.name + ".task.*", AckPolicy: jetstream.AckExplicitPolicy, AckWait: batchLease,
			})
		}
		return err
	})
}

// publishOnce adds a message to the stream unless that has one with the same subject. So it is safe to repeat.
func (c *crew) publishOnce(ctx context.Context, subject string, text []byte) error {
	return c.insist(ctx, fmt.Sprintf("storing %d bytes", len(text)), func(ctx context.Context) error {
		_, err := c.js.Publish(ctx, subject, text, jetstream.WithExpectLastSequencePerSubject(0))
		if e := new(jetstream.APIError); errors.As(err, &e) && e.ErrorCode == jetstream.JSErrCodeStreamWrongLastSequence {
			return nil
		}
		return err
	})
}

// get returns the message with a subject, or nil if there is none yet.
func (c *crew) get(ctx context.Context, subject string) (m *jetstream.RawStreamMsg, err error) {
	err = c.insist(ctx, "reading the stream", func(ctx context.Context) (err error) {
		if m, err = c.stream.GetLastMsgForSubject(ctx, subject); errors.Is(err, jetstream.ErrMsgNotFound) {
			return nil
		}
		return err
	})
	return m, err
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

// runBatch runs the seeds of a batch and publishes their results. If an answer to the server gets lost, the lease of the
// batch ends and it runs again. Its results still count once.
func (c *crew) runBatch(ctx context.Context, w scenarios.Worker, task jetstream.Msg) {
	number, err := strconv.ParseUint(string(task.Data()), 10, 64)
	if err != nil || number > c.last {
		_ = task.Term()
		return
	}
	done, end := context.WithCancel(ctx)
	defer end()
	go func() {
		for done.Err() == nil {
			_ = task.InProgress()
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
			_ = task.Nak() // another process gets it at once
			return
		}
		results = append(results, r)
	}
	text, err := json.Marshal(results)
	if err == nil {
		err = c.publishOnce(ctx, c.result(number), text)
	}
	if err == nil {
		_ = task.Ack()
	} else if ctx.Err() == nil {
		_ = task.Nak()
		c.refuse(err)
	}
}

// Run implements [scenarios.Worker]: it waits for the result of a seed, which any process of the crew may have run. Seeds must be
// asked in order.
func (c *crew) Run(ctx context.Context, seed uint64) (scenarios.Seed, bool) {
	number, i := (seed-c.sweep.From)/batchSize, (seed-c.sweep.From)%batchSize
	for c.read != number+1 {
		m, err := c.get(ctx, c.result(number))
		switch {
		case ctx.Err() != nil:
			return scenarios.Seed{}, false
		case err != nil:
			c.refuse(err)
			<-ctx.Done()
		case m == nil:
			pause(ctx)
		default:
			c.results = nil
			want := min(batchSize, c.sweep.To-c.sweep.From-number*batchSize+1)
			if json.Unmarshal(m.Data, &c.results) != nil || uint64(len(c.results)) != want {
				c.refuse(fmt.Errorf("%s on the server does not hold the results of %d seeds", c.result(number), want))
				<-ctx.Done()
				continue
			}
			c.read = number + 1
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
		_ = c.js.DeleteStream(ctx, c.name) // the results have been read
	}
	c.close()
}
