// Command client treats a topic of nsqd as one set. It consumes all the time, and a read returns the messages that have arrived.
// So a read lacks a confirmed addition only if nsqd did not deliver it at least once.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"maps"
	"net/http"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/nsqio/go-nsq"

	"github.com/orrery-sim/orrery/docs/servers/loop"
)

const topic, channel = "t", "c"

type queue struct {
	host     string
	producer *nsq.Producer

	mu      sync.Mutex
	arrived map[string]bool
}

func main() {
	q := &queue{host: os.Args[1], arrived: map[string]bool{}}
	config := nsq.NewConfig()
	config.MaxInFlight, config.MaxAttempts, config.MsgTimeout = 10, 0, 2*time.Second
	config.HeartbeatInterval, config.ReadTimeout = time.Second, 3*time.Second
	config.LookupdPollInterval = 200 * time.Millisecond // also the pause before a reconnect
	consumer, err := nsq.NewConsumer(topic, channel, config)
	if err != nil {
		log.Fatal(err)
	}
	consumer.AddHandler(q)
	for err := consumer.ConnectToNSQD(q.host + ":4150"); err != nil; err = consumer.ConnectToNSQD(q.host + ":4150") {
		log.Println("waiting for nsqd:", err)
		time.Sleep(100 * time.Millisecond)
	}
	if q.producer, err = nsq.NewProducer(q.host+":4150", config); err != nil {
		log.Fatal(err)
	}
	loop.Serve(q.do)
}

// HandleMessage gives each message back once, so that nsqd always has messages that are deferred and in flight.
func (q *queue) HandleMessage(m *nsq.Message) error {
	if m.Attempts == 1 {
		m.RequeueWithoutBackoff(50 * time.Millisecond)
		return nil
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	q.arrived[string(m.Body)] = true
	return nil
}

func (q *queue) do(ctx context.Context, op loop.Operation) (result loop.Result, err error) {
	result.Server = q.host
	switch op.F {
	case "add":
		err = q.producer.Publish(topic, op.Value)
	case "read":
		result.Value, err = q.read(ctx)
	default:
		err = fmt.Errorf("%w: the client does not know %s", loop.ErrNotDone, op.F)
	}
	return result, err
}

// read waits until nsqd was empty several times in a row. A message between two of its queues is in no count.
func (q *queue) read(ctx context.Context) ([]string, error) {
	const times, every = 4, 200 * time.Millisecond
	for empty := 0; empty < times; time.Sleep(every) {
		waiting, err := q.waiting(ctx)
		if err != nil {
			return nil, err
		}
		if empty++; waiting > 0 {
			empty = 0
		}
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	return append([]string{}, slices.Sorted(maps.Keys(q.arrived))...), nil
}

// waiting returns the number of messages that nsqd has yet to deliver.
func (q *queue) waiting(ctx context.Context) (sum int, err error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+q.host+":4151/stats?format=json&include_mem=false", nil)
	if err != nil {
		return 0, err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return 0, err
	}
	var stats struct {
		Topics []struct {
			Depth    int
			Channels []struct {
				Depth    int
				InFlight int `json:"in_flight_count"`
				Deferred int `json:"deferred_count"`
			}
		}
	}
	err = errors.Join(json.NewDecoder(response.Body).Decode(&stats), response.Body.Close())
	for _, t := range stats.Topics {
		sum += t.Depth
		for _, c := range t.Channels {
			sum += c.Depth + c.InFlight + c.Deferred
		}
	}
	return sum, err
}
