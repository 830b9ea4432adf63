/* Reads the unallocated payments that name a request's player; facts.h has the contract.
 *
 * A payment that has gone back to the payer is in nobody's history. From level 10 an index has such
 * refunds. Until that index covers the window, all refunded payments of the shard are read.
 *
 * A payment is set aside on the shard of the player whom it names. But a request to assign it moves
 * it to another player's shard, even if that request is then rejected. So every shard is read. */
#include "api/v1/notices/facts.h"

#include <stdio.h>
#include <sys/param.h>

#include "api/v1/listing.h"
#include "api/v1/shards/levels.h"
#include "statemachine/types/dialect/payment.h"
#include "statemachine/types/metadata.h"
#include "statemachine/types/texts.h"

constexpr int OTHER_SHARD_WAIT_MS = 1500; /* for each query; outlasts the election after a crash */

static void note_sent_back(struct listing *l, const struct listed *listed)
{
    const struct record *r = listed->record;
    struct facts *f = l->context;

    if (r->type == COMMAND_UNALLOCATED && r->verdict == VERDICT_APPLIED &&
        r->debit.kind == ACCOUNT_HOUSE && r->at_ms >= f->window_ms &&
        !metadata_has(r->metadata, slice_of(UNALLOCATED_HANDOVER))) {
        judge_sent_back(f, r);
    }
}

/* `payment` is NULL for the list of all payments. */
static int list_sent_back(struct facts *f, const struct unallocated *payment)
{
    struct listing l;

    listing_init(&l, f->x, payment != NULL ? LIST_HOUSE_ENTRIES : LIST_SENT_BACK);
    l.context = f;
    l.stays = true;
    l.consistency = f->consistency;
    l.query.limit = QUERY_RECORDS_MAX;
    if (payment != NULL) {
        l.query.principal = payment->gateway;
        l.query.id = payment->id;
    } else {
        l.query.id = slice_of(f->player);
        l.query.list.from_ms = f->window_ms;
    }
    if (listing_run(&l, note_sent_back) != 0) {
        return -1;
    }
    if (l.cursor_len > 0) {
        judge_unchecked(f, "refunds of unallocated payments");
    }
    return 0;
}

struct place {
    char gateway[ID_MAX + 1], id[ID_MAX + 1];
};

/* Reads the page after `next`, and moves `next` on. Its id is then empty after the last page. */
static int read_page(struct facts *f, enum unallocated_status status, struct place *next)
{
    const struct query q = {QUERY_UNALLOCATED, .name = slice_of(next->gateway),
                            .id = slice_of(next->id), .seq = status, .limit = QUERY_RECORDS_MAX};
    struct ticket *held;
    struct answer a;
    int rc = 0;

    if (reads_ask(f->x, f->consistency, &q, &held, &a) != 0) {
        return -1;
    }
    struct cursor in = cursor_of(a.payload.base, a.payload.len);

    while (rc == 0 && cursor_u8(&in) == 1) {
        const struct unallocated payment = unallocated_take(&in);

        if (!slice_is(payment.named_player, f->player)) {
            continue;
        }
        if (status == UNALLOCATED_OPEN) {
            judge_payment(f, &payment);
        } else {
            rc = list_sent_back(f, &payment);
        }
    }
    const struct slice gateway = text_take_id(&in), id = text_take_long_id(&in);

    snprintf(next->gateway, sizeof next->gateway, "%.*s", (int)gateway.len, gateway.base);
    snprintf(next->id, sizeof next->id, "%.*s", (int)id.len, id.base);
    ticket_release(held);
    return rc;
}

static int read_pages(struct facts *f, enum unallocated_status status)
{
    struct place next = {0};

    for (int pages = 0; pages < LISTING_STEPS_MAX; pages++) {
        if (read_page(f, status, &next) != 0) {
            return -1;
        }
        if (next.id[0] == '\0') {
            return 0;
        }
    }
    judge_unchecked(f, "unallocated payments");
    return 0;
}

/* The open payments come first, so that one that is refunded meanwhile is not missed. */
static int read_shard(struct facts *f, int level)
{
    if (level < 0 || read_pages(f, UNALLOCATED_OPEN) != 0) {
        return -1;
    }
    if (level >= FEATURE_LEVEL_10) {
        const int rc = list_sent_back(f, NULL);

        if (rc == 0 || f->x->problem.verdict != VERDICT_UPGRADE_REQUIRED) {
            return rc;
        }
        f->x->problem = (struct problem){0};
    }
    return read_pages(f, UNALLOCATED_REFUNDED);
}

/* An outage of another shard stops no work, and delays it only briefly. */
int payments_read(struct facts *f)
{
    struct exchange *x = f->x;
    const unsigned own = x->shard, count = routing_shard_count(x);
    bool is_whole = true;

    if (read_shard(f, (int)f->level) != 0) {
        return -1;
    }
    const unsigned timeout_ms = x->timeout_ms;

    for (x->shard = SHARD_HOME; count > 1 && x->shard <= count; x->shard++) {
        x->timeout_ms = MIN(timeout_ms, OTHER_SHARD_WAIT_MS);
        if (x->shard != own && read_shard(f, shard_level_in_force(x)) != 0) {
            x->problem = (struct problem){0};
            is_whole = false;
        }
    }
    x->shard = own;
    x->timeout_ms = timeout_ms;
    if (!is_whole) {
        judge_unreached_shard(f);
    }
    return 0;
}
