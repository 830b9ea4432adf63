/* Adds what staff must know to the rows of their queues; rows.h has the contract. */
#include "api/v1/notices/rows.h"

#include <stdio.h>
#include <stdlib.h>

#include "api/v1/notices/render.h"
#include "statemachine/base/alloc.h"

/* A pending request about a payment or a transaction. A payment has no player here. */
struct waiting {
    const char *type;
    char owner[ID_MAX + 1], subject[RECORD_ID_MAX + 1], player[ID_MAX + 1];
    char approval[ID_MAX + 1], requester[ID_MAX + 1];
};

#define COPY(to, slice) snprintf(to, sizeof(to), "%.*s", (int)(slice).len, (slice).base)

void rows_release(struct rows *rows)
{
    bytes_release(&rows->waiting);
}

static void note_request(void *context, const struct decoded_approval *d)
{
    const struct command *c = &d->operation;
    const bool is_payment = c->type == COMMAND_PAYMENT;
    struct waiting w = {.type = operation_name(c)};

    if (is_payment || c->type == COMMAND_WIN_RELEASE || c->type == COMMAND_VOID) {
        COPY(w.owner, is_payment ? c->principal : c->provider);
        COPY(w.subject, is_payment ? c->id : c->original);
        COPY(w.player, slice_of(is_payment ? "" : d->charge.player));
        COPY(w.approval, d->approval.id);
        COPY(w.requester, d->approval.requester);
        bytes_append(context, &w, sizeof w);
    }
}

/* Reads the requests of x->shard, once for each page. Returns false after an error. */
static bool read_requests(struct exchange *x, struct rows *rows, enum ticket_kind consistency)
{
    if (!rows->failed && (!rows->has_waiting || rows->shard != x->shard)) {
        bytes_clear(&rows->waiting);
        rows->has_waiting = true;
        rows->shard = x->shard;
        rows->failed = approvals_visit_pending(x, consistency, slice_of(""), note_request,
                                               &rows->waiting) != 0;
    }
    return !rows->failed;
}

static void put_waiting(struct writer *w, const struct rows *rows, struct slice owner,
                        struct slice subject, struct slice player)
{
    const struct waiting *all = (const struct waiting *)rows->waiting.base;

    for (size_t i = 0; i < rows->waiting.len / sizeof *all; i++) {
        if (slice_is(subject, all[i].subject) && slice_is(owner, all[i].owner) &&
            slice_is(player, all[i].player)) {
            writer_key(w, "waiting");
            writer_open_map(w);
            writer_put_string(w, "approval", all[i].approval);
            writer_put_string(w, "type", all[i].type);
            writer_put_string(w, "requested_by", all[i].requester);
            writer_close_map(w);
            return;
        }
    }
}

void rows_put_waiting_of_payment(struct exchange *x, struct rows *rows, struct slice gateway,
                                 struct slice id)
{
    if (read_requests(x, rows, TICKET_QUERY)) {
        put_waiting(&x->w, rows, gateway, id, slice_of(""));
    }
}

void rows_write_held_win(struct listing *l, const struct listed *listed)
{
    const struct record *r = listed->record;

    writer_open_map(&l->x->w);
    listing_put_entry(l->x, listed);
    if (listed->item.state == ITEM_HELD && read_requests(l->x, l->context, l->consistency)) {
        put_waiting(&l->x->w, l->context, r->principal, r->id, r->player);
    }
    writer_close_map(&l->x->w);
}

static int put_payout_notices(struct listing *l, const struct record *withdrawal)
{
    const struct command payout = {COMMAND_WITHDRAW_CONFIRM, .principal = slice_of(l->x->who.name),
                                   .original = withdrawal->id, .player = withdrawal->player,
                                   .gateway = withdrawal->gateway};
    struct facts *f = xcalloc(1, sizeof *f);

    facts_init(f, l->x, &payout, NULL);
    f->consistency = l->consistency;
    const int rc = facts_read(f);

    notices_write(&l->x->w, f);
    facts_release(f);
    free(f);
    return rc;
}

void rows_write_withdrawal(struct listing *l, const struct listed *listed)
{
    struct rows *rows = l->context;

    writer_open_map(&l->x->w);
    listing_put_entry(l->x, listed);
    if (listed->item.state == ITEM_PENDING && rows->has_notices && !rows->failed) {
        rows->failed = put_payout_notices(l, listed->record) != 0;
    }
    writer_close_map(&l->x->w);
}
