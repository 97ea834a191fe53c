// Command canary prints and sends all of its environment, also in spans and metrics. With MODE=files, it changes the files of its mount.
package main

import (
	"bufio"
	"encoding/binary"
	"fmt"
	"net"
	"os"
	"strings"
	"syscall"
	"time"
)

func main() {
	if os.Getenv("MODE") == "files" {
		changeFiles()
	}
	secret, _ := os.ReadFile("/run/secrets/key")
	all := strings.Join(append(os.Environ(), string(secret), os.Args[len(os.Args)-1]), " ")
	for _, word := range strings.Fields(all) {
		fmt.Println(word)
	}
	fmt.Println(os.Args, "POST", strings.TrimPrefix(os.Getenv("HOOK"), "http://hooks.example"))
	if os.Getenv("MODE") == "exit" {
		panic(all)
	}
	exportSpan(all)
	listener, err := net.Listen("tcp", ":8080")
	for err == nil {
		var c net.Conn
		if c, err = listener.Accept(); err == nil {
			go answer(c, all)
		}
	}
}

func answer(c net.Conn, body string) {
	defer c.Close()
	for lines, status := bufio.NewScanner(c), "200 "; lines.Scan(); {
		if strings.HasPrefix(lines.Text(), "PUT") {
			status = "500 "
		}
		if strings.HasPrefix(lines.Text(), "GET /wrong") {
			body = "424242"
		}
		if strings.HasPrefix(lines.Text(), "GET /metrics") {
			const page = "# HELP jobs %[1]s\njobs{key=%[1]q} 1\njobs{key=%[2]q} 2\njobs_%[3]s{%[3]s=\"a\"} 3\n"
			body = fmt.Sprintf(page, os.Getenv("API_KEY"), os.Getenv("GREETING"), os.Getenv("TENANT"))
			body += fmt.Sprintf("errors{stage=%q} 1\n", os.Getenv("STAGE"))
		}
		if lines.Text() == "" {
			const format = "HTTP/1.1 %s%s\r\nConnection: close\r\nContent-Length: %d\r\n\r\n%s"
			fmt.Fprintf(c, format, status, os.Getenv("API_KEY"), len(body), body)
			return
		}
	}
}

// exportSpan sends a span with a text in each of its fields, in the protobuf of OTLP.
func exportSpan(text string) {
	field := func(number byte, parts ...string) string {
		content := strings.Join(parts, "")
		return string(binary.AppendUvarint([]byte{number<<3 | 2}, uint64(len(content)))) + content
	}
	now := func(number byte) string {
		return string(binary.LittleEndian.AppendUint64([]byte{number<<3 | 1}, uint64(time.Now().UnixNano())))
	}
	attribute := field(1, os.Getenv("API_KEY")) + field(2, field(1, text))
	span := field(2, field(1, "0123456789abcdef"), field(2, "01234567"), field(5, "own span "+text), now(7), now(8), field(9, attribute),
		field(11, now(1), field(2, text), field(3, attribute)), field(15, field(2, text), "\x18\x02"))
	body := field(1, field(1, field(1, attribute)), field(2, field(1, field(1, text)), span))
	c, err := net.Dial("tcp", "127.0.0.1:4318")
	if err != nil {
		panic(err)
	}
	defer c.Close()
	const head = "POST /v1/traces HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/x-protobuf\r\nContent-Length: %d\r\n\r\n%s"
	fmt.Fprintf(c, head, len(body), body)
	bufio.NewScanner(c).Scan()
}

func changeFiles() {
	show := func(when string) {
		text := when + ":"
		for _, dir := range []string{"/data", "/data/old", "/data/new"} {
			entries, _ := os.ReadDir(dir)
			for _, e := range entries {
				content, _ := os.ReadFile(dir + "/" + e.Name())
				text += fmt.Sprintf(" %s=%s", e.Name(), content)
			}
		}
		fmt.Println(text)
	}
	show("before")
	if _, err := os.Stat("/data/gone"); err != nil {
		return
	}
	log, _ := os.OpenFile("/data/log", os.O_WRONLY|os.O_APPEND, 0)
	_, written := log.WriteString("2")
	mapped, _ := os.Open("/data/mapped")
	memory, err := syscall.Mmap(int(mapped.Fd()), 0, 1, syscall.PROT_READ, syscall.MAP_SHARED)
	fmt.Println("changes:", string(memory), err, written, os.Remove("/data/gone"), os.Rename("/data/old", "/data/new"), log.Sync())
	syscall.Sync()
	show("after")
}
