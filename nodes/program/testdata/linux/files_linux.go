package main

import (
	"fmt"
	"io"
	"os"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

func write(name, text string) string {
	check(os.WriteFile(name, []byte(text), 0o666))
	return name
}

func read(name string) string              { return fmt.Sprintf("%q", must(os.ReadFile(name))) }
func open(name string, flags int) *os.File { return keep(must(os.OpenFile(name, flags, 0o666))) }
func stat(name string) *syscall.Stat_t     { return must(os.Lstat(name)).Sys().(*syscall.Stat_t) }
func fd(f *os.File) int                    { return int(f.Fd()) }

func opening() {
	syscall.Umask(0o027)
	write("a", "abc")
	show("write to a read-only file", failure(open("a", os.O_RDONLY).WriteString("x")))
	show("read from a write-only file", failure(open("a", os.O_WRONLY).Read(make([]byte, 1))))
	show("truncate a read-only file", open("a", os.O_RDONLY).Truncate(0))
	show("create exclusively", failure(os.OpenFile("a", os.O_CREATE|os.O_EXCL, 0o666)))
	show("open a file as a folder", failure(os.OpenFile("a", syscall.O_DIRECTORY, 0)), failure(os.Open("a/")), failure(os.Open("a/b")))
	show("open in a missing folder", failure(os.Create("none/a")), failure(os.Open("none/../a")))
	show("long names", failure(os.Create(strings.Repeat("n", 255))), failure(os.Create(strings.Repeat("n", 256))))
	one, other := open("a", os.O_APPEND|os.O_WRONLY), open("a", os.O_APPEND|os.O_WRONLY|os.O_SYNC)
	must(one.WriteString("1"))
	must(other.WriteString("2"))
	must(one.Seek(0, io.SeekStart))
	must(one.WriteString("3"))
	show("append twice", read("a"))
	f := open("a", os.O_RDWR)
	copied := keep(os.NewFile(uintptr(must(syscall.Dup(fd(f)))), "copy"))
	must(f.Seek(4, io.SeekStart))
	check(f.Close())
	show("a copied descriptor shares the position", string(must(io.ReadAll(copied))))
	show("seek before the start", failure(copied.Seek(-1, io.SeekStart)))
	must(unix.Pwritev(fd(copied), [][]byte{[]byte("X"), []byte("YZ")}, 1))
	first, second := make([]byte, 2), make([]byte, 9)
	show("vectors", must(unix.Preadv(fd(copied), [][]byte{first, second}, 0)), string(first), string(second[:4]))
	show("sync", copied.Sync(), syscall.Fdatasync(fd(copied)), open(".", 0).Sync())
	must(io.Copy(open("copy", os.O_CREATE|os.O_WRONLY), open("a", 0)))
	show("copy", read("copy"))
	null := open(os.DevNull, os.O_RDWR)
	show("null", must(null.WriteString("gone")), failure(null.Read(first)), must(null.Stat()).Mode())
	show("random", must(io.ReadFull(open("/dev/urandom", 0), second)))
}

func names() {
	check(os.MkdirAll("d/e", 0o777))
	write("d/e/f", "deep")
	show("make a folder twice", os.Mkdir("d", 0o777), os.Mkdir("a", 0o777))
	show("write and read a folder", failure(os.Create("d")), failure(os.ReadFile("d")))
	show("remove", os.Remove("d"), syscall.Unlink("d"), syscall.Rmdir("a"), os.Remove("none"))
	check(os.Mkdir("empty", 0o777))
	show("rename", syscall.Rename("d", "a"), syscall.Rename("a", "d"), syscall.Rename("empty", "d"), syscall.Rename("d", "d/e/g"))
	show("rename onto itself", syscall.Rename("a", "a"), syscall.Rename("d", "d"))
	show("rename over an empty folder", syscall.Rename("d", "empty"), read("empty/e/f"))
	old := open(write("old", "one"), 0)
	check(os.Rename(write("new", "two"), "old"))
	show("a replaced file", string(must(io.ReadAll(old))), os.SameFile(must(old.Stat()), must(os.Stat("old"))))
	for i := range 300 {
		write(fmt.Sprintf("empty/e/file-with-a-long-name-%03d", i), "")
	}
	entries := must(os.ReadDir("empty/e"))
	show("list", len(entries), entries[0], entries[300])
	check(os.Chdir("empty/e"))
	show("change the folder", strings.HasSuffix(must(os.Getwd()), "/empty/e"), read("../../old"))
	check(os.Chdir("../.."))
	root := must(os.OpenRoot("empty"))
	show("a root", string(must(root.ReadFile("e/f"))), failure(root.Open("../a")))
	show("remove all", os.RemoveAll("empty"), failure(os.Stat("empty")))
}

func links() {
	check(os.Link(write("first", "one"), "second"))
	must(open("second", os.O_WRONLY).WriteString("two"))
	show("a hard link", read("first"), stat("first").Nlink, stat("first").Ino == stat("second").Ino, os.Link("a", "second"))
	show("rename onto a link", os.Rename("first", "second"), read("first"))
	check(os.Remove("first"))
	show("the last link", read("second"), stat("second").Nlink)
	check(os.MkdirAll("x/y", 0o777))
	check(os.Symlink("x/y", "to-folder"))
	check(os.Symlink("../../second", "to-folder/to-file"))
	show("symbolic links", read("to-folder/to-file"), must(os.Readlink("x/y/to-file")), must(os.Lstat("to-folder")).Mode())
	check(os.Symlink("target", "dangling"))
	show("a dangling link", failure(os.Stat("dangling")), failure(os.OpenFile("dangling", os.O_CREATE|os.O_EXCL, 0o666)))
	write("dangling", "made")
	show("create through a link", read("target"), failure(os.OpenFile("dangling", syscall.O_NOFOLLOW, 0)))
	check(os.Symlink("loop", "loop"))
	show("a loop", failure(os.Open("loop")), failure(os.Readlink("a")))
	show("remove a link", os.Remove("to-folder"), must(os.Stat("x/y")).IsDir())
}

func attributes() {
	show("modes", must(os.Stat("a")).Mode(), must(os.Stat("x")).Mode())
	check(os.Chmod("a", 0o604))
	show("change a mode", must(os.Stat("a")).Mode(), unix.Access("a", unix.W_OK), unix.Access("a", unix.X_OK))
	then := time.Date(1999, 2, 3, 4, 5, 6, 7000, time.UTC)
	check(os.Chtimes("a", time.Time{}, then))
	check(os.Chtimes("x", then, then))
	show("set a time", must(os.Stat("a")).ModTime().UTC())
	must(open("a", os.O_WRONLY).WriteString("w"))
	write("x/entry", "")
	recent := func(name string) bool { return time.Since(must(os.Stat(name)).ModTime()) < time.Minute }
	show("changes set the time", recent("a"), recent("x"))
	var disk unix.Statfs_t
	show("free space", unix.Statfs(".", &disk), disk.Bavail > 0 && disk.Bavail <= disk.Blocks)
}

func sizes() {
	f := open("sparse", os.O_CREATE|os.O_RDWR)
	check(f.Truncate(3 << 30))
	must(f.WriteAt([]byte("x"), 2<<30))
	b := []byte("???")
	must(f.ReadAt(b, 2<<30-1))
	show("holes", b, stat("sparse").Size, stat("sparse").Blocks < 1000)
	check(f.Truncate(2 << 30))
	check(f.Truncate(2<<30 + 9))
	must(f.ReadAt(b, 2<<30-1))
	show("cut and extend", b)
	check(f.Truncate(0))
	check(syscall.Fallocate(fd(f), unix.FALLOC_FL_KEEP_SIZE, 0, 1<<20))
	show("allocate without a length", stat("sparse").Size, stat("sparse").Blocks >= 2048)
	check(syscall.Fallocate(fd(f), 0, 0, 5000))
	show("allocate", stat("sparse").Size)
}

func locks() {
	one, other := open("a", os.O_RDWR), open("a", os.O_RDWR)
	flock := func(f *os.File, how int) error { return syscall.Flock(fd(f), how|syscall.LOCK_NB) }
	show("flock", flock(one, syscall.LOCK_SH), flock(other, syscall.LOCK_SH), flock(other, syscall.LOCK_EX))
	time.AfterFunc(20*time.Millisecond, func() { check(one.Close()) })
	start := time.Now()
	show("wait for a lock", syscall.Flock(fd(other), syscall.LOCK_EX), time.Since(start) >= 10*time.Millisecond)
	third := open("a", os.O_RDWR)
	lock := func(f *os.File, command int, kind int16, start, length int64) error {
		return unix.FcntlFlock(f.Fd(), command, &unix.Flock_t{Type: kind, Start: start, Len: length})
	}
	show("locks of the process", lock(other, unix.F_SETLK, unix.F_WRLCK, 50, 0), lock(third, unix.F_SETLK, unix.F_WRLCK, 50, 0))
	show("locks of both kinds", lock(third, unix.F_OFD_SETLK, unix.F_RDLCK, 60, 1))
	check(open("a", 0).Close())
	show("any close frees them", lock(third, unix.F_OFD_SETLK, unix.F_RDLCK, 60, 1))
	check(lock(other, unix.F_OFD_SETLK, unix.F_WRLCK, 10, 20))
	check(lock(other, unix.F_OFD_SETLK, unix.F_UNLCK, 15, 5))
	show("ranges", lock(third, unix.F_OFD_SETLK, unix.F_RDLCK, 14, 2), lock(third, unix.F_OFD_SETLK, unix.F_WRLCK, 15, 5))
	found := unix.Flock_t{Type: unix.F_RDLCK, Start: 25, Len: 1}
	check(unix.FcntlFlock(third.Fd(), unix.F_OFD_GETLK, &found))
	show("find a lock", found.Type, found.Start, found.Len, found.Pid)
	show("a lock needs access", lock(open("a", 0), unix.F_SETLK, unix.F_WRLCK, 0, 1))
}

func mappings() {
	const both = unix.PROT_READ | unix.PROT_WRITE
	f := open(write("mapped", "hello"), os.O_RDWR)
	large := must(unix.Mmap(fd(f), 0, 10<<30, unix.PROT_READ, unix.MAP_SHARED))
	must(f.WriteAt([]byte("far"), 20<<20))
	show("a large mapping", len(large), string(large[:5]), string(large[20<<20:][:3]))
	shared, private := must(unix.Mmap(fd(f), 0, 8192, both, unix.MAP_SHARED)), must(unix.Mmap(fd(f), 0, 8192, both, unix.MAP_PRIVATE))
	shared[0], private[1] = 'J', 'a'
	show("msync", unix.Msync(shared, unix.MS_SYNC), string(large[:5]))
	alias := must(unix.Mmap(fd(f), 0, 4096, both, unix.MAP_SHARED))
	shared[2], alias[3] = 'r', 'k'
	unix.Getpid()
	alias[2] = 'a'
	unix.Getpid()
	show("two mappings", string(shared[:5]), string(alias[:5]))
	check(unix.Munmap(alias))
	show("unmap", unix.Munmap(large), unix.Munmap(private), unix.Munmap(shared))
	show("bad mappings", failure(unix.Mmap(fd(f), 1, 1, both, unix.MAP_SHARED)),
		failure(unix.Mmap(fd(open("a", 0)), 0, 1, both, unix.MAP_SHARED)))
	reserved := must(unix.Mmap(-1, 0, 1<<30, unix.PROT_NONE, unix.MAP_PRIVATE|unix.MAP_ANON))
	check(unix.Mprotect(reserved[:1<<20], both))
	show("new memory", reserved[:5])
	reserved[0] = 1
	check(unix.Madvise(reserved[:4096], unix.MADV_DONTNEED))
	show("dropped memory", reserved[0])
	check(unix.Munmap(reserved))
	small := must(unix.Mmap(-1, 0, 4096, both, unix.MAP_PRIVATE|unix.MAP_ANON))
	small[7] = 7
	small = must(unix.Mremap(small, 1<<20, unix.MREMAP_MAYMOVE))
	show("remap", small[7], small[1<<20-1])
}
