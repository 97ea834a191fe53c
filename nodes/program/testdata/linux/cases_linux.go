package main

import (
	"io"
	"log"
	"net"
	"os"
	"os/exec"
	"syscall"
	"time"

	"github.com/orrery-sim/orrery/nodes/program/testdata/linux/chosen"
	"github.com/orrery-sim/orrery/nodes/program/testdata/linux/needscgo"
)

func dial(port string) net.Conn {
	time.Sleep(100 * time.Millisecond)
	return keep(must(net.Dial("tcp", "server:"+port)))
}

func accept(address string) net.Conn { return must(must(net.Listen("tcp", address)).Accept()) }

// cases run only in the simulation, where one node has the name server.
var cases = map[string]func(){
	"files": func() { show("files", chosen.System, needscgo.System) },

	"listen-privately": func() {
		go accept("127.0.0.1:7000")
		accept(":7001")
		time.Sleep(time.Hour)
	},
	"dial-both": func() {
		dial("7001")
		show("private", failure(net.Dial("tcp", "server:7000")))
	},

	"idle": func() { must(io.Copy(io.Discard, accept(":7000"))) },
	"wait": func() {
		c, start := dial("7000"), time.Now()
		show("waited", failure(c.Read(make([]byte, 1))), time.Since(start).Round(time.Second))
	},

	"count-reads": func() {
		c, b := accept(":7000"), make([]byte, 1<<20)
		split, total := false, 0
		for total < 40*9000 {
			n := must(c.Read(b))
			split, total = split || n < 9000, total+n
		}
		time.Sleep(time.Second)
		show("split and joined", split, must(c.Read(b)))
		time.Sleep(time.Second)
		check(c.Close())
	},
	"write-blocks": func() {
		c := dial("7000")
		for range 43 {
			must(c.Write(make([]byte, 9000)))
			time.Sleep(10 * time.Millisecond)
		}
		time.Sleep(1500 * time.Millisecond)
		show("unread", send(c, "x"), failure(c.Read(make([]byte, 1))), send(c, "x"))
	},

	"count-starts": func() {
		f := open("count", os.O_CREATE|os.O_RDWR)
		check(f.Truncate(1))
		check(f.Sync())
		b := must(syscall.Mmap(fd(f), 0, 1, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED))
		b[0]++
		show("start", b[0])
		for range time.Tick(time.Second) {
		}
	},

	"needs-clone": func() { log.Fatal(exec.Command("/dev/null").Run()) },
	"needs-later": func() {
		_, err := syscall.InotifyInit1(0)
		write("cleanup", "")
		log.Fatal(err)
	},
	"goes-on": func() {
		log.Print("warnings: ", failure(syscall.InotifyInit1(0)), failure(os.Open("/proc/self/stat")))
		write("work", "")
		panic("a bug")
	},
	"outgrows": func() {
		f := open("db", os.O_CREATE|os.O_RDWR)
		must(syscall.Mmap(fd(f), 0, 1<<30, syscall.PROT_READ, syscall.MAP_SHARED))
		check(f.Truncate(100 << 20))
	},
}
