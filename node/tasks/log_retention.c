/* Keeps the Raft log entries that an archiver has not read yet; log_retention.h has the contract.
 *
 * A node has one hold, which each call of log_retention_hold replaces. Of two archivers that read
 * from one node, the slower one is therefore not protected. The hold is this node's alone, so
 * another node may already have removed the entries.
 *
 * A warning is logged if held entries were removed, such as for `max_bytes` or a low disk. A hold
 * that ends because the archiver is silent logs nothing. */
#include "node/tasks/log_retention.h"

#include "node/os/clocks.h"

static void apply(struct log_retention *r)
{
    log_retain(r->log, r->from, r->disk_low ? 0 : r->max_bytes);
}

void log_retention_init(struct log_retention *r, uint64_t idle_ms)
{
    pthread_mutex_init(&r->lock, NULL);
    if (idle_ms < r->hold_ms) {
        r->from = log_first_index(r->log);
        r->until_ms = node_now_ms(NULL) + r->hold_ms - idle_ms;
        apply(r);
    }
}

void log_retention_release(struct log_retention *r)
{
    pthread_mutex_destroy(&r->lock);
}

void log_retention_hold(struct log_retention *r, uint64_t index)
{
    pthread_mutex_lock(&r->lock);
    r->from = index;
    r->until_ms = node_now_ms(NULL) + r->hold_ms;
    apply(r);
    pthread_mutex_unlock(&r->lock);
}

void log_retention_review(struct log_retention *r, bool disk_low)
{
    pthread_mutex_lock(&r->lock);
    uint64_t from = r->from;
    bool lost = from != 0 && from < log_first_index(r->log);

    if (lost || node_now_ms(NULL) >= r->until_ms) {
        r->from = 0;
    }
    r->disk_low = disk_low;
    apply(r);
    pthread_mutex_unlock(&r->lock);
    if (lost) {
        report(r->reporter, LEVEL_WARN, "node",
               "discarded log entries retained for an archiver; the archive may get a gap",
               "index=%llu remedy=\"%s\"", (unsigned long long)from,
               disk_low ? "add disk space" : "check the archiver, or raise archive_hold_bytes");
    }
}
