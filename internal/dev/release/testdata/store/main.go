// Command store keeps values in memory, so a restart loses them.
package main

import (
	"io"
	"log"
	"net/http"
	"sync"
)

var values sync.Map

func main() {
	http.HandleFunc("GET /kv/{key}", func(w http.ResponseWriter, r *http.Request) {
		if value, ok := values.Load(r.PathValue("key")); ok {
			w.Write(value.([]byte))
		} else {
			http.NotFound(w, r)
		}
	})
	http.HandleFunc("PUT /kv/{key}", func(w http.ResponseWriter, r *http.Request) {
		if value, err := io.ReadAll(r.Body); err == nil {
			values.Store(r.PathValue("key"), value)
		}
	})
	log.Fatal(http.ListenAndServe(":8080", nil))
}
