/* The archiver's log job, which copies committed Raft log entries into segments.
 *
 * Guarantee: a history holds the log of one cluster, without a gap. Each poll therefore checks that
 * the node belongs to the history's cluster (source.c), and asks for the entries right after the
 * newest segment.
 *
 * A step polls the endpoints in turn, beginning with the one that last served the log. A new
 * history starts only if no endpoint can continue the current history, and a working node gives one
 * of these reasons:
 *   - the node has compacted the entries that are needed next;
 *   - the cluster was restored or recovered, or there is no history yet;
 *   - the archiver's recipients or upload command have changed.
 *
 * No history is started from a drill copy, from a generation that the archive shows as replaced, or
 * from an unrelated cluster. */
#include <inttypes.h>
#include <sys/param.h>

#include "cluster-config/archive/segment.h"
#include "cluster-config/archiver/archiver.h"
#include "statemachine/base/generation.h"

enum { SEGMENTS_PER_BUCKET = 1000, HTTP_GONE = 410 };

/* Linearizable reads add log entries without commands. A segment of only such entries is written
 * once there are this many, so that an idle cluster does not produce a file at every poll. */
constexpr int EMPTY_ENTRIES_MAX = 1000;

enum poll_result {
    POLL_CAUGHT_UP,
    POLL_MORE,
    POLL_BEHIND, /* the archive is ahead of the node */
    POLL_FAILED,
    /* The node works, but the history cannot continue: */
    POLL_COMPACTED,
    POLL_REPLACED, /* by a restored cluster, or there is no history yet */
    POLL_RECONFIGURED,
};

/* Fetches the log entries after the index `after`. The parameter `stored` asks the node to keep the
 * entries that no segment has yet, and `archived` feeds the node's archive metrics. The page
 * borrows the connection's last response. Returns the HTTP status, or -1. */
static int read_page(struct archiver *a, unsigned endpoint, uint64_t after, uint64_t archived,
                     struct log_page *page, struct fault *fault)
{
    struct cursor entries;
    char path[128];

    snprintf(path, sizeof path, "/v1/log?after=%" PRIu64 "&stored=%" PRIu64 "&archived=%" PRIu64,
             after, a->newest.last, archived);
    int status = archiver_get(a, endpoint, path, NULL, fault);
    if (status != 200) {
        return status;
    }
    struct slice data = ctl_http_answer(&a->ctl);
    if (log_page_decode(data, page, &entries, fault) != 0 || page->after != after ||
        data.len > LOG_PAGE_BYTES_MAX || !id_valid(slice_of(page->cluster_id))) {
        return fault_set(fault, "%s sent a malformed log page", a->ctl.endpoints[endpoint]);
    }
    return status;
}

static int store_segment(struct archiver *a, uint64_t last, struct fault *fault)
{
    struct archive_file segment = a->newest;
    size_t n_in_bucket = a->n_in_bucket < SEGMENTS_PER_BUCKET ? a->n_in_bucket : 0;

    segment.first = a->newest.last + 1;
    segment.last = last;
    if (n_in_bucket == 0) {
        segment.bucket = segment.first;
    }
    if (archiver_check_room(a, a->segment.len, false, fault) != 0 ||
        archiver_store(a, &segment, (struct packed_content){-1, &a->segment, 0}, NULL, fault) !=
            0) {
        a->positioned = false; /* the file may exist despite the error */
        return -1;
    }
    a->newest = segment;
    a->n_in_bucket = n_in_bucket + 1;
    return 0;
}

static enum poll_result poll_endpoint(struct archiver *a, unsigned endpoint, unsigned flags,
                                      struct fault *fault)
{
    uint64_t last = a->newest.last, archived = archiver_protected(a, a->source.history);
    int rc = archiver_source_check(a, endpoint, &a->source, SOURCE_ADVANCE | flags, fault);
    char settings[sizeof a->source.settings];
    bool has_commands = false;
    struct log_page page;

    if (rc != 0) {
        return rc < 0 ? POLL_FAILED : POLL_REPLACED;
    }
    segment_begin(&a->segment, a->source.history);
    do {
        rc = read_page(a, endpoint, last, MIN(archived, a->newest.last), &page, fault);
        if (rc != 200) {
            return rc == HTTP_GONE ? POLL_COMPACTED : POLL_FAILED;
        }
        if (strcmp(page.cluster_id, archive_history_cluster(a->source.history)) != 0) {
            return POLL_REPLACED;
        }
        if (page.count > 0) {
            struct slice data = ctl_http_answer(&a->ctl);

            segment_append(&a->segment, data);
            has_commands |=
                data.len > LOG_PAGE_HEADER_BYTES + (size_t)page.count * LOG_PAGE_ENTRY_HEADER_BYTES;
            last += page.count;
        }
    } while (page.count > 0 && last < page.commit_index && a->segment.len < SEGMENT_BYTES_FULL);
    if ((has_commands || last - a->newest.last >= EMPTY_ENTRIES_MAX) &&
        store_segment(a, last, fault) != 0) {
        return POLL_FAILED;
    }
    if (!page.current) {
        fault_set(fault, "%s is behind its leader, or has none", a->ctl.endpoints[endpoint]);
        return POLL_FAILED;
    }
    if (page.commit_index != last) {
        return page.commit_index > last ? POLL_MORE : POLL_BEHIND;
    }
    if (archiver_storage_changed(a, a->source.history)) {
        return POLL_RECONFIGURED;
    }
    return strcmp(archiver_settings_hash(a, settings), a->source.settings) == 0 ? POLL_CAUGHT_UP
                                                                                : POLL_RECONFIGURED;
}

/* A node that is behind the archive may only be slow, so it is polled again after a linearizable
 * read. If the node is still behind, its cluster has lost committed entries, and cannot continue
 * the history. */
static enum poll_result poll_history(struct archiver *a, unsigned endpoint, struct fault *fault)
{
    if (a->source.history[0] == '\0') {
        return POLL_REPLACED;
    }
    enum poll_result result = poll_endpoint(a, endpoint, 0, fault);
    if (result == POLL_BEHIND) {
        result = poll_endpoint(a, endpoint, SOURCE_CATCH_UP, fault);
    }
    return result == POLL_BEHIND ? POLL_REPLACED : result;
}

static void report_new_history(const struct archiver *a, const char *old, enum poll_result reason)
{
    if (old[0] == '\0') {
        ctl_say(&a->ctl, "shard %s: started history %s", a->shard, a->source.history);
    } else if (reason == POLL_RECONFIGURED) {
        ctl_fail(CTL_OK,
                 "warning: shard %s: the recipients, the upload command or rclone's "
                 "configuration changed. Started history %s",
                 a->shard, a->source.history);
    } else if (reason == POLL_COMPACTED &&
               strcmp(archive_history_cluster(old), archive_history_cluster(a->source.history)) ==
                   0) {
        ctl_fail(CTL_OK,
                 "warning: shard %s: gap in the archive: entries %" PRIu64 " to %" PRIu64
                 " were compacted before they were archived, so no point among them can be "
                 "restored. Started history %s",
                 a->shard, a->newest.last + 1, a->source.after, a->source.history);
    } else {
        ctl_fail(CTL_OK,
                 "warning: shard %s: the cluster was restored or recovered. History %s stays as it "
                 "is; started history %s",
                 a->shard, old, a->source.history);
    }
}

/* Refuses a cluster if the archive already has a later generation. A replaced cluster may still
 * answer, and a new history of that cluster would become the archive's latest point. */
static int check_generation(const struct archiver *a, unsigned endpoint, const char *cluster,
                            struct fault *fault)
{
    struct archive_listing histories;
    int rc = archive_list_histories(a->shard_dir, &histories, fault);

    for (size_t i = 0; rc == 0 && i < histories.n; i++) {
        const char *archived = archive_history_cluster(histories.entries[i]->d_name);

        if (generation_is_later(slice_of(archived), slice_of(cluster))) {
            rc = fault_set(fault,
                           "%s is a node of %s, which %s has replaced. Stop it for good. To keep "
                           "it instead, see docs/operating/restoring-by-hand.md#give-up-a-restore",
                           a->ctl.endpoints[endpoint], cluster, archived);
        }
    }
    archive_listing_release(&histories);
    return rc;
}

/* Starts the new history's log at the node's commit index. The base job takes the backup
 * afterwards, so even a slow backup leaves no gap between itself and the log. */
static int begin_history(struct archiver *a, unsigned endpoint, enum poll_result reason,
                         struct fault *fault)
{
    struct archive_source old = a->source;
    struct log_page page;

    if (read_page(a, endpoint, INT64_MAX, 0, &page, fault) != 200 ||
        check_generation(a, endpoint, page.cluster_id, fault) != 0) {
        return -1;
    }
    if (page.drill) {
        a->fatal = true;
        return fault_set(fault,
                         "cluster %s at %s is a drill copy. It is not archived, because a restore "
                         "could take it for production",
                         page.cluster_id, a->ctl.endpoints[endpoint]);
    }
    a->positioned = false;
    if (archiver_source_begin(a, endpoint, page.cluster_id, page.commit_index, &a->source, fault) !=
        0) {
        return -1;
    }
    report_new_history(a, old.history, reason);
    return 0;
}

static int find_position(struct archiver *a, struct fault *fault)
{
    if (archiver_source_current(a, &a->source, fault) != 0) {
        return -1;
    }
    a->newest = (struct archive_file){.last = a->source.after};
    memcpy(a->newest.history, a->source.history, sizeof a->newest.history);
    if (a->source.history[0] != '\0' &&
        archive_last_segment(NULL, a->shard_dir, a->source.history, &a->newest, &a->n_in_bucket,
                             fault) != 0) {
        return -1;
    }
    /* If the uploads are ahead of the directory, someone has removed uploaded segments. Continue
     * after those segments, so that the remote does not get the same entries again in other
     * files. */
    uint64_t uploaded = archiver_uploaded(a, a->source.history, false);
    if (uploaded != UINT64_MAX && uploaded > a->newest.last) {
        a->newest.last = uploaded;
        a->n_in_bucket = 0;
    }
    a->positioned = true;
    return 0;
}

int archiver_log_step(struct archiver *a, struct fault *fault)
{
    unsigned n = a->ctl.n_endpoints;
    enum poll_result results[CTL_ENDPOINTS_MAX] = {POLL_CAUGHT_UP};
    struct archive_source saved = {0};

    if (a->positioned && archiver_source_read(a, a->source.history, &saved, fault) != 0) {
        return -1;
    }
    if (saved.history[0] == '\0' && find_position(a, fault) != 0) {
        return -1;
    }
    for (unsigned i = 0; i < n && a->positioned; i++) {
        unsigned endpoint = (a->endpoint + i) % n;

        results[endpoint] = poll_history(a, endpoint, fault);
        if (results[endpoint] <= POLL_MORE) {
            a->endpoint = endpoint;
            return results[endpoint] == POLL_MORE;
        }
    }
    for (unsigned endpoint = 0; endpoint < n && !a->fatal; endpoint++) {
        if (results[endpoint] > POLL_FAILED &&
            begin_history(a, endpoint, results[endpoint], fault) == 0) {
            a->endpoint = endpoint;
            return 1;
        }
    }
    return -1;
}
