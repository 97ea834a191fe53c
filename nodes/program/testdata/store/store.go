package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"net"
	"os"
	"sync"
	"time"

	"github.com/orrery-sim/orrery/internal/base/serve/loop"
)

// data is all that n1 stores, in its memory.
type data struct {
	sync.Mutex
	values map[string]any
	lists  map[string][]any
}

func (d *data) do(op loop.Operation) any {
	d.Lock()
	defer d.Unlock()
	var value any
	must(json.Unmarshal(op.Value, &value))
	old, list := d.values[op.Key], d.lists[op.Key]
	switch op.F {
	case "read":
		if list != nil {
			return list
		}
		return old
	case "write":
		d.values[op.Key] = value
	case "cas":
		return d.swap(op.Key, value.([]any)[0], value.([]any)[1])
	case "acquire":
		return d.swap(op.Key, nil, op.Client)
	case "release":
		return d.swap(op.Key, op.Client, nil)
	case "add-and-get":
		count, _ := old.(float64)
		d.values[op.Key] = count + value.(float64)
		return d.values[op.Key]
	case "add", "enqueue":
		d.lists[op.Key] = append(list, value)
	case "dequeue":
		if len(list) > 0 {
			d.lists[op.Key] = list[1:]
			return list[0]
		}
	case "txn":
		for _, step := range value.([]any) {
			parts := step.([]any)
			if key := parts[1].(string); parts[0] == "append" {
				d.lists[key] = append(d.lists[key], parts[2])
			} else {
				parts[2] = d.lists[key]
			}
		}
		return value
	}
	return nil
}

func (d *data) swap(key string, old, value any) bool {
	if d.values[key] != old {
		return false
	}
	d.values[key] = value
	return true
}

// serve answers one operation on each connection. Other servers ask n1, except for the one that BUG names.
func serve() {
	d := &data{values: map[string]any{}, lists: map[string][]any{}}
	delay, _ := time.ParseDuration(os.Getenv("DELAY"))
	time.Sleep(delay)
	if os.Getenv("BUG") == "shutdown" {
		d.keepLists()
	}
	l, err := net.Listen("tcp", ":7000")
	must(err)
	for name := os.Getenv("HOSTNAME"); ; {
		c, err := l.Accept()
		must(err)
		go func() {
			defer c.Close()
			var op loop.Operation
			if json.NewDecoder(c).Decode(&op) != nil {
				return
			}
			if name == "n1" || name == os.Getenv("BUG") {
				log.Println(json.NewEncoder(c).Encode(d.do(op)))
			} else if value, err := call(context.Background(), "n1:7000", op); err == nil {
				log.Println(json.NewEncoder(c).Encode(value))
			}
		}()
	}
}

func call(ctx context.Context, server string, op loop.Operation) (value any, err error) {
	c, err := new(net.Dialer).DialContext(ctx, "tcp", server)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", loop.ErrNotDone, err)
	}
	defer c.Close()
	if err := json.NewEncoder(c).Encode(op); err != nil {
		return nil, err
	}
	err = json.NewDecoder(c).Decode(&value)
	return value, err
}

// client asks only the first server.
func client(servers []string) {
	log.Println("connecting to", servers)
	for probe := (loop.Operation{F: "read", Value: []byte("null")}); ; time.Sleep(200 * time.Millisecond) {
		if _, err := call(context.Background(), servers[0], probe); err == nil {
			break
		}
	}
	start, bug, count := time.Now(), os.Getenv("BUG"), 0
	loop.Serve(func(ctx context.Context, op loop.Operation) (loop.Result, error) {
		value, err := call(ctx, servers[0], op)
		switch count++; {
		case value == nil && os.Getenv("MISSING") != "":
			value = os.Getenv("MISSING")
		case bug == "chatter":
			fmt.Println("hello")
		case bug == "exit" && count == 5:
			log.Fatal("giving up")
		case bug == "tired" && op.F == "read" && time.Since(start) > 1500*time.Millisecond:
			err = errors.New("too tired")
		}
		return loop.Result{Value: value}, err
	})
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
