/* COMMAND_HANDOVER: moves an unassigned payment between shards. See types/shard/handover.h.
 *
 * At most one shard decides a payment's events: a reservation stops the old holder before the new
 * one can start. No step concerns a player, so a reservation is never undone. The generation makes
 * repeated and delayed commits harmless. */
#include <inttypes.h>
#include <stdio.h>
#include <sys/param.h>

#include "statemachine/rules/dialect/gateway_event.h"
#include "statemachine/rules/dialect/wallet.h"
#include "statemachine/state/state_shard.h"
#include "statemachine/types/texts.h"

enum { INDEXED_PER_COMMAND = 4096 }; /* records; bounds the time of one apply */

/* Returns 1 once the ids of all records from `seq` on are listed, else 0 or -1. */
static int index_back_to(struct state *s, uint64_t seq, struct fault *fault)
{
    struct handover_index index;
    struct record r;

    if (state_handover_index(s, &index, fault) != 0) {
        return -1;
    }
    index.wanted_seq = MIN(index.wanted_seq, seq);
    for (unsigned n = 0; n < INDEXED_PER_COMMAND && index.from_seq > index.wanted_seq; n++) {
        if (state_record(s, --index.from_seq, &r, fault) != 0 ||
            (r.type == COMMAND_UNALLOCATED &&
             state_add_entry_id(s, r.gateway, r.original, r.id, fault) != 0)) {
            return -1;
        }
    }
    state_put_handover_index(s, &index);
    return index.from_seq <= seq;
}

static int append_entry(struct event *e, struct slice id, struct bytes *out)
{
    const struct id_space ids = {.principal = e->payment.gateway};
    struct carried_entry carried;
    struct entry_ref local;
    int rc = state_carried(e->state, ids.principal, id, &carried, e->fault);

    if (rc == 0 && (rc = state_entry(e->state, ids, id, &local, e->fault)) == 1) {
        bool takes_back = local.record.credit.kind == ACCOUNT_GATEWAY;

        carried.entry = (struct handover_entry){
            id, takes_back ? local.record.metadata : slice_of(""), local.transaction.taken_minor};
    }
    if (rc < 1) {
        return rc < 0 ? -1 : fault_set(e->fault, "state: a payment lists a record that is missing");
    }
    handover_entry_append(out, &carried.entry);
    return 0;
}

static int append_entries(struct event *e, struct bytes *out)
{
    struct cursor ids;
    int rc = state_entry_ids(e->state, e->payment.gateway, e->payment.id, &ids, e->fault);

    while (rc == 0 && ids.left > 0) {
        rc = append_entry(e, text_take(&ids), out);
    }
    return rc;
}

int handover_list_entries(struct event *e, struct bytes *out)
{
    int rc = index_back_to(e->state, e->payment.seq, e->fault);

    return rc < 1 ? rc : append_entries(e, out) != 0 ? -1 : 1;
}

/* Completes the handover with the payment's capture and entries, stores it and returns it. */
static int freeze(struct event *e, struct handover *head)
{
    struct bytes *out = &e->state->spare;

    if (state_capture(e->state, e->payment.gateway, e->payment.id, &head->capture, e->fault) < 0) {
        return -1;
    }
    bytes_clear(out);
    handover_append(out, head);
    if (append_entries(e, out) != 0) {
        return -1;
    }
    struct cursor in = cursor_of(out->base, out->len);
    struct handover whole = handover_take(&in);

    if (in.failed || out->len >= PAYLOAD_MAX) {
        return event_conclude(e, 0, VERDICT_CANNOT_HAND_OVER);
    }
    e->decision->payload = slice_of_bytes(out);
    return state_put_handover(e->state, HANDOVER_RESERVED, &whole, e->fault);
}

static int reserve(struct event *e, unsigned self, unsigned holder)
{
    const struct command *c = e->command;
    struct handover last;
    int state = state_handover(e->state, c->principal, c->id, &last, e->fault), rc;

    if ((state != HANDOVER_NONE && state != HANDOVER_RECEIVED) || holder == self) {
        return event_conclude(e, state, VERDICT_HANDED_OVER);
    }
    rc = state_unallocated(e->state, c->principal, c->id, &e->payment, e->fault);
    if (rc < 1) {
        return event_conclude(e, rc, VERDICT_UNKNOWN_TRANSACTION);
    }
    if (e->payment.player.len > 0 || e->payment.remaining_minor <= 0) {
        return event_conclude(e, 0, VERDICT_PAYMENT_RESOLVED);
    }
    if (state == HANDOVER_NONE && (rc = index_back_to(e->state, e->payment.seq, e->fault)) < 1) {
        return event_conclude(e, rc, VERDICT_INDEXING);
    }
    return freeze(e, &(struct handover){last.generation + 1, holder, last.former | SHARD_BIT(self),
                                        .payment = e->payment});
}

/* Sets this shard's share of the payment. The gateway's account takes the difference, so the
 * transfers of all shards cancel out. */
static int transfer(struct event *e, const struct handover *h, int64_t share_minor)
{
    int64_t had_minor = e->payment.remaining_minor, amount_minor;
    char id[ID_MAX + 1], generation[sizeof "4294967295"];
    struct metadata_builder metadata = {0};
    bool in = share_minor > had_minor;

    if (!money_sub(MAX(share_minor, had_minor), MIN(share_minor, had_minor), &amount_minor)) {
        return event_conclude(e, 0, VERDICT_BALANCE_OVERFLOW);
    }
    e->payment = h->payment;
    e->payment.remaining_minor = had_minor;
    e->payment.seq = share_minor > 0 ? e->state->seq + 1 : 0; /* the record that shows its status */
    snprintf(generation, sizeof generation, "%" PRIu32, h->generation);
    metadata_add(&metadata, slice_of(UNALLOCATED_HANDOVER), slice_of(generation));
    return unallocated_book(e, id_for_next_record(e->state, h->payment.id, in ? "in" : "out", id),
                            in ? TO_HOUSE : TO_GATEWAY, amount_minor, metadata_packed(&metadata));
}

static int carry_history(struct event *e, const struct handover *h)
{
    struct capture capture;

    if (h->capture.len > 0 && capture_decode(h->capture, &capture)) {
        state_put_capture(e->state, h->payment.gateway, h->payment.id, &capture);
    }
    for (struct cursor in = cursor_of(h->entries.base, h->entries.len); in.left > 0;) {
        const struct carried_entry carried = {h->payment.id, handover_entry_take(&in)};

        state_put_carried(e->state, h->payment.gateway, &carried);
        if (state_add_entry_id(e->state, h->payment.gateway, carried.payment, carried.entry.id,
                               e->fault) != 0) {
            return -1;
        }
    }
    return 0;
}

int handover_recall(struct event *e, struct slice player)
{
    const struct command *c = e->command;
    const struct command as_handover = {COMMAND_HANDOVER, .origin = c->origin};
    struct bytes copy = {0}; /* it must outlive the writes */
    struct handover h;
    int rc = state_handover(e->state, c->principal, c->id, &h, e->fault);

    if (rc == HANDOVER_RESERVED) {
        return event_conclude(e, 0, VERDICT_HANDED_OVER);
    }
    if (rc == HANDOVER_SENT) {
        handover_append(&copy, &h);
        struct cursor in = cursor_of(copy.base, copy.len);

        h = handover_take(&in);
        e->command = &as_handover;
        rc = transfer(e, &h, h.payment.remaining_minor) != 0 ? -1 : carry_history(e, &h);
        e->command = c;
    }
    if (rc >= 0 && !event_rejected(e)) {
        e->payment.player = player;
        state_put_unallocated(e->state, &e->payment);
    }
    bytes_release(&copy);
    return rc < 0 ? -1 : 0;
}

/* Reads what this shard has of the payment, or rejects the handover. The catalogue may lag. */
static int read_share(struct event *e, const struct unallocated *given)
{
    struct currency *currency = NULL;
    int rc = state_principal(e->state, given->gateway, &(struct principal){0}, e->fault);

    rc = rc < 1 ? rc : state_currency(e->state, given->currency, &currency, e->fault);
    if (rc < 1 || currency->scale != given->scale) {
        return event_conclude(e, rc, VERDICT_WRONG_SHARD);
    }
    rc = state_unallocated(e->state, given->gateway, given->id, &e->payment, e->fault);
    bool differs = rc == 1 && (e->payment.player.len > 0 ||
                               !slice_equal(e->payment.currency, given->currency));

    return event_conclude(e, rc, differs ? VERDICT_CANNOT_HAND_OVER : VERDICT_APPLIED);
}

/* A restored shard may have missed any number of steps, or the payment itself. */
static int commit(struct event *e, unsigned self, const struct handover *h)
{
    bool receives = h->holder == self;
    struct handover last;
    int state = state_handover(e->state, h->payment.gateway, h->payment.id, &last, e->fault), rc;

    if (state < 0 || h->generation < last.generation ||
        (h->generation == last.generation && state != HANDOVER_RESERVED)) {
        return event_conclude(e, state, VERDICT_APPLIED);
    }
    rc = read_share(e, &h->payment);
    if (rc == 0 && !event_rejected(e) && (receives || state != HANDOVER_SENT)) {
        rc = transfer(e, h, receives ? h->payment.remaining_minor : 0);
    }
    if (rc != 0 || event_rejected(e)) {
        return rc;
    }
    if (receives && carry_history(e, h) != 0) {
        return -1;
    }
    return state_put_handover(e->state, receives ? HANDOVER_RECEIVED : HANDOVER_SENT, h, e->fault);
}

int rules_handover(struct state *s, const struct command *c, struct decision *d,
                   struct fault *fault)
{
    struct cursor in = cursor_of(c->payload.base, c->payload.len);
    struct event e = {s, c, d, fault, .is_unallocated = true};
    struct shard_identity shard;
    uint8_t step = cursor_u8(&in);
    int rc = state_shard_identity(s, &shard, fault);

    if (shard.self == SHARD_NONE) {
        return event_conclude(&e, rc, VERDICT_WRONG_SHARD);
    }
    if (step == HANDOVER_INDEX) {
        return index_back_to(s, UINT64_MAX, fault) < 0 ? -1 : 0;
    }
    if (step == HANDOVER_RESERVE) {
        return reserve(&e, shard.self, cursor_u8(&in));
    }
    const struct handover handover = handover_take(&in);

    return commit(&e, shard.self, &handover);
}
