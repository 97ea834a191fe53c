// Command client treats keys of etcd as registers. With the second argument set, it treats their prefixes as sets.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"os"
	"strings"
	"time"

	etcd "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"

	"github.com/orrery-sim/orrery/docs/servers/loop"
)

// reconnectQuickly replaces gRPC's pause of a second and more, which would take up most of a short run.
var reconnectQuickly = grpc.ConnectParams{
	Backoff:           backoff.Config{BaseDelay: 100 * time.Millisecond, Multiplier: 1, MaxDelay: 100 * time.Millisecond},
	MinConnectTimeout: time.Second,
}

type store struct {
	*etcd.Client
	names map[uint64]string // of the members
	sets  bool
}

func main() {
	c, err := etcd.New(etcd.Config{
		Endpoints: strings.Split(os.Args[1], ","), Logger: zap.NewNop(),
		DialOptions: []grpc.DialOption{grpc.WithConnectParams(reconnectQuickly)},
	})
	if err != nil {
		log.Fatal(err)
	}
	s := &store{Client: c, names: map[uint64]string{}, sets: len(os.Args) > 2 && os.Args[2] == "set"}
	for err := s.learnNames(); err != nil; err = s.learnNames() {
		log.Println("waiting for the cluster:", err)
		time.Sleep(100 * time.Millisecond)
	}
	loop.Serve(s.do)
}

func (s *store) learnNames() error {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	list, err := s.MemberList(ctx)
	if err != nil {
		return err
	}
	for _, m := range list.Members {
		s.names[m.ID] = m.Name
	}
	return nil
}

func (s *store) do(ctx context.Context, op loop.Operation) (loop.Result, error) {
	switch prefix := op.Key + "/"; op.F {
	case "write":
		return s.put(ctx, prefix, string(op.Value))
	case "add":
		return s.put(ctx, prefix+string(op.Value), string(op.Value))
	case "cas":
		return s.swap(ctx, prefix, op.Value)
	case "read":
		return s.read(ctx, prefix)
	}
	return loop.Result{}, fmt.Errorf("%w: the client does not know %s", loop.ErrNotDone, op.F)
}

func (s *store) put(ctx context.Context, key, value string) (loop.Result, error) {
	r, err := s.Put(ctx, key, value)
	if err != nil {
		return loop.Result{}, err
	}
	return loop.Result{Server: s.names[r.Header.MemberId]}, nil
}

func (s *store) swap(ctx context.Context, key string, oldAndNew json.RawMessage) (loop.Result, error) {
	var values [2]json.Number
	if err := json.Unmarshal(oldAndNew, &values); err != nil {
		return loop.Result{}, fmt.Errorf("%w: %w", loop.ErrNotDone, err)
	}
	isOld := etcd.Compare(etcd.Value(key), "=", values[0].String())
	if values[0] == "" {
		isOld = etcd.Compare(etcd.CreateRevision(key), "=", 0)
	}
	r, err := s.Txn(ctx).If(isOld).Then(etcd.OpPut(key, values[1].String())).Commit()
	if err != nil {
		return loop.Result{}, err
	}
	return loop.Result{Value: r.Succeeded, Server: s.names[r.Header.MemberId]}, nil
}

func (s *store) read(ctx context.Context, prefix string) (loop.Result, error) {
	r, err := s.Get(ctx, prefix, etcd.WithPrefix())
	if err != nil {
		return loop.Result{}, err
	}
	values := []string{}
	for _, kv := range r.Kvs {
		values = append(values, string(kv.Value))
	}
	result := loop.Result{Server: s.names[r.Header.MemberId]}
	if s.sets {
		result.Value = values
	} else if len(values) > 0 {
		result.Value = values[0]
	}
	return result, nil
}
