// The inner sandbox of an installed server. The process is born in the outer one, see sandbox_linux.go, which must still let it
// start its program and load any library. Landlock limits files, see landlock(7). A filter limits system calls, see seccomp(2).
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

// From linux/landlock.h, whose older versions lack some of them.
enum { CREATE_RULESET = 444, ADD_RULE, RESTRICT_SELF };
enum {
	WRITE_FILE = 1 << 1, READ_FILE = 1 << 2, READ_DIR = 1 << 3, REMOVE_DIR = 1 << 4, REMOVE_FILE = 1 << 5,
	MAKE_DIR = 1 << 7, MAKE_FILE = 1 << 8, MAKE_SOCKET = 1 << 9, REFER = 1 << 13, TRUNCATE = 1 << 14,
};
enum { ASK_VERSION = 1, PATH_BENEATH = 1, SCOPE_SOCKETS_AND_SIGNALS = 3 };
struct ruleset { uint64_t files, network, scoped; };
struct __attribute__((packed)) rule { uint64_t allowed; int32_t parent; };

static void require(int holds, const char *step) {
	if (holds) return;
	fprintf(stderr, "cannot enter the sandbox: %s: %s\n", step, strerror(errno));
	_exit(1);
}

static void allow(int rules, const char *path, uint64_t access) {
	struct rule rule = {access, open(path, O_PATH | O_CLOEXEC)};
	if (rule.parent < 0) return; // this machine does not have it
	require(syscall(ADD_RULE, rules, PATH_BENEATH, &rule, 0) == 0, path);
	close(rule.parent);
}

// limit_files leaves the server its current folder, and the folders in a list with colons for reading.
static void limit_files(const char *readable) {
	long version = syscall(CREATE_RULESET, NULL, 0, ASK_VERSION);
	require(version >= 1, "Landlock");
	uint64_t newer = (version >= 2 ? REFER : 0) | (version >= 3 ? TRUNCATE : 0);
	struct ruleset handled = {(REFER - 1) | newer, 0, version >= 6 ? SCOPE_SOCKETS_AND_SIGNALS : 0};
	int rules = syscall(CREATE_RULESET, &handled, sizeof handled, 0);
	require(rules >= 0, "Landlock");
	allow(rules, ".", WRITE_FILE | READ_FILE | READ_DIR | REMOVE_DIR | REMOVE_FILE | MAKE_DIR | MAKE_FILE | MAKE_SOCKET | newer);
	allow(rules, "/dev/null", WRITE_FILE | READ_FILE);
	allow(rules, "/etc/ld.so.cache", READ_FILE);
	char *list = strdup(readable), *rest;
	for (char *path = strtok_r(list, ":", &rest); path; path = strtok_r(NULL, ":", &rest)) allow(rules, path, READ_FILE | READ_DIR);
	free(list);
	require(syscall(RESTRICT_SELF, rules, 0) == 0, "Landlock");
	close(rules);
}

#define LOAD(field) BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, field))
#define SKIP_IF(value, equal, other) BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, value, equal, other)
#define REFUSE BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | EPERM)
#define ALLOW BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW)
#define FORBID(call) SKIP_IF(SYS_##call, 0, 1), REFUSE

// limit_calls keeps the server to its program and to its process group. The outer filter refuses other architectures.
static void limit_calls(void) {
	struct sock_filter filter[] = {LOAD(nr), FORBID(execve), FORBID(execveat), FORBID(setsid), FORBID(setpgid), ALLOW};
	struct sock_fprog program = {sizeof filter / sizeof *filter, filter};
	require(prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program) == 0, "seccomp");
}

__attribute__((visibility("hidden"))) void orrery_sandbox(const char *readable) {
	enum { FILES = 1024 }; // the same on all machines, because the servers derive settings from it
	require(setrlimit(RLIMIT_NOFILE, &(struct rlimit){FILES, FILES}) == 0, "the limit of open files");
	require(setrlimit(RLIMIT_CORE, &(struct rlimit){0, 0}) == 0, "the limit of core files");
	limit_files(readable);
	limit_calls(); // last, because the kernel shows a filter to Orrery, but not the rules of Landlock
}
