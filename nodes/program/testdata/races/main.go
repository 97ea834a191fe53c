// Races is a counter. The variable MODE selects how it lets others overtake it between its read and its write.
package main

import (
	"bufio"
	"fmt"
	"io"
	"log"
	"net"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

var (
	mu      sync.Mutex
	rw      sync.RWMutex
	count   int
	shared  sync.Map
	turn    = make(chan bool, 1)
	closed  = make(chan bool)
	number  atomic.Int64
	pointer atomic.Pointer[int]
	quiet   = log.New(struct{ io.Writer }{io.Discard}, "", 0)
)

// add returns the new total. The tests look for the comments.
func add(mode string, more int) (n int) {
	switch mode {
	case "mutex":
		mu.Lock()
		n = count + more
		mu.Unlock()
		mu.Lock() // race: mutex
		count = n
		mu.Unlock()
	case "rwmutex":
		rw.RLock()
		n = count + more
		rw.RUnlock()
		rw.Lock() // race: rwmutex
		count = n
		rw.Unlock()
	case "map":
		old, _ := shared.LoadOrStore(0, 0)
		n = old.(int) + more
		shared.Store(0, n) // race: map
	case "channel":
		n = count + more
		<-closed // race: channel
		count = n
	case "atomic":
		n = int(number.Load()) + more
		number.Store(int64(n)) // race: atomic
	case "pointer":
		next := *pointer.Load() + more
		pointer.Store(&next) // race: pointer
		n = next
	case "library":
		n = count + more
		quiet.Println(n) // race: library
		count = n
	case "correct":
		mu.Lock()
		defer mu.Unlock()
		turn <- true
		n = int(number.Add(int64(more)))
		<-turn
	case "busy":
		go func() {
			for start := time.Now(); time.Since(start) < 100*time.Millisecond; {
			}
		}()
		n = int(number.Add(int64(more)))
	}
	return n
}

// keepTime computes while another goroutine counts ticks, and then spins until a timer ends that.
func keepTime() {
	var ticks atomic.Int32
	go func() {
		for range time.Tick(20 * time.Millisecond) {
			ticks.Add(1)
		}
	}()
	for start := time.Now(); time.Since(start) < 120*time.Millisecond; {
	}
	fmt.Println("ticks:", ticks.Load())
	var done atomic.Bool
	time.AfterFunc(time.Millisecond, func() { done.Store(true) })
	for !done.Load() {
	}
	fmt.Println("the spin has ended")
}

// useAtomics prints the results of all wrapped functions.
func useAtomics() {
	var a atomic.Int32
	var b atomic.Uint32
	var c atomic.Int64
	var d atomic.Uint64
	a.Store(-5)
	b.Store(1 << 31)
	c.Store(-5 << 40)
	d.Store(1 << 63)
	fmt.Println(a.Add(-1), a.Swap(12), a.CompareAndSwap(1, 2), a.CompareAndSwap(12, 14), a.And(7), a.Or(-8), a.Load())
	fmt.Println(b.Add(^uint32(0)), b.Swap(12), b.CompareAndSwap(1, 2), b.CompareAndSwap(12, 14), b.And(7), b.Or(8), b.Load())
	fmt.Println(c.Add(-1), c.Swap(12), c.CompareAndSwap(1, 2), c.CompareAndSwap(12, 14), c.And(7), c.Or(-8), c.Load())
	fmt.Println(d.Add(^uint64(0)), d.Swap(12), d.CompareAndSwap(1, 2), d.CompareAndSwap(12, 14), d.And(7), d.Or(8), d.Load())
}

func main() {
	mode := os.Getenv("MODE")
	switch mode {
	case "time":
		keepTime()
		return
	case "atomics":
		useAtomics()
		return
	}
	pointer.Store(new(int))
	close(closed)
	l, err := net.Listen("tcp", ":8080")
	for err == nil {
		var c net.Conn
		if c, err = l.Accept(); err == nil {
			go serve(c, mode)
		}
	}
	log.Fatal(err)
}

// serve speaks just enough HTTP, so that the program loads fast.
func serve(c net.Conn, mode string) {
	defer c.Close()
	for lines := bufio.NewScanner(c); lines.Scan(); {
		more := strings.Count(lines.Text(), "POST")
		for lines.Scan() && lines.Text() != "" {
		}
		body := fmt.Sprint(add(mode, more))
		fmt.Fprintf(c, "HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n%s", len(body), body)
	}
}
