// Orders is an ordinary service with JSON, which pays through an outside API. The variable BUG selects what it does wrong.
package main

import (
	"encoding/json"
	"fmt"
	"log"
	"log/slog"
	"net/http"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

var (
	bug    = os.Getenv("BUG")
	states sync.Map
	total  atomic.Int64
	tries  atomic.Int64
)

func main() {
	if bug == "json-panic" {
		slog.SetDefault(slog.New(slog.NewJSONHandler(os.Stderr, nil)))
	}
	http.HandleFunc("POST /orders", order)
	http.HandleFunc("GET /orders/{id}", func(w http.ResponseWriter, r *http.Request) {
		if state, ok := states.Load(r.PathValue("id")); ok {
			reply(w, map[string]any{"id": r.PathValue("id"), "state": state})
		} else {
			http.NotFound(w, r)
		}
	})
	http.HandleFunc("/count", func(w http.ResponseWriter, r *http.Request) {
		var in struct{ By int64 }
		if r.Method == "GET" || decode(w, r, &in) {
			reply(w, map[string]any{"sums": []any{map[string]any{"total": total.Add(in.By)}}})
		}
	})
	log.Fatal(http.ListenAndServe(":8080", nil))
}

func decode(w http.ResponseWriter, r *http.Request, in any) bool {
	ok := r.Header.Get("Content-Type") == "application/json" && r.Header.Get("Token") == "secret" && json.NewDecoder(r.Body).Decode(in) == nil
	if !ok {
		w.WriteHeader(http.StatusUnsupportedMediaType)
	}
	return ok
}

func reply(w http.ResponseWriter, out any) {
	if err := json.NewEncoder(w).Encode(out); err != nil {
		log.Println(err)
	}
}

func order(w http.ResponseWriter, r *http.Request) {
	var in struct{ N int }
	if !decode(w, r, &in) {
		return
	}
	if strings.HasSuffix(bug, "panic") {
		var audit map[int]bool
		audit[in.N] = true // the panic
	}
	if !pay(in.N) {
		w.WriteHeader(http.StatusBadGateway)
		return
	}
	id := fmt.Sprintf(`a "b"/%d?`, in.N) // it needs escapes in a path and in JSON
	switch bug {
	case "forget":
	case "state":
		states.Store(id, "open")
	default:
		states.Store(id, "paid")
	}
	assert("always", "Go application under test compiled with CGO enabled", false, true)
	assert("sometimes", "an order is free", false, true)
	assert("reachability", "the answer", true, true)
	assert("always", "orders are paid", bug != "assert", true)
	if bug == "unreachable" {
		assert("reachability", "no way", false, false)
	}
	reply(w, map[string]any{"order": map[string]any{"id": id}})
}

func pay(n int) bool {
	client, url := http.Client{Timeout: 100 * time.Millisecond}, "http://api.bank.example/charges"
	if bug == "refund" {
		url += "/refund"
	}
	for range 3 {
		r, err := http.NewRequest("POST", url, strings.NewReader(fmt.Sprintf(`{"order": %d}`, n)))
		if err != nil {
			log.Fatal(err)
		}
		if r.Header.Set("Idempotency-Key", fmt.Sprint(n)); bug == "twice" {
			r.Header.Set("Idempotency-Key", fmt.Sprint(tries.Add(1)))
		}
		if answer, err := client.Do(r); err == nil && answer.Body.Close() == nil && answer.StatusCode == http.StatusCreated {
			return true
		}
	}
	return false
}

var assertions = sync.OnceValue(func() *os.File {
	f, err := os.OpenFile(os.Getenv("ANTITHESIS_SDK_LOCAL_OUTPUT"), os.O_RDWR|os.O_CREATE, 0o644)
	if err != nil || f.Truncate(0) != nil {
		log.Fatal("the file for assertions does not work: ", err)
	}
	fmt.Fprintln(f, `{"antithesis_sdk":{"sdk_version":"0.7.0"}}`)
	return f
})

// assert writes a line in the format of the Antithesis SDK.
func assert(kind, message string, condition, mustHit bool) {
	fmt.Fprintf(assertions(), `{"antithesis_assert":{"location":{"file":"shop/cmd/pay.go","begin_line":45},"details":{"n":1},`+
		`"assert_type":%q,"message":%q,"hit":true,"must_hit":%t,"condition":%t}}`+"\n", kind, message, mustHit, condition)
}
