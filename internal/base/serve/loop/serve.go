// Package loop is the main loop of a client program for Orrery. It needs only the standard library, so copy this file.
package loop

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"log"
	"os"
	"sync"
	"time"
)

// Operation is what Orrery asks for, in one line of JSON on the standard input.
type Operation struct {
	ID      int             `json:"id"`
	Client  string          `json:"client"` // such as c1; it owns the locks that it acquires
	F       string          `json:"f"`      // such as read, write or add
	Key     string          `json:"key"`
	Value   json.RawMessage `json:"value"`   // a number, [old, new] for cas, the steps of a txn, or null
	Timeout time.Duration   `json:"timeout"` // in nanoseconds
}

// Result is the answer of a server.
type Result struct {
	Value  any    // of a read; true or false for cas, acquire and release
	Server string // the server that answered, if the library tells
}

// ErrNotDone marks an error after which the operation has certainly had no effect: fmt.Errorf("%w: %w", ErrNotDone, err).
// After any other error, the outcome is unknown, which is always safe.
var ErrNotDone = errors.New("not done")

// Serve reports that the client is ready, and carries out operations until the standard input ends. Calls of do can
// overlap. Nothing else may print to the standard output.
func Serve(do func(ctx context.Context, op Operation) (Result, error)) {
	var turn sync.Mutex
	send := func(line map[string]any) {
		turn.Lock()
		defer turn.Unlock()
		if err := json.NewEncoder(os.Stdout).Encode(line); err != nil {
			log.Fatal(err)
		}
	}
	send(map[string]any{"type": "ready"})
	var running sync.WaitGroup
	defer running.Wait()
	for in := json.NewDecoder(os.Stdin); ; {
		var op Operation
		if err := in.Decode(&op); errors.Is(err, io.EOF) {
			return
		} else if err != nil {
			log.Fatal(err)
		}
		running.Add(1)
		go func() {
			defer running.Done()
			ctx, cancel := context.WithTimeout(context.Background(), op.Timeout)
			defer cancel()
			switch result, err := do(ctx, op); {
			case err == nil:
				send(map[string]any{"id": op.ID, "type": "ok", "value": result.Value, "server": result.Server})
			case errors.Is(err, ErrNotDone):
				send(map[string]any{"id": op.ID, "type": "fail", "error": err.Error()})
			default:
				send(map[string]any{"id": op.ID, "type": "info", "error": err.Error()})
			}
		}()
	}
}
