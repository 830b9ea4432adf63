/* Serves this node's committed Raft log to archivers (api/backend/log_feed.h).
 *
 * Any member can serve an archiver, even without a leader, because a committed entry never changes.
 * The exception is a restored or recovered node whose generation has not committed yet: the API
 * does not serve its log (api/backend/phase_view.c).
 *
 * A node that is cut off lacks the newest entries. So each page says whether the node is current:
 * whether it has everything that its leader had committed 3 s ago. Only a current node can tell
 * that the archive lacks nothing. The node judges by what it last heard, so a node that has just
 * been cut off can count as current until it gives up on that leader.
 *
 * A page has the payloads of commands only. Any other entry, such as a change of members, has just
 * its index and term. The server also keeps the time of the last backup, but knows nothing of
 * backups from other nodes. */
#include "node/tasks/log_server.h"

#include <assert.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

#include "node/os/clocks.h"
#include "node/tasks/archive_progress.h"
#include "node/tasks/log_retention.h"
#include "statemachine/base/alloc.h"

static_assert((int)LOG_ENTRY_MAX <= (int)LOG_PAGE_PAYLOAD_MAX, "every entry fits into a page");

/* A node is "current" while it has everything that its leader had committed this long ago. Only a
 * current node can tell that the archive lacks nothing. */
constexpr int CURRENT_MS = 3000;

struct log_server {
    struct log_server_options options;
    struct log_retention retention;
    struct archive_progress archive;
    struct time_mark backup;
    atomic_uint_fast64_t committed;
    atomic_uint_fast64_t current_until_ms;

    /* Main loop only. Under load a follower is always a little behind the leader's latest commit
     * index. So `target` keeps the index that the leader had at `target_ms`. Once the node has
     * reached that index, it is known to be up to date as of that time. */
    uint64_t target, target_ms;
};

static uint64_t age_ms(uint64_t unix_ms)
{
    uint64_t now_ms = node_wall_ms(NULL);

    return now_ms - MIN(unix_ms, now_ms);
}

struct log_server *log_server_new(const struct log_server_options *options)
{
    struct log_server *s = xcalloc(1, sizeof *s);

    s->options = *options;
    time_mark_load(&s->backup, options->data_dir, "last-backup");
    archive_progress_init(&s->archive, options->log, options->data_dir);
    s->retention = (struct log_retention){options->log, options->reporter, options->hold_ms,
                                          .max_bytes = options->hold_bytes};
    log_retention_init(&s->retention, age_ms(s->archive.complete.unix_ms));
    return s;
}

void log_server_free(struct log_server *s)
{
    log_retention_release(&s->retention);
    archive_progress_release(&s->archive);
    free(s);
}

void log_server_publish(struct log_server *s, uint64_t committed, uint64_t leader_commit)
{
    atomic_store_explicit(&s->committed, committed, memory_order_release);
    if (leader_commit == 0) {
        s->target = s->target_ms = 0;
        s->current_until_ms = 0;
    } else if (committed >= s->target) {
        uint64_t now = node_now_ms(NULL);
        uint64_t as_of_ms = committed >= leader_commit ? now : s->target_ms;

        atomic_store_explicit(&s->current_until_ms, as_of_ms + CURRENT_MS, memory_order_release);
        s->target = leader_commit;
        s->target_ms = now;
    }
}

bool log_server_review(struct log_server *s, bool disk_low)
{
    log_retention_review(&s->retention, disk_low);
    return log_backlog(s->options.log).removable;
}

static bool append_entry(void *context, const struct log_entry *e)
{
    struct bytes *page = context;
    const struct log_page_entry entry = {
        e->index, e->term, {(const char *)e->data, e->type == LOG_COMMAND ? e->len : 0}};

    if (page->len + LOG_PAGE_ENTRY_HEADER_BYTES + entry.payload.len > LOG_PAGE_BYTES_MAX) {
        return false;
    }
    log_page_append(page, &entry);
    return true;
}

static enum log_feed_result read_page(void *impl, const struct log_request *request,
                                      struct bytes *out, struct fault *fault)
{
    struct log_server *s = impl;
    struct log *log = s->options.log;
    struct log_page page = {.after = request->after,
                            .current = node_now_ms(NULL) < s->current_until_ms,
                            .drill = s->options.drill};

    /* Read after `current`, so that the index is at least as recent. */
    page.commit_index = s->committed;
    if (page.after <= page.commit_index && request->stored + 1 >= log_first_index(log)) {
        log_retention_hold(&s->retention, request->stored + 1);
    }
    if (request->archived != 0 && request->archived <= page.commit_index) {
        archive_progress_report(&s->archive, request->archived, &page);
    }
    snprintf(page.cluster_id, sizeof page.cluster_id, "%s", s->options.cluster_id);
    log_page_begin(out, &page);

    int rc = log_scan(log, page.after + 1, page.commit_index, append_entry, out, fault);

    if (out->len > LOG_PAGE_HEADER_BYTES || rc == 0) {
        return LOG_FEED_OK; /* if an error cut the page short, the next request gets that error */
    }
    return rc == LOG_SCAN_MISSING ? LOG_FEED_COMPACTED : LOG_FEED_FAILED;
}

static void backed_up(void *impl, uint64_t as_of_ms)
{
    struct log_server *s = impl;

    time_mark_set(&s->backup, as_of_ms, 0);
}

static struct archive_status status(void *impl)
{
    struct log_server *s = impl;
    uint64_t archived = archive_progress_index(&s->archive), committed = s->committed;
    uint64_t complete_ms = s->archive.complete.unix_ms;

    return (struct archive_status){
        .complete_ms = complete_ms,
        .lag_ms = age_ms(complete_ms),
        .lag_entries = committed - MIN(archived, committed),
        .has_lag_entries = archived != 0,
        .held_bytes = log_backlog(s->options.log).bytes,
        .backup_ms = s->backup.unix_ms,
    };
}

struct log_feed log_server_feed(struct log_server *s)
{
    return (struct log_feed){s, read_page, backed_up, status};
}

uint64_t log_server_archived_ms(const struct log_server *s)
{
    return s->archive.complete.unix_ms;
}
