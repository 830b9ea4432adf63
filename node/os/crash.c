/* Only async-signal-safe calls in here. The kernel knows what is mapped where, so the handler asks
 * it (/proc/self/maps): nothing has to be kept at hand for it, however many stores are open. */
#define _GNU_SOURCE /* REG_RIP */
#include "node/os/crash.h"

#include <fcntl.h>
#include <signal.h>
#include <stdint.h>
#include <string.h>
#include <sys/uio.h>
#include <unistd.h>

#include "node/os/fatal.h"
#include "statemachine/base/stderr.h"

enum { LINE_BYTES = 1280, NUMBER_BASE = 16 };

static const char state_file[] = "/data.mdb";

/* The number in hex at *at; leaves *at behind it. */
static uintptr_t number(const char **at)
{
    uintptr_t value = 0;

    for (;; (*at)++) {
        char c = **at;

        if (c >= '0' && c <= '9') {
            value = value * NUMBER_BASE + (uintptr_t)(c - '0');
        } else if (c >= 'a' && c <= 'f') {
            value = value * NUMBER_BASE + (uintptr_t)(c - 'a') + 10;
        } else {
            return value;
        }
    }
}

/* Whether a line "START-END rwxp OFFSET DEVICE INODE    /PATH" covers `address`. */
static bool covers(const char *line, uintptr_t address)
{
    uintptr_t from = number(&line);

    return *line++ == '-' && address >= from && address < number(&line);
}

static bool is_state(const char *line, size_t len)
{
    return len >= sizeof state_file - 1 &&
           memcmp(line + len - (sizeof state_file - 1), state_file, sizeof state_file - 1) == 0;
}

/* The instruction that failed; 0 where we do not know how to tell. */
static uintptr_t instruction_of(const ucontext_t *context)
{
#if defined(__x86_64__)
    return (uintptr_t)context->uc_mcontext.gregs[REG_RIP];
#elif defined(__aarch64__)
    return (uintptr_t)context->uc_mcontext.pc;
#else
    (void)context;
    return 0;
#endif
}

/* One line of `fd` without its end; false at the end of the file. Byte by byte: nobody waits. */
static bool read_line(int fd, char line[LINE_BYTES], size_t *len)
{
    char c;

    *len = 0;
    while (read(fd, &c, 1) == 1) {
        if (c == '\n') {
            line[*len] = '\0';
            return true;
        }
        if (*len < LINE_BYTES - 1) {
            line[(*len)++] = c;
        }
    }
    return false;
}

[[noreturn]] static void blame(const char *path)
{
    static const char before[] = "level=fatal room=node msg=\"the state file ";
    static const char after[] =
        " is damaged or truncated, or its disk is failing: check the disk, then replace this node "
        "under a new node id; see docs/operating/membership.md\"\n";
    struct iovec parts[] = {
        {(void *)(uintptr_t)before, sizeof before - 1},
        {(void *)(uintptr_t)path, strlen(path)},
        {(void *)(uintptr_t)after, sizeof after - 1},
    };
    ssize_t ignored = stderr_has_room(STDERR_LAST_LINE_MS) ? writev(STDERR_FILENO, parts, 3) : 0;

    (void)ignored; /* there is nobody left to tell */
    _exit(EXIT_FATAL);
}

static void name_command(const stack_t *stack)
{
    const struct crash_watch *watch = stack->ss_sp;
    char line[LINE_BYTES], text[LOG_POSITION_TEXT_MAX];

    if (stack->ss_size != sizeof watch->stack || watch->applying.command.len == 0) {
        return;
    }
    char *end = stpcpy(line, "level=fatal room=node msg=\"stopped at command ");

    end = stpcpy(end, log_position_text(&watch->applying, text));
    end =
        stpcpy(end, ": it crashed or met the watchdog. If every node stops there, see " SKIP_RUNBOOK
                    "\"\n");
    ssize_t ignored =
        stderr_has_room(STDERR_LAST_LINE_MS) ? write(STDERR_FILENO, line, (size_t)(end - line)) : 0;

    (void)ignored;
}

static void on_abort(int signal_number, siginfo_t *info, void *context)
{
    (void)info;
    name_command(&((ucontext_t *)context)->uc_stack);
    signal(signal_number, SIG_DFL);
    raise(signal_number);
}

/* Two threads may well meet the damage at the same time: the signal keeps its handler until it is
 * known to be none of ours. Then the same instruction comes again, and ends the process as ever. */
static void on_signal(int signal_number, siginfo_t *info, void *context)
{
    char line[LINE_BYTES], state[LINE_BYTES] = "";
    bool in_lmdb = false; /* a damaged header can make it follow a null pointer */
    size_t len;
    int fd = open("/proc/self/maps", O_RDONLY | O_CLOEXEC);

    while (fd >= 0 && read_line(fd, line, &len)) {
        if (is_state(line, len)) {
            stpcpy(state, strchr(line, '/'));
        }
        if (is_state(line, len) && covers(line, (uintptr_t)info->si_addr)) {
            blame(state);
        }
        in_lmdb |= strstr(line, "/liblmdb.") != NULL && covers(line, instruction_of(context));
    }
    if (in_lmdb && state[0] != '\0') {
        blame(state);
    }
    name_command(&((ucontext_t *)context)->uc_stack);
    signal(signal_number, SIG_DFL);
}

void crash_install(void)
{
    struct sigaction action = {.sa_sigaction = on_signal, .sa_flags = SA_SIGINFO | SA_ONSTACK};

    sigemptyset(&action.sa_mask);
    sigaction(SIGBUS, &action, NULL);
    sigaction(SIGSEGV, &action, NULL);
    action.sa_sigaction = on_abort;
    sigaction(SIGABRT, &action, NULL);
    sigaction(SIGFPE, &action, NULL);
}

void crash_watch_begin(struct crash_watch *watch)
{
    sigaltstack(&(stack_t){.ss_sp = watch->stack, .ss_size = sizeof watch->stack},
                &watch->previous);
}

void crash_watch_end(const struct crash_watch *watch)
{
    sigaltstack(&watch->previous, NULL);
}
