/* Reads the node's whole store in the background; scrubber.h has the contract.
 *
 * A scrub finds damage within a page of the store. It cannot check record counts, or find every
 * page that is used twice, because that would need one snapshot of the whole store. It does not
 * recompute the books, and reads neither the Raft log nor the report database. It repairs nothing:
 * the remedy for damage is to replace the node.
 *
 * The parts yield to bets, so a scrub of a busy node can take longer than its interval. The status
 * calls a scrub late after two intervals. The finding of damage is not saved, so after a restart
 * the status shows it only once the scrub has met that damage again. */
#include "node/tasks/scrubber.h"

#include <fcntl.h>
#include <stdio.h>
#include <sys/param.h>
#include <unistd.h>

#include "statemachine/base/crc32c.h"

enum {
    PART_EVERY_MS = 1000,
    PART_BYTES_MIN = 2 << 20, /* a terabyte in six days */
    PART_BYTES_MAX = 64 << 20,
    RETRY_MS = 60000,
    LATE_INTERVALS = 2,
};

/* The content of the file `scrub`. The file is only a hint, and is not synced: if it is missing or
 * invalid, the scrub starts from the beginning. */
struct saved {
    struct scrub_progress progress;
    uint64_t checksum;
};

static void load(struct scrubber *s)
{
    struct saved saved;
    int fd = open(s->path, O_RDONLY | O_CLOEXEC);

    if (fd < 0) {
        return;
    }
    if (read(fd, &saved, sizeof saved) == (ssize_t)sizeof saved &&
        saved.checksum == crc32c(0, &saved.progress, sizeof saved.progress) &&
        saved.progress.position.key_len <= sizeof saved.progress.position.key) {
        s->progress = saved.progress;
    }
    close(fd);
}

static void save(const char *path, const struct scrub_progress *progress)
{
    const struct saved saved = {*progress, crc32c(0, progress, sizeof *progress)};
    int fd = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);

    if (fd >= 0) {
        ssize_t ignored = write(fd, &saved, sizeof saved);

        (void)ignored;
        close(fd);
    }
}

static bool proceeds(void *context)
{
    struct scrubber *s = context;

    pace_yield(&s->pace);
    return !s->part.stop;
}

/* Runs on the part's thread. Returns 0 if more of the store follows, 1 at its end, or -1 with the
 * fault. Reading `progress` is safe, because the loop leaves it alone while a part runs. */
static int read_part(void *context, const atomic_bool *stop, struct fault *fault)
{
    struct scrubber *s = context;

    (void)stop;
    s->pace = pace_begin(s->options.pressure);
    int rv = machine_scrub_part(s->machine, &s->position, s->part_bytes,
                                (struct store_watch){proceeds, s}, fault);

    if (rv == 0) {
        struct scrub_progress reached = s->progress;

        reached.position = s->position;
        save(s->path, &reached);
    }
    return rv;
}

static void part_ended(void *context)
{
    const struct scrubber *s = context;

    s->options.wake(s->options.context);
}

void scrubber_open(struct scrubber *s, const struct scrubber_options *options,
                   const struct machine *machine, const char *folder)
{
    *s = (struct scrubber){
        .options = *options,
        .machine = machine,
        .part = {.name = "scrub", .run = read_part, .ended = part_ended, .context = s},
    };
    snprintf(s->path, sizeof s->path, "%s/scrub", folder);
    load(s);
}

void scrubber_close(struct scrubber *s)
{
    struct fault ignored;

    errand_end(&s->part, true, &ignored);
    s->machine = NULL;
}

static void report_failure(const struct scrubber *s, const struct fault *fault)
{
    if (store_lmdb_is_damage(fault)) {
        report(s->options.reporter, LEVEL_ERROR, "node",
               "the scrub found damage in the store: this node will stop when it needs that page",
               "why=\"%s\" remedy=\"check the disk, and replace this node while the others are "
               "intact; see docs/operating/membership.md\"",
               fault->text);
    } else {
        report(s->options.reporter, LEVEL_WARN, "node",
               "cannot scrub the store: trying again every minute", "why=\"%s\"", fault->text);
    }
}

static void end_part(struct scrubber *s, uint64_t now_ms, uint64_t wall_ms)
{
    struct fault fault;
    const int rv = errand_end(&s->part, false, &fault);
    const bool damaged = rv < 0 && (s->damaged || store_lmdb_is_damage(&fault));

    if (rv < 0 && (!s->failed || damaged != s->damaged)) {
        report_failure(s, &fault);
    }
    s->failed = rv < 0;
    s->damaged = damaged;
    if (rv < 0) {
        s->next_part_ms = now_ms + RETRY_MS;
    } else if (rv == 0) {
        s->progress.position = s->position;
    } else {
        s->progress =
            (struct scrub_progress){.began_ms = s->progress.began_ms, .ended_ms = wall_ms};
        save(s->path, &s->progress);
        report(s->options.reporter, LEVEL_INFO, "node", "scrubbed the store: it is intact",
               "duration_s=%llu",
               (unsigned long long)(wall_ms - MIN(wall_ms, s->progress.began_ms)) / 1000);
    }
}

void scrubber_look(struct scrubber *s, uint64_t now_ms, uint64_t wall_ms)
{
    struct scrub_progress *p = &s->progress;

    if (errand_done(&s->part)) {
        end_part(s, now_ms, wall_ms);
    }
    if (s->machine == NULL || s->part.busy || now_ms < s->next_part_ms) {
        return;
    }
    if (!p->running && p->began_ms <= wall_ms && wall_ms < p->began_ms + s->options.interval_ms) {
        return;
    }
    if (!p->running) {
        p->running = 1;
        p->began_ms = wall_ms;
    }
    const uint64_t share = machine_copy_bytes(s->machine) / s->options.interval_ms * PART_EVERY_MS;

    s->part_bytes = MIN(MAX(share, PART_BYTES_MIN), PART_BYTES_MAX);
    s->position = p->position;
    s->next_part_ms = now_ms + PART_EVERY_MS;
    errand_begin(&s->part);
}

struct status_scrub scrubber_status(const struct scrubber *s, uint64_t wall_ms)
{
    const struct scrub_progress *p = &s->progress;

    return (struct status_scrub){
        .ended_ms = p->ended_ms,
        .running = p->running != 0,
        .late = p->running && wall_ms > p->began_ms + LATE_INTERVALS * s->options.interval_ms,
        .damaged = s->damaged,
    };
}
