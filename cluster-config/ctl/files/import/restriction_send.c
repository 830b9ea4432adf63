/* Sends the spooled restrictions as ordinary updates of players, on several connections.
 *
 * The API has no batch of updates, and a single connection would wait for one commit after the
 * other. The order does not matter, because each update only adds one restriction. After a failure
 * no further update begins, and those that were applied stay. */
#include <inttypes.h>
#include <pthread.h>
#include <sys/param.h>

#include "cluster-config/ctl/files/import/import.h"
#include "statemachine/base/alloc.h"

enum { SENDERS = 16, UPDATES_PER_PROGRESS = 100 };

#define REASON "\"reason\":\"Carried over from the old wallet\""

/* With keep_records, an account closes at any balance, and none of its records is erased. */
static const char *const bodies[RESTRICTIONS] = {
    [RESTRICTION_FROZEN] = "{\"frozen\":true," REASON "}",
    [RESTRICTION_LOCKED] = "{\"withdrawals_locked\":true," REASON "}",
    [RESTRICTION_CLOSED] = "{\"status\":\"closed\",\"keep_records\":true," REASON "}",
};

struct queue {
    pthread_mutex_t lock; /* guards the other fields, and *im */
    struct import *im;
    uint64_t total, taken;
    int rc;               /* the exit code of the first failure */
    uint64_t failed_line; /* of that failure, or 0 if the spool was unreadable */
};

struct sender {
    struct ctl ctl;
    struct queue *queue;
    pthread_t thread;
};

/* False once every update is taken, or one has failed. */
static bool take_update(struct queue *q, struct restriction_update *update)
{
    pthread_mutex_lock(&q->lock);
    bool has_more = q->rc == CTL_OK && q->taken < q->total;

    if (has_more && fread(update, sizeof *update, 1, q->im->spool) != 1) {
        q->rc = ctl_fail(CTL_USAGE, IMPORT_SPOOL_FAILED);
        has_more = false;
    }
    q->taken += has_more;
    pthread_mutex_unlock(&q->lock);
    return has_more;
}

static void finish_update(struct queue *q, const struct restriction_update *update, int rc)
{
    pthread_mutex_lock(&q->lock);
    if (rc == CTL_OK) {
        q->im->sent++;
        if (q->rc == CTL_OK && q->im->sent % UPDATES_PER_PROGRESS == 0) {
            import_show_progress(q->im, q->total);
        }
    } else if (q->rc == CTL_OK ||
               rc == CTL_UNKNOWN) { /* no exit code may hide an unknown outcome */
        q->rc = rc;
        q->failed_line = update->line;
    }
    pthread_mutex_unlock(&q->lock);
}

static void *send_updates(void *context)
{
    struct sender *s = context;
    struct restriction_update update;
    char path[CTL_PATH_MAX];

    while (take_update(s->queue, &update)) {
        struct ctl_reply reply = {0};

        ctl_path_of(path, "/v1/players/", update.player, "");
        int rc = ctl_send_text(&s->ctl, "PATCH", path, bodies[update.restriction], &reply);

        ctl_reply_release(&reply);
        finish_update(s->queue, &update, rc);
    }
    return NULL;
}

static bool start_sender(struct sender *s, const struct ctl *ctl)
{
    s->ctl = *ctl;
    s->ctl.options.json = false; /* several threads must not print their problems as the result */
    s->ctl.http = NULL;
    if (ctl_http_open(&s->ctl) == CTL_OK &&
        pthread_create(&s->thread, NULL, send_updates, s) == 0) {
        return true;
    }
    ctl_http_close(&s->ctl);
    return false;
}

/* Returns once the senders have ended. Fewer threads than intended only take longer. */
static void run_senders(struct queue *q, const struct ctl *ctl)
{
    struct sender *senders = xmalloc(SENDERS * sizeof *senders);
    size_t n = 0;

    for (; n < MIN(SENDERS, q->total); n++) {
        senders[n].queue = q;
        if (!start_sender(&senders[n], ctl)) {
            break;
        }
    }
    if (n == 0 && q->total > 0) {
        q->rc = ctl_fail(CTL_UNAVAILABLE, "cannot start a thread; raise the task limit");
    }
    for (size_t i = 0; i < n; i++) {
        pthread_join(senders[i].thread, NULL);
        ctl_http_close(&senders[i].ctl);
    }
    free(senders);
}

int import_send_restrictions(struct import *im)
{
    struct queue q = {PTHREAD_MUTEX_INITIALIZER, im,
                      .total = im->spool_bytes / sizeof(struct restriction_update)};

    if (fseek(im->spool, 0, SEEK_SET) != 0) {
        return ctl_fail(CTL_USAGE, IMPORT_SPOOL_FAILED);
    }
    run_senders(&q, im->ctl);
    pthread_mutex_destroy(&q.lock);
    if (q.rc == CTL_OK && im->sent > UPDATES_PER_PROGRESS) {
        import_show_progress(im, q.total);
    }
    ctl_progress_end(&im->progress);
    im->ctl->has_written |= im->sent > 0;
    if (q.failed_line == 0) {
        return q.rc;
    }
    return ctl_fail(q.rc == CTL_UNAVAILABLE && im->sent > 0 ? CTL_UNKNOWN : q.rc,
                    "%s: stopped at line %" PRIu64 ". Rows are sent in any order, so repeat the "
                    "command with the whole file to finish",
                    im->path, q.failed_line);
}
