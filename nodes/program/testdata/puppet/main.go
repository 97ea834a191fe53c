// Command puppet is a service that does what its arguments say. Each argument is a route with its steps:
//
//	POST /pay => if restarted => say 500 broken => say 200 {"paid": true}
//
// The route START runs before the service listens. In a step, $key is the last part of the path, $body is the request,
// $value is what a step put has stored for the key, and $token is the variable API_TOKEN.
package main

import (
	"bufio"
	"encoding/binary"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"path"
	"strconv"
	"strings"
	"sync"
	"time"
)

var (
	restarted bool
	values    sync.Map
)

func main() {
	log.SetFlags(0)
	_, err := os.Stat("/started")
	restarted = err == nil
	marker, err := os.Create("/started")
	must(err)
	must(marker.Sync())
	for _, route := range os.Args[1:] {
		steps := strings.Split(route, " => ")
		if steps[0] == "START" {
			for status, _ := perform(steps[1:], "", ""); status != http.StatusOK; status, _ = perform(steps[1:], "", "") {
				time.Sleep(20 * time.Millisecond)
			}
			continue
		}
		http.HandleFunc(steps[0], func(w http.ResponseWriter, r *http.Request) {
			body, _ := io.ReadAll(r.Body)
			status, text := perform(steps[1:], path.Base(r.URL.Path), string(body))
			if r.URL.Query().Has("hints") {
				w.WriteHeader(http.StatusEarlyHints)
			}
			w.WriteHeader(status)
			fmt.Fprint(w, text)
		})
	}
	must(http.ListenAndServe(":80", nil))
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func perform(steps []string, key, body string) (status int, text string) {
	for i := 0; i < len(steps); i++ {
		stored, known := values.Load(key)
		placeholders := strings.NewReplacer("$key", key, "$body", body, "$value", fmt.Sprint(stored), "$token", os.Getenv("API_TOKEN"))
		step := placeholders.Replace(steps[i])
		verb, rest, _ := strings.Cut(step, " ")
		first, second, _ := strings.Cut(rest, " ")
		var err error
		switch verb {
		case "if": // the next step runs only if all words hold
			host, _ := os.Hostname()
			facts := map[string]bool{host: true, "restarted": restarted, "new": !known}
			for word := range strings.FieldsSeq(rest) {
				if !facts[word] {
					i++
					break
				}
			}
		case "say":
			status, _ = strconv.Atoi(first)
			return status, second
		case "put":
			values.Store(key, body)
		case "print":
			log.Print(rest)
		case "begin": // a line
			fmt.Print(rest)
		case "exit":
			log.Print(second)
			status, _ = strconv.Atoi(first)
			os.Exit(status)
		case "sleep":
			d, _ := time.ParseDuration(rest)
			time.Sleep(d)
		case "post":
			err = post(first, second)
		case "sql":
			err = query(rest)
		default:
			log.Fatalf("unknown step %q", step)
		}
		if err != nil {
			return http.StatusInternalServerError, err.Error()
		}
	}
	return http.StatusOK, ""
}

// post sends a request whose header Key is always the same.
func post(url, body string) error {
	request, err := http.NewRequest(http.MethodPost, url, strings.NewReader(body))
	if err != nil {
		return err
	}
	request.Header.Set("Key", "same")
	answer, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	return answer.Body.Close()
}

// query sends statements to PostgreSQL in one message, on a new connection.
func query(sql string) error {
	conn, err := net.Dial("tcp", "db:5432")
	if err != nil {
		return err
	}
	defer conn.Close()
	in := bufio.NewReader(conn)
	for _, m := range []struct{ kind, body string }{{"", "\x00\x03\x00\x00user\x00postgres\x00\x00"}, {"Q", sql + "\x00"}} {
		if _, err := conn.Write(append(binary.BigEndian.AppendUint32([]byte(m.kind), uint32(4+len(m.body))), m.body...)); err != nil {
			return err
		}
		if err := awaitReady(in); err != nil {
			return err
		}
	}
	return nil
}

func awaitReady(in io.Reader) error {
	for {
		var head struct {
			Kind byte
			Size uint32
		}
		if err := binary.Read(in, binary.BigEndian, &head); err != nil {
			return err
		}
		body := make([]byte, head.Size-4)
		if _, err := io.ReadFull(in, body); err != nil {
			return err
		}
		switch head.Kind {
		case 'E':
			return fmt.Errorf("%q", body)
		case 'Z':
			return nil
		}
	}
}
