#include "node/os/logfmt.h"

#include <stdio.h>
#include <time.h>

#include "statemachine/base/stderr.h"

enum { LINE_MAX_BYTES = 2048 };

static const char *level_name(enum level level)
{
    static const char *const names[] = {"debug", "info", "warn", "error"};

    return names[level];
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
    return stderr_try(line, len);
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
    stderr_await();
    put("fatal", room, fault->text, "");
}
