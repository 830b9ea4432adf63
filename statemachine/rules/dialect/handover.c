/* COMMAND_HANDOVER: moves an unassigned payment to the shard of the player who is to get it. See
 * types/shard/handover.h and docs/internals/sharding.md.
 *
 * 1. The old shard reserves the payment. That freezes it, and produces the handover: the amounts,
 *    and the ids of the payment's entries.
 * 2. The new shard commits the handover. It books the money in, and keeps those entries ("carries"
 *    them), so that it can recognize repeated events and reverse earlier ones.
 * 3. The old shard commits the handover, and books the money out.
 *
 * At most one shard decides the payment's events at any time, because the reservation stops the old
 * shard before the new shard can start. No step depends on the player, so a reservation never has
 * to be undone. Each handover of a payment has a higher generation than the last, which makes
 * repeated and delayed commits harmless. */
#include <inttypes.h>
#include <stdio.h>
#include <sys/param.h>

#include "statemachine/rules/dialect/gateway_event.h"
#include "statemachine/rules/dialect/wallet.h"
#include "statemachine/state/state_shard.h"
#include "statemachine/types/texts.h"

constexpr int INDEXED_PER_COMMAND = 4096; /* records; bounds the time of one apply */

/* Level 2 did not list a payment's records, so this searches the ledger backwards for them, a
 * limited number for each command. Returns true once all records from `seq` on are listed. */
static bool index_back_to(struct state *s, uint64_t seq)
{
    struct handover_index index;
    struct record r;

    TRY(state_handover_index, s, &index);
    index.wanted_seq = MIN(index.wanted_seq, seq);
    for (unsigned n = 0; n < INDEXED_PER_COMMAND && index.from_seq > index.wanted_seq; n++) {
        index.from_seq--;
        TRY(state_record, s, index.from_seq, &r);
        if (r.type == COMMAND_UNALLOCATED) {
            TRY(state_add_entry_id, s, r.gateway, r.original, r.id);
        }
    }
    state_put_handover_index(s, &index);
    return index.from_seq <= seq;
}

static void append_entry(struct event *e, struct slice id, struct bytes *out)
{
    const struct id_space ids = {.principal = e->payment.gateway};
    struct carried_entry carried;
    struct entry_ref local;

    if (!TRY(state_carried, e->state, ids.principal, id, &carried)) {
        if (!TRY(state_entry, e->state, ids, id, &local)) {
            EXIT_FAIL(e->state, "state: a payment lists a record that is missing");
        }
        bool takes_back = local.record.credit.kind == ACCOUNT_GATEWAY;

        carried.entry = (struct handover_entry){
            id, takes_back ? local.record.metadata : slice_of(""), local.transaction.taken_minor};
    }
    handover_entry_append(out, &carried.entry);
}

static void append_entries(struct event *e, struct bytes *out)
{
    struct cursor ids;

    TRY(state_entry_ids, e->state, e->payment.gateway, e->payment.id, &ids);
    while (ids.left > 0) {
        append_entry(e, text_take(&ids), out);
    }
}

bool handover_list_entries(struct event *e, struct bytes *out)
{
    if (!index_back_to(e->state, e->payment.seq)) {
        return false;
    }
    append_entries(e, out);
    return true;
}

/* Completes the handover with the payment's capture and entries, stores it and returns it. */
static void freeze(struct event *e, struct handover *head)
{
    struct bytes *out = &e->state->spare;

    TRY(state_capture, e->state, e->payment.gateway, e->payment.id, &head->capture);
    bytes_clear(out);
    handover_append(out, head);
    append_entries(e, out);
    struct cursor in = cursor_of(out->base, out->len);
    struct handover whole = handover_take(&in);

    if (in.failed || out->len >= PAYLOAD_MAX) {
        event_conclude(e, VERDICT_CANNOT_HAND_OVER);
        return;
    }
    e->decision->payload = slice_of_bytes(out);
    TRY(state_put_handover, e->state, HANDOVER_RESERVED, &whole);
}

static void reserve(struct event *e, unsigned self, unsigned holder)
{
    const struct command *c = e->command;
    struct handover last;
    int state = TRY(state_handover, e->state, c->principal, c->id, &last);

    if ((state != HANDOVER_NONE && state != HANDOVER_RECEIVED) || holder == self) {
        event_conclude(e, VERDICT_HANDED_OVER);
    } else if (!TRY(state_unallocated, e->state, c->principal, c->id, &e->payment)) {
        event_conclude(e, VERDICT_UNKNOWN_TRANSACTION);
    } else if (e->payment.player.len > 0 || e->payment.remaining_minor <= 0) {
        event_conclude(e, VERDICT_PAYMENT_RESOLVED);
    } else if (state == HANDOVER_NONE && !index_back_to(e->state, e->payment.seq)) {
        event_conclude(e, VERDICT_INDEXING);
    } else {
        freeze(e, &(struct handover){last.generation + 1, holder, last.former | SHARD_BIT(self),
                                     .payment = e->payment});
    }
}

/* Sets this shard's share of the payment. The gateway's account takes the difference, so the
 * transfers of all shards cancel out. */
static void transfer(struct event *e, const struct handover *h, int64_t share_minor)
{
    int64_t had_minor = e->payment.remaining_minor, amount_minor;
    char id[ID_MAX + 1], generation[sizeof "4294967295"];
    struct metadata_builder metadata = {0};
    bool in = share_minor > had_minor;

    if (!money_sub(MAX(share_minor, had_minor), MIN(share_minor, had_minor), &amount_minor)) {
        event_conclude(e, VERDICT_BALANCE_OVERFLOW);
        return;
    }
    e->payment = h->payment;
    e->payment.remaining_minor = had_minor;
    e->payment.seq = share_minor > 0 ? e->state->seq + 1 : 0; /* the record that shows its status */
    snprintf(generation, sizeof generation, "%" PRIu32, h->generation);
    metadata_add(&metadata, slice_of(UNALLOCATED_HANDOVER), slice_of(generation));
    unallocated_book(e, id_for_next_record(e->state, h->payment.id, in ? "in" : "out", id),
                     in ? TO_HOUSE : TO_GATEWAY, amount_minor, metadata_packed(&metadata));
}

static void carry_history(struct event *e, const struct handover *h)
{
    struct capture capture;

    if (h->capture.len > 0 && capture_decode(h->capture, &capture)) {
        state_put_capture(e->state, h->payment.gateway, h->payment.id, &capture);
    }
    for (struct cursor in = cursor_of(h->entries.base, h->entries.len); in.left > 0;) {
        const struct carried_entry carried = {h->payment.id, handover_entry_take(&in)};

        state_put_carried(e->state, h->payment.gateway, &carried);
        TRY(state_add_entry_id, e->state, h->payment.gateway, carried.payment, carried.entry.id);
    }
}

void handover_recall(struct event *e, struct slice player)
{
    const struct command *c = e->command;
    const struct command as_handover = {COMMAND_HANDOVER, .origin = c->origin};
    struct bytes *copy = exit_buffer(e->state); /* it must outlive the writes */
    struct handover h;
    int state = TRY(state_handover, e->state, c->principal, c->id, &h);

    if (state == HANDOVER_RESERVED) {
        event_conclude(e, VERDICT_HANDED_OVER);
        return;
    }
    if (state == HANDOVER_SENT) {
        handover_append(copy, &h);
        struct cursor in = cursor_of(copy->base, copy->len);

        h = handover_take(&in);
        e->command = &as_handover;
        transfer(e, &h, h.payment.remaining_minor);
        carry_history(e, &h);
        e->command = c;
    }
    if (!event_rejected(e)) {
        e->payment.player = player;
        state_put_unallocated(e->state, &e->payment);
    }
}

/* Reads what this shard has of the payment, or rejects the handover. This shard's copy of the
 * catalogue may lag, and so lack the gateway or the currency. */
static enum verdict read_share(struct event *e, const struct unallocated *given)
{
    struct currency *currency;

    if (!TRY(state_principal, e->state, given->gateway, &(struct principal){0})) {
        return VERDICT_WRONG_SHARD;
    }
    if (!TRY(state_currency, e->state, given->currency, &currency) ||
        currency->scale != given->scale) {
        return VERDICT_WRONG_SHARD;
    }
    if (!TRY(state_unallocated, e->state, given->gateway, given->id, &e->payment)) {
        return VERDICT_APPLIED;
    }
    bool differs = e->payment.player.len > 0 || !slice_equal(e->payment.currency, given->currency);

    return differs ? VERDICT_CANNOT_HAND_OVER : VERDICT_APPLIED;
}

/* A commit assumes no earlier step on this shard, because a restored shard may have lost any number
 * of steps, or the payment itself. */
static void commit(struct event *e, unsigned self, const struct handover *h)
{
    bool receives = h->holder == self;
    struct handover last;
    int state = TRY(state_handover, e->state, h->payment.gateway, h->payment.id, &last);

    if (h->generation < last.generation ||
        (h->generation == last.generation && state != HANDOVER_RESERVED)) {
        event_conclude(e, VERDICT_APPLIED);
        return;
    }
    event_conclude(e, read_share(e, &h->payment));
    if (!event_rejected(e) && (receives || state != HANDOVER_SENT)) {
        transfer(e, h, receives ? h->payment.remaining_minor : 0);
    }
    if (event_rejected(e)) {
        return;
    }
    if (receives) {
        carry_history(e, h);
    }
    TRY(state_put_handover, e->state, receives ? HANDOVER_RECEIVED : HANDOVER_SENT, h);
}

void rules_handover(struct state *s, const struct command *c, struct decision *d)
{
    struct cursor in = cursor_of(c->payload.base, c->payload.len);
    struct event e = {s, c, d, .is_unallocated = true};
    struct shard_identity shard;
    uint8_t step = cursor_u8(&in);

    TRY(state_shard_identity, s, &shard);
    if (shard.self == SHARD_NONE) {
        event_conclude(&e, VERDICT_WRONG_SHARD);
    } else if (step == HANDOVER_INDEX) {
        index_back_to(s, UINT64_MAX);
    } else if (step == HANDOVER_RESERVE) {
        reserve(&e, shard.self, cursor_u8(&in));
    } else {
        const struct handover handover = handover_take(&in);

        commit(&e, shard.self, &handover);
    }
}
