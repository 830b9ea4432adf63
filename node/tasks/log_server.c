#include "node/tasks/log_server.h"

#include <assert.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>

#include "consensus/os/monotonic.h"

static_assert((int)LOG_ENTRY_MAX <= (int)LOG_PAGE_PAYLOAD_MAX, "every entry fits into a page");

/* A node is current while it has everything that its leader had committed this long ago. */
enum { CURRENT_MS = 3000 };

struct log_server {
    struct log_server_options options;
    atomic_uint_fast64_t committed;
    atomic_uint_fast64_t current_until_ms;

    /* Main loop. Under load a follower is always a little behind, so it chases a fixed target. */
    uint64_t target, target_ms;
};

static uint64_t now_ms(void)
{
    return monotonic_us() / 1000;
}

struct log_server *log_server_new(const struct log_server_options *options)
{
    struct log_server *s = calloc(1, sizeof *s);

    if (s == NULL) {
        abort();
    }
    s->options = *options;
    return s;
}

void log_server_free(struct log_server *s)
{
    free(s);
}

void log_server_publish(struct log_server *s, uint64_t committed, uint64_t leader_commit)
{
    atomic_store_explicit(&s->committed, committed, memory_order_release);
    if (leader_commit == 0) {
        s->target = s->target_ms = s->current_until_ms = 0;
    } else if (committed >= s->target) {
        uint64_t now = now_ms();
        uint64_t as_of_ms = committed >= leader_commit ? now : s->target_ms;

        atomic_store_explicit(&s->current_until_ms, as_of_ms + CURRENT_MS, memory_order_release);
        s->target = leader_commit;
        s->target_ms = now;
    }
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
    struct log_page page = {.after = request->after, .current = now_ms() < s->current_until_ms};

    page.commit_index = s->committed; /* after `current`, so that it is at least as recent */
    snprintf(page.cluster_id, sizeof page.cluster_id, "%s", s->options.cluster_id);
    log_page_begin(out, &page);

    int rc = log_scan(log, page.after + 1, page.commit_index, append_entry, out, fault);

    if (out->len > LOG_PAGE_HEADER_BYTES || rc == 0) {
        return LOG_FEED_OK; /* the next request meets whatever ended this one */
    }
    return rc == LOG_SCAN_MISSING ? LOG_FEED_COMPACTED : LOG_FEED_FAILED;
}

struct log_feed log_server_feed(struct log_server *s)
{
    return (struct log_feed){.impl = s, .read = read_page};
}
