#define _GNU_SOURCE /* memfd_create, environ */
#include "cluster-config/archive/child.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

enum { MESSAGE_BYTES = 340 }; /* age ends with 90 bytes of advice, which is dropped */

int child_start(struct child *c, const char *name, const char *const *argv, int in, int out,
                struct fault *fault)
{
    posix_spawn_file_actions_t actions;
    posix_spawnattr_t attributes;
    sigset_t defaults;

    *c = (struct child){.name = name, .messages = memfd_create("messages", MFD_CLOEXEC)};
    if (c->messages < 0) {
        return fault_set(fault, "cannot run %s: %s", name, strerror(errno));
    }
    posix_spawn_file_actions_init(&actions);
    if (in < 0) {
        posix_spawn_file_actions_addopen(&actions, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
    } else {
        posix_spawn_file_actions_adddup2(&actions, in, STDIN_FILENO);
    }
    posix_spawn_file_actions_adddup2(&actions, out < 0 ? c->messages : out, STDOUT_FILENO);
    posix_spawn_file_actions_adddup2(&actions, c->messages, STDERR_FILENO);
    /* The archiver ignores SIGPIPE, and a shell pipeline must not inherit that. */
    sigemptyset(&defaults);
    sigaddset(&defaults, SIGPIPE);
    posix_spawnattr_init(&attributes);
    posix_spawnattr_setsigdefault(&attributes, &defaults);
    posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGDEF);
    int error = posix_spawnp(&c->pid, argv[0], &actions, &attributes, (char *const *)argv, environ);
    posix_spawnattr_destroy(&attributes);
    posix_spawn_file_actions_destroy(&actions);
    if (error != 0) {
        close(c->messages);
        return fault_set(fault, "cannot run %s: %s%s", argv[0], strerror(error),
                         error == ENOENT ? "; install it" : "");
    }
    return 0;
}

/* The end of what it wrote, on one line. */
static void read_messages(int fd, char text[static MESSAGE_BYTES + 1])
{
    off_t size = lseek(fd, 0, SEEK_END);
    ssize_t len = pread(fd, text, MESSAGE_BYTES, size > MESSAGE_BYTES ? size - MESSAGE_BYTES : 0);

    text[len > 0 ? len : 0] = '\0';
    char *advice = strstr(text, "age: report unexpected");
    len = advice != NULL ? advice - text : (ssize_t)strlen(text);
    while (len > 0 && text[len - 1] == '\n') {
        len--;
    }
    text[len] = '\0';
    for (char *c = text; *c != '\0'; c++) {
        if (*c < ' ' || *c > '~') {
            *c = ' ';
        }
    }
}

int child_wait(struct child *c, struct fault *fault)
{
    char text[MESSAGE_BYTES + 1];
    int status = -1;

    while (waitpid(c->pid, &status, 0) < 0 && errno == EINTR) {
    }
    read_messages(c->messages, text);
    close(c->messages);
    if (status == 0) {
        return 0;
    }
    return fault_set(
        fault, "%s ended with %s %d%s%s", c->name, WIFEXITED(status) ? "exit code" : "signal",
        WIFEXITED(status) ? WEXITSTATUS(status) : WTERMSIG(status), text[0] ? ": " : "", text);
}
