package wasm

import (
	"bytes"
	"time"

	"github.com/orrery-sim/orrery/sim"
)

// This file receives the system calls of Go programs, which have the numbers and the structures of Linux on x86-64.

// The machine can ask the program for help instead of answering. std/host_wasip1.go.txt has the other side.
const (
	eWaits       errno = 4096 // until the descriptor in the result is readable; then the program calls trapResume
	eNeedsMemory errno = 4097 // of the size in the result; then the program calls trapAddMemory, and repeats its call

	trapResume    = 1 << 20
	trapAddMemory = trapResume + 1
)

const (
	pageSize = 4096
	// executable is the path of every program. It is not on the disk.
	executable = "/usr/local/bin/program"
)

// linuxState is what the kernel knows about the process, apart from its descriptors.
type linuxState struct {
	cwd      string
	umask    uint32
	copies   map[file]int  // number of further descriptors of a file
	blocking map[file]bool // sockets and pipes without O_NONBLOCK
	sockets  []*socket     // that are bound, oldest first
	locks    []lock
	mappings []*mapping
	spare    []region      // memory that the program has given for mappings
	mappedAt time.Duration // when files last got all changes of mapped memory
	limits   map[uint64][2]uint64
	lacked   lacked
}

func newLinuxState() linuxState {
	return linuxState{umask: 0o022, copies: map[file]int{}, blocking: map[file]bool{}, limits: map[uint64][2]uint64{}}
}

type (
	arguments   = [6]uint64
	linuxAction func(g *guest, a arguments) (uint64, errno)
	linuxCall   struct {
		cost time.Duration // CPU time on Linux, roughly
		do   linuxAction
	}
)

// linuxCalls are the system calls that are simulated, by name.
var linuxCalls = map[string]linuxCall{
	"read":       {2 * microsecond, blocks(false, moves(readFrom, single))},
	"readv":      {2 * microsecond, blocks(false, moves(readFrom, vector))},
	"write":      {2 * microsecond, blocks(true, syncs(moves(writeTo, single)))},
	"writev":     {2 * microsecond, blocks(true, syncs(moves(writeTo, vector)))},
	"pread64":    {2 * microsecond, positioned(moves(readFrom, single))},
	"preadv":     {2 * microsecond, positioned(moves(readFrom, vector))},
	"pwrite64":   {2 * microsecond, positioned(syncs(moves(writeTo, single)))},
	"pwritev":    {2 * microsecond, positioned(syncs(moves(writeTo, vector)))},
	"lseek":      {100 * nanosecond, (*guest).sysSeek},
	"close":      {microsecond, plain(func(g *guest, a arguments) errno { return g.close(uint32(a[0])) })},
	"dup":        {200 * nanosecond, func(g *guest, a arguments) (uint64, errno) { return g.duplicate(a[0], 0), 0 }},
	"dup2":       {200 * nanosecond, (*guest).sysDup2},
	"dup3":       {200 * nanosecond, (*guest).sysDup2},
	"fcntl":      {100 * nanosecond, (*guest).sysFcntl},
	"ioctl":      {100 * nanosecond, plain((*guest).sysIoctl)},
	"flock":      {microsecond, (*guest).sysFlock},
	"pipe2":      {2 * microsecond, plain((*guest).sysPipe)},
	"poll":       {microsecond, (*guest).sysPoll},
	"ppoll":      {microsecond, (*guest).sysPpoll},
	"fsync":      {microsecond, func(g *guest, a arguments) (uint64, errno) { return g.sync(g.file(a[0]), (*sim.File).Sync, 0) }},
	"fdatasync":  {microsecond, func(g *guest, a arguments) (uint64, errno) { return g.sync(g.file(a[0]), (*sim.File).SyncData, 0) }},
	"sync":       {microsecond, (*guest).sysSync},
	"syncfs":     {microsecond, (*guest).sysSync},
	"ftruncate":  {microsecond, plain(func(g *guest, a arguments) errno { return g.truncate(g.file(a[0]), int64(a[1])) })},
	"truncate":   {2 * microsecond, plain((*guest).sysTruncate)},
	"fallocate":  {2 * microsecond, plain((*guest).sysFallocate)},
	"getdents64": {2 * microsecond, (*guest).sysGetdents},

	"openat":     {3 * microsecond, (*guest).sysOpen},
	"fstat":      {500 * nanosecond, plain(func(g *guest, a arguments) errno { return g.putStat(a[1], g.file(a[0])) })},
	"newfstatat": {microsecond, plain(func(g *guest, a arguments) errno { return g.putStat(a[2], g.fileAt(a[0], a[1], a[3])) })},
	"stat":       {microsecond, plain(func(g *guest, a arguments) errno { return g.putStat(a[1], g.fileAt(atCwd, a[0], 0)) })},
	"lstat":      {microsecond, plain(func(g *guest, a arguments) errno { return g.putStat(a[1], g.fileAt(atCwd, a[0], atNoFollow)) })},
	"statfs":     {microsecond, plain(func(g *guest, a arguments) errno { return g.putStatfs(a[1], g.fileAt(atCwd, a[0], 0)) })},
	"fstatfs":    {microsecond, plain(func(g *guest, a arguments) errno { return g.putStatfs(a[1], g.file(a[0])) })},
	"faccessat":  {microsecond, plain(func(g *guest, a arguments) errno { return g.access(g.fileAt(a[0], a[1], 0), a[2]) })},
	"faccessat2": {microsecond, plain(func(g *guest, a arguments) errno { return g.access(g.fileAt(a[0], a[1], a[3]), a[2]) })},
	"fchmod":     {microsecond, plain(func(g *guest, a arguments) errno { return g.chmod(g.file(a[0]), a[1]) })},
	"fchmodat":   {microsecond, plain(func(g *guest, a arguments) errno { return g.chmod(g.fileAt(a[0], a[1], 0), a[2]) })},
	"fchmodat2":  {microsecond, plain(func(g *guest, a arguments) errno { return g.chmod(g.fileAt(a[0], a[1], a[3]), a[2]) })},
	"fchown":     {microsecond, plain(func(g *guest, a arguments) errno { return chown(g.file(a[0]), a[1], a[2]) })},
	"fchownat":   {microsecond, plain(func(g *guest, a arguments) errno { return chown(g.fileAt(a[0], a[1], a[4]), a[2], a[3]) })},
	"utimensat":  {microsecond, plain((*guest).sysUtimens)},
	"mkdirat":    {2 * microsecond, plain(func(g *guest, a arguments) errno { return g.makeDir(g.nameAt(a[0], a[1], false), uint32(a[2])) })},
	"unlinkat":   {2 * microsecond, plain((*guest).sysUnlink)},
	"renameat":   {2 * microsecond, plain(func(g *guest, a arguments) errno { return g.sysRename(arguments{a[0], a[1], a[2], a[3]}) })},
	"renameat2":  {2 * microsecond, plain((*guest).sysRename)},
	"linkat":     {2 * microsecond, plain((*guest).sysLink)},
	"symlinkat":  {2 * microsecond, plain((*guest).sysSymlink)},
	"readlinkat": {microsecond, (*guest).sysReadlink},
	"getcwd":     {200 * nanosecond, (*guest).sysGetcwd},
	"chdir":      {microsecond, plain(func(g *guest, a arguments) errno { return g.chdir(g.fileAt(atCwd, a[0], 0)) })},
	"fchdir":     {microsecond, plain(func(g *guest, a arguments) errno { return g.chdir(g.file(a[0])) })},
	"umask":      {100 * nanosecond, (*guest).sysUmask},

	"mmap":     {10 * microsecond, (*guest).sysMmap},
	"mremap":   {10 * microsecond, (*guest).sysMremap},
	"munmap":   {10 * microsecond, plain((*guest).sysMunmap)},
	"mprotect": {microsecond, plain((*guest).sysMprotect)},
	"madvise":  {microsecond, plain((*guest).sysMadvise)},
	"msync":    {microsecond, (*guest).sysMsync},

	"socket":      {2 * microsecond, (*guest).sysSocket},
	"socketpair":  {4 * microsecond, plain((*guest).sysSocketpair)},
	"bind":        {microsecond, plain((*guest).sysBind)},
	"listen":      {microsecond, plain((*guest).sysListen)},
	"accept4":     {5 * microsecond, blocks(false, (*guest).sysAccept)},
	"connect":     {3 * microsecond, (*guest).sysConnect},
	"shutdown":    {microsecond, plain((*guest).sysShutdown)},
	"getsockname": {200 * nanosecond, plain((*guest).sysGetsockname)},
	"getpeername": {200 * nanosecond, plain((*guest).sysGetpeername)},
	"setsockopt":  {200 * nanosecond, plain((*guest).sysSetsockopt)},
	"getsockopt":  {200 * nanosecond, plain((*guest).sysGetsockopt)},
	"sendto":      {2 * microsecond, blocksUnlessFlag(3, true, (*guest).sysSendto)},
	"sendmsg":     {2 * microsecond, blocksUnlessFlag(2, true, (*guest).sysSendmsg)},
	"recvfrom":    {2 * microsecond, blocksUnlessFlag(3, false, (*guest).sysRecvfrom)},
	"recvmsg":     {2 * microsecond, blocksUnlessFlag(2, false, (*guest).sysRecvmsg)},

	"getpid":        {0, func(g *guest, _ arguments) (uint64, errno) { return g.pid(), 0 }},
	"gettid":        {0, func(g *guest, _ arguments) (uint64, errno) { return g.pid(), 0 }},
	"getppid":       {0, returns(1, 0)},
	"exit_group":    {0, plain(func(g *guest, a arguments) errno { return g.procExit(a[:]) })},
	"kill":          {microsecond, plain(func(g *guest, a arguments) errno { return g.kill(a[0], a[1]) })},
	"tgkill":        {microsecond, plain(func(g *guest, a arguments) errno { return g.kill(a[0], a[2]) })},
	"rt_sigaction":  {200 * nanosecond, plain((*guest).sysSigaction)},
	"uname":         {200 * nanosecond, plain((*guest).sysUname)},
	"getrandom":     {200 * nanosecond, func(g *guest, a arguments) (uint64, errno) { g.fillRandom(g.at(a[0], a[1])); return a[1], 0 }},
	"clock_gettime": {50 * nanosecond, plain((*guest).sysClock)},
	"nanosleep":     {microsecond, (*guest).sysNanosleep},
	"prlimit64":     {200 * nanosecond, plain(func(g *guest, a arguments) errno { return g.limit(a[1], a[2], a[3]) })},
	"getrlimit":     {200 * nanosecond, plain(func(g *guest, a arguments) errno { return g.limit(a[0], 0, a[1]) })},
	"setrlimit":     {200 * nanosecond, plain(func(g *guest, a arguments) errno { return g.limit(a[0], a[1], 0) })},
	"getrusage":     {200 * nanosecond, plain((*guest).sysRusage)},
	"sysinfo":       {200 * nanosecond, plain((*guest).sysSysinfo)},

	// The program runs as root, and has no further groups.
	"getuid": {0, returns(0, 0)}, "geteuid": {0, returns(0, 0)}, "getgid": {0, returns(0, 0)}, "getegid": {0, returns(0, 0)},
	"getgroups": {0, returns(0, 0)},

	// These calls promise nothing that a program can see. sync_file_range makes nothing durable.
	"fadvise64": {0, returns(0, 0)}, "readahead": {0, returns(0, 0)}, "sync_file_range": {0, returns(0, 0)},
	"mlock": {0, returns(0, 0)}, "munlock": {0, returns(0, 0)}, "mlockall": {0, returns(0, 0)}, "munlockall": {0, returns(0, 0)},
	"sched_yield": {0, returns(0, 0)}, "rt_sigprocmask": {0, returns(0, 0)},

	// Linux refuses these calls for many files, so programs fall back to read and write.
	"sendfile": {0, returns(0, eInval)}, "splice": {0, returns(0, eInval)}, "copy_file_range": {0, returns(0, eInval)},
}

// linux is the only function that the changed standard library imports. Its last argument is the address of the result.
func (g *guest) linux(stack []uint64) errno {
	g.joinAliases()
	result, e := g.linuxCall(stack[0], arguments(stack[1:7]))
	g.put64(stack[7], result)
	if e >= eWaits {
		return e
	}
	return errno(linuxErrors[e])
}

func (g *guest) linuxCall(trap uint64, a arguments) (result uint64, e errno) {
	defer func() {
		switch cause := recover().(type) {
		case nil:
		case errno:
			e = cause
		default:
			panic(cause)
		}
	}()
	switch trap {
	case trapResume:
		return g.resume(a[0])
	case trapAddMemory:
		return 0, g.addMemory(region{a[0], a[1]})
	}
	name := callName(trap)
	c, ok := linuxCalls[name]
	if !ok {
		return 0, g.lack("the system call "+name, eNoSys)
	}
	if name != "close" && name != "fcntl" && (name != "write" || a[0] > 2) {
		g.lacked.last = false
	}
	g.countWork(c.cost)
	return c.do(g, a)
}

// plain adapts a call that has no result.
func plain(do func(*guest, arguments) errno) linuxAction {
	return func(g *guest, a arguments) (uint64, errno) { return 0, do(g, a) }
}

func returns(result uint64, e errno) linuxAction {
	return func(*guest, arguments) (uint64, errno) { return result, e }
}

// A blocked system call has a descriptor, for which its goroutine waits. The other goroutines run meanwhile.
type blocked struct {
	noClose
	can  func() bool // it has no effects
	then func() (uint64, errno)
}

func (b *blocked) ready(bool) bool { return b.can() }

// block continues a system call as soon as it can.
func (g *guest) block(can func() bool, then func() (uint64, errno)) (uint64, errno) {
	if can() {
		return then()
	}
	return uint64(g.openFrom(signalFile, &blocked{can: can, then: then})), eWaits
}

func (g *guest) resume(fd uint64) (uint64, errno) {
	b, ok := g.file(fd).(*blocked)
	if !ok {
		return 0, eBadf
	}
	delete(g.files, uint32(fd))
	return g.block(b.can, b.then)
}

// blocks repeats a call that has failed with EAGAIN when its file is ready, unless the file has O_NONBLOCK.
func blocks(write bool, do linuxAction) linuxAction {
	var again linuxAction
	again = func(g *guest, a arguments) (uint64, errno) {
		result, e := do(g, a)
		if f := g.files[uint32(a[0])]; e == eAgain && g.blocking[f] {
			return g.block(func() bool { return f.(waitable).ready(write) }, func() (uint64, errno) { return again(g, a) })
		}
		return result, e
	}
	return again
}

// after returns a function that becomes true after some time.
func (g *guest) after(d time.Duration) (passed func() bool) {
	done := d <= 0
	if !done {
		g.p.Go("timer", func(p *sim.Proc) {
			p.Sleep(d)
			done = true
			g.changed.Signal()
		})
	}
	return func() bool { return done }
}

// text reads a string that ends with a zero.
func (g *guest) text(address uint64) string {
	const longestPath = 4096
	b := g.at(address, min(longestPath, uint64(g.memory.Size())-address))
	end := bytes.IndexByte(b, 0)
	if end < 0 {
		panic(eNameTooLong)
	}
	return string(b[:end])
}

func (g *guest) get64(address uint64) uint64 { return order.Uint64(g.at(address, 8)) }

// putAll writes numbers of 64 bits in a row.
func (g *guest) putAll(address uint64, values ...uint64) {
	for i, v := range values {
		g.put64(address+8*uint64(i), v)
	}
}

// durationAt reads a struct timespec.
func (g *guest) durationAt(address uint64) time.Duration {
	const longest = 1 << 32 // seconds
	return time.Duration(min(g.get64(address), longest))*time.Second + time.Duration(g.get64(address+8))
}
