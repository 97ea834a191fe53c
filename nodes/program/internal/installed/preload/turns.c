// This library is preloaded into an installed server. It gives the server the clock, the random numbers and the
// process ids of the simulation. A process that would wait gives its turn back instead. The other side is group_linux.go.
#undef _FORTIFY_SOURCE // it would replace functions that this file defines
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/futex.h>
#include <poll.h>
#include <pwd.h>
#include <semaphore.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/shm.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#define NEVER INT64_MAX
#define SECOND 1000000000LL
#define FIRST_PID 100
#define SLOTS 1024
#define UNUSED __attribute__((unused))
#define REAL(f) ({ static typeof(f) *real; if (!real) real = dlsym(RTLD_NEXT, #f); real; })

// The descriptors that the server inherits.
enum { LIBRARY = 3, LIFELINE, ADMISSION, PAGE, TURN_ENDS };

// The same as the types slot and page in group_linux.go.
struct slot {
	int32_t turn;       // a futex: 1 while the process may run
	int32_t pid;        // on the host; 0 if the slot is free
	int32_t number;     // the process id that the server sees
	int32_t connection; // the number of the connection for which the process was forked, or 0
	int64_t due;        // when it wants its next turn
	uint64_t semaphore; // the address of the one that it waits for, or 0
};
struct page {
	int64_t now, wall; // nanoseconds
	int64_t sync_time;
	uint64_t random;
	int32_t forks, used; // used is the number of slots that ever had a process
	struct slot slots[SLOTS];
};

// Programs that prepare a data folder take no turns. Their clock stands still at the start of the year 2000.
static struct page alone = {.now = SECOND, .wall = 946684800 * SECOND, .slots = {{.number = FIRST_PID}}};
static volatile struct page *page = &alone;
static volatile struct slot *self = alone.slots;
static __thread __attribute__((tls_model("initial-exec"))) int takes_turns; // only the first thread of a process does
static __thread __attribute__((tls_model("initial-exec"))) int has_virtual_time;
static int64_t alarm_at = NEVER;
static int accepted, handed_over; // numbers of connections

void orrery_sandbox(const char *readable); // in sandbox.c

// Turns.

static void block_signals(sigset_t *before) {
	sigset_t all;
	sigfillset(&all);
	sigprocmask(SIG_SETMASK, &all, before);
}

static void await_turn(void) {
	while (!__atomic_load_n(&self->turn, __ATOMIC_ACQUIRE)) syscall(SYS_futex, &self->turn, FUTEX_WAIT, 0, NULL);
}

// park waits for the next turn. Signals are blocked meanwhile, so that no handler runs out of turn.
// It reports whether a signal has interrupted the wait.
static int park(int64_t until) {
	sigset_t before, pending;
	int saved = errno, interrupted = 0;
	block_signals(&before);
	self->due = until < alarm_at ? until : alarm_at;
	__atomic_store_n(&self->turn, 0, __ATOMIC_RELEASE);
	if (write(TURN_ENDS, "", 1) != 1) _exit(1);
	await_turn();
	if (page->now >= alarm_at) {
		alarm_at = NEVER;
		raise(SIGALRM);
	}
	sigpending(&pending);
	for (int s = 1; s < 32; s++) interrupted |= sigismember(&pending, s) && !sigismember(&before, s);
	sigprocmask(SIG_SETMASK, &before, NULL);
	errno = saved;
	return interrupted;
}

// tie_to_orrery lets the kernel kill all processes of the server when the other end of a pipe closes. So none outlives
// Orrery, even if it never waits.
static void tie_to_orrery(void) {
	char b;
	if (fcntl(LIFELINE, F_SETOWN, -getpgrp()) || fcntl(LIFELINE, F_SETSIG, SIGKILL)) _exit(1);
	if (fcntl(LIFELINE, F_SETFL, O_ASYNC | O_NONBLOCK) || read(LIFELINE, &b, 1) == 0) _exit(1);
}

// await_admission lets Orrery inspect this process before its program begins. The other side is child_linux.go.
static void await_admission(void) {
	char b;
	if (write(ADMISSION, "", 1) != 1 || read(ADMISSION, &b, 1) != 1) _exit(1);
	close(ADMISSION);
}

__attribute__((constructor)) static void start(void) {
	const char *role = getenv("ORRERY_ROLE"), *readable = getenv("ORRERY_READABLE");
	tie_to_orrery();
	has_virtual_time = 1;
	if (!role) return; // initdb has started this process
	int serves = !strcmp(role, "server");
	unsetenv("ORRERY_ROLE");
	if (readable) {
		close(LIBRARY);
		orrery_sandbox(readable);
	}
	await_admission();
	if (!serves) return;
	page = mmap(NULL, sizeof *page, PROT_READ | PROT_WRITE, MAP_SHARED, PAGE, 0);
	if (page == MAP_FAILED) _exit(1);
	close(PAGE);
	self = page->slots;
	takes_turns = 1;
	await_turn();
}

// Waiting.

// WAIT repeats a call that does not block, until it has a result or the virtual time is over.
#define WAIT(ns, call) \
	for (int64_t end = (ns) < 0 ? NEVER : page->now + (ns);;) { \
		int n = (call); \
		if (n != 0 || page->now >= end) return n; \
		if (park(end)) return errno = EINTR, -1; \
	}

static int64_t nanoseconds(const struct timeval *t) { return t->tv_sec * SECOND + t->tv_usec * 1000; }

int epoll_wait(int fd, struct epoll_event *events, int most, int ms) {
	if (!takes_turns) return REAL(epoll_wait)(fd, events, most, ms);
	WAIT(ms * 1000000LL, REAL(epoll_wait)(fd, events, most, 0))
}

int poll(struct pollfd *fds, nfds_t count, int ms) {
	if (!takes_turns) return REAL(poll)(fds, count, ms);
	WAIT(ms * 1000000LL, (int)syscall(SYS_ppoll, fds, count, &(struct timespec){0, 0}, NULL, 0))
}

static int select_now(int count, fd_set *sets[3], const fd_set wanted[3]) {
	for (int i = 0; i < 3; i++)
		if (sets[i]) *sets[i] = wanted[i];
	return REAL(select)(count, sets[0], sets[1], sets[2], &(struct timeval){0, 0});
}

int select(int count, fd_set *r, fd_set *w, fd_set *x, struct timeval *timeout) {
	if (!takes_turns) return REAL(select)(count, r, w, x, timeout);
	fd_set *sets[3] = {r, w, x}, wanted[3];
	for (int i = 0; i < 3; i++)
		if (sets[i]) wanted[i] = *sets[i];
	WAIT(timeout ? nanoseconds(timeout) : -1, select_now(count, sets, wanted))
}

int nanosleep(const struct timespec *t, struct timespec *left) {
	if (!takes_turns) return REAL(nanosleep)(t, left);
	for (int64_t end = page->now + t->tv_sec * SECOND + t->tv_nsec; page->now < end;) {
		if (!park(end) || page->now >= end) continue;
		if (left) *left = (struct timespec){(end - page->now) / SECOND, (end - page->now) % SECOND};
		return errno = EINTR, -1;
	}
	return 0;
}

int usleep(useconds_t us) { return nanosleep(&(struct timespec){us / 1000000, us % 1000000 * 1000L}, NULL); }

unsigned sleep(unsigned seconds) {
	struct timespec left = {0, 0};
	nanosleep(&(struct timespec){seconds, 0}, &left);
	return left.tv_sec;
}

int sem_wait(sem_t *s) {
	if (!takes_turns) return REAL(sem_wait)(s);
	while (sem_trywait(s)) {
		self->semaphore = (uintptr_t)s; // forked processes share addresses
		park(NEVER);
	}
	self->semaphore = 0;
	return 0;
}

int sem_post(sem_t *s) {
	for (int i = 0; takes_turns && i < page->used; i++)
		if (page->slots[i].semaphore == (uintptr_t)s) page->slots[i].due = 0;
	return REAL(sem_post)(s);
}

// Files need not be durable on the host. Both servers sync their logs with fdatasync, so that takes virtual time.

int fdatasync(int fd UNUSED) {
	for (int64_t end = page->now + page->sync_time; takes_turns && page->now < end;) park(end);
	return 0;
}
int fsync(int fd UNUSED) { return 0; }
int syncfs(int fd UNUSED) { return 0; }
int sync_file_range(int fd UNUSED, off64_t from UNUSED, off64_t size UNUSED, unsigned flags UNUSED) { return 0; }

// Time.

int clock_gettime(clockid_t id, struct timespec *t) {
	if (!has_virtual_time) return syscall(SYS_clock_gettime, id, t);
	int64_t ns = id == CLOCK_REALTIME || id == CLOCK_REALTIME_COARSE ? page->wall : page->now;
	*t = (struct timespec){ns / SECOND, ns % SECOND};
	return 0;
}

int gettimeofday(struct timeval *t, void *zone) {
	struct timespec now;
	clock_gettime(CLOCK_REALTIME, &now);
	if (zone) memset(zone, 0, sizeof(struct timezone));
	*t = (struct timeval){now.tv_sec, now.tv_nsec / 1000};
	return 0;
}

time_t time(time_t *t) {
	struct timespec now;
	clock_gettime(CLOCK_REALTIME, &now);
	if (t) *t = now.tv_sec;
	return now.tv_sec;
}

// Neither server has a timer that repeats, or asks for the old one.
int setitimer(__itimer_which_t which UNUSED, const struct itimerval *t, struct itimerval *old UNUSED) {
	alarm_at = t && nanoseconds(&t->it_value) ? page->now + nanoseconds(&t->it_value) : NEVER;
	return 0;
}

int getrusage(__rusage_who_t who UNUSED, struct rusage *usage) {
	memset(usage, 0, sizeof *usage);
	return 0;
}

// Random numbers, by SplitMix64.

static void fill(void *bytes, size_t size) {
	for (unsigned char *b = bytes; size > 0; size--) {
		uint64_t z = page->random += 0x9e3779b97f4a7c15u;
		z = (z ^ z >> 30) * 0xbf58476d1ce4e5b9u;
		*b++ = (z ^ z >> 27) * 0x94d049bb133111ebu >> 56;
	}
}

int RAND_bytes(unsigned char *b, int size) { return fill(b, size), 1; }
int RAND_status(void) { return 1; }
int RAND_poll(void) { return 1; }
ssize_t getrandom(void *b, size_t size, unsigned flags UNUSED) { return fill(b, size), size; }
int getentropy(void *b, size_t size) { return fill(b, size), 0; }

FILE *fopen64(const char *name, const char *mode) {
	static unsigned char b[256];
	if (!takes_turns || strcmp(name, "/dev/urandom")) return REAL(fopen64)(name, mode);
	fill(b, sizeof b);
	return fmemopen(b, sizeof b, "r");
}
FILE *fopen(const char *name, const char *mode) { return fopen64(name, mode); }

// The extension uuid-ossp calls libuuid, which mixes in the thread's id and the address of a network card. See RFC 9562.
void uuid_generate_random(unsigned char id[16]) {
	fill(id, 16);
	id[6] = (id[6] & 0x0f) | 0x40;
	id[8] = (id[8] & 0x3f) | 0x80;
}

void uuid_generate_time(unsigned char id[16]) {
	const int shifts[8] = {24, 16, 8, 0, 40, 32, 56, 48};
	uint64_t ticks = (page->wall / 100 + 0x01b21dd213814000) | 1ull << 60; // since 1582, and the version
	uuid_generate_random(id);
	for (int i = 0; i < 8; i++) id[i] = ticks >> shifts[i];
}

// Processes. Their ids appear in answers. A signal can reach only the processes of this server.

pid_t getpid(void) { return self->number; }
pid_t getppid(void) { return self == page->slots ? 1 : FIRST_PID; }
pid_t setsid(void) { return self->number; } // all stay in one group, so that one signal ends them

int accept(int fd, __SOCKADDR_ARG address, socklen_t *size) {
	int connection = REAL(accept)(fd, address, size);
	accepted += connection >= 0;
	return connection;
}

pid_t fork(void) {
	if (!takes_turns) return REAL(fork)();
	int i = 0;
	while (i < SLOTS && page->slots[i].pid) i++;
	if (i == SLOTS) return errno = EAGAIN, -1;
	volatile struct slot *child = &page->slots[i];
	*child = (struct slot){.number = FIRST_PID + page->forks + 1, .connection = accepted > handed_over ? accepted : 0};
	handed_over = accepted;
	sigset_t before;
	block_signals(&before);
	pid_t pid = REAL(fork)();
	if (pid == 0) {
		self = child;
		alarm_at = NEVER;
		await_turn();
	} else if (pid > 0) {
		child->pid = pid;
		page->forks++;
		if (i == page->used) page->used++;
	}
	sigprocmask(SIG_SETMASK, &before, NULL);
	return pid > 0 ? child->number : pid;
}

static volatile struct slot *find(pid_t number) {
	for (int i = 0; i < page->used; i++)
		if (page->slots[i].pid && page->slots[i].number == number) return &page->slots[i];
	return NULL;
}

int kill(pid_t number, int sig) {
	volatile struct slot *to = find(abs(number));
	if (!to) return errno = ESRCH, -1;
	to->due = 0;
	int result = syscall(SYS_tgkill, to->pid, to->pid, sig); // other threads would handle it out of turn
	if (sig == SIGKILL) waitid(P_PID, to->pid, &(siginfo_t){0}, WEXITED | WNOWAIT); // it ends within this turn
	return result;
}

pid_t waitpid(pid_t number, int *status, int options) {
	if (!takes_turns) return REAL(waitpid)(number, status, options);
	volatile struct slot *child = find(number);
	for (;; park(NEVER)) {
		pid_t pid = REAL(waitpid)(child ? child->pid : -1, status, options | WNOHANG);
		for (int i = 0; pid > 0 && i < page->used; i++) {
			if (page->slots[i].pid != pid) continue;
			page->slots[i].pid = 0;
			return page->slots[i].number;
		}
		if (pid != 0 || options & WNOHANG) return pid;
	}
}

// The sandbox forbids the next three in any case. Here they fail before a process starts, or do nothing.

FILE *popen(const char *command, const char *mode) { return takes_turns ? (errno = EPERM, NULL) : REAL(popen)(command, mode); }
int system(const char *command) { return takes_turns ? (errno = EPERM, -1) : REAL(system)(command); }
int chmod(const char *name UNUSED, mode_t mode UNUSED) { return 0; }

// initdb needs the name of its user. The sandbox would not let it ask a directory service, and containers often have none.
struct passwd *getpwuid(uid_t user) {
	static struct passwd entry = {.pw_name = "orrery", .pw_passwd = "", .pw_gecos = "", .pw_dir = "/", .pw_shell = ""};
	entry.pw_uid = user;
	return &entry;
}

// A superuser can write a library into the data folder. Only those of the installation may be loaded.
void *dlopen(const char *name, int flags) {
	if (takes_turns && name) {
		char *path = realpath(name, NULL), *own = realpath(".", NULL);
		if (path && (!own || !strncmp(path, own, strlen(own)))) name = "/libraries in the data folder are forbidden";
		free(path);
		free(own);
	}
	return REAL(dlopen)(name, flags);
}

// PostgreSQL marks its data folder as used with a small segment of System V memory, which would outlive a crash.

static size_t segment_size;

int shmget(key_t key UNUSED, size_t size, int flags) {
	if (!(flags & IPC_CREAT)) return errno = ENOENT, -1;
	segment_size = size;
	return 1;
}

void *shmat(int id UNUSED, const void *at UNUSED, int flags UNUSED) {
	return mmap(NULL, segment_size, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
}

int shmdt(const void *at) { return munmap((void *)at, segment_size); }
int shmctl(int id UNUSED, int command, struct shmid_ds *state UNUSED) { return command == IPC_RMID ? 0 : (errno = EINVAL, -1); }
