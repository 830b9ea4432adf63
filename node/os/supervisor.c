#include "node/os/supervisor.h"

#include <fcntl.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <systemd/sd-daemon.h>
#include <unistd.h>

/* Fed three times within the time that it may miss: one late turn is no dead loop. */
enum { FEEDS_PER_TIMEOUT = 3 };

enum { HEARTBEAT_MS = 1000 };

void supervisor_init(struct supervisor *s, uint64_t now_ms)
{
    uint64_t timeout_us = 0;

    s->feed_every_ms = 0;
    if (sd_watchdog_enabled(0, &timeout_us) > 0) {
        s->feed_every_ms = timeout_us / 1000 / FEEDS_PER_TIMEOUT;
        s->feed_every_ms += s->feed_every_ms == 0;
    }
    s->heartbeat_file = getenv("FLORIN_HEARTBEAT_FILE");
    if (s->heartbeat_file != NULL && (s->feed_every_ms == 0 || s->feed_every_ms > HEARTBEAT_MS)) {
        s->feed_every_ms = HEARTBEAT_MS;
    }
    s->feed_at_ms = now_ms;
}

/* A failure is ignored: it must not stop a node that works. */
static void touch(const char *path)
{
    const int fd = open(path, O_WRONLY | O_CREAT | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK, 0600);

    if (fd >= 0) {
        futimens(fd, NULL);
        close(fd);
    }
}

void supervisor_starting(void)
{
    sd_notify(0, "EXTEND_TIMEOUT_USEC=600000000");
}

void supervisor_up(uint64_t node_id, const char *http)
{
    sd_notifyf(0, "READY=1\nSTATUS=node %llu, http %s", (unsigned long long)node_id, http);
}

void supervisor_feed(struct supervisor *s, uint64_t now_ms)
{
    if (s->feed_every_ms != 0 && now_ms >= s->feed_at_ms) {
        s->feed_at_ms = now_ms + s->feed_every_ms;
        sd_notify(0, "WATCHDOG=1");
        if (s->heartbeat_file != NULL) {
            touch(s->heartbeat_file);
        }
    }
}

uint64_t supervisor_deadline_ms(const struct supervisor *s)
{
    return s->feed_every_ms == 0 ? UINT64_MAX : s->feed_at_ms;
}

void supervisor_stopping(void)
{
    sd_notify(0, "STOPPING=1");
}

void supervisor_loop_ended(const struct supervisor *s)
{
    if (s->heartbeat_file != NULL) {
        unlink(s->heartbeat_file);
    }
}
