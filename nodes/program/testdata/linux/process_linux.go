package main

import (
	"crypto/rand"
	"io"
	"os"
	"os/signal"
	"runtime"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/orrery-sim/orrery/nodes/program/testdata/linux/assembly"
)

func pipes() {
	r, w, err := os.Pipe()
	check(err)
	go func() {
		must(w.Write(make([]byte, 1<<20)))
		check(w.Close())
	}()
	show("a pipe", must(io.Copy(io.Discard, r)), failure(r.Seek(0, io.SeekStart)))
	var ends [2]int
	check(syscall.Pipe(ends[:]))
	wait := []unix.PollFd{{Fd: int32(ends[0]), Events: unix.POLLIN}}
	time.AfterFunc(20*time.Millisecond, func() { must(syscall.Write(ends[1], []byte("late"))) })
	show("a read that blocks", must(syscall.Read(ends[0], make([]byte, 9))))
	show("poll", must(unix.Poll(wait, 0)), must(syscall.Write(ends[1], []byte("x"))), must(unix.Poll(wait, 0)))
	check(syscall.Close(ends[0]))
	show("a pipe without a reader", failure(syscall.Write(ends[1], []byte("x"))))
}

func process() {
	var name unix.Utsname
	check(unix.Uname(&name))
	show("system", runtime.GOOS, unix.ByteSliceToString(name.Sysname[:]), os.Getpagesize(), failure(os.Executable()), failure(os.Hostname()))
	show("a package with assembly", assembly.Double(21))
	show("time zones", time.Date(2024, 7, 1, 12, 0, 0, 0, time.UTC).In(must(time.LoadLocation("Asia/Kathmandu"))).Format(time.DateTime))
	show("random bytes", must(rand.Read(make([]byte, 40))))
	show("a file is no terminal", failure(unix.IoctlGetTermios(fd(open("a", 0)), unix.TCGETS)))
	var limit syscall.Rlimit
	show("limits", syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit), limit.Cur >= 256)
	var now unix.Timeval
	show("the time of day", unix.Gettimeofday(&now), time.Since(time.Unix(now.Unix())) < time.Minute)
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGUSR1)
	signal.Ignore(syscall.SIGHUP)
	show("signals", syscall.Kill(unix.Getpid(), syscall.SIGHUP), syscall.Kill(os.Getpid(), syscall.SIGUSR1), <-signals)
}
