// Store is a server and its client, on which the tests try the fields of scenario files.
package main

import (
	"fmt"
	"net"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"time"
)

var flavour = "plain"

func main() {
	switch args := os.Args[2:]; os.Args[1] {
	case "look":
		look(args)
	case "lead":
		lead()
	case "index":
		index()
	case "serve":
		serve()
	case "client":
		client(strings.Split(args[0], ","))
	case "fill":
		for all := [][]byte{}; ; fmt.Println("has", len(all)) {
			all = append(all, make([]byte, 1<<20))
		}
	}
}

// look prints files and the addresses of names, changes each file, and waits for SIGTERM.
func look(names []string) {
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, syscall.SIGTERM)
	fmt.Println(flavour, time.Now().UTC().Format(time.DateOnly), os.Getenv("WORD"))
	for _, name := range names {
		if name[0] != '/' {
			addresses, _ := net.LookupHost(name)
			slices.Sort(addresses)
			fmt.Println(name, addresses)
			continue
		}
		content, err := os.ReadFile(name)
		fmt.Printf("%s %q %v\n", name, content, err)
		fmt.Println("change:", os.WriteFile(name, []byte("changed"), 0o644))
	}
	fmt.Println("large file:", os.WriteFile("/large", make([]byte, 1<<20), 0o644))
	<-stop
	fmt.Println("stopping")
}

// lead lets n1 lead in the first second, and n2 in the next.
func lead() {
	fmt.Println("became follower")
	time.Sleep(map[string]time.Duration{"n1": 0, "n2": time.Second, "n3": time.Hour}[os.Getenv("HOSTNAME")])
	fmt.Println("became the leader of term 1")
	time.Sleep(time.Hour)
}
