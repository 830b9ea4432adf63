/* Reads each shard's ledger page by page, and verifies the entries before they are exported.
 *
 * Guarantee: the entries that the feed returns for a shard are consecutive, and form one hash
 * chain. The feed recomputes each entry's hash, and checks its link to the entry before. Only the
 * first entry of an export that starts in the middle of a ledger has no link to check.
 *
 * Each request begins with the last entry that was exported. If that entry is missing or has
 * another hash, the ledger is another cluster's, or was restored from a backup. The overlap detects
 * that even if the ledger has nothing new. */
#include "cluster-config/exporter/export.h"

#include <inttypes.h>
#include <time.h>

#include "cluster-config/verify/ledger_json.h"
#include "cluster-config/ctl/cli/period.h"
#include "statemachine/files/period.h"

enum { POLL_MS = 250, LIST_SHARDS_MS = 5000 };

/* The seq of the last entry before a time. */
static int seq_before(struct ctl *ctl, int64_t unix_ms, uint64_t *seq)
{
    const int64_t last_ms = INT64_C(253402300799999); /* the end of the year 9999 */
    struct ctl_reply reply = {0};
    char path[128];
    struct tm tm;

    if (unix_ms < 0) {
        unix_ms = 0;
    }
    if (unix_ms > last_ms) {
        unix_ms = last_ms;
    }
    time_t seconds = (time_t)(unix_ms / 1000);
    size_t len = strftime(path, sizeof path, "/v1/ledger/position?before=%Y-%m-%dT%H:%M:%S",
                          gmtime_r(&seconds, &tm));
    snprintf(path + len, sizeof path - len, ".%03dZ", (int)(unix_ms % 1000));
    int rc = ctl_call(ctl, path, NULL, &reply);
    if (rc == CTL_OK) {
        *seq = (uint64_t)json_integer_value(json_object_get(reply.body, "seq"));
    }
    ctl_reply_release(&reply);
    return rc;
}

static int read_period(const struct ctl *ctl, const char *from, const char *to,
                       struct interval *interval)
{
    const struct period_texts texts = {from, to, ctl_option(ctl, "tz")};
    struct fault fault;

    if (period_read(texts, PERIOD_ENDS_BEFORE, interval, &fault) != 0) {
        return ctl_fail(CTL_USAGE, "%s", fault.text);
    }
    zone_close(interval->zone);
    return CTL_OK;
}

/* Sets *seq to the last entry before the range (--from) or in it (--to). */
static int read_bound(struct export_feed *feed, bool is_end, uint64_t *seq)
{
    const char *name = is_end ? "to" : "from";
    struct ctl_period period;
    struct interval interval;

    if (ctl_period_read(feed->ctl, &period) != CTL_OK) {
        return CTL_USAGE;
    }
    const char *text = is_end ? period.to : period.from;

    if (text == NULL) {
        return CTL_OK;
    }
    if (slice_number(slice_of(text), seq) == 0) {
        *seq -= !is_end && *seq > 0;
        return feed->n_ledgers == 1
                   ? CTL_OK
                   : ctl_fail(
                         CTL_USAGE,
                         "--%s is a seq, and each shard has its own; add --shard ID or give a date",
                         name);
    }
    if (read_period(feed->ctl, is_end ? NULL : text, is_end ? text : NULL, &interval) != CTL_OK) {
        return CTL_USAGE;
    }
    return seq_before(feed->ctl, is_end ? interval.end_ms : interval.from_ms, seq);
}

void export_feed_select(struct export_feed *feed, size_t index)
{
    feed->current = &feed->ledgers[index];
    feed->ctl->shard = feed->n_shards > 0 ? feed->current->shard : NULL;
}

static void add_ledger(struct export_feed *feed, const char *shard)
{
    const char *only = ctl_option(feed->ctl, "shard");

    if (id_valid(slice_of(shard)) && feed->n_ledgers < SHARDS_MAX &&
        (only == NULL || strcmp(only, shard) == 0)) {
        struct export_ledger *ledger = &feed->ledgers[feed->n_ledgers++];

        snprintf(ledger->shard, sizeof ledger->shard, "%s", shard);
        ledger->last_seq = UINT64_MAX;
    }
}

/* Adds the shards that are new since the last call; the list only grows. */
static int list_shards(struct export_feed *feed)
{
    struct ctl_reply reply = {0};

    int rc = ctl_call(feed->ctl, "/v1/shards", NULL, &reply);
    const json_t *shards = json_object_get(reply.body, "shards");

    feed->listed_at_ms = ctl_now_ms();
    for (; feed->n_shards < json_array_size(shards); feed->n_shards++) {
        add_ledger(
            feed, json_string_value(json_object_get(json_array_get(shards, feed->n_shards), "id")));
    }
    ctl_reply_release(&reply);
    return rc;
}

static int read_range(struct export_feed *feed)
{
    struct export_ledger *ledger = feed->current;
    int rc = read_bound(feed, false, &ledger->start_seq);

    if (rc == CTL_OK) {
        rc = read_bound(feed, true, &ledger->last_seq);
    }
    ledger->position.seq = ledger->start_seq;
    if (rc == CTL_OK && ledger->start_seq > ledger->last_seq) {
        return ctl_fail(CTL_USAGE, "--from is after --to");
    }
    if (rc == CTL_OK && feed->n_shards > 0 && !feed->follow && ledger->last_seq == UINT64_MAX) {
        /* Stop at the present end of a busy ledger. */
        rc = seq_before(feed->ctl, INT64_MAX, &ledger->last_seq);
    }
    return rc;
}

int export_feed_open(struct export_feed *feed, struct ctl *ctl)
{
    *feed = (struct export_feed){ctl, .follow = ctl_flag(ctl, "follow")};
    if (read_period(ctl, NULL, NULL, &(struct interval){0}) != CTL_OK) {
        return CTL_USAGE;
    }
    int rc = list_shards(feed);

    if (rc == CTL_OK && feed->n_ledgers == 0) {
        rc = ctl_fail(CTL_REFUSED, "no such shard; see `florinctl shard list`");
    }
    for (size_t i = feed->n_ledgers; rc == CTL_OK && i-- > 0;) {
        export_feed_select(feed, i);
        rc = read_range(feed);
    }
    return rc;
}

static bool has_hash(const struct value *entry, const uint8_t hash[static HASH_BYTES])
{
    struct fault fault;
    struct record r;
    struct metadata_builder metadata;

    return entry != NULL && ledger_record_from_json(entry, &r, &metadata, &fault) == 0 &&
           memcmp(r.hash, hash, HASH_BYTES) == 0;
}

static int check_overlap(struct export_feed *feed, const struct value *entry)
{
    const struct export_ledger *ledger = feed->current;

    feed->diverged = !has_hash(entry, ledger->position.hash);
    if (feed->diverged) {
        return ctl_fail(CTL_REFUSED,
                        "the ledger of shard %s does not contain the exported entry %" PRIu64
                        ": it belongs to another cluster or was restored from a backup; see "
                        "\"After a restore\" in docs/integrating/export.md",
                        ledger->shard, ledger->position.seq);
    }
    return CTL_OK;
}

int export_feed_contains(struct export_feed *feed, const struct export_position *p, bool *contains)
{
    struct chain_page page = {0};
    const int rc =
        chain_page_read(&page, feed->ctl, (struct chain_range){CHAIN_LEDGER, p->seq, .limit = 1});

    *contains = has_hash(page.first, p->hash);
    chain_page_release(&page);
    return rc;
}

int export_feed_check_shard(struct export_feed *feed, const char *shard)
{
    struct ctl *ctl = feed->ctl;
    const char *selected = ctl->shard;
    struct ctl_reply reply = {0};
    bool listed = ctl_flag(ctl, "shard") || !id_valid(slice_of(shard));

    for (size_t i = 0; i < feed->n_ledgers; i++) {
        listed = listed || strcmp(feed->ledgers[i].shard, shard) == 0;
    }
    if (listed) {
        return CTL_OK;
    }
    /* The list may have been stale, but a request that names a shard consults the home shard. */
    ctl->shard = shard;
    ctl->expected = "unknown_shard";
    int rc = ctl_call(ctl, "/v1/ledger?limit=1", NULL, &reply);

    ctl->expected = NULL;
    ctl->shard = selected;
    if (ctl_is_problem(&reply, "unknown_shard")) {
        rc = ctl_fail(CTL_REFUSED,
                      "the export has entries of shard %s, which this cluster does not know; see "
                      "\"After a restore\" in docs/integrating/export.md",
                      shard);
    }
    ctl_reply_release(&reply);
    return rc;
}

static int advance(struct export_position *p, const struct value *entry, struct bytes *canonical)
{
    uint8_t hash[HASH_BYTES];
    struct fault fault;
    struct record r;
    struct metadata_builder metadata;

    if (ledger_record_from_json(entry, &r, &metadata, &fault) != 0) {
        return ctl_fail(CTL_REFUSED, "entry %" PRIu64 " is invalid: %s", p->seq + 1, fault.text);
    }
    bytes_clear(canonical);
    record_encode(&r, canonical);
    record_hash(r.prev_hash, canonical->base, canonical->len, hash);
    bool linked = (!p->has_hash && p->seq > 0) || memcmp(r.prev_hash, p->hash, HASH_BYTES) == 0;
    if (r.seq != p->seq + 1 || !linked || memcmp(hash, r.hash, HASH_BYTES) != 0) {
        return ctl_fail(CTL_REFUSED,
                        "the hash chain is broken at entry %" PRIu64 "; run `florinctl verify`",
                        p->seq + 1);
    }
    p->seq++;
    p->has_hash = true;
    memcpy(p->hash, hash, HASH_BYTES);
    return CTL_OK;
}

/* The Unix time before which a page leaves no entry unread. A page that is not full ends the ledger
 * as it was when the page was requested. */
static int64_t covered_until_s(const struct chain_page *page, time_t asked_s)
{
    const struct value *last = page->first;
    struct metadata_builder metadata;
    struct fault fault;
    struct record r;

    if (page->n < CHAIN_PAGE_ITEMS) {
        return asked_s;
    }
    while (last->next != NULL) {
        last = last->next;
    }
    return ledger_record_from_json(last, &r, &metadata, &fault) == 0 ? (int64_t)(r.at_ms / 1000)
                                                                     : 0;
}

static int fetch(struct export_feed *feed, struct chain_page *page)
{
    struct export_ledger *ledger = feed->current;
    struct export_position *p = &ledger->position;
    const bool overlaps = p->has_hash;
    const struct chain_range range = {CHAIN_LEDGER, p->seq + !overlaps, .limit = CHAIN_PAGE_ITEMS};
    const time_t asked_s = time(NULL);
    struct bytes canonical = {0};
    int rc = chain_page_read(page, feed->ctl, range);
    const int64_t covered_s = covered_until_s(page, asked_s);

    if (rc == CTL_OK && overlaps) {
        rc = check_overlap(feed, page->first);
        page->first = rc == CTL_OK ? page->first->next : NULL;
    }
    page->n = 0;
    for (const struct value *entry = page->first;
         rc == CTL_OK && entry != NULL && p->seq < ledger->last_seq; entry = entry->next) {
        rc = advance(p, entry, &canonical);
        page->n++;
    }
    ledger->fetched_s = rc == CTL_OK ? covered_s : ledger->stored_s;
    bytes_release(&canonical);
    return rc;
}

void export_feed_turn(struct export_feed *feed, size_t idle)
{
    size_t index = (size_t)(feed->current - feed->ledgers);

    if (idle > 0 && idle % feed->n_ledgers == 0) {
        ctl_pause_ms(POLL_MS);
    }
    if (feed->n_shards > 0 && ctl_now_ms() > feed->listed_at_ms + LIST_SHARDS_MS) {
        list_shards(feed);
        feed->has_backlog = false;
    }
    export_feed_select(feed, feed->has_backlog ? index : (index + 1) % feed->n_ledgers);
}

static int follow(struct export_feed *feed, struct chain_page *page)
{
    int rc;

    do {
        export_feed_turn(feed, feed->n_idle);
        rc = fetch(feed, page);
        feed->has_backlog = page->n >= CHAIN_PAGE_ITEMS - 1;
        feed->n_idle = page->n == 0 ? feed->n_idle + 1 : 0;
    } while (rc == CTL_UNAVAILABLE && page->n == 0);
    return rc;
}

int export_feed_next(struct export_feed *feed, struct chain_page *page)
{
    int rc = feed->follow ? follow(feed, page) : fetch(feed, page);

    for (size_t i = (size_t)(feed->current - feed->ledgers) + 1;
         rc == CTL_OK && !feed->follow && page->n == 0 && i < feed->n_ledgers; i++) {
        export_feed_select(feed, i);
        rc = fetch(feed, page);
    }
    feed->has_ended = !feed->follow && page->n == 0;
    return rc;
}
