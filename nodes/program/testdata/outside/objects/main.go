// Command objects keeps registers in a bucket of S3.
package main

import (
	"io"
	"log"
	"net/http"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"
)

func main() {
	// A retry of a write could overwrite a later one.
	client, err := minio.New("s3:9000", &minio.Options{Creds: credentials.NewStaticV4("user", "secret", ""), MaxRetries: 1})
	if err != nil {
		log.Fatal(err)
	}
	http.HandleFunc("PUT /{key}", func(w http.ResponseWriter, r *http.Request) {
		if _, err := client.PutObject(r.Context(), "shop", r.PathValue("key"), r.Body, r.ContentLength, minio.PutObjectOptions{}); err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	})
	http.HandleFunc("GET /{key}", func(w http.ResponseWriter, r *http.Request) {
		var value []byte
		object, err := client.GetObject(r.Context(), "shop", r.PathValue("key"), minio.GetObjectOptions{})
		if err == nil {
			value, err = io.ReadAll(object)
		}
		switch {
		case err == nil:
			_, _ = w.Write(value) // the client may be gone
		case minio.ToErrorResponse(err).Code == "NoSuchKey":
			http.NotFound(w, r)
		default:
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	})
	log.Fatal(http.ListenAndServe(":8080", nil))
}
