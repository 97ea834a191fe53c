package installed

import (
	"errors"
	"fmt"
	"os"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"unsafe"

	"golang.org/x/sys/unix"
)

// This file has the outer sandbox. Landlock and seccomp confine one thread and the processes that it starts. So a new thread
// confines itself, starts the program, and ends. No instruction of the program runs outside, whatever becomes of the library.

// inOuterSandbox calls start on a thread that can write only in some folders. It does not call it if the kernel refuses a step.
func inOuterSandbox(writable []string, start func() error) error {
	result := make(chan error, 1)
	done, err := newPipe()
	if err != nil {
		return err
	}
	defer closeAll(done.read, done.write)
	go onDisposableThread(func() {
		err := confineThread(writable)
		if err == nil {
			err = start()
		}
		result <- err
		_, _ = unix.Write(done.write, []byte{0}) // the pipe is open and empty
	})
	for { // the simulator would take a wait for a channel for a hang
		if _, err := unix.Read(done.read, []byte{0}); !errors.Is(err, unix.EINTR) {
			return <-result
		}
	}
}

// onDisposableThread calls f on a thread that no other goroutine uses afterwards. Go ends such a thread, unless it is the first.
func onDisposableThread(f func()) {
	runtime.LockOSThread()
	if unix.Gettid() != unix.Getpid() {
		f()
		return
	}
	defer runtime.UnlockOSThread()
	ended := make(chan struct{})
	go func() { // it cannot get the first thread, which is locked meanwhile
		defer close(ended)
		onDisposableThread(f)
	}()
	<-ended
}

func confineThread(writable []string) error {
	if err := unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0); err != nil {
		return fmt.Errorf("%w: the kernel refuses no_new_privs: %w", errUnconfined, err)
	}
	if err := limitWrites(writable); err != nil {
		return fmt.Errorf("%w: the kernel refuses Landlock: %w", errUnconfined, err)
	}
	if err := installFilter(outerFilter()); err != nil {
		return fmt.Errorf("%w: the kernel refuses a seccomp filter: %w", errUnconfined, err)
	}
	return nil
}

func landlockVersion() (int, error) {
	version, _, errno := unix.Syscall(unix.SYS_LANDLOCK_CREATE_RULESET, 0, 0, unix.LANDLOCK_CREATE_RULESET_VERSION)
	if errno != 0 {
		return 0, fmt.Errorf("this kernel has no Landlock, which keeps the server away from your files: %w\n"+
			"hint: use Linux 5.13 or later, with landlock in the boot parameter lsm", errno)
	}
	return int(version), nil
}

// limitWrites leaves this thread some folders and /dev/null for writing, see landlock(7).
func limitWrites(folders []string) error {
	const (
		reading = unix.LANDLOCK_ACCESS_FS_EXECUTE | unix.LANDLOCK_ACCESS_FS_READ_FILE | unix.LANDLOCK_ACCESS_FS_READ_DIR
		special = unix.LANDLOCK_ACCESS_FS_MAKE_CHAR | unix.LANDLOCK_ACCESS_FS_MAKE_BLOCK | unix.LANDLOCK_ACCESS_FS_MAKE_FIFO |
			unix.LANDLOCK_ACCESS_FS_MAKE_SYM
	)
	version, err := landlockVersion()
	if err != nil {
		return err
	}
	handled := unix.LandlockRulesetAttr{Access_fs: (unix.LANDLOCK_ACCESS_FS_REFER - 1) &^ reading}
	if version >= 2 {
		handled.Access_fs |= unix.LANDLOCK_ACCESS_FS_REFER
	}
	if version >= 3 {
		handled.Access_fs |= unix.LANDLOCK_ACCESS_FS_TRUNCATE
	}
	if version >= 6 {
		handled.Scoped = unix.LANDLOCK_SCOPE_SIGNAL
	}
	rules, _, errno := unix.Syscall(unix.SYS_LANDLOCK_CREATE_RULESET, uintptr(unsafe.Pointer(&handled)), unsafe.Sizeof(handled), 0)
	if errno != 0 {
		return errno
	}
	defer closeAll(int(rules))
	err = allow(rules, os.DevNull, unix.LANDLOCK_ACCESS_FS_WRITE_FILE)
	for _, folder := range folders {
		err = errors.Join(err, allow(rules, folder, handled.Access_fs&^special))
	}
	if err != nil {
		return err
	}
	if _, _, errno := unix.Syscall(unix.SYS_LANDLOCK_RESTRICT_SELF, rules, 0, 0); errno != 0 {
		return errno
	}
	return nil
}

func allow(rules uintptr, path string, access uint64) error {
	fd, err := unix.Open(path, unix.O_PATH|unix.O_CLOEXEC, 0)
	if errors.Is(err, unix.ENOENT) {
		return nil // this machine does not have it
	}
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	defer closeAll(fd)
	rule := unix.LandlockPathBeneathAttr{Allowed_access: access, Parent_fd: int32(fd)}
	_, _, errno := unix.Syscall6(unix.SYS_LANDLOCK_ADD_RULE, rules, unix.LANDLOCK_RULE_PATH_BENEATH, uintptr(unsafe.Pointer(&rule)), 0, 0, 0)
	if errno != 0 {
		return fmt.Errorf("%s: %w", path, errno)
	}
	return nil
}

// The instructions of a filter, and the offsets in struct seccomp_data. See seccomp(2).
const callNumber, callArchitecture, firstArgument, secondArgument = 0, 4, 16, 24

var (
	refuseCall = unix.SockFilter{Code: unix.BPF_RET, K: unix.SECCOMP_RET_ERRNO | uint32(unix.EPERM)}
	allowCall  = unix.SockFilter{Code: unix.BPF_RET, K: unix.SECCOMP_RET_ALLOW}
)

func load(offset uint32) unix.SockFilter {
	return unix.SockFilter{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS, K: offset}
}

func skipIf(value uint32) unix.SockFilter {
	return unix.SockFilter{Code: unix.BPF_JMP | unix.BPF_JEQ, K: value, Jt: 1}
}

func skipUnless(value uint32) unix.SockFilter {
	return unix.SockFilter{Code: unix.BPF_JMP | unix.BPF_JEQ, K: value, Jf: 1}
}

// outerFilter forbids connections, access to other processes, and the changes of files that Landlock does not see.
func outerFilter() []unix.SockFilter {
	const x32Calls, socketType = 0x40000000, 0xf
	calls := callsOf[runtime.GOARCH]
	filter := []unix.SockFilter{
		load(callArchitecture), skipIf(calls.architecture), refuseCall,
		load(callNumber), {Code: unix.BPF_JMP | unix.BPF_JGE, K: x32Calls, Jf: 1}, refuseCall,
	}
	for _, call := range slices.Concat(calls.forbidden, []uint32{
		unix.SYS_CONNECT, unix.SYS_SOCKETPAIR, unix.SYS_IO_URING_SETUP,
		unix.SYS_PTRACE, unix.SYS_PROCESS_VM_READV, unix.SYS_PROCESS_VM_WRITEV, unix.SYS_KILL,
		unix.SYS_FCHMODAT, unix.SYS_FCHMODAT2, unix.SYS_FCHOWNAT, unix.SYS_SHMGET, unix.SYS_SEMGET, unix.SYS_MSGGET,
	}) {
		filter = append(filter, skipUnless(call), refuseCall)
	}
	return append(filter, // the only sockets are Unix streams, which can only listen
		skipIf(unix.SYS_SOCKET), allowCall,
		load(firstArgument), skipIf(unix.AF_UNIX), refuseCall,
		load(secondArgument), unix.SockFilter{Code: unix.BPF_ALU | unix.BPF_AND, K: socketType}, skipIf(unix.SOCK_STREAM), refuseCall,
		allowCall,
	)
}

// callsOf has what differs between the architectures that can run servers. Only amd64 has the calls chmod, chown and lchown.
var callsOf = map[string]struct {
	architecture uint32
	forbidden    []uint32
}{
	"amd64": {unix.AUDIT_ARCH_X86_64, []uint32{90, 92, 94}},
	"arm64": {unix.AUDIT_ARCH_AARCH64, nil},
}

func installFilter(filter []unix.SockFilter) error {
	program := unix.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]}
	_, _, errno := unix.Syscall(unix.SYS_PRCTL, unix.PR_SET_SECCOMP, unix.SECCOMP_MODE_FILTER, uintptr(unsafe.Pointer(&program)))
	if errno != 0 {
		return errno
	}
	return nil
}

// status is what the kernel says of a thread, by the names in proc_pid_status(5).
type status map[string]string

func readStatus(thread string) (status, error) {
	text, err := os.ReadFile("/proc/" + thread + "/status")
	s := status{}
	for line := range strings.Lines(string(text)) {
		name, value, _ := strings.Cut(line, ":")
		s[name] = strings.TrimSpace(value)
	}
	return s, err
}

func (s status) filters() int {
	n, _ := strconv.Atoi(s["Seccomp_filters"]) // all kernels with Landlock and seccomp have it
	return n
}

// confined returns an error unless a process has no privileges, and at least a number of seccomp filters.
func (s status) confined(filters int) error {
	switch {
	case slices.Contains(strings.Fields(s["Uid"]), "0"):
		return errors.New("the kernel says that it runs as root")
	case s["NoNewPrivs"] != "1":
		return errors.New("the kernel says that it can gain privileges")
	case s.filters() < filters:
		return fmt.Errorf("the kernel says that it has %d of %d seccomp filters", s.filters(), filters)
	}
	return nil
}
