/* The owner adopts a stray's items.
 *
 * Each record is turned back into the command that made it, and the ordinary rules book that
 * command in MODE_ADOPTED:
 *   the owner lacks the id                          ADOPTION_BOOKED; a rejection is copied too
 *   the owner has the same outcome                  ADOPTION_KNOWN
 *   the owner has another outcome                   ADOPTION_DIFFERS: staff decide
 *   the owner lacks a record with a bonus part      ADOPTION_DIFFERS
 *   the record follows an undecided report          ADOPTION_WAITS
 *
 * `screen` has the further cases. The owner stores its progress under each item's digest, so a
 * repeated merge tries only the items that are undecided, or that have gained a twin since. */
#include "statemachine/legacy/merge/merge_private.h"
#include "statemachine/features/settle/settle.h"
#include "statemachine/state/state_dialect.h"
#include "statemachine/types/specs/record_fields.h"

static bool is_void(const struct record *r)
{
    return r->type == COMMAND_ROLLBACK && r->actor.len > 0;
}

/* Restores the fields in which a command differs from its record. The record of a void, release or
 * settle is stored under the provider, although staff sent the command, and some records have an id
 * that the rule has derived. */
static void name_subject(const struct record *r, struct command *c)
{
    bool ends_round = r->type == COMMAND_ROUND_CLOSE || r->type == COMMAND_ROUND_VOID;

    if (ends_round && !slice_equal(record_provider(r), r->principal)) {
        c->provider = record_provider(r);
    } else if (is_void(r) || r->type == COMMAND_WIN_RELEASE || r->type == COMMAND_SETTLE) {
        c->provider = r->principal;
        c->principal = r->actor;
    }
    if (record_id_suffix(r) != NULL) {
        c->id = slice_of("");
    } else if (r->type == COMMAND_SETTLE && c->id.len > strlen(":" SETTLE_ID_SUFFIX)) {
        c->id.len -= strlen(":" SETTLE_ID_SUFFIX);
    }
}

static void make_command(struct adoptee *a, const struct record *r, uint64_t origin)
{
    struct command *c = &a->step;
    bool has_amount = r->type != COMMAND_ROLLBACK && r->type != COMMAND_REVERSAL &&
                      r->type != COMMAND_WITHDRAW_CANCEL;

    command_init(c);
    c->type = is_void(r) ? COMMAND_VOID : r->type;
    c->origin = origin;
    c->principal = r->principal;
    c->id = r->id;
    c->player = r->player;
    c->currency = r->currency;
    c->amount = has_amount ? (struct decimal){r->requested_minor, r->scale} : (struct decimal){0};
    c->negative = command_spec(r->type)->flow == FLOW_EITHER && r->type != COMMAND_ROLLBACK &&
                  r->debit.kind == ACCOUNT_PLAYER;
    c->win_kind = r->win_kind;
    command_take_fields(c, r);
    c->resent = true;
    c->options = &a->options;
    a->options = (struct step_options){.reverses_rollback = r->verdict == VERDICT_APPLIED,
                                       .returns_fee = r->verdict == VERDICT_APPLIED};
    name_subject(r, c);
}

/* Sets whether the command is booked as a dialect's. That matters because a dialect's bet reopens
 * its round, and its refunds have no cap. */
static void note_dialect(struct adoptee *a)
{
    const struct record *r = a->record;

    a->options.of_dialect =
        r->type != COMMAND_BET || r->requested_minor == 0 ||
        TRY(state_dialect, a->state, r->principal, &(struct dialect_settings){0});
}

/* Whether the stray's books already have the provider's or gateway's side of what the record will
 * do here. They lack it for a rollback that found nothing to reverse on the stray, and for whatever
 * a round void reverses at the owner. */
static bool is_counted(const struct record *r)
{
    if (r->type == COMMAND_ROLLBACK && r->verdict == VERDICT_APPLIED) {
        return r->adopted || (r->n_postings > 0 && !posting_repays_debt(&r->postings[0]));
    }
    return r->verdict != VERDICT_TOMBSTONE && r->type != COMMAND_ROUND_VOID;
}

/* Records the stray's rejection at the owner, so that a retry gets the same answer. */
static void keep_rejection(struct adoptee *a)
{
    enum verdict verdict = a->record->verdict;
    struct money m;

    money_begin(&m, a->state, &a->step);
    if (money_repeat(&m, &a->decision)) {
        return;
    }
    m.record = *a->record;
    money_currency(&m, m.record.currency, &verdict);
    if (verdict_is_recorded(verdict)) {
        money_player(&m, &verdict);
    }
    if (verdict_is_recorded(verdict)) {
        money_book(&m, verdict, &a->decision);
    }
}

static void leave_to_staff(struct state *s, const struct command *c, struct decision *d)
{
    (void)s, (void)c;
    d->verdict = VERDICT_INVALID_STATE;
}

static rule_fn *rule_of(enum command_type type)
{
    return rule_for_adoption(type) != NULL ? rule_for_adoption(type) : leave_to_staff;
}

void merge_reject(struct adoptee *a)
{
    struct record r = *a->record;
    struct adoptee rejected = {a->state, .record = &r};

    make_command(&rejected, &r, a->step.origin);
    if (rule_of(rejected.step.type) != rules_money) {
        return;
    }
    r.verdict =
        r.type == COMMAND_WIN && r.round.len > 0 ? VERDICT_ROUND_CLOSED : VERDICT_ROLLED_BACK;
    r.held = r.reinstates = false;
    const struct mode *outer = mode_set(
        a->state, &(struct mode){MODE_ADOPTED, .adoption = &(struct adoption){
                                                   r.verdict, .counted = true, .at_ms = r.at_ms}});

    keep_rejection(&rejected);
    mode_set(a->state, outer);
}

bool merge_find_own(struct adoptee *a, struct entry_ref *own)
{
    const struct record *r = a->record;
    const struct payment_name name = {r->principal, r->id, r->gateway, .player = r->player};

    if (!TRY(state_transaction_of, a->state, r, &own->transaction)) {
        return r->gateway.len > 0 && record_id_suffix(r) == NULL &&
               TRY(state_payment, a->state, &name, own) && own->transaction.seq != 0;
    }
    if (own->transaction.seq == 0) {
        return false;
    }
    TRY(state_record, a->state, own->transaction.seq, &own->record);
    return true;
}

static bool agree(const struct record *own, const struct record *r)
{
    bool same_kind = own->type == r->type && slice_equal(own->player, r->player);

    if (!verdict_is_success(r->verdict)) {
        return !same_kind || !verdict_is_success(own->verdict);
    }
    if (!same_kind || !verdict_is_success(own->verdict)) {
        return false;
    }
    if (r->type == COMMAND_ROLLBACK || r->type == COMMAND_REVERSAL) {
        return slice_equal(own->original, r->original);
    }
    return own->debit.kind == r->debit.kind && own->requested_minor == r->requested_minor &&
           (r->requested_minor == 0 || slice_equal(own->currency, r->currency));
}

/* Copies the fields of the stray's row into the row of the newly adopted record. If the record
 * closed its round on the stray, closes that round here too. */
static void complete(struct adoptee *a)
{
    const struct record *r = a->record;
    const struct merge_record *context = a->context;
    struct entry_ref own;

    if (record_id_suffix(r) != NULL || !merge_find_entry(a->state, r, r->id, &own)) {
        return;
    }
    if (own.record.seq != a->state->seq) {
        return;
    }
    own.transaction.inherited |= context->inherited;
    own.transaction.fee_minor = context->fee_minor;
    own.transaction.limit = context->limit;
    state_put_transaction(a->state, own.ids, r->id, &own.transaction);
    if (context->closes_round) {
        rules_round_end(a->state, &a->step);
    }
}

/* Whether the rule's verdict leaves the owner in the state that the record produced on the stray.
 * Some rejections do, because they mean that nothing was left to do. */
static bool has_effect(const struct adoptee *a)
{
    enum verdict verdict = a->decision.verdict;

    return verdict_is_success(verdict) || !verdict_is_success(a->record->verdict) ||
           verdict == VERDICT_WIN_NOT_HELD ||
           (verdict == VERDICT_HOLD_CLOSED && a->record->type == COMMAND_WITHDRAW_CANCEL) ||
           (verdict == VERDICT_INVALID_STATE && is_void(a->record)) ||
           (verdict == VERDICT_UNKNOWN_ROUND && a->record->type == COMMAND_ROUND_CLOSE);
}

/* Sorts out the records that must not simply be booked, and returns their result. Returns
 * ADOPTION_BOOKED for a record that may be booked. */
static enum adoption_result screen(struct adoptee *a)
{
    const struct record *r = a->record;

    /* The correction of an earlier merge is not adopted, because the owner may itself have the
     * transaction that was corrected. */
    if (r->type == COMMAND_CORRECTION &&
        (r->requested_minor == 0 || slice_is(r->category, MERGE_CATEGORY))) {
        return r->requested_minor == 0 && a->context->subject.len == 0 ? ADOPTION_KNOWN
                                                                       : ADOPTION_DIFFERS;
    }
    /* The ledger books the end of a bonus and an automatic settle by itself, and the owner's rules
     * will do so where it is due. */
    if (r->type == COMMAND_BONUS_END || settle_is_automatic(r)) {
        return ADOPTION_KNOWN;
    }
    /* The gateway's own deposit and its assignment are adopted as one payment. */
    if (merge_is_take_back(r) && slice_equal(r->principal, r->gateway)) {
        return ADOPTION_KNOWN;
    }
    if (merge_must_wait(a)) {
        a->is_awaited = true;
        return ADOPTION_WAITS;
    }
    if (merge_is_superseded(a)) {
        return a->context->unsettled ? ADOPTION_DIFFERS : ADOPTION_KNOWN;
    }
    if (is_void(r) ? merge_voids_other_settle(a) : merge_may_overlap(a)) {
        return ADOPTION_DIFFERS;
    }
    if (merge_may_repeat_take_back(a) || merge_may_echo_house(a) || merge_may_reverse_too_much(a)) {
        return ADOPTION_DIFFERS;
    }
    a->is_awaited = merge_find_other_report(a, &(struct entry_ref){0});
    return a->is_awaited ? ADOPTION_DIFFERS : ADOPTION_BOOKED;
}

/* Books a->step unless the owner has an outcome for it. Returns false if staff must decide. */
static bool book_step(struct adoptee *a)
{
    const struct record *r = a->record;
    struct entry_ref own;

    if (merge_adopt_payment(a)) {
        return true;
    }
    if (merge_find_own(a, &own)) {
        return agree(&own.record, r);
    }
    if (merge_plays_with_bonus(a->context, r)) {
        return false;
    }
    if (verdict_is_success(r->verdict)) {
        decided_run(rule_of(a->step.type), a->state, &a->step, &a->decision);
    } else if (record_id_suffix(r) == NULL) {
        keep_rejection(a);
    }
    return true;
}

static enum adoption_result adopt_record(struct adoptee *a)
{
    const uint64_t seq_before = a->state->seq;
    const enum adoption_result screened = screen(a);

    if (screened != ADOPTION_BOOKED) {
        return screened;
    }
    note_dialect(a);
    if (!book_step(a)) {
        return ADOPTION_DIFFERS;
    }
    if (a->state->seq > seq_before) {
        complete(a);
    }
    if (a->record->type == COMMAND_WITHDRAW_CONFIRM && a->decision.verdict == VERDICT_HOLD_CLOSED) {
        merge_adopt_payout(a);
    }
    if (!has_effect(a)) {
        return ADOPTION_DIFFERS;
    }
    merge_adopt_payment_notes(a);
    if (a->context->unsettled) {
        return ADOPTION_DIFFERS;
    }
    return a->state->seq > seq_before ? ADOPTION_BOOKED : ADOPTION_KNOWN;
}

static enum adoption_result adopt_reference(struct state *s, struct slice player,
                                            const struct merge_item *item)
{
    struct slice bet;

    if (TRY(state_reference, s, item->provider, player, item->id, &bet)) {
        return slice_equal(bet, item->bet) ? ADOPTION_KNOWN : ADOPTION_DIFFERS;
    }
    state_put_reference(s, item->provider, player, item->id, item->bet);
    return ADOPTION_BOOKED;
}

/* A payout outranks a cancellation, and either outranks an open grant. */
static enum adoption_result adopt_grant(struct state *s, const struct merge_item *item)
{
    const struct grant *given = &item->grant;
    struct grant own;

    if (TRY(state_grant, s, item->provider, item->id, &own)) {
        if (!slice_equal(own.player, given->player)) {
            return ADOPTION_DIFFERS;
        }
        if (own.status == given->status || own.status == GRANT_PAID ||
            given->status == GRANT_OPEN) {
            return ADOPTION_KNOWN;
        }
    }
    state_put_grant(s, item->provider, item->id, given);
    return ADOPTION_BOOKED;
}

enum adoption_result merge_adopt_record(struct adoptee *a, uint64_t origin, bool is_unseen)
{
    const struct record *r = a->record;
    struct state *s = a->state;
    uint64_t seq_before = s->seq;

    a->adoption = (struct adoption){
        .verdict = r->verdict,
        .counted = is_counted(r),
        .held = r->held,
        .old = a->context->old,
        .is_distinct = a->is_distinct || (a->context->has_twin && record_id_suffix(r) == NULL),
        .at_ms = r->at_ms,
        .hold_expires_ms = a->context->hold_expires_ms,
        .forgiven_minor = r->type == COMMAND_ROLLBACK && is_counted(r) ? money_house_part(r) : 0,
    };
    make_command(a, r, origin);
    const struct mode *outer =
        mode_set(s, &(struct mode){MODE_ADOPTED, true, .adoption = &a->adoption});

    s->actor = r->actor;
    s->approved = &(struct approved_by){r->approver, r->approval};
    enum adoption_result result = adopt_record(a);

    s->undoing.is_due = false; /* an undo that a decision has stopped is left to staff */
    mode_set(s, outer);
    s->actor = slice_of(NULL);
    s->approved = NULL;
    if (s->seq == seq_before) { /* a draft may have been dropped */
        a->adoption.taken = (struct outside){0};
    }
    merge_offset(a, is_unseen);
    return result;
}

static enum adoption_result adopt_item(struct state *s, const struct command *c,
                                       struct cursor *items)
{
    uint8_t bytes[MERGE_DIGEST_BYTES];
    const struct slice digest = {(const char *)bytes, sizeof bytes};
    struct record r;
    const struct merge_item item = merge_item_take(items, &r);
    struct adoptee a = {s, &r, &item.record, .step.origin = c->origin};
    enum adoption_result result;

    /* The stray's ledger booked this held settle by itself, after the call before it. If the owner
     * has to do the same, it does so now, so that its settle gets the same id. */
    if (item.kind == MERGE_RECORD && settle_is_automatic(&r)) {
        settle_hold_deferred(s);
    }
    merge_item_digest(&item, bytes);
    if (item.kind == MERGE_RECORD) {
        merge_count(&a, digest);
    }
    int progress = TRY(state_merge_progress, s, digest);

    if (progress == MERGE_DONE_AS_TWIN || progress == (int)merge_done(&item.record)) {
        return ADOPTION_KNOWN;
    }
    if (progress == MERGE_DONE || (progress == MERGE_UNSEEN && item.record.has_twin)) {
        merge_withdraw_decision(&a);
    }
    if (item.kind == MERGE_RECORD) {
        result = merge_adopt_record(&a, c->origin, progress == MERGE_UNSEEN);
    } else if (item.kind == MERGE_GRANT) {
        result = adopt_grant(s, &item);
    } else {
        result = adopt_reference(s, c->player, &item);
    }
    state_put_merge_progress(s, digest,
                             a.is_awaited                 ? MERGE_AWAITED
                             : result == ADOPTION_DIFFERS ? MERGE_UNDECIDED
                                                          : merge_done(&item.record));
    return result;
}

void merge_adopt(struct state *s, const struct command *c, struct cursor items, struct bytes *out)
{
    while (items.left > 0) {
        bytes_append_u8(out, (uint8_t)adopt_item(s, c, &items));
    }
}
