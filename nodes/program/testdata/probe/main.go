// Probe is a server on which the tests try what the simulation offers to programs.
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"time"
	"unsafe"
)

func main() {
	log.SetFlags(log.Lmicroseconds)
	if len(os.Args) < 2 {
		fmt.Println("args:", os.Args, "env:", os.Environ())
		return
	}
	switch os.Args[1] {
	case "panic":
		fmt.Println("about to fail")
		panic("no configuration")
	case "spin":
		fmt.Println("spinning")
		for i := 0; ; i++ {
		}
	case "fill":
		var all [][]byte
		for {
			all = append(all, make([]byte, 1<<20))
		}
	case "host":
		reachHost()
	case "files":
		useFiles()
	case "full":
		fillDisk()
	case "udp":
		echoDatagrams()
	case "ask-udp":
		askDatagrams()
	case "serve":
		serve()
	}
}

// reachHost tries to reach the machine that runs the simulation.
func reachHost() {
	_, err := os.ReadFile("/etc/os-release")
	fmt.Println("file:", err)
	_, err = os.Stat(os.Args[2])
	fmt.Println("source:", err)
	_, err = net.DialTimeout("tcp", "192.0.2.1:80", time.Second)
	fmt.Println("address:", err)
	_, err = net.LookupHost("example.com")
	fmt.Println("name:", err)
	fmt.Println("command:", exec.Command("/bin/true").Run() != nil)
	fmt.Println("variables:", os.Environ())
	entries, err := os.ReadDir("/")
	fmt.Println("root:", entries, err)
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func useFiles() {
	check(os.MkdirAll("/data/old", 0o755))
	check(os.WriteFile("/data/old/a", []byte("one\n"), 0o644))
	f, err := os.OpenFile("/data/old/a", os.O_APPEND|os.O_RDWR, 0)
	check(err)
	_, err = f.WriteString("two\n")
	check(err)
	ticks := 0
	done := make(chan bool)
	go func() {
		for range 3 {
			time.Sleep(100 * time.Microsecond)
			ticks++
		}
		close(done)
	}()
	check(f.Sync()) // other goroutines run meanwhile
	fmt.Println("ticks during the sync:", ticks)
	<-done
	_, err = f.Seek(-4, io.SeekEnd)
	check(err)
	end, err := io.ReadAll(f)
	fmt.Printf("end: %q %v\n", end, err)
	check(f.Truncate(4))
	check(os.Rename("/data/old", "/data/new"))
	check(os.WriteFile("/data/new/b", nil, 0o644))
	check(filepath.Walk("/data", func(name string, info os.FileInfo, err error) error {
		fmt.Println(name, info.Size(), info.IsDir(), err)
		return err
	}))
	useMemory("/data/new/b")
	fmt.Println("not empty:", os.Remove("/data/new"))
	check(os.RemoveAll("/data"))
	_, err = os.Stat("/data")
	fmt.Println("removed:", errors.Is(err, os.ErrNotExist))
}

// useMemory changes a file in memory and the memory through the file.
func useMemory(name string) {
	f, err := os.OpenFile(name, os.O_RDWR|os.O_SYNC, 0)
	check(err)
	check(f.Truncate(5000))
	check(syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB))
	b, err := syscall.Mmap(int(f.Fd()), 0, 8192, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED)
	check(err)
	copy(b[4094:], "abcd")
	_, err = f.WriteAt([]byte("X"), 4095)
	check(err)
	got := make([]byte, 4)
	_, err = f.ReadAt(got, 4094)
	check(err)
	fmt.Printf("memory: %q, file: %q\n", b[4094:4098], got)
	_, _, e := syscall.Syscall(syscall.SYS_MSYNC, uintptr(unsafe.Pointer(&b[0])), uintptr(len(b)), syscall.MS_SYNC)
	fmt.Println("synced:", e == 0)
	check(syscall.Munmap(b))
	check(f.Close())
}

// fillDisk writes after the disk has become full.
func fillDisk() {
	f, err := os.OpenFile("a", os.O_CREATE|os.O_RDWR|os.O_APPEND, 0o644)
	check(err)
	_, err = f.Write(make([]byte, 4000))
	check(err)
	time.Sleep(time.Second)
	n, err := f.Write(make([]byte, 200))
	fmt.Println("written:", n, err)
	n, err = f.Write(make([]byte, 200))
	fmt.Println("written:", n, errors.Is(err, syscall.ENOSPC))
	check(f.Truncate(8192))
	b, err := syscall.Mmap(int(f.Fd()), 0, 8192, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED)
	check(err)
	b[0] = 1
	check(f.Sync())
	fmt.Println("synced")
	b[5000] = 1
	check(f.Sync())
}

func echoDatagrams() {
	conn, err := net.ListenPacket("udp", ":7")
	check(err)
	buffer := make([]byte, 1500)
	for {
		n, from, err := conn.ReadFrom(buffer)
		check(err)
		fmt.Printf("%q\n", buffer[:n])
		_, err = conn.WriteTo(buffer[:n], from)
		check(err)
	}
}

func askDatagrams() {
	time.Sleep(100 * time.Millisecond)
	conn, err := net.Dial("udp", os.Args[2]+":7")
	check(err)
	_, err = conn.Write([]byte("hello from b"))
	check(err)
	buffer := make([]byte, 1500)
	n, err := conn.Read(buffer)
	check(err)
	fmt.Printf("%s answers %q\n", os.Args[2], buffer[:n])
}

func serve() {
	host, _ := os.Hostname()
	mux := http.NewServeMux()
	mux.HandleFunc("/hello", func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		fmt.Fprintf(w, "%s says %s to %s\n", host, r.Method, body)
	})
	mux.HandleFunc("/ask/{peer}", func(w http.ResponseWriter, r *http.Request) {
		ctx, cancel := context.WithTimeout(r.Context(), time.Duration(100+rand.IntN(100))*time.Millisecond)
		defer cancel()
		request, _ := http.NewRequestWithContext(ctx, "POST", "http://"+r.PathValue("peer")+":8080/hello", strings.NewReader(host))
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			log.Print(err)
			http.Error(w, err.Error(), http.StatusBadGateway)
			return
		}
		defer response.Body.Close()
		io.Copy(w, response.Body)
	})
	server := &http.Server{Addr: ":8080", Handler: mux}
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGTERM)
	go func() {
		log.Print("got ", <-signals)
		server.Shutdown(context.Background())
	}()
	log.Print(host, " listens")
	log.Print(server.ListenAndServe())
	time.Sleep(time.Second)
	log.Print("done")
}
