/* Lists what a stray copy of a player has: its records, oldest first, then its dialect references
 * and grants. Each command does a bounded part. */
#include <stdio.h>

#include "statemachine/rules/dialect/gateway_event.h"
#include "statemachine/rules/dialect/wallet.h"
#include "statemachine/rules/shard/merge_private.h"
#include "statemachine/state/bonus/state_bonus.h"
#include "statemachine/state/index.h"
#include "statemachine/state/lifecycle.h"
#include "statemachine/state/provisional.h"
#include "statemachine/state/state_shard.h"
#include "statemachine/store/scan.h"
#include "statemachine/types/dialect/foreign_id.h"
#include "statemachine/types/texts.h"

enum {
    PAGE_BYTES = 32 << 10, /* a page ends after this much, but not inside an atomic call */
    PAGE_BYTES_MAX = PAYLOAD_MAX - 512, /* leaves room for the position */
    SAMPLES_AHEAD = 3,                  /* of the index, so about 192 records */
    REFERENCES_PER_PAGE = 256,
    GRANTS_PER_PAGE = 4096, /* of all players */
    SEARCHED_MAX = 10000,   /* records after a settle */
};

struct export
{
    struct state *state;
    struct slice player;
    struct merge_position at;
    char key[STORE_KEY_MAX], offset[SHORT_ID_MAX + 1], twins[HANDOVER_ENTRIES_MAX];
    uint8_t follows[MERGE_DIGEST_BYTES];
    struct bytes items, entries;
    struct fault *fault;
};

/* ---- Records ---- */

/* An assignment's deposit is followed by the house's release of that payment. Its own id may be
 * from another shard. 1, 0 or -1. */
static int find_assigned(const struct export *x, const struct record *deposit,
                         struct unallocated *payment)
{
    struct record next;

    if (deposit->seq == x->state->seq) {
        return 0;
    }
    if (state_record(x->state, deposit->seq + 1, &next, x->fault) != 0) {
        return -1;
    }
    if (next.type != COMMAND_UNALLOCATED || !slice_equal(next.gateway, deposit->principal)) {
        return 0;
    }
    char id[ID_MAX + 1];
    struct slice expected = id_for_record(next.seq, next.original, "release", id);

    return !slice_equal(next.id, expected)
               ? 0
               : state_unallocated(x->state, next.gateway, next.original, payment, x->fault);
}

/* Takes as many of the house's entries as a list can have. */
static int describe_entries(struct export *x, const struct record *r, struct cursor *in,
                            struct merge_record *m)
{
    const struct adoptee stray = {x->state, r, .fault = x->fault};
    size_t n = 0;

    for (; n < HANDOVER_ENTRIES_MAX && in->left > 0; n++) {
        struct entry_ref twin;
        int rc = merge_find_platforms(&stray, handover_entry_take(in).id, &twin);

        if (rc < 0) {
            return -1;
        }
        x->twins[n] = (char)(rc == 1 && twin.transaction.deposit_seq != 0);
    }
    m->twins = (struct slice){x->twins, n};
    return 0;
}

static int describe_deposit(struct export *x, const struct record *r, struct merge_record *m)
{
    struct event e = {x->state, .fault = x->fault};
    int rc = find_assigned(x, r, &e.payment);

    m->payment = r->id;
    if (rc == 1) {
        bytes_clear(&x->entries);
        rc = handover_list_entries(&e, &x->entries);
        if (rc < 1 || find_assigned(x, r, &e.payment) != 1) {
            return rc == 0 ? 0 : -1;
        }
        struct cursor in = cursor_of(x->entries.base, x->entries.len);
        char id[ID_MAX + 1];

        if (describe_entries(x, r, &in, m) != 0 ||
            (rc = state_outcome(x->state, r->gateway, merge_take_back_id(r->id, id), x->fault)) <
                0) {
            return -1;
        }
        m->replaces_duplicate = rc == 1;
        m->payment = e.payment.id;
        m->payment_minor = e.payment.amount_minor;
        m->entries = slice_of_bytes(&x->entries);
        m->unsettled = e.payment.remaining_minor != 0 || e.payment.unconfirmed_minor != 0 ||
                       in.left > 0; /* the list may be incomplete */
    }
    return rc < 0 || state_capture(x->state, r->gateway, m->payment, &m->capture, x->fault) < 0 ? -1
                                                                                                : 1;
}

/* `taken` is a refund or chargeback. */
static int name_payment(const struct export *x, const struct transaction *taken,
                        struct merge_record *m)
{
    struct unallocated payment;
    struct record deposit;
    int rc = state_record(x->state, taken->deposit_seq, &deposit, x->fault) != 0
                 ? -1
                 : find_assigned(x, &deposit, &payment);

    if (rc >= 0) {
        m->payment = rc == 1 ? payment.id : deposit.id;
    }
    return rc < 0 ? -1 : 1;
}

static int describe_reversal(const struct export *x, const struct record *r, struct merge_record *m)
{
    struct entry_ref taken;

    if (state_id_space(x->state, r->principal, r->player, &taken.ids, x->fault) != 0 ||
        state_entry(x->state, taken.ids, r->original, &taken, x->fault) != 1) {
        return -1;
    }
    if (!slice_equal(record_id_stem(r), r->original)) {
        m->lost_minor = taken.record.requested_minor - taken.transaction.taken_minor;
    }
    return name_payment(x, &taken.transaction, m);
}

static int describe_take_back(const struct export *x, const struct record *r,
                              const struct transaction *row, struct merge_record *m)
{
    for (unsigned part = 0; part < MERGE_DISPUTE_PARTS; part++) {
        char id[ID_MAX + 1];
        int rc = state_outcome(x->state, r->gateway, merge_dispute_part(r->id, part, id), x->fault);

        if (rc < 0) {
            return -1;
        }
        m->outcomes |= (uint8_t)(rc << part);
    }
    return name_payment(x, row, m);
}

static int describe_withdrawal(const struct export *x, const struct record *r,
                               struct merge_record *m)
{
    struct id_space ids;
    struct hold hold;

    if (state_id_space(x->state, r->principal, r->player, &ids, x->fault) != 0 ||
        state_hold(x->state, ids, r->id, &hold, x->fault) != 1) {
        return -1;
    }
    m->hold_expires_ms = hold.expires_at_ms;
    m->is_pending = hold.closed_by == 0;
    return 1;
}

/* Reports count a rollback or reversal under the transaction that it undoes. */
static int name_offset(struct export *x, const struct record *r, struct merge_record *m)
{
    struct entry_ref subject = {.record = *r};
    const struct record *s = &subject.record;

    if (r->type == COMMAND_CORRECTION || r->type == COMMAND_OPENING_BALANCE) {
        m->offset = r->requested_minor == 0 && r->n_postings > 0 ? r->category : slice_of("");
        return 0;
    }
    if (state_id_space(x->state, r->principal, r->player, &subject.ids, x->fault) != 0) {
        return -1;
    }
    while ((s->type == COMMAND_ROLLBACK || s->type == COMMAND_REVERSAL) &&
           s->verdict == VERDICT_APPLIED) {
        struct entry_ref original;
        int rc = state_entry(x->state, subject.ids, s->original, &original, x->fault);

        if (rc < 0) {
            return -1;
        }
        if (rc == 0 || original.record.seq >= s->seq) {
            break;
        }
        subject.record = original.record;
    }
    bool promo =
        s->type == COMMAND_WIN && (s->win_kind == WIN_PROMO || s->win_kind == WIN_FREESPIN);

    snprintf(x->offset, sizeof x->offset, MERGE_OFFSET_PREFIX "%s",
             command_type_name(s->type == COMMAND_WITHDRAW_CONFIRM ? COMMAND_WITHDRAW : s->type));
    m->offset = slice_of(promo ? MERGE_OFFSET_PROMO_WIN : x->offset);
    return 0;
}

/* An open payment that must go to this player cannot leave the stray's shard, so staff decide. */
static int describe_replacement(const struct export *x, const struct record *r,
                                struct merge_record *m)
{
    const struct id_space ids = {.principal = r->gateway};
    struct slice subject = merge_replaced_id(r);
    struct unallocated payment;
    char id[ID_MAX + 1];
    int rc = state_is_replaced(x->state, r->gateway, subject, x->fault);

    if (rc == 0) {
        rc = state_transaction(x->state, ids, foreign_id_derive(subject, slice_of("gateway"), id),
                               &(struct transaction){0}, x->fault);
    }
    m->replaced = rc == 1;
    if (m->replaced && r->type == COMMAND_REFUND &&
        (rc = state_unallocated(x->state, r->gateway, subject, &payment, x->fault)) == 1) {
        m->unsettled = payment.player.len > 0 && payment.deposit.len == 0;
    }
    return rc < 0 ? -1 : 0;
}

/* The reversal of a stake may have split a win again since its record. */
static int describe_play(const struct export *x, const struct record *r, struct merge_record *m)
{
    struct share share;
    int rc = state_share(x->state, r->seq, &share, x->fault);

    m->bonus_minor = rc == 1 ? share_part(&share, r->amount_minor) : r->bonus.amount_minor;
    return rc < 0 ? -1 : 1;
}

/* Whether a bonus has a part in a later win of the settle's provider and currency, or that takes
 * too long to tell. 1, 0 or -1. */
static int precedes_bonus_win(const struct export *x, const struct record *settle)
{
    struct player player;

    if (state_player(x->state, settle->player, &player, x->fault) != 1) {
        return -1;
    }
    struct record r = {.previous = player.last_seq};

    for (unsigned n = 0; n < SEARCHED_MAX && r.previous > settle->seq; n++) {
        struct merge_record win = {0};

        if (state_record(x->state, r.previous, &r, x->fault) != 0 ||
            describe_play(x, &r, &win) < 0) {
            return -1;
        }
        if (r.type == COMMAND_WIN && slice_equal(r.principal, settle->principal) &&
            slice_equal(r.currency, settle->currency) && merge_plays_with_bonus(&win, &r)) {
            return 1;
        }
    }
    return r.previous > settle->seq;
}

/* A win that staff decide replaces nothing on the owner. If such a win may have replaced the
 * settle, they therefore decide the settle too. */
static int describe_settle(const struct export *x, const struct record *r, struct merge_record *m)
{
    struct settle settle;
    struct purse purse;

    if (describe_play(x, r, m) < 0 || state_settle(x->state, r->seq, &settle, x->fault) != 0 ||
        state_purse(x->state, r->player, r->currency, &purse, x->fault) < 0) {
        return -1;
    }
    int rc = purse.has_had_bonus && settle.provisional.won_minor > 0 ? precedes_bonus_win(x, r) : 0;

    m->bonus_minor = rc == 1 ? r->amount_minor : m->bonus_minor;
    return rc < 0 ? -1 : 1;
}

static int describe_correction(const struct export *x, const struct record *r,
                               struct merge_record *m)
{
    struct decided decided;
    int rc = state_decided_by(x->state, r->seq, &decided, x->fault);

    m->subject = decided.item;
    m->bonus_minor = decided.bonus_minor < 0 ? -decided.bonus_minor : decided.bonus_minor;
    return rc < 0 ? -1 : 1;
}

/* Returns 1, or 0 if a later command has to continue indexing a payment of level 2, or -1. */
static int describe(struct export *x, const struct record *r, const struct transaction *row,
                    struct merge_record *m)
{
    struct round round = {.closed_by = 0};

    *m = (struct merge_record){.inherited = row->inherited,
                               .reversed = row->rolled_by != 0,
                               .fee_minor = row->fee_minor,
                               .limit = row->limit,
                               .old = !state_is_level_3(x->state, r->seq)};
    if (r->round.len > 0 &&
        state_round(x->state, r->principal, r->player, r->round, &round, x->fault) < 0) {
        return -1;
    }
    m->closes_round = round.closed_by == r->seq;
    if (name_offset(x, r, m) != 0 || (r->gateway.len > 0 && describe_replacement(x, r, m) != 0)) {
        return -1;
    }
    switch (r->verdict == VERDICT_APPLIED ? r->type : COMMAND_BET) {
    case COMMAND_BET:
    case COMMAND_WIN:
        return describe_play(x, r, m);
    case COMMAND_SETTLE:
        return describe_settle(x, r, m);
    case COMMAND_DEPOSIT:
        m->taken_minor = row->taken_minor;
        return describe_deposit(x, r, m);
    case COMMAND_REFUND:
    case COMMAND_CHARGEBACK:
        return describe_take_back(x, r, row, m);
    case COMMAND_REVERSAL:
        return describe_reversal(x, r, m);
    case COMMAND_WITHDRAW:
        return describe_withdrawal(x, r, m);
    case COMMAND_CORRECTION:
        return describe_correction(x, r, m);
    default:
        return 1;
    }
}

/* Names the record's twin and original, for merge_report.c. Returns 1 or -1. */
static int describe_report(struct export *x, const struct record *r, const struct transaction *row,
                           struct merge_record *m)
{
    struct merge_item item = {.kind = MERGE_RECORD};
    struct entry_ref original = {.transaction.seq = row->deposit_seq, .record = *r};

    if (r->gateway.len == 0 || r->verdict != VERDICT_APPLIED) {
        return 1;
    }
    /* A reversal or the end of a withdrawal has the twin of its original. */
    if (r->original.len > 0 && row->deposit_seq == 0 &&
        (state_id_space(x->state, r->principal, r->player, &original.ids, x->fault) != 0 ||
         state_entry(x->state, original.ids, r->original, &original, x->fault) < 0)) {
        return -1;
    }
    int rc = merge_describe_twin(x->state, &original.record, m, x->fault);

    if (rc < 0 || original.transaction.seq == 0) {
        return rc < 0 ? -1 : 1;
    }
    if (state_sealed(x->state, original.transaction.seq, &item.record.sealed, x->fault) != 1) {
        return -1;
    }
    merge_item_digest(&item, x->follows);
    m->follows = (struct slice){(const char *)x->follows, sizeof x->follows};
    return 1;
}

/* A round that waits for a result goes on at the owner, so reports must stop waiting here. */
static int close_round(const struct export *x, const struct record *bet)
{
    char provider[ID_MAX], name[ID_MAX], id[ID_MAX + 1];
    struct decision ignored = {.verdict = VERDICT_APPLIED};
    struct state *s = x->state;
    struct round round;
    int rc = bet->type != COMMAND_BET || bet->round.len == 0
                 ? 0
                 : state_round(s, bet->principal, bet->player, bet->round, &round, x->fault);

    if (rc < 1 || round.closed_by != 0 || lifecycle_of_round(&round) == LIFECYCLE_SETTLED) {
        return rc < 0 ? -1 : 0;
    }
    const struct command close = {COMMAND_ROUND_CLOSE,
                                  .principal = id_copy(bet->principal, provider),
                                  .id = id_for_next_record(s, bet->round, "retire", id),
                                  .player = x->player, .round = id_copy(bet->round, name)};

    s->adoption = &(struct adoption){.at_ms = s->clock_ms};
    rc = rules_round_close(s, &close, &ignored, x->fault);
    s->adoption = NULL;
    return rc;
}

/* Returns 1 if record `seq` was added to the page. *origin is that of the page's last record. The
 * records of one command share it, and the owner must book those of an atomic call together. */
static int add_record(struct export *x, uint64_t seq, bool may_begin_call, uint64_t *origin)
{
    struct merge_item item = {.kind = MERGE_RECORD};
    size_t len_before = x->items.len;
    struct transaction row;
    struct record r;

    if (state_record(x->state, seq, &r, x->fault) != 0 ||
        state_transaction_of(x->state, &r, &row, x->fault) < 0) {
        return -1;
    }
    if (!slice_equal(r.player, x->player) ||
        (row.origin != *origin && (!may_begin_call || len_before >= PAGE_BYTES))) {
        return 0;
    }
    int rc = describe(x, &r, &row, &item.record);

    if (rc < 1 || (rc = describe_report(x, &r, &row, &item.record)) < 1 ||
        (rc = state_sealed(x->state, seq, &item.record.sealed, x->fault)) < 1) {
        return rc;
    }
    merge_item_append(&x->items, &item);
    if (x->items.len > PAGE_BYTES_MAX) {
        x->items.len = len_before;
        return 0;
    }
    *origin = row.origin;
    x->at.seq = seq;
    return close_round(x, &r) != 0 ? -1 : 1;
}

/* Lowers *seq to a record of the player that is not far beyond the position. */
static int find_sample(const struct export *x, uint64_t *seq)
{
    struct index_key after = index_key(INDEX_SAMPLE, x->player, slice_of(NULL), x->at.seq);
    struct slice key, value;
    struct record r;
    struct scan scan;
    unsigned n = 0;
    int rc;

    scan_open_part(&scan, &x->state->layers, TABLE_INDEX,
                   (struct slice){after.bytes, INDEX_NAMES_BYTES},
                   (struct slice){after.bytes, INDEX_KEY_BYTES}, SAMPLES_AHEAD);
    while ((rc = scan_next(&scan, &key, &value, x->fault)) == 1 && ++n < SAMPLES_AHEAD) {
    }
    if (rc == 1 && index_position(key) < *seq &&
        (rc = state_record(x->state, index_position(key), &r, x->fault)) == 0 &&
        slice_equal(r.player, x->player)) {
        *seq = r.seq;
    }
    scan_close(&scan);
    return rc < 0 ? -1 : 0;
}

/* A player's records are linked from the newest to the oldest. */
static int export_records(struct export *x, uint64_t last_seq)
{
    struct record r = {.previous = last_seq};
    struct bytes seqs = {0};
    uint64_t origin = 0;
    int rc = find_sample(x, &r.previous) != 0 ? -1 : 1;

    while (rc == 1 && r.previous > x->at.seq) {
        bytes_append_u64(&seqs, r.previous);
        rc = state_record(x->state, r.previous, &r, x->fault) != 0 ? -1 : 1;
    }
    for (size_t end = seqs.len; rc == 1 && end > 0; end -= sizeof last_seq) {
        rc = add_record(x, load_le64(seqs.base + end - sizeof last_seq), true, &origin);
    }
    while (rc == 1 && x->at.seq < last_seq) {
        rc = add_record(x, x->at.seq + 1, false, &origin);
    }
    bytes_release(&seqs);
    x->at.kind += x->at.seq >= last_seq;
    return rc < 0 ? -1 : 0;
}

/* ---- References and grants ---- */

static void move_past(struct export *x, struct slice key)
{
    x->at.key = (struct slice){memmove(x->key, key.base, key.len), key.len};
}

/* The rows of early wins have a further text, and the owner derives its own. */
static void add_reference(struct export *x, struct slice key, struct slice value)
{
    struct cursor in = cursor_of(key.base, key.len);
    struct merge_item item = {MERGE_REFERENCE, .provider = text_take(&in), .bet = value};

    text_take(&in);
    item.id = text_take(&in);
    if (in.left == 0) {
        merge_item_append(&x->items, &item);
    }
}

static void add_grant(struct export *x, struct slice key, struct slice value)
{
    struct cursor names = cursor_of(key.base + 1, key.len - 1),
                  in = cursor_of(value.base, value.len);
    struct merge_item item = {MERGE_GRANT, .provider = text_take(&names), .grant = grant_take(&in)};

    item.id = (struct slice){(const char *)names.at, names.left};
    if (slice_equal(item.grant.player, x->player)) {
        merge_item_append(&x->items, &item);
    }
}

/* Adds the rows under `prefix` that follow the position. Returns 1 if there may be more. */
static int add_rows(struct export *x, struct slice prefix)
{
    bool grants = x->at.kind == MERGE_GRANT;
    size_t most = grants ? GRANTS_PER_PAGE : REFERENCES_PER_PAGE;
    struct slice key, value;
    struct scan scan;
    int rc = 1;

    scan_open_part(&scan, &x->state->layers, grants ? TABLE_DIALECT : TABLE_REFERENCE, prefix,
                   x->at.key, most);
    while (most-- > 0 && x->items.len < PAGE_BYTES &&
           (rc = scan_next(&scan, &key, &value, x->fault)) == 1) {
        (grants ? add_grant : add_reference)(x, key, value);
        move_past(x, key);
    }
    scan_close(&scan);
    return rc;
}

/* The position's seq counts the principals that are done. */
static int export_references(struct export *x)
{
    char prefix[STORE_KEY_MAX];
    struct slice name, value;
    struct scan scan;
    uint64_t n = 0;
    int rc;

    scan_open(&scan, &x->state->layers, TABLE_PRINCIPAL);
    while ((rc = scan_next(&scan, &name, &value, x->fault)) == 1) {
        if (n++ < x->at.seq) {
            continue;
        }
        if ((rc = add_rows(x, round_key(name, x->player, slice_of(""), prefix))) != 0) {
            break;
        }
        x->at = (struct merge_position){MERGE_REFERENCE, .seq = n};
    }
    scan_close(&scan);
    return rc;
}

int merge_export(struct state *s, struct slice player, uint64_t last_seq, struct merge_position at,
                 struct bytes *out, struct fault *fault)
{
    struct export x = {s, player, at, .fault = fault};
    int rc = 0;

    if (at.kind == MERGE_RECORD) {
        rc = export_records(&x, last_seq);
    } else if (at.kind != MERGE_END) {
        rc = at.kind == MERGE_REFERENCE ? export_references(&x) : add_rows(&x, slice_of("g"));
        x.at.kind += rc == 0;
    }
    merge_position_append(out, x.at.kind == at.kind ? &x.at
                                                    : &(struct merge_position){.kind = x.at.kind});
    bytes_append(out, x.items.base, x.items.len);
    bytes_release(&x.items);
    bytes_release(&x.entries);
    return rc < 0 ? -1 : 0;
}
