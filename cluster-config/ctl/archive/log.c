/* The log job: copies committed entries into segments. When no node can continue the history,
 * because the log was compacted or the cluster was restored, it starts a new one. */
#include <inttypes.h>
#include <stdlib.h>

#include "cluster-config/archive/segment.h"
#include "cluster-config/ctl/archive/archiver.h"

enum { SEGMENTS_PER_BUCKET = 1000, HTTP_GONE = 410 };

/* Reads add entries without commands. They get a file of their own only if there are this many. */
enum { EMPTY_ENTRIES_MAX = 1000 };

enum poll_result {
    POLL_CAUGHT_UP,
    POLL_MORE,
    POLL_FAILED,
    POLL_BROKEN, /* this node works, but cannot continue the history */
};

/* The page borrows the connection's last response. Returns the HTTP status, or -1. */
static int read_page(struct archiver *a, unsigned endpoint, uint64_t after, uint64_t archived,
                     struct log_page *page, struct fault *fault)
{
    struct cursor entries;
    char path[128];

    snprintf(path, sizeof path, "/v1/log?after=%" PRIu64 "&archived=%" PRIu64, after, archived);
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

/* The index up to which the archive could restore the cluster if this host were lost too. */
static uint64_t protected_index(const struct archiver *a)
{
    const char *history = a->source.history;
    struct archive_bases bases;
    struct fault ignored;

    archive_list_bases(a->shard_dir, history, &bases, &ignored);
    bool has_base = bases.n > 0 && bases.files[0].last <= archiver_uploaded(a, history, true);
    free(bases.files);
    uint64_t uploaded = archiver_uploaded(a, history, false);
    return !has_base ? 0 : uploaded < a->newest.last ? uploaded : a->newest.last;
}

static int store_segment(struct archiver *a, uint64_t last, struct fault *fault)
{
    struct archive_file segment = a->newest;
    size_t n_in_bucket = a->n_in_bucket < SEGMENTS_PER_BUCKET ? a->n_in_bucket : 0;

    segment.first = a->newest.last + 1;
    segment.last = last;
    segment.bucket = n_in_bucket == 0 ? segment.first : segment.bucket;
    if (archiver_store(a, &segment, (struct packed_content){-1, &a->segment, 0}, fault) != 0) {
        a->positioned = false; /* it may have been renamed */
        return -1;
    }
    a->newest = segment;
    a->n_in_bucket = n_in_bucket + 1;
    return 0;
}

static enum poll_result poll_endpoint(struct archiver *a, unsigned endpoint, struct fault *fault)
{
    uint64_t last = a->newest.last, archived = protected_index(a);
    int rc = archiver_source_check(a, endpoint, &a->source, true, fault);
    bool has_commands = false;
    struct log_page page;

    if (rc != 0) {
        return rc < 0 ? POLL_FAILED : POLL_BROKEN;
    }
    segment_begin(&a->segment, a->source.history);
    do {
        rc = read_page(a, endpoint, last, archived, &page, fault);
        if (rc != 200) {
            return rc == HTTP_GONE ? POLL_BROKEN : POLL_FAILED;
        }
        if (strcmp(page.cluster_id, archive_history_cluster(a->source.history)) != 0) {
            return POLL_BROKEN;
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
    return page.count > 0 && last < page.commit_index ? POLL_MORE : POLL_CAUGHT_UP;
}

static void report_new_history(const struct archiver *a, const struct archive_source *old,
                               bool same_cluster)
{
    if (old->history[0] == '\0') {
        ctl_say(&a->ctl, "shard %s: started history %s", a->shard, a->source.history);
    } else if (same_cluster) {
        ctl_fail(CTL_OK,
                 "warning: shard %s: gap in the archive: entries %" PRIu64 " to %" PRIu64
                 " were compacted before they were archived, so no point among them can be "
                 "restored. Started history %s",
                 a->shard, a->newest.last + 1, a->source.after, a->source.history);
    } else {
        ctl_fail(CTL_OK,
                 "warning: shard %s: the cluster was restored or recovered. History %s stays as it "
                 "is; started history %s",
                 a->shard, old->history, a->source.history);
    }
}

/* The log starts here, before the base is taken, so a slow backup cannot leave a gap. */
static int begin_history(struct archiver *a, unsigned endpoint, struct fault *fault)
{
    struct archive_source old = a->source;
    struct log_page page;

    if (read_page(a, endpoint, INT64_MAX, 0, &page, fault) != 200) {
        return -1;
    }
    bool same_cluster = old.history[0] != '\0' &&
                        strcmp(page.cluster_id, archive_history_cluster(old.history)) == 0 &&
                        archiver_source_check(a, endpoint, &old, false, fault) == 0;
    a->positioned = false;
    if (archiver_source_begin(a, endpoint, page.cluster_id, page.commit_index, &a->source, fault) !=
        0) {
        return -1;
    }
    report_new_history(a, &old, same_cluster);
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
        archive_last_segment(a->shard_dir, a->source.history, &a->newest, &a->n_in_bucket, fault) !=
            0) {
        return -1;
    }
    a->positioned = true;
    return 0;
}

int archiver_log_step(struct archiver *a, struct fault *fault)
{
    unsigned n = a->ctl.n_endpoints;
    bool broken[CTL_ENDPOINTS_MAX] = {false};

    if (!a->positioned && find_position(a, fault) != 0) {
        return -1;
    }
    for (unsigned i = 0; i < n && a->positioned; i++) {
        unsigned endpoint = (a->endpoint + i) % n;
        enum poll_result result =
            a->source.history[0] == '\0' ? POLL_BROKEN : poll_endpoint(a, endpoint, fault);

        if (result == POLL_CAUGHT_UP || result == POLL_MORE) {
            a->endpoint = endpoint;
            return result == POLL_MORE;
        }
        broken[endpoint] = result == POLL_BROKEN;
    }
    for (unsigned endpoint = 0; endpoint < n && !a->fatal; endpoint++) {
        if (broken[endpoint] && begin_history(a, endpoint, fault) == 0) {
            a->endpoint = endpoint;
            return 1;
        }
    }
    return -1;
}
