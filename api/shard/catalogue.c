/* Replicates the catalogue from the home shard to the other shards; catalogue.h has the contract.
 *
 * Every shard checks keys, currencies and policies against its own copy of the catalogue, so that
 * bets do not depend on the home shard. A copy can therefore be behind: a key that was disabled at
 * the home shard works on another shard until the change arrives there. catalogue_push returns such
 * shards, so that a response can name them.
 *
 * A push or poll stops before two kinds of shard map, and the shard then gets no later entry:
 * - A map that would admit a restored shard. That shard may have lost transactions, so it must not
 *   serve players until a repair has compared it with the other shards.
 * - A map that replaces the shard's cluster with another. If a poll finds such a map for its own
 *   cluster, it raises the fence (fence.h), so that the two clusters do not both take bets. */
#include "api/shard/catalogue.h"

#include <sys/param.h>

#include "api/shard/fence.h"

/* Appends one page to *log, and advances *after to its last version. */
static int read_page(const struct shard_call *call, unsigned shard, enum ticket_kind kind,
                     uint64_t *after, struct bytes *log)
{
    struct shard_call source = *call;
    size_t start = log->len;

    source.authoritative = shard == SHARD_HOME;
    if (shard_query(&source, shard, kind, &(struct query){QUERY_CATALOGUE, .seq = *after}, log) !=
        0) {
        return -1;
    }
    struct cursor in = cursor_of(log->base, log->len);

    for (cursor_take(&in, start); in.left > 0 && !in.failed;) {
        *after = catalogue_entry_take(&in).version;
    }
    return log->len > start && in.failed
               ? problem_set(call->problem, PROBLEM_INTERNAL, "A catalogue entry is malformed.")
               : 0;
}

int catalogue_read(const struct shard_call *call, unsigned shard, uint64_t after, struct bytes *log)
{
    for (size_t len = SIZE_MAX; len != log->len;) {
        len = log->len;
        if (read_page(call, shard, TICKET_QUERY, &after, log) != 0) {
            return -1;
        }
    }
    return 0;
}

constexpr int WRITE_BYTES_MAX = UINT16_MAX;

int catalogue_write(const struct shard_call *call, unsigned shard, struct slice log)
{
    struct command c = {COMMAND_CATALOGUE, .payload = {log.base, 0}};

    for (struct cursor in = cursor_of(log.base, log.len); in.left > 0 && !in.failed;) {
        size_t left = in.left;

        catalogue_entry_take(&in);
        if (c.payload.len > 0 && c.payload.len + left - in.left > WRITE_BYTES_MAX) {
            if (shard_command(call, shard, &c, NULL) != 0) {
                return -1;
            }
            c.payload = (struct slice){c.payload.base + c.payload.len, 0};
        }
        c.payload.len += left - in.left;
    }
    return c.payload.len == 0 ? 0 : shard_command(call, shard, &c, NULL);
}

/* If the entry is a map that would admit the restored shard of *status, decodes it into *map and
 * returns the shard's place there. Otherwise returns NULL. */
static struct shard *find_admission(const struct catalogue_entry *entry,
                                    const struct shard_status *status, struct shard_map *map)
{
    if (!status->restored || entry->kind != CATALOGUE_MAP ||
        shard_map_decode(entry->row, map) != 0) {
        return NULL;
    }
    unsigned self = shard_map_find(map, slice_of(status->name));

    return self != SHARD_NONE && slice_is(map->shards[self].cluster_id, status->cluster_id)
               ? &map->shards[self]
               : NULL;
}

int catalogue_copy(const struct shard_call *call, unsigned shard, const struct shard_status *status,
                   bool admits)
{
    struct bytes log = {0}, copy = {0}, row = {0};
    int rc = catalogue_read(call, SHARD_HOME, status->catalogue_version, &log);

    for (struct cursor in = cursor_of(log.base, log.len); rc == 0 && in.left > 0;) {
        struct catalogue_entry entry = catalogue_entry_take(&in);
        struct shard_map map;
        struct shard *admitted = admits ? NULL : find_admission(&entry, status, &map);

        /* Pushes and polls stop before this map (withhold), so the shard gets only this form of it.
         * If it got two forms, each would undo the entries after it. */
        if (admitted != NULL) {
            admitted->cluster_id = slice_of("");
            bytes_clear(&row);
            shard_map_encode(&map, &row);
            entry.row = slice_of_bytes(&row);
        }
        catalogue_entry_append(&copy, &entry);
    }
    rc = rc != 0 ? -1 : catalogue_write(call, shard, slice_of_bytes(&copy));
    bytes_release(&log);
    bytes_release(&copy);
    bytes_release(&row);
    return rc;
}

/* Compares the shard's last entry, `version`, with the home shard's entry of that version. Returns
 * 1 if they differ, 0 if they agree, or -1. After 0, *news has the home shard's next entries, which
 * borrow from *page. */
static int compare(const struct shard_call *call, enum ticket_kind kind, unsigned shard,
                   uint64_t version, struct bytes *page, struct cursor *news)
{
    uint64_t after = MAX(version, 1) - 1, own_after = after;
    struct bytes own = {0};
    int rc;

    bytes_clear(page);
    rc = read_page(call, SHARD_HOME, kind, &after, page);
    *news = cursor_of(page->base, page->len);
    if (rc == 0 && version > 0 && (rc = read_page(call, shard, kind, &own_after, &own)) == 0) {
        struct cursor in = cursor_of(own.base, own.len);
        const struct catalogue_entry a = catalogue_entry_take(&in), b = catalogue_entry_take(news);

        rc = in.failed || news->failed || a.kind != b.kind || !slice_equal(a.name, b.name) ||
             !slice_equal(a.row, b.row);
    }
    bytes_release(&own);
    return rc;
}

/* Returns 1 if the shard's map has a later epoch than the home shard's. Two different logs can end
 * in the same entry by chance. Their epochs then tell them apart, because each repair begins an
 * epoch of its own. */
static int is_ahead(const struct shard_call *call, const struct shard_status *status)
{
    struct shard_call home = *call;

    home.authoritative = true;
    if (shards_refresh(&home, SHARD_HOME) != 0) {
        return -1;
    }
    return status->epoch > home.topology->map.epoch;
}

int catalogue_diverged(const struct shard_call *call, unsigned shard,
                       const struct shard_status *status)
{
    struct bytes page = {0};
    struct cursor news;
    int rc = compare(call, TICKET_STALE_QUERY, shard, status->catalogue_version, &page, &news);

    if (rc == 1) { /* a node that lags may lack the entry */
        rc = compare(call, TICKET_QUERY, shard, status->catalogue_version, &page, &news);
    }
    bytes_release(&page);
    return rc != 0 || (shard != SHARD_LOCAL && status->epoch <= call->topology->map.epoch)
               ? rc
               : is_ahead(call, status);
}

/* Cuts *entries before the first map that the shard must not get, and returns whether there is one:
 * - A restored shard must not get a map with its own cluster_id. Such a map is either from an
 *   earlier restore of the same backup, or a repair is about to deliver it.
 * - Any other shard must not get a map that replaces it. With that map it would look like a
 *   restored shard, and not like a replaced one. */
static bool withhold(struct slice *entries, const struct shard_status *status)
{
    for (struct cursor in = cursor_of(entries->base, entries->len); in.left > 0;) {
        size_t left = in.left;
        const struct catalogue_entry entry = catalogue_entry_take(&in);
        struct shard_map map;

        if (find_admission(&entry, status, &map) != NULL ||
            (entry.kind == CATALOGUE_MAP && shard_map_decode(entry.row, &map) == 0 &&
             fence_is_due(&map, status))) {
            entries->len -= left;
            return true;
        }
    }
    return false;
}

static int extend(const struct shard_call *call, unsigned shard, const struct shard_status *status)
{
    struct bytes log = {0};
    int rc = catalogue_diverged(call, shard, status);

    if (rc == 1) {
        return problem_set(call->problem, PROBLEM_SHARD_CONFLICT, "Shard %s " SHARD_DIVERGED_TEXT,
                           status->name);
    }
    if (rc == 0 && (rc = catalogue_read(call, SHARD_HOME, status->catalogue_version, &log)) == 0) {
        struct slice entries = slice_of_bytes(&log);
        bool withheld = withhold(&entries, status);

        rc = catalogue_write(call, shard, entries);
        if (rc == 0 && withheld && !status->restored && shard == SHARD_LOCAL) {
            rc = fence_raise(call, status->epoch);
        }
        if (rc == 0 && withheld) {
            rc = problem_set(call->problem, PROBLEM_UNAVAILABLE, "Shard %s %s", status->name,
                             status->restored ? SHARD_RESTORED_TEXT : SHARD_REPLACED_TEXT);
        }
    }
    bytes_release(&log);
    return rc;
}

/* A stale read of the shard's version is enough: at worst, the shard receives some entries
 * twice. */
static int push_to(struct shard_call *call, unsigned shard, void *context)
{
    struct shard_status status;

    (void)context;
    return shard_status_read(call, shard, TICKET_STALE_QUERY, &status) != 0
               ? -1
               : extend(call, shard, &status);
}

uint64_t catalogue_push(const struct shard_call *call)
{
    struct shard_call part = shard_call_part(call, 2);
    struct problem ignored;

    part.problem = &ignored;
    return shards_fan_out(&part, shards_all(call->topology) & ~SHARD_BIT(SHARD_HOME), push_to,
                          NULL);
}

/* The poll uses stale reads until it finds something new, because a linearizable read would cost
 * the home shard a round of Raft messages each time. */
int catalogue_poll(const struct shard_call *call)
{
    struct shard_status status;
    struct bytes page = {0};
    struct cursor news;

    if (shard_status_read(call, SHARD_LOCAL, TICKET_STALE_QUERY, &status) != 0) {
        return -1;
    }
    int rc = compare(call, TICKET_STALE_QUERY, SHARD_LOCAL, status.catalogue_version, &page, &news);

    bytes_release(&page);
    return rc < 0 || (rc == 0 && news.left == 0) ? rc : extend(call, SHARD_LOCAL, &status);
}
