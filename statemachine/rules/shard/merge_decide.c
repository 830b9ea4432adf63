/* The decisions of staff about what two copies of a player disagree on.
 *
 * Guarantees: a decided id is taken at the owner, so that a resend moves nothing. The amount stays
 * with the transaction, for its undo (decided.h), for the cap on a deposit's refunds, and for the
 * number of a bet's or round's wins. */
#include "statemachine/rules/dialect/wallet.h"
#include "statemachine/rules/shard/decided.h"
#include "statemachine/rules/shard/merge_private.h"
#include "statemachine/state/state_dialect.h"
#include "statemachine/state/state_shard.h"
#include "statemachine/state/settlement.h"

static int add_wins(struct state *s, enum decided_wins of, struct decided_id id, int change,
                    struct fault *fault)
{
    uint8_t name[HASH_BYTES];
    int64_t wins;

    decided_name(id, name);
    if (state_decided_wins(s, of, name, &wins, fault) < 0) {
        return -1;
    }
    state_put_decided_wins(s, of, name, wins + change);
    return 0;
}

static int count_win(const struct adoptee *a, const struct record *win, int change)
{
    const struct decided_id bet = {win->principal, win->player, win->bet};
    const struct decided_id round = {win->principal, win->player, win->round};

    if (win->type != COMMAND_WIN || win->verdict != VERDICT_APPLIED || !win_settles(win)) {
        return 0;
    }
    if (bet.id.len > 0 && add_wins(a->state, DECIDED_OF_BET, bet, change, a->fault) != 0) {
        return -1;
    }
    return round.id.len > 0 ? add_wins(a->state, DECIDED_OF_ROUND, round, change, a->fault) : 0;
}

/* While a decision stands, the stray's win counts in place of the owner's. `change` is 1 or -1. */
static int replace_win(struct adoptee *a, int change)
{
    struct entry_ref own;
    int rc = merge_find_own(a, &own);

    if (rc == 1 && own.transaction.rolled_by == 0) {
        rc = count_win(a, &own.record, -change);
    }
    return rc < 0 ? -1 : count_win(a, a->record, change);
}

static int unblock(const struct adoptee *a)
{
    struct merge_status status;
    int rc = state_merge_status(a->state, a->record->player, &status, a->fault);

    if (rc == 1 && slice_equal(status.blocked, a->record->id)) {
        status.blocked = slice_of("");
        state_put_merge_status(a->state, a->record->player, &status);
    }
    return rc < 0 ? -1 : 0;
}

int merge_revise_decision(struct state *s, const uint8_t *name, int64_t minor, uint64_t origin,
                          struct fault *fault)
{
    struct bytes copy = {0};
    struct decided decided;
    struct record r;

    if (state_decided(s, name, &decided, fault) != 1) {
        return -1;
    }
    bytes_append(&copy, decided.item.base, decided.item.len);
    struct cursor in = cursor_of(copy.base, copy.len);
    const struct merge_item item = merge_item_take(&in, &r);
    struct adoptee a = {s,
                        &r,
                        &item.record,
                        .step.origin = origin,
                        .bonus_minor = -decided.bonus_minor,
                        .fault = fault};
    int rc = in.failed ? fault_set(fault, "state: the decision of a merge is corrupt")
                       : merge_book_decision(&a, NULL, minor - decided.minor);

    if (rc == 0 && a.decision.verdict == VERDICT_APPLIED) {
        state_put_decided(s, name, (struct decided){minor, .item = item.encoded});
        bool failed = merge_move_cap(&a, minor - (decided.minor - decided.repaid_minor)) != 0 ||
                      (minor == 0 && replace_win(&a, -1) != 0) || unblock(&a) != 0;

        rc = failed ? -1 : 1;
    }
    bytes_release(&copy);
    return rc;
}

/* Names the decision about the record by the transaction that has its id at the owner. All
 * assignments of a payment share that payment's. Returns 1 if it is another sender's, 0 or -1. */
static int name_decision(const struct adoptee *a, uint8_t name[static HASH_BYTES])
{
    struct record r = *a->record;
    struct adoptee reported = {a->state, &r, .fault = a->fault};
    struct entry_ref own;

    r.id = a->context->payment_minor > 0 ? a->context->payment : r.id;
    int rc = merge_find_own(&reported, &own);
    const struct slice principal = rc == 1 ? own.record.principal : r.principal;

    decided_name((struct decided_id){principal, r.player, r.id}, name);
    return rc < 0 ? -1 : !slice_equal(principal, r.principal);
}

int merge_withdraw_decision(struct adoptee *a)
{
    uint8_t name[HASH_BYTES];
    struct decided decided;
    struct record subject;
    int rc = name_decision(a, name);

    if (rc < 1 || (rc = state_decided(a->state, name, &decided, a->fault)) < 1 ||
        !decided_stands(decided)) {
        return rc < 0 ? -1 : 0;
    }
    struct cursor in = cursor_of(decided.item.base, decided.item.len);

    merge_item_take(&in, &subject);
    if (!in.failed && slice_equal(subject.principal, a->record->principal)) {
        rc = merge_revise_decision(a->state, name, 0, a->step.origin, a->fault);
    }
    return rc < 0 ? -1 : 0;
}

static int64_t whole_amount(const struct record *r)
{
    return r->debit.kind == ACCOUNT_PLAYER ? -r->requested_minor : r->requested_minor;
}

/* The provider has the whole of a bet or win that stands, but the player only the decided cash.
 * `own` is the owner's row, and `has_outcome` whether that was more than a tombstone before. */
static void take_over_bonus_part(struct adoptee *a, const struct entry_ref *own, bool has_outcome,
                                 int64_t minor)
{
    const struct record *r = a->record;
    /* After an earlier decision, the owner has adopted the rejection that took the id. */
    bool has_stood =
        a->earlier != NULL && a->earlier->bonus_minor != 0 && own->transaction.rolled_by == 0;
    bool stands = has_outcome
                      ? (minor != 0 || has_stood) && !verdict_is_success(own->record.verdict)
                      : !a->context->reversed && own->transaction.rolled_by == 0;

    if (stands && merge_plays_with_bonus(a->context, r) && merge_takes_amount(r) &&
        minor != INT64_MIN && !money_add(whole_amount(r), -minor, &a->bonus_minor)) {
        a->bonus_minor = 0;
    }
}

static void note_bonus_stake(const struct adoptee *a)
{
    const struct record *r = a->record;
    uint8_t name[HASH_BYTES];

    if (r->type == COMMAND_BET && a->bonus_minor != 0) {
        decided_name((struct decided_id){r->principal, r->player, r->round}, name);
        state_put_decided_wins(a->state, DECIDED_BONUS_STAKE, name, (int64_t)a->state->seq);
    }
}

static bool pays_win(const struct record *r, struct decided decided)
{
    bool is_credit =
        r->type == COMMAND_WIN || (r->type == COMMAND_ADJUST && r->credit.kind == ACCOUNT_PLAYER);

    return is_credit && (decided.minor > 0 || decided.bonus_minor > 0);
}

/* Books the correction, and notes it with the transaction that now has the id. */
static int correct(struct adoptee *a, const struct command *c, struct slice item, int64_t minor)
{
    uint8_t name[HASH_BYTES];
    struct decided earlier;

    if (name_decision(a, name) < 0 || state_decided(a->state, name, &earlier, a->fault) < 0) {
        return -1;
    }
    if (decided_stands(earlier) || (minor == 0 && earlier.item.len > 0)) {
        a->bonus_minor = 0; /* it is counted already, or the owner has undone it */
    }
    const struct decided decided = {minor, item, a->bonus_minor, a->repaid_minor};

    /* A withdrawal moves nothing until its confirmation, which is decided by itself. */
    if (minor != 0 && (decided_stands(earlier) || a->record->type == COMMAND_WITHDRAW ||
                       !merge_takes_amount(a->record))) {
        return 0;
    }
    const uint64_t seq = a->state->seq + 1;

    if (merge_book_decision(a, c, minor) != 0) {
        return -1;
    }
    /* No amount can say that a free bet stands, and a win for it shows that it does. */
    bool is_free_bet = a->record->type == COMMAND_BET && a->record->requested_minor == 0 &&
                       a->record->verdict == VERDICT_APPLIED && !decided_stands(earlier);

    if (a->decision.verdict != VERDICT_APPLIED || !(decided_stands(decided) || is_free_bet)) {
        return a->decision.verdict == VERDICT_APPLIED ? merge_hold_voided(a, c) : 0;
    }
    state_put_decided(a->state, name, decided);
    state_put_decided_by(a->state, seq, name);
    note_bonus_stake(a);
    if (merge_move_cap(a, minor - decided.repaid_minor) != 0 ||
        (decided_stands(decided) && replace_win(a, 1) != 0)) {
        return -1;
    }
    return pays_win(a->record, decided) ? merge_hold_settles(a, c) : 1;
}

/* A decision that takes a payout replaces the owner's withdrawal, if that is still pending. */
static int cancel_withdrawal(const struct adoptee *a)
{
    const struct record *r = a->record;
    const struct command c = {
        COMMAND_WITHDRAW_CANCEL, a->step.origin,        r->principal,
        .player = r->player,     .gateway = r->gateway, .original = r->original};

    a->state->adoption = &(struct adoption){.at_ms = a->state->clock_ms};
    int rc = rules_hold_end(a->state, &c, &(struct decision){.verdict = VERDICT_APPLIED}, a->fault);

    a->state->adoption = NULL;
    return rc;
}

/* The owner adopts the record in place of `other`. Returns as decide_record does. */
static int decide_same(struct adoptee *a, const struct command *c, struct slice item,
                       const struct record *other, int64_t minor)
{
    int rc = merge_adopt_same(a, other, &minor);

    a->repaid_minor = minor;
    return rc < 1 ? rc : correct(a, c, item, minor);
}

/* The owner adopts nothing of the record. `other` is the report that it then stands for, or 0. */
static int decide_amount(struct adoptee *a, const struct command *c, struct slice item,
                         uint64_t other, int64_t minor)
{
    const struct record *r = a->record;
    struct entry_ref own = {.transaction.rolled_by = 0};
    int rc = other == 0 ? merge_find_own(a, &own) : 0;

    if (rc < 0) {
        return -1;
    }
    take_over_bonus_part(a, &own, rc == 1, minor);
    if (rc == 1) {
        return correct(a, c, item, minor);
    }
    if (r->type == COMMAND_WITHDRAW_CONFIRM) {
        rc = minor != 0 ? cancel_withdrawal(a) : 0;
    } else if (other != 0) {
        rc = merge_equate_reports(a, other) != 0 || merge_adopt_payment_notes(a) != 0
                 ? -1
                 : merge_reject_entries(a);
    } else {
        rc = merge_reject(a);
    }
    return rc != 0 ? -1 : correct(a, c, item, minor);
}

/* Returns 1, or 0 if the decision is rejected, or -1. */
static int decide_record(struct adoptee *a, const struct command *c, struct slice item,
                         struct merge_decision decision)
{
    struct merge_comparison comparison;
    struct entry_ref other;
    int rc = merge_compare(a, &comparison);

    if (rc != 0 || !merge_offers(&comparison, decision.choice)) {
        return rc;
    }
    if (decision.choice == MERGE_OTHER) { /* if the rules reject it, a correction has its effect */
        rc = merge_adopt_other(a);
        return rc < 0    ? -1
               : rc == 1 ? correct(a, c, item, 0)
                         : decide_amount(
                               a, c, item, 0,
                               a->record->type == COMMAND_WITHDRAW ? 0 : whole_amount(a->record));
    }
    if (decision.choice != MERGE_AMOUNT && (rc = merge_was_unallocated(a)) != 0) {
        return rc < 0 || merge_find_other_report(a, &other) != 1
                   ? -1
                   : decide_same(a, c, item, &other.record, decision.minor);
    }
    if (merge_is_take_back(a->record)) {
        return merge_repeat_take_back(a) != 0 ? -1 : decide_amount(a, c, item, 0, decision.minor);
    }
    return merge_find_repaid(a, decision.minor) != 0
               ? -1
               : decide_amount(a, c, item, comparison.seq, decision.minor);
}

/* The assignments of one payment are listed separately, and the decision about one of them answers
 * the others. Returns as decide_record does. */
static int decide_awaited(struct adoptee *a, const struct command *c, struct slice item,
                          struct merge_decision decision)
{
    int rc = merge_adopt_record(a, c->origin, false);

    if (rc == ADOPTION_DIFFERS) {
        return decide_record(a, c, item, decision);
    }
    return rc < 0 ? -1 : rc != ADOPTION_WAITS;
}

/* Lets a record stand for a grant or reference, so that the ledger has the decision. */
static int decide_other(struct adoptee *a, const struct command *c, const struct merge_item *item,
                        struct record *r, enum merge_choice choice)
{
    char currency[ID_MAX];
    struct player p;

    if (choice != MERGE_AMOUNT) {
        return 0;
    }
    if (state_player(a->state, c->player, &p, a->fault) != 1) {
        return -1;
    }
    if (p.n_held == 0) {
        return 1;
    }
    *r = (struct record){.type = COMMAND_WIN, .id = item->id, .player = c->player};
    r->currency = id_copy(p.held[0], currency);
    return merge_book_decision(a, c, 0) != 0 ? -1 : a->decision.verdict == VERDICT_APPLIED;
}

/* An earlier merge's decision is made again, so that an undo of its transaction finds it. */
static void take_subject(const struct merge_record *listed, struct merge_item *item,
                         struct record *r)
{
    if (listed->subject.len > 0) {
        struct cursor in = cursor_of(listed->subject.base, listed->subject.len);

        *item = merge_item_take(&in, r);
    }
}

int merge_explain(struct state *s, const struct command *c, struct cursor in, struct bytes *out,
                  struct fault *fault)
{
    struct merge_comparison comparison = {.choices = 1U << MERGE_AMOUNT};
    struct record r;
    struct merge_item item = merge_item_take(&in, &r);
    const struct merge_record listed = item.record;
    const struct adoptee a = {s, &r, &item.record, .step.origin = c->origin, .fault = fault};

    take_subject(&listed, &item, &r);
    if (item.kind == MERGE_RECORD && merge_compare(&a, &comparison) != 0) {
        return -1;
    }
    merge_comparison_append(out, &comparison);
    return 0;
}

int merge_decide(struct state *s, const struct command *c, struct cursor in, struct bytes *out,
                 struct fault *fault)
{
    const struct merge_decision decision = merge_decision_take(&in);
    uint8_t bytes[MERGE_DIGEST_BYTES];
    const struct slice digest = {(const char *)bytes, sizeof bytes};
    struct record r;
    struct merge_item item = merge_item_take(&in, &r);
    struct adoptee a = {s, &r, &item.record, .step.origin = c->origin, .fault = fault};
    struct draft draft;

    merge_item_digest(&item, bytes);
    int progress = state_merge_progress(s, digest, fault);

    if (progress != MERGE_UNDECIDED && progress != MERGE_AWAITED) {
        bytes_append_u8(out, progress == MERGE_UNSEEN ? ADOPTION_DIFFERS : ADOPTION_KNOWN);
        return progress < 0 ? -1 : 0;
    }
    const struct merge_record listed = item.record;

    a.earlier = listed.subject.len > 0 ? &listed : NULL;
    take_subject(&listed, &item, &r);
    draft_begin(s, &draft);
    int rc = item.kind != MERGE_RECORD   ? decide_other(&a, c, &item, &r, decision.choice)
             : progress == MERGE_AWAITED ? decide_awaited(&a, c, item.encoded, decision)
                                         : decide_record(&a, c, item.encoded, decision);

    if (rc == 1) {
        state_put_merge_progress(s, digest, merge_done(&listed));
        draft_keep(s);
    } else {
        draft_drop(s, &draft);
    }
    bytes_append_u8(out, rc == 1 ? ADOPTION_BOOKED : ADOPTION_DIFFERS);
    return rc < 0 ? -1 : 0;
}
