/* Finds which withdrawals have expired, so that reports no longer count their money as held.
 *
 * The ledger cannot tell. A withdrawal expires without an entry. An attempt to confirm it removes
 * its expiry, also without an entry, and the hold is then "kept". So only the state can say whether
 * a hold whose time has passed did expire.
 *
 * The follower asks once for each hold, after the ledger's time has passed the expiry, and books
 * the answer in SERIES_EXPIRED. A report asks only about the later expiries. */
#include "node/reporting/rows.h"

constexpr int BATCH_MAX = 64; /* bets wait while the main loop reads these */
constexpr int VIEW_BATCH_MAX = 4096;

struct check {
    struct feed_source *source;
    struct exception *next, *end;
};

static bool check_hold(void *context, const struct feed_entry *entry)
{
    struct exception *hold = ((struct check *)context)->next++;

    if (rows_hold_is_kept(entry)) {
        hold->amount_minor = 0;
    }
    return true;
}

/* Checks holds against the last checkpoint, which costs the main loop nothing. The checkpoint's
 * answer is final for a hold whose time had passed by then, because an expired hold can no longer
 * be kept. Returns 1 if the caller should go on with another view, 0 if not, or -1. */
static int check_in_view(struct machine *view, void *context, struct fault *fault)
{
    struct check *c = context;

    for (int i = 0; i < VIEW_BATCH_MAX; i++) {
        if (c->next == c->end || c->source->detaching ||
            (uint64_t)c->next->at_ms > machine_clock_ms(view) ||
            c->next->seq > machine_sequence(view)) {
            return 0;
        }
        const struct feed_scan one = {c->next->seq, 1, check_hold, .context = c};

        if (machine_feed(view, &one, fault) != 0) {
            return -1;
        }
    }
    return 1;
}

int expired_holds_check(struct database *db, struct feed_source *source, struct bytes *holds,
                        struct fault *fault)
{
    if (holds->len == 0) {
        return 0;
    }
    struct check c = {source, (struct exception *)holds->base,
                      (struct exception *)(holds->base + holds->len)};
    struct bytes seqs = {0};

    while (c.next < c.end && c.next->at_ms <= database_position(db)->expired_ms) {
        c.next++;
    }
    int rc = c.end - c.next > BATCH_MAX;

    while (rc == 1) {
        rc = feed_source_view(source, check_in_view, &c, fault);
    }
    for (; c.next < c.end && rc >= 0; bytes_clear(&seqs)) {
        const struct feed_scan batch = {0, BATCH_MAX, check_hold, .context = &c};

        for (ptrdiff_t i = 0; i < c.end - c.next && i < BATCH_MAX; i++) {
            bytes_append_u64(&seqs, c.next[i].seq);
        }
        rc = feed_source_scan_current(source, &batch, slice_of_bytes(&seqs), fault);
        if (rc == 0) {
            rc = fault_set(fault, "the expired withdrawals were not read in time");
        }
    }
    bytes_release(&seqs);
    return rc < 0 ? -1 : 0;
}

void expired_holds_book(struct database *db, struct feed_source *source)
{
    struct database_position *position = database_position(db);
    struct bytes holds = {0};

    expired_hold_scan(db, &(struct series_key){0}, position->last_ms, &holds);
    /* After a failure, reports check these holds themselves, and the next batch tries again. */
    if (expired_holds_check(db, source, &holds, &(struct fault){0}) == 0) {
        for (size_t i = 0; i < holds.len / sizeof(struct exception); i++) {
            expired_hold_book(db, (const struct exception *)holds.base + i);
        }
        position->expired_ms = position->last_ms;
    }
    bytes_release(&holds);
}
