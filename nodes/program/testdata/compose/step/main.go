// Command step prints what it sees, and waits for a time. Then it ends, or listens.
package main

import (
	"fmt"
	"log"
	"net"
	"os"
	"time"
)

func main() {
	folder, _ := os.Getwd()
	note, _ := os.ReadFile("note.txt")
	login, _ := net.LookupHost("login")
	fmt.Printf("second %d in %s: %q %q %d\n", time.Now().Second(), folder, note, os.Getenv("GREETING"), len(login))
	wait, _ := time.ParseDuration(os.Args[1])
	time.Sleep(wait)
	if len(os.Args) > 2 {
		l, err := net.Listen("tcp", ":80")
		for err == nil {
			_, err = l.Accept()
		}
		log.Fatal(err)
	}
}
