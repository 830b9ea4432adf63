/* The owner adopts a stray's records.
 *
 * A record becomes the command that made it, and the ordinary rules book that with state.adoption
 * set. If the owner has another outcome under that id, staff must decide. Only such an item is
 * tried again by a later merge. */
#include "statemachine/rules/book.h"
#include "statemachine/rules/shard/decided.h"
#include "statemachine/rules/shard/merge_private.h"
#include "statemachine/rules/staff/settle.h"
#include "statemachine/state/state_dialect.h"
#include "statemachine/state/state_shard.h"

static bool is_void(const struct record *r)
{
    return r->type == COMMAND_ROLLBACK && r->actor.len > 0;
}

/* The fields of a command that acts on a transaction or round of `principal`. */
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

static void make_command(const struct record *r, uint64_t origin, struct command *c)
{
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
    c->round = r->round;
    c->game = r->game;
    c->session = r->session;
    c->bet = r->bet;
    c->original = r->original;
    c->gateway = r->gateway;
    c->key = r->key;
    c->reason = r->reason;
    c->metadata = r->metadata;
    c->category = r->category;
    c->resent = true;
    c->reverses_rollback = c->returns_fee = r->verdict == VERDICT_APPLIED;
    name_subject(r, c);
}

/* A dialect's bet reopens its round, and its refunds have no cap. */
static int note_dialect(struct adoptee *a)
{
    const struct record *r = a->record;
    int rc = r->type != COMMAND_BET || r->requested_minor == 0
                 ? 1
                 : state_dialect(a->state, r->principal, &(struct dialect_settings){0}, a->fault);

    a->step.of_dialect = rc == 1;
    return rc < 0 ? -1 : 0;
}

/* Whether the stray's books have the effect that the record will have here. They lack it if a
 * rollback found nothing to reverse there, and for what a round void reverses by itself. */
static bool is_counted(const struct record *r)
{
    if (r->type == COMMAND_ROLLBACK && r->verdict == VERDICT_APPLIED) {
        return r->adopted || (r->n_postings > 0 && !posting_repays_debt(&r->postings[0]));
    }
    return r->verdict != VERDICT_TOMBSTONE && r->type != COMMAND_ROUND_VOID;
}

/* A retry must get the same rejection. */
static int keep_rejection(struct adoptee *a)
{
    enum verdict verdict = a->record->verdict;
    struct money m;
    int rc = money_begin(&m, a->state, &a->step, a->fault) != 0
                 ? -1
                 : money_repeat(&m, &a->decision, a->fault);

    if (rc != 0) {
        return rc < 0 ? -1 : 0;
    }
    m.record = *a->record;
    if (money_currency(&m, m.record.currency, &verdict, a->fault) != 0 ||
        (verdict_is_recorded(verdict) && money_player(&m, &verdict, a->fault) != 0)) {
        return -1;
    }
    return verdict_is_recorded(verdict) ? money_book(&m, verdict, &a->decision, a->fault) : 0;
}

static int leave_to_staff(struct state *s, const struct command *c, struct decision *d,
                          struct fault *fault)
{
    (void)s, (void)c, (void)fault;
    d->verdict = VERDICT_INVALID_STATE;
    return 0;
}

static rule_fn *rule_of(enum command_type type)
{
    switch (type) {
    case COMMAND_WITHDRAW_CONFIRM:
    case COMMAND_WITHDRAW_CANCEL:
        return rules_hold_end;
    case COMMAND_ROUND_CLOSE:
        return rules_round_close;
    case COMMAND_ROUND_VOID:
        return rules_round_void;
    case COMMAND_REVERSAL:
        return rules_reversal;
    case COMMAND_WIN_RELEASE:
        return rules_win_release;
    case COMMAND_SETTLE:
        return rules_settle;
    case COMMAND_VOID:
        return rules_void;
    case COMMAND_BET:
    case COMMAND_WIN:
    case COMMAND_ROLLBACK:
    case COMMAND_ADJUST:
    case COMMAND_DEPOSIT:
    case COMMAND_WITHDRAW:
    case COMMAND_CHARGEBACK:
    case COMMAND_REFUND:
    case COMMAND_CORRECTION:
    case COMMAND_OPENING_BALANCE:
        return rules_money;
    default:
        return leave_to_staff;
    }
}

int merge_reject(struct adoptee *a)
{
    struct record r = *a->record;
    struct adoptee rejected = {a->state, &r, .fault = a->fault};

    make_command(&r, a->step.origin, &rejected.step);
    if (rule_of(rejected.step.type) != rules_money) {
        return 0;
    }
    r.verdict =
        r.type == COMMAND_WIN && r.round.len > 0 ? VERDICT_ROUND_CLOSED : VERDICT_ROLLED_BACK;
    r.held = r.reinstates = false;
    a->state->adoption = &(struct adoption){r.verdict, .counted = true, .at_ms = r.at_ms};
    int rc = keep_rejection(&rejected);

    a->state->adoption = NULL;
    return rc;
}

int merge_find_own(struct adoptee *a, struct entry_ref *own)
{
    const struct record *r = a->record;
    const struct payment_name name = {r->principal, r->id, r->gateway, .player = r->player};
    int rc = state_transaction_of(a->state, r, &own->transaction, a->fault);

    if (rc == 1 && own->transaction.seq != 0) {
        return state_record(a->state, own->transaction.seq, &own->record, a->fault) != 0 ? -1 : 1;
    }
    if (rc == 0 && r->gateway.len > 0 && record_id_suffix(r) == NULL) {
        rc = state_payment(a->state, &name, own, a->fault);
    }
    return rc < 1 ? rc : own->transaction.seq != 0;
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

/* Completes the row of a new record, and closes the round that the record closed. */
static int complete(struct adoptee *a)
{
    const struct record *r = a->record;
    const struct merge_record *context = a->context;
    struct entry_ref own;
    int rc = record_id_suffix(r) != NULL ? 0
             : state_id_space(a->state, r->principal, r->player, &own.ids, a->fault) != 0
                 ? -1
                 : state_entry(a->state, own.ids, r->id, &own, a->fault);

    if (rc < 1 || own.record.seq != a->state->seq) {
        return rc < 0 ? -1 : 0;
    }
    own.transaction.inherited |= context->inherited;
    own.transaction.fee_minor = context->fee_minor;
    own.transaction.limit = context->limit;
    state_put_transaction(a->state, own.ids, r->id, &own.transaction);
    return context->closes_round ? rules_round_end(a->state, &a->step, a->fault) : 0;
}

/* Whether the decision leaves the owner with the effect that the record had. */
static bool has_effect(const struct adoptee *a)
{
    enum verdict verdict = a->decision.verdict;

    return verdict_is_success(verdict) || !verdict_is_success(a->record->verdict) ||
           verdict == VERDICT_WIN_NOT_HELD ||
           (verdict == VERDICT_HOLD_CLOSED && a->record->type == COMMAND_WITHDRAW_CANCEL) ||
           (verdict == VERDICT_INVALID_STATE && is_void(a->record)) ||
           (verdict == VERDICT_UNKNOWN_ROUND && a->record->type == COMMAND_ROUND_CLOSE);
}

/* The result for a record that is not to be booked, ADOPTION_BOOKED for any other, or -1. */
static int screen(struct adoptee *a)
{
    const struct record *r = a->record;

    /* What an earlier merge has corrected may be among the owner's own records. */
    if (r->type == COMMAND_CORRECTION &&
        (r->requested_minor == 0 || slice_is(r->category, MERGE_CATEGORY))) {
        return r->requested_minor == 0 && a->context->subject.len == 0 ? ADOPTION_KNOWN
                                                                       : ADOPTION_DIFFERS;
    }
    /* The owner's own rules end its bonuses, and hold its settles. */
    if (r->type == COMMAND_BONUS_END || settle_is_automatic(r)) {
        return ADOPTION_KNOWN;
    }
    /* The gateway's own deposit and its assignment are adopted as one payment. */
    if (merge_is_take_back(r) && slice_equal(r->principal, r->gateway)) {
        return ADOPTION_KNOWN;
    }
    int rc = merge_must_wait(a);

    if (rc != 0) {
        a->is_awaited = true;
        return rc < 0 ? -1 : ADOPTION_WAITS;
    }
    if ((rc = merge_is_superseded(a)) != 0) {
        return rc < 0 ? -1 : a->context->unsettled ? ADOPTION_DIFFERS : ADOPTION_KNOWN;
    }
    rc = is_void(r) ? merge_voids_other_settle(a) : merge_may_overlap(a);
    rc = rc != 0 ? rc : merge_may_repeat_take_back(a);
    rc = rc != 0 ? rc : merge_may_echo_house(a);
    rc = rc != 0 ? rc : merge_may_reverse_too_much(a);
    if (rc == 0) {
        rc = merge_find_other_report(a, &(struct entry_ref){0});
        a->is_awaited = rc == 1;
    }
    return rc < 0 ? -1 : rc == 1 ? ADOPTION_DIFFERS : ADOPTION_BOOKED;
}

/* Returns an enum adoption_result, or -1. */
static int adopt_record(struct adoptee *a)
{
    const struct record *r = a->record;
    uint64_t seq_before = a->state->seq;
    struct entry_ref own;
    int rc = screen(a);

    if (rc != ADOPTION_BOOKED) {
        return rc;
    }
    rc = note_dialect(a) != 0 ? -1 : merge_adopt_payment(a);
    if (rc == 0 && (rc = merge_find_own(a, &own)) == 1 && !agree(&own.record, r)) {
        return ADOPTION_DIFFERS;
    }
    if (rc == 0 && merge_plays_with_bonus(a->context, r)) {
        return ADOPTION_DIFFERS;
    }
    if (rc == 0 && verdict_is_success(r->verdict)) {
        rc = decided_run(rule_of(a->step.type), a->state, &a->step, &a->decision, a->fault);
    } else if (rc == 0 && record_id_suffix(r) == NULL) {
        rc = keep_rejection(a);
    }
    if (rc < 0 || (a->state->seq > seq_before && complete(a) != 0)) {
        return -1;
    }
    if (r->type == COMMAND_WITHDRAW_CONFIRM && a->decision.verdict == VERDICT_HOLD_CLOSED &&
        merge_adopt_payout(a) != 0) {
        return -1;
    }
    if (!has_effect(a)) {
        return ADOPTION_DIFFERS;
    }
    if (merge_adopt_payment_notes(a) != 0) {
        return -1;
    }
    if (a->context->unsettled) {
        return ADOPTION_DIFFERS;
    }
    return a->state->seq > seq_before ? ADOPTION_BOOKED : ADOPTION_KNOWN;
}

static int adopt_reference(struct state *s, struct slice player, const struct merge_item *item,
                           struct fault *fault)
{
    struct slice bet;
    int rc = state_reference(s, item->provider, player, item->id, &bet, fault);

    if (rc == 0) {
        state_put_reference(s, item->provider, player, item->id, item->bet);
        return ADOPTION_BOOKED;
    }
    return rc < 0 ? -1 : slice_equal(bet, item->bet) ? ADOPTION_KNOWN : ADOPTION_DIFFERS;
}

/* A payout outranks a cancellation, and either outranks an open grant. */
static int adopt_grant(struct state *s, const struct merge_item *item, struct fault *fault)
{
    const struct grant *given = &item->grant;
    struct grant own;
    int rc = state_grant(s, item->provider, item->id, &own, fault);

    if (rc < 0 || (rc == 1 && !slice_equal(own.player, given->player))) {
        return rc < 0 ? -1 : ADOPTION_DIFFERS;
    }
    if (rc == 1 &&
        (own.status == given->status || own.status == GRANT_PAID || given->status == GRANT_OPEN)) {
        return ADOPTION_KNOWN;
    }
    state_put_grant(s, item->provider, item->id, given);
    return ADOPTION_BOOKED;
}

int merge_adopt_record(struct adoptee *a, uint64_t origin, bool is_unseen)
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
    make_command(r, origin, &a->step);
    s->adoption = &a->adoption;
    s->has_waiver = true;
    s->actor = r->actor;
    s->approved = &(struct approved_by){r->approver, r->approval};
    int rc = adopt_record(a);

    s->undoing.is_due = false; /* what a decision has stopped is a difference */
    s->adoption = NULL;
    s->has_waiver = false;
    s->actor = slice_of(NULL);
    s->approved = NULL;
    if (s->seq == seq_before) { /* a draft may have been dropped */
        a->adoption.taken = (struct outside){0};
    }
    return rc < 0 || merge_offset(a, is_unseen) != 0 ? -1 : rc;
}

static int adopt_item(struct state *s, const struct command *c, struct cursor *items,
                      struct fault *fault)
{
    uint8_t bytes[MERGE_DIGEST_BYTES];
    const struct slice digest = {(const char *)bytes, sizeof bytes};
    struct record r;
    const struct merge_item item = merge_item_take(items, &r);
    struct adoptee a = {s, &r, &item.record, .step.origin = c->origin, .fault = fault};

    /* The stray has held a settle after its last call. If the owner must, it now gets the same id.
     */
    if (item.kind == MERGE_RECORD && settle_is_automatic(&r) &&
        settle_hold_deferred(s, fault) != 0) {
        return -1;
    }
    merge_item_digest(&item, bytes);
    if (item.kind == MERGE_RECORD && merge_count(&a, digest) != 0) {
        return -1;
    }
    int progress = state_merge_progress(s, digest, fault);

    if (progress < 0 || progress == MERGE_DONE_AS_TWIN ||
        progress == (int)merge_done(&item.record)) {
        return progress < 0 ? -1 : ADOPTION_KNOWN;
    }
    if ((progress == MERGE_DONE || (progress == MERGE_UNSEEN && item.record.has_twin)) &&
        merge_withdraw_decision(&a) != 0) {
        return -1;
    }
    int rc = item.kind == MERGE_RECORD ? merge_adopt_record(&a, c->origin, progress == MERGE_UNSEEN)
             : item.kind == MERGE_GRANT ? adopt_grant(s, &item, fault)
                                        : adopt_reference(s, c->player, &item, fault);

    state_put_merge_progress(s, digest,
                             a.is_awaited             ? MERGE_AWAITED
                             : rc == ADOPTION_DIFFERS ? MERGE_UNDECIDED
                                                      : merge_done(&item.record));
    return rc;
}

int merge_adopt(struct state *s, const struct command *c, struct cursor items, struct bytes *out,
                struct fault *fault)
{
    while (items.left > 0) {
        int result = adopt_item(s, c, &items, fault);

        if (result < 0) {
            return -1;
        }
        bytes_append_u8(out, (uint8_t)result);
    }
    return 0;
}
