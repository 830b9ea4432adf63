#include "node/os/logfmt.h"

#include <errno.h>
#include <stdio.h>
#include <sys/socket.h>
#include <time.h>

#include "statemachine/base/stderr.h"

enum { LINE_MAX_BYTES = 2048 };

static const char *level_name(enum level level)
{
    static const char *const names[] = {"debug", "info", "warn", "error"};

    return names[level];
}

/* O_NONBLOCK would also affect the other processes that share the pipe or terminal. */
static bool try_write(const char *line, size_t len)
{
    ssize_t written = send(STDERR_FILENO, line, len, MSG_DONTWAIT | MSG_NOSIGNAL);

    if (written < 0 && errno == ENOTSOCK) {
        flockfile(stderr); /* so that no other thread takes the room */
        written = stderr_has_room(0) ? write(STDERR_FILENO, line, len) : -1;
        funlockfile(stderr);
    }
    return written == (ssize_t)len;
}

static bool put(const char *level, const char *room, const char *message, const char *fields)
{
    char line[LINE_MAX_BYTES];
    struct timespec now;
    struct tm tm;
    size_t len;
    int n;

    clock_gettime(CLOCK_REALTIME, &now);
    gmtime_r(&now.tv_sec, &tm);
    len = strftime(line, sizeof line, "time=%Y-%m-%dT%H:%M:%S", &tm);
    n = snprintf(line + len, sizeof line - len, ".%03ldZ level=%s room=%s msg=\"%s\"%s%s\n",
                 now.tv_nsec / 1000000, level, room, message, fields[0] == '\0' ? "" : " ", fields);
    len += n < 0 ? 0 : (size_t)n;
    if (len >= sizeof line) {
        len = sizeof line;
        line[len - 1] = '\n';
    }
    return try_write(line, len);
}

static void line(struct reporter *r, enum level level, const char *room, const char *message,
                 const char *fields)
{
    if (!put(level_name(level), room, message, fields)) {
        r->dropped++;
    }
}

void logfmt_init(struct reporter *r, enum level least)
{
    *r = (struct reporter){line, .least = least};
}

void logfmt_fatal(const char *room, const struct fault *fault)
{
    stderr_has_room(STDERR_LAST_LINE_MS);
    put("fatal", room, fault->text, "");
}
