/* Exports a sealed stray: first its records, oldest first, then its dialect references, and then
 * its grants.
 *
 * Each command returns one page and the position of the next, so its work is bounded. The records
 * of one atomic call stay on one page, because the owner must book them together. The owner cannot
 * read the stray's state, so each record comes with a struct merge_record, which has what the
 * stray's rows say about the record.
 *
 * Exporting also closes the stray's rounds that still wait for a result. */
#include <stdio.h>

#include "statemachine/rules/dialect/gateway_event.h"
#include "statemachine/rules/dialect/wallet.h"
#include "statemachine/legacy/merge/merge_private.h"
#include "statemachine/features/bonus/bonus.h"
#include "statemachine/state/index.h"
#include "statemachine/state/lifecycle.h"
#include "statemachine/features/settle/settle.h"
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

struct export {
    struct state *state;
    struct slice player;
    struct merge_position at;
    char key[STORE_KEY_MAX], offset[SHORT_ID_MAX + 1], twins[HANDOVER_ENTRIES_MAX];
    uint8_t follows[MERGE_DIGEST_BYTES];
    struct bytes *items, *entries;
};

/* ---- Records ---- */

/* If the deposit is the assignment of an unallocated payment, finds that payment. Such a deposit is
 * recognized by the record after it, the house's release of the payment. The deposit's own id is no
 * guide, because it may have been made on another shard. */
static bool find_assigned(const struct export *x, const struct record *deposit,
                          struct unallocated *payment)
{
    char id[ID_MAX + 1];
    struct record next;

    if (deposit->seq == x->state->seq) {
        return false;
    }
    TRY(state_record, x->state, deposit->seq + 1, &next);
    if (next.type != COMMAND_UNALLOCATED || !slice_equal(next.gateway, deposit->principal)) {
        return false;
    }
    return slice_equal(next.id, id_for_record(next.seq, next.original, "release", id)) &&
           TRY(state_unallocated, x->state, next.gateway, next.original, payment);
}

/* Sets m->twins: for each of the house's entries, whether a platform has reported it too. Reads at
 * most HANDOVER_ENTRIES_MAX entries from *in. */
static void describe_entries(struct export *x, const struct record *r, struct cursor *in,
                             struct merge_record *m)
{
    const struct adoptee stray = {x->state, .record = r};
    size_t n = 0;

    for (; n < HANDOVER_ENTRIES_MAX && in->left > 0; n++) {
        const struct slice id = handover_entry_take(in).id;
        struct entry_ref twin;

        x->twins[n] =
            (char)(merge_find_platforms(&stray, id, &twin) && twin.transaction.deposit_seq != 0);
    }
    m->twins = (struct slice){x->twins, n};
}

static bool describe_deposit(struct export *x, const struct record *r, struct merge_record *m)
{
    struct event e = {.state = x->state};

    m->payment = r->id;
    if (find_assigned(x, r, &e.payment)) {
        bytes_clear(x->entries);
        if (!handover_list_entries(&e, x->entries)) {
            return false;
        }
        if (!find_assigned(x, r, &e.payment)) {
            EXIT_FAIL(x->state, "state machine: an assigned payment is missing");
        }
        struct cursor in = cursor_of(x->entries->base, x->entries->len);
        char id[ID_MAX + 1];

        describe_entries(x, r, &in, m);
        m->replaces_duplicate =
            TRY(state_outcome, x->state, r->gateway, merge_take_back_id(r->id, id));
        m->payment = e.payment.id;
        m->payment_minor = e.payment.amount_minor;
        m->entries = slice_of_bytes(x->entries);
        m->unsettled = e.payment.remaining_minor != 0 || e.payment.unconfirmed_minor != 0 ||
                       in.left > 0; /* the list may be incomplete */
    }
    TRY(state_capture, x->state, r->gateway, m->payment, &m->capture);
    return true;
}

/* Sets m->payment to the gateway's id of the payment that `taken`, a refund or chargeback, has
 * taken from. */
static void name_payment(const struct export *x, const struct transaction *taken,
                         struct merge_record *m)
{
    struct unallocated payment;
    struct record deposit;

    TRY(state_record, x->state, taken->deposit_seq, &deposit);
    m->payment = find_assigned(x, &deposit, &payment) ? payment.id : deposit.id;
}

static void describe_reversal(const struct export *x, const struct record *r,
                              struct merge_record *m)
{
    struct entry_ref taken;

    TRY(state_id_space, x->state, r->principal, r->player, &taken.ids);
    NEED(state_entry, x->state, taken.ids, r->original, &taken);
    if (!slice_equal(record_id_stem(r), r->original)) {
        m->lost_minor = taken.record.requested_minor - taken.transaction.taken_minor;
    }
    name_payment(x, &taken.transaction, m);
}

static void describe_take_back(const struct export *x, const struct record *r,
                               const struct transaction *row, struct merge_record *m)
{
    for (unsigned part = 0; part < MERGE_DISPUTE_PARTS; part++) {
        char id[ID_MAX + 1];

        if (TRY(state_outcome, x->state, r->gateway, merge_dispute_part(r->id, part, id))) {
            m->outcomes |= (uint8_t)(1U << part);
        }
    }
    name_payment(x, row, m);
}

static void describe_withdrawal(const struct export *x, const struct record *r,
                                struct merge_record *m)
{
    struct id_space ids;
    struct hold hold;

    TRY(state_id_space, x->state, r->principal, r->player, &ids);
    NEED(state_hold, x->state, ids, r->id, &hold);
    m->hold_expires_ms = hold.expires_at_ms;
    m->is_pending = hold.closed_by == 0;
}

/* Sets the category of the record's offset. Reports count a rollback or reversal under the type of
 * the transaction that it undoes. */
static void name_offset(struct export *x, const struct record *r, struct merge_record *m)
{
    struct entry_ref subject = {.record = *r};
    const struct record *s = &subject.record;

    if (r->type == COMMAND_CORRECTION || r->type == COMMAND_OPENING_BALANCE) {
        m->offset = r->requested_minor == 0 && r->n_postings > 0 ? r->category : slice_of("");
        return;
    }
    TRY(state_id_space, x->state, r->principal, r->player, &subject.ids);
    while ((s->type == COMMAND_ROLLBACK || s->type == COMMAND_REVERSAL) &&
           s->verdict == VERDICT_APPLIED) {
        struct entry_ref original;

        if (!TRY(state_entry, x->state, subject.ids, s->original, &original) ||
            original.record.seq >= s->seq) {
            break;
        }
        subject.record = original.record;
    }
    bool promo =
        s->type == COMMAND_WIN && (s->win_kind == WIN_PROMO || s->win_kind == WIN_FREESPIN);

    snprintf(x->offset, sizeof x->offset, MERGE_OFFSET_PREFIX "%s",
             command_type_name(s->type == COMMAND_WITHDRAW_CONFIRM ? COMMAND_WITHDRAW : s->type));
    m->offset = slice_of(promo ? MERGE_OFFSET_PROMO_WIN : x->offset);
}

/* Notes whether the record belongs to an entry by staff that a gateway's event has replaced. If
 * that has left an open payment which must go to this player, the payment cannot leave the stray's
 * shard, so the record is marked for a decision. */
static void describe_replacement(const struct export *x, const struct record *r,
                                 struct merge_record *m)
{
    const struct id_space ids = {.principal = r->gateway};
    struct slice subject = merge_replaced_id(r);
    struct unallocated payment;
    char id[ID_MAX + 1];

    m->replaced =
        TRY(state_is_replaced, x->state, r->gateway, subject) ||
        TRY(state_transaction, x->state, ids, foreign_id_derive(subject, slice_of("gateway"), id),
            &(struct transaction){0});
    if (m->replaced && r->type == COMMAND_REFUND &&
        TRY(state_unallocated, x->state, r->gateway, subject, &payment)) {
        m->unsettled = payment.player.len > 0 && payment.deposit.len == 0;
    }
}

/* Sets the record's bonus part. The share is more current than the record, because the reversal of
 * a stake may have split the win again. */
static void describe_play(const struct export *x, const struct record *r, struct merge_record *m)
{
    struct share share;
    const bool has_share = TRY(state_share, x->state, r->seq, &share);

    m->bonus_minor = has_share ? share_part(&share, r->amount_minor) : r->bonus.amount_minor;
}

/* Whether a bonus has a part in a later win of the settle's provider and currency. Also true if
 * more than SEARCHED_MAX records follow the settle. */
static bool precedes_bonus_win(const struct export *x, const struct record *settle)
{
    struct player player;

    NEED(state_player, x->state, settle->player, &player);
    struct record r = {.previous = player.last_seq};

    for (unsigned n = 0; n < SEARCHED_MAX && r.previous > settle->seq; n++) {
        struct merge_record win = {0};

        TRY(state_record, x->state, r.previous, &r);
        describe_play(x, &r, &win);
        if (r.type == COMMAND_WIN && slice_equal(r.principal, settle->principal) &&
            slice_equal(r.currency, settle->currency) && merge_plays_with_bonus(&win, &r)) {
            return true;
        }
    }
    return r.previous > settle->seq;
}

/* A win with a bonus part needs a decision, and a decided win replaces no settle at the owner. If
 * such a win may have replaced this settle, the settle is marked so that staff decide it too. */
static void describe_settle(const struct export *x, const struct record *r, struct merge_record *m)
{
    struct settle settle;
    struct purse purse;

    describe_play(x, r, m);
    TRY(state_settle, x->state, r->seq, &settle);
    TRY(state_purse, x->state, r->player, r->currency, &purse);
    if (purse.has_had_bonus && settle.provisional.won_minor > 0 && precedes_bonus_win(x, r)) {
        m->bonus_minor = r->amount_minor;
    }
}

static void describe_correction(const struct export *x, const struct record *r,
                                struct merge_record *m)
{
    struct decided decided;

    TRY(state_decided_by, x->state, r->seq, &decided);
    m->subject = decided.item;
    m->bonus_minor = decided.bonus_minor < 0 ? -decided.bonus_minor : decided.bonus_minor;
}

/* Fills *m with what the stray's state says about the record. Returns false if the record's payment
 * is from level 2 and is not fully indexed yet; the next command continues that work. */
static bool describe(struct export *x, const struct record *r, const struct transaction *row,
                     struct merge_record *m)
{
    struct round round = {.closed_by = 0};

    *m = (struct merge_record){.inherited = row->inherited,
                               .reversed = row->rolled_by != 0,
                               .fee_minor = row->fee_minor,
                               .limit = row->limit,
                               .old = was_legacy(x->state, r->seq, LEGACY_UNLINKED_WINS)};
    if (r->round.len > 0) {
        TRY(state_round, x->state, r->principal, r->player, r->round, &round);
    }
    m->closes_round = round.closed_by == r->seq;
    name_offset(x, r, m);
    if (r->gateway.len > 0) {
        describe_replacement(x, r, m);
    }
    switch (r->verdict == VERDICT_APPLIED ? r->type : COMMAND_BET) {
    case COMMAND_BET:
    case COMMAND_WIN:
        describe_play(x, r, m);
        break;
    case COMMAND_SETTLE:
        describe_settle(x, r, m);
        break;
    case COMMAND_DEPOSIT:
        m->taken_minor = row->taken_minor;
        return describe_deposit(x, r, m);
    case COMMAND_REFUND:
    case COMMAND_CHARGEBACK:
        describe_take_back(x, r, row, m);
        break;
    case COMMAND_REVERSAL:
        describe_reversal(x, r, m);
        break;
    case COMMAND_WITHDRAW:
        describe_withdrawal(x, r, m);
        break;
    case COMMAND_CORRECTION:
        describe_correction(x, r, m);
        break;
    default:
        break;
    }
    return true;
}

/* Names the record's twin and original, for merge_report.c. */
static void describe_report(struct export *x, const struct record *r, const struct transaction *row,
                            struct merge_record *m)
{
    struct merge_item item = {.kind = MERGE_RECORD};
    struct entry_ref original = {.transaction.seq = row->deposit_seq, .record = *r};

    if (r->gateway.len == 0 || r->verdict != VERDICT_APPLIED) {
        return;
    }
    /* A reversal or the end of a withdrawal has the twin of its original. */
    if (r->original.len > 0 && row->deposit_seq == 0) {
        merge_find_entry(x->state, r, r->original, &original);
    }
    merge_describe_twin(x->state, &original.record, m);
    if (original.transaction.seq == 0) {
        return;
    }
    NEED(state_sealed, x->state, original.transaction.seq, &item.record.sealed);
    merge_item_digest(&item, x->follows);
    m->follows = (struct slice){(const char *)x->follows, sizeof x->follows};
}

/* A round that still waits for its result continues at the owner. It is closed on the stray, so
 * that the reports of this shard stop waiting for it. */
static void close_round(const struct export *x, const struct record *bet)
{
    char provider[ID_MAX], name[ID_MAX], id[ID_MAX + 1];
    struct decision ignored = {.verdict = VERDICT_APPLIED};
    struct state *s = x->state;
    struct round round;

    if (bet->type != COMMAND_BET || bet->round.len == 0) {
        return;
    }
    if (!TRY(state_round, s, bet->principal, bet->player, bet->round, &round)) {
        return;
    }
    if (round.closed_by != 0 || lifecycle_of_round(&round) == LIFECYCLE_SETTLED) {
        return;
    }
    const struct command close = {COMMAND_ROUND_CLOSE,
                                  .principal = id_copy(bet->principal, provider),
                                  .id = id_for_next_record(s, bet->round, "retire", id),
                                  .player = x->player, .round = id_copy(bet->round, name)};

    merge_run_exempt(rules_round_close, s, &close, &ignored);
}

/* Returns whether record `seq` was added to the page. *origin is that of the page's last record.
 * The records of one command share it, and the owner must book those of an atomic call together. */
static bool add_record(struct export *x, uint64_t seq, bool may_begin_call, uint64_t *origin)
{
    struct merge_item item = {.kind = MERGE_RECORD};
    size_t len_before = x->items->len;
    struct transaction row;
    struct record r;

    TRY(state_record, x->state, seq, &r);
    TRY(state_transaction_of, x->state, &r, &row);
    if (!slice_equal(r.player, x->player) ||
        (row.origin != *origin && (!may_begin_call || len_before >= PAGE_BYTES))) {
        return false;
    }
    if (!describe(x, &r, &row, &item.record)) {
        return false;
    }
    describe_report(x, &r, &row, &item.record);
    if (!TRY(state_sealed, x->state, seq, &item.record.sealed)) {
        return false;
    }
    merge_item_append(x->items, &item);
    if (x->items->len > PAGE_BYTES_MAX) {
        x->items->len = len_before;
        return false;
    }
    *origin = row.origin;
    x->at.seq = seq;
    close_round(x, &r);
    return true;
}

/* Uses the index's samples to lower *seq to a record of the player that is not far beyond the
 * export's position. The walk back to that position is then short. */
static void find_sample(const struct export *x, uint64_t *seq)
{
    struct index_key after = index_key(INDEX_SAMPLE, x->player, slice_of(NULL), x->at.seq);
    struct slice key, value;
    struct record r;
    struct scan scan;
    unsigned n = 0;

    scan_open_part(&scan, &x->state->layers, TABLE_INDEX,
                   (struct slice){after.bytes, INDEX_NAMES_BYTES},
                   (struct slice){after.bytes, INDEX_KEY_BYTES}, SAMPLES_AHEAD);
    exit_guard(x->state, &scan);
    while (n < SAMPLES_AHEAD && exit_next(x->state, &scan, &key, &value)) {
        n++;
    }
    if (n == SAMPLES_AHEAD && index_position(key) < *seq) {
        TRY(state_record, x->state, index_position(key), &r);
        if (slice_equal(r.player, x->player)) {
            *seq = r.seq;
        }
    }
    exit_close(x->state, &scan);
}

/* A player's records are linked from the newest to the oldest, so this collects the seqs of a
 * stretch backwards, and then adds the records in order. The last loop completes a call that
 * continues beyond the stretch. */
static void export_records(struct export *x, uint64_t last_seq, struct bytes *seqs)
{
    struct record r = {.previous = last_seq};
    uint64_t origin = 0;
    bool added = true;

    find_sample(x, &r.previous);
    while (r.previous > x->at.seq) {
        bytes_append_u64(seqs, r.previous);
        TRY(state_record, x->state, r.previous, &r);
    }
    for (size_t end = seqs->len; added && end > 0; end -= sizeof last_seq) {
        added = add_record(x, load_le64(seqs->base + end - sizeof last_seq), true, &origin);
    }
    while (added && x->at.seq < last_seq) {
        added = add_record(x, x->at.seq + 1, false, &origin);
    }
    x->at.kind += x->at.seq >= last_seq;
}

/* ---- References and grants ---- */

static void move_past(struct export *x, struct slice key)
{
    x->at.key = (struct slice){memmove(x->key, key.base, key.len), key.len};
}

/* The table also has the rows of early wins, whose keys have one more text. Those are skipped,
 * because the owner derives its own. */
static void add_reference(struct export *x, struct slice key, struct slice value)
{
    struct cursor in = cursor_of(key.base, key.len);
    struct merge_item item = {MERGE_REFERENCE, .provider = text_take(&in), .bet = value};

    text_take(&in);
    item.id = text_take(&in);
    if (in.left == 0) {
        merge_item_append(x->items, &item);
    }
}

static void add_grant(struct export *x, struct slice key, struct slice value)
{
    struct cursor names = cursor_of(key.base + 1, key.len - 1),
                  in = cursor_of(value.base, value.len);
    struct merge_item item = {MERGE_GRANT, .provider = text_take(&names), .grant = grant_take(&in)};

    item.id = (struct slice){(const char *)names.at, names.left};
    if (slice_equal(item.grant.player, x->player)) {
        merge_item_append(x->items, &item);
    }
}

/* Adds the rows under `prefix` that follow the position. Returns whether there may be more. */
static bool add_rows(struct export *x, struct slice prefix)
{
    bool grants = x->at.kind == MERGE_GRANT;
    size_t most = grants ? GRANTS_PER_PAGE : REFERENCES_PER_PAGE;
    struct slice key, value;
    struct scan scan;
    bool has_more = true;

    scan_open_part(&scan, &x->state->layers, grants ? TABLE_DIALECT : TABLE_REFERENCE, prefix,
                   x->at.key, most);
    exit_guard(x->state, &scan);
    for (size_t n = 0; n < most && x->items->len < PAGE_BYTES; n++) {
        has_more = exit_next(x->state, &scan, &key, &value);
        if (!has_more) {
            break;
        }
        (grants ? add_grant : add_reference)(x, key, value);
        move_past(x, key);
    }
    exit_close(x->state, &scan);
    return has_more;
}

/* The position's seq counts the principals that are done. Returns as add_rows does. */
static bool export_references(struct export *x)
{
    char prefix[STORE_KEY_MAX];
    struct slice name, value;
    struct scan scan;
    bool has_more = false;

    scan_open(&scan, &x->state->layers, TABLE_PRINCIPAL);
    exit_guard(x->state, &scan);
    for (uint64_t n = 0; exit_next(x->state, &scan, &name, &value); n++) {
        if (n < x->at.seq) {
            continue;
        }
        has_more = add_rows(x, round_key(name, x->player, slice_of(""), prefix));
        if (has_more) {
            break;
        }
        x->at = (struct merge_position){MERGE_REFERENCE, .seq = n + 1};
    }
    exit_close(x->state, &scan);
    return has_more;
}

void merge_export(struct state *s, struct slice player, uint64_t last_seq, struct merge_position at,
                  struct bytes *out)
{
    struct export x = {s, player, at, .items = exit_buffer(s), .entries = exit_buffer(s)};

    if (at.kind == MERGE_RECORD) {
        export_records(&x, last_seq, exit_buffer(s));
    } else if (at.kind != MERGE_END) {
        bool has_more =
            at.kind == MERGE_REFERENCE ? export_references(&x) : add_rows(&x, slice_of("g"));

        x.at.kind += !has_more;
    }
    merge_position_append(out, x.at.kind == at.kind ? &x.at
                                                    : &(struct merge_position){.kind = x.at.kind});
    bytes_append(out, x.items->base, x.items->len);
}
