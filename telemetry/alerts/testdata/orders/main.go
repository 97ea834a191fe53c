// Command orders needs some seconds to start, counts its requests, and serves the count as metrics.
package main

import (
	"fmt"
	"log"
	"net/http"
	"sync/atomic"
	"time"
)

const page = `# TYPE orders_total counter
orders_total{job="own"} %d
# TYPE order_seconds histogram
order_seconds_bucket{le="1"} %[1]d
order_seconds_bucket{le="+Inf"} %[1]d
order_seconds_sum 0
order_seconds_count %[1]d
`

func main() {
	time.Sleep(1500 * time.Millisecond)
	var orders atomic.Int64
	http.HandleFunc("/orders", func(http.ResponseWriter, *http.Request) { orders.Add(1) })
	http.HandleFunc("/metrics", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintf(w, page, orders.Load()) })
	http.HandleFunc("/broken", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintln(w, "<html>") })
	log.Fatal(http.ListenAndServe(":8080", nil))
}
