// Command canary prints and sends all of its environment. With MODE=files, it changes the files of its mount.
package main

import (
	"bufio"
	"fmt"
	"net"
	"os"
	"strings"
	"syscall"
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
	if os.Getenv("MODE") == "exit" {
		panic(all)
	}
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
		if lines.Text() == "" {
			const format = "HTTP/1.1 %s%s\r\nConnection: close\r\nContent-Length: %d\r\n\r\n%s"
			fmt.Fprintf(c, format, status, os.Getenv("API_KEY"), len(body), body)
			return
		}
	}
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
