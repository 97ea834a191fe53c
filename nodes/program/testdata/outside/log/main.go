// Command log keeps a set of numbers in a topic of Kafka.
package main

import (
	"fmt"
	"io"
	"log"
	"net/http"
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"
)

func main() {
	broker := kgo.SeedBrokers("kafka:29092")
	producer, err := kgo.NewClient(broker, kgo.DefaultProduceTopic("numbers"))
	if err != nil {
		log.Fatal(err)
	}
	http.HandleFunc("POST /{key}", func(w http.ResponseWriter, r *http.Request) {
		value, err := io.ReadAll(r.Body)
		if err == nil {
			err = producer.ProduceSync(r.Context(), kgo.KeySliceRecord([]byte(r.PathValue("key")), value)).FirstErr()
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	})
	http.HandleFunc("GET /{key}", func(w http.ResponseWriter, r *http.Request) {
		end := kgo.StringRecord("end")
		if err := producer.ProduceSync(r.Context(), end).FirstErr(); err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		consumer, err := kgo.NewClient(broker, kgo.ConsumeTopics("numbers"))
		if err != nil {
			log.Fatal(err)
		}
		defer consumer.Close()
		var values []string
		for offset := int64(-1); offset < end.Offset; {
			if r.Context().Err() != nil {
				return
			}
			consumer.PollFetches(r.Context()).EachRecord(func(record *kgo.Record) {
				if offset = record.Offset; string(record.Key) == r.PathValue("key") {
					values = append(values, string(record.Value))
				}
			})
		}
		_, _ = fmt.Fprint(w, "[", strings.Join(values, " "), "]") // the client may be gone
	})
	log.Fatal(http.ListenAndServe(":8080", nil))
}
