/* Carries out staff's decisions on the items about which two copies of a player disagree.
 *
 * A decision gives the amount that the player gains or loses, compared with the owner's outcome. If
 * the owner has rejected a bet of 30 that the stray accepted and the provider has booked, staff
 * decide -30. The amount is booked as a correction. For two reports of a payment, staff say instead
 * whether they are the same (merge_choice.c).
 *
 * Guarantees:
 * - A decision is applied whole or not at all, and only once for each item.
 * - A decided id is taken at the owner, so that a resend moves nothing.
 * - The amount is stored with the transaction. It then counts in the transaction's undo
 *   (decided.c), in the cap on a deposit's refunds (merge_cap.c), and in the number of wins of a
 *   bet or round. */
#include "statemachine/rules/dialect/wallet.h"
#include "statemachine/legacy/merge/merge_private.h"
#include "statemachine/state/state_dialect.h"
#include "statemachine/state/settlement.h"

static void add_wins(struct state *s, enum decided_wins of, struct entry_name id, int change)
{
    uint8_t name[HASH_BYTES];
    int64_t wins;

    decided_name(id, name);
    TRY(state_decided_wins, s, of, name, &wins);
    state_put_decided_wins(s, of, name, wins + change);
}

static void count_win(const struct adoptee *a, const struct record *win, int change)
{
    const struct entry_name bet = {win->principal, win->player, win->bet};
    const struct entry_name round = {win->principal, win->player, win->round};

    if (win->type != COMMAND_WIN || win->verdict != VERDICT_APPLIED || !win_settles(win)) {
        return;
    }
    if (bet.id.len > 0) {
        add_wins(a->state, DECIDED_OF_BET, bet, change);
    }
    if (round.id.len > 0) {
        add_wins(a->state, DECIDED_OF_ROUND, round, change);
    }
}

/* While a decision stands, the stray's win counts in place of the owner's. `change` is 1 or -1. */
static void replace_win(struct adoptee *a, int change)
{
    struct entry_ref own;

    if (merge_find_own(a, &own) && own.transaction.rolled_by == 0) {
        count_win(a, &own.record, -change);
    }
    count_win(a, a->record, change);
}

static void unblock(const struct adoptee *a)
{
    struct merge_status status;

    if (TRY(state_merge_status, a->state, a->record->player, &status) &&
        slice_equal(status.blocked, a->record->id)) {
        status.blocked = slice_of("");
        state_put_merge_status(a->state, a->record->player, &status);
    }
}

bool merge_revise_decision(struct state *s, const uint8_t *name, int64_t minor, uint64_t origin)
{
    struct decided decided;
    struct record r;

    NEED(state_decided, s, name, &decided);
    const struct slice copy = exit_copy(s, decided.item);
    struct cursor in = cursor_of(copy.base, copy.len);
    const struct merge_item item = merge_item_take(&in, &r);
    struct adoptee a = {s, &r, &item.record, .step.origin = origin,
                        .bonus_minor = -decided.bonus_minor};

    if (in.failed) {
        EXIT_FAIL(s, "state: the decision of a merge is corrupt");
    }
    merge_book_decision(&a, NULL, minor - decided.minor);
    if (a.decision.verdict != VERDICT_APPLIED) {
        return false;
    }
    state_put_decided(s, name, (struct decided){minor, .item = item.encoded});
    merge_move_cap(&a, minor - (decided.minor - decided.repaid_minor));
    if (minor == 0) {
        replace_win(&a, -1);
    }
    unblock(&a);
    return true;
}

/* Computes the name under which a decision about the record is stored: that of the owner's
 * transaction with the record's id. All assignments of one payment use the payment's id. Returns
 * whether the owner's transaction is from another sender. */
static bool name_decision(const struct adoptee *a, uint8_t name[static HASH_BYTES])
{
    struct record r = *a->record;
    struct adoptee reported = {a->state, .record = &r};
    struct entry_ref own;

    if (a->context->payment_minor > 0) {
        r.id = a->context->payment;
    }
    const struct slice principal =
        merge_find_own(&reported, &own) ? own.record.principal : r.principal;

    decided_name((struct entry_name){principal, r.player, r.id}, name);
    return !slice_equal(principal, r.principal);
}

void merge_withdraw_decision(struct adoptee *a)
{
    uint8_t name[HASH_BYTES];
    struct decided decided;
    struct record subject;

    if (!name_decision(a, name)) {
        return;
    }
    if (!TRY(state_decided, a->state, name, &decided) || !decided_stands(decided)) {
        return;
    }
    struct cursor in = cursor_of(decided.item.base, decided.item.len);

    merge_item_take(&in, &subject);
    if (!in.failed && slice_equal(subject.principal, a->record->principal)) {
        merge_revise_decision(a->state, name, 0, a->step.origin);
    }
}

static int64_t whole_amount(const struct record *r)
{
    return r->debit.kind == ACCOUNT_PLAYER ? -r->requested_minor : r->requested_minor;
}

/* Sets a->bonus_minor for a bet or win in which the stray's bonus had a part. If the transaction
 * stands, the provider's account must get its whole amount, while the player gets only the cash
 * that staff have decided. The house takes over the rest. `own` is the owner's row, and
 * `has_outcome` says whether that row was more than a tombstone before this decision. */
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
        decided_name((struct entry_name){r->principal, r->player, r->round}, name);
        state_put_decided_wins(a->state, DECIDED_BONUS_STAKE, name, (int64_t)a->state->seq);
    }
}

static bool pays_win(const struct record *r, struct decided decided)
{
    bool is_credit =
        r->type == COMMAND_WIN || (r->type == COMMAND_ADJUST && r->credit.kind == ACCOUNT_PLAYER);

    return is_credit && (decided.minor > 0 || decided.bonus_minor > 0);
}

/* Books the decision's correction, and stores the decision with the transaction that now has the
 * id. Returns false if the decision is rejected. */
static bool correct(struct adoptee *a, const struct command *c, struct slice item, int64_t minor)
{
    uint8_t name[HASH_BYTES];
    struct decided earlier;

    name_decision(a, name);
    TRY(state_decided, a->state, name, &earlier);
    if (decided_stands(earlier) || (minor == 0 && earlier.item.len > 0)) {
        a->bonus_minor = 0; /* the bonus part is counted already, or was undone */
    }
    const struct decided decided = {minor, item, a->bonus_minor, a->repaid_minor};

    /* A withdrawal moves nothing until its confirmation, which is decided by itself. */
    if (minor != 0 && (decided_stands(earlier) || a->record->type == COMMAND_WITHDRAW ||
                       !merge_takes_amount(a->record))) {
        return false;
    }
    const uint64_t seq = a->state->seq + 1;

    merge_book_decision(a, c, minor);
    if (a->decision.verdict != VERDICT_APPLIED) {
        return false;
    }
    /* A bet of zero has no amount by which staff could say that it stands. It is still stored as
     * decided, because a win for it would show that it does stand. */
    bool is_free_bet = a->record->type == COMMAND_BET && a->record->requested_minor == 0 &&
                       a->record->verdict == VERDICT_APPLIED && !decided_stands(earlier);

    if (!decided_stands(decided) && !is_free_bet) {
        return merge_hold_voided(a, c);
    }
    state_put_decided(a->state, name, decided);
    state_put_decided_by(a->state, seq, name);
    note_bonus_stake(a);
    merge_move_cap(a, minor - decided.repaid_minor);
    if (decided_stands(decided)) {
        replace_win(a, 1);
    }
    if (!pays_win(a->record, decided)) {
        return true;
    }
    return merge_hold_settles(a, c);
}

/* A decision that takes a payout replaces the owner's withdrawal, if that is still pending. */
static void cancel_withdrawal(const struct adoptee *a)
{
    const struct record *r = a->record;
    const struct command c = {
        COMMAND_WITHDRAW_CANCEL, a->step.origin,        r->principal,
        .player = r->player,     .gateway = r->gateway, .original = r->original};

    merge_run_exempt(rules_hold_end, a->state, &c, &(struct decision){.verdict = VERDICT_APPLIED});
}

/* The owner adopts the record in place of `other`. Returns as decide_record does. */
static bool decide_same(struct adoptee *a, const struct command *c, struct slice item,
                        const struct record *other, int64_t minor)
{
    if (!merge_adopt_same(a, other, &minor)) {
        return false;
    }
    a->repaid_minor = minor;
    return correct(a, c, item, minor);
}

/* Carries out a decision by a correction alone, without adopting the record. `other` is the seq of
 * the owner's report that stands for the record from now on, or 0. */
static bool decide_amount(struct adoptee *a, const struct command *c, struct slice item,
                          uint64_t other, int64_t minor)
{
    struct entry_ref own = {.transaction.rolled_by = 0};
    const bool has_outcome = other == 0 && merge_find_own(a, &own);

    take_over_bonus_part(a, &own, has_outcome, minor);
    if (has_outcome) {
        return correct(a, c, item, minor);
    }
    if (a->record->type == COMMAND_WITHDRAW_CONFIRM) {
        if (minor != 0) {
            cancel_withdrawal(a);
        }
    } else if (other != 0) {
        merge_equate_reports(a, other);
        merge_adopt_payment_notes(a);
        merge_reject_entries(a);
    } else {
        merge_reject(a);
    }
    return correct(a, c, item, minor);
}

/* Returns false if the decision is rejected. */
static bool decide_record(struct adoptee *a, const struct command *c, struct slice item,
                          struct merge_decision decision)
{
    struct merge_comparison comparison;
    struct entry_ref other;

    merge_compare(a, &comparison);
    if (!merge_offers(&comparison, decision.choice)) {
        return false;
    }
    /* If the rules reject the record, a correction moves its amount instead. */
    if (decision.choice == MERGE_OTHER) {
        if (merge_adopt_other(a)) {
            return correct(a, c, item, 0);
        }
        return decide_amount(a, c, item, 0,
                             a->record->type == COMMAND_WITHDRAW ? 0 : whole_amount(a->record));
    }
    if (decision.choice != MERGE_AMOUNT && merge_was_unallocated(a)) {
        if (!merge_find_other_report(a, &other)) {
            EXIT_FAIL(a->state, "state machine: the report that a merge has compared is missing");
        }
        return decide_same(a, c, item, &other.record, decision.minor);
    }
    if (merge_is_take_back(a->record)) {
        merge_repeat_take_back(a);
        return decide_amount(a, c, item, 0, decision.minor);
    }
    merge_find_repaid(a, decision.minor);
    return decide_amount(a, c, item, comparison.seq, decision.minor);
}

/* Decides a report that has a twin at the owner, or that waited for one. The assignments of one
 * payment are listed separately, and the decision about one of them answers the others, so adoption
 * is tried again first. Returns as decide_record does. */
static bool decide_awaited(struct adoptee *a, const struct command *c, struct slice item,
                           struct merge_decision decision)
{
    enum adoption_result result = merge_adopt_record(a, c->origin, false);

    if (result == ADOPTION_DIFFERS) {
        return decide_record(a, c, item, decision);
    }
    return result != ADOPTION_WAITS;
}

/* Decides a grant or a reference. Neither has a record, so this makes one up in *r and books a
 * correction of zero, which puts the decision in the ledger. */
static bool decide_other(struct adoptee *a, const struct command *c, const struct merge_item *item,
                         struct record *r, enum merge_choice choice)
{
    char currency[ID_MAX];
    struct player p;

    if (choice != MERGE_AMOUNT) {
        return false;
    }
    NEED(state_player, a->state, c->player, &p);
    if (p.n_held == 0) {
        return true;
    }
    *r = (struct record){.type = COMMAND_WIN, .id = item->id, .player = c->player};
    r->currency = id_copy(p.held[0], currency);
    merge_book_decision(a, c, 0);
    return a->decision.verdict == VERDICT_APPLIED;
}

/* If the listed record is the correction of an earlier merge's decision, replaces *item and *r by
 * the item that was decided. Staff decide that item again, so that a later undo of its transaction
 * finds the decision at this owner. */
static void take_subject(const struct merge_record *listed, struct merge_item *item,
                         struct record *r)
{
    if (listed->subject.len > 0) {
        struct cursor in = cursor_of(listed->subject.base, listed->subject.len);

        *item = merge_item_take(&in, r);
    }
}

void merge_explain(struct state *s, const struct command *c, struct cursor in, struct bytes *out)
{
    struct merge_comparison comparison = {.choices = 1U << MERGE_AMOUNT};
    struct record r;
    struct merge_item item = merge_item_take(&in, &r);
    const struct merge_record listed = item.record;
    const struct adoptee a = {s, &r, &item.record, .step.origin = c->origin};

    take_subject(&listed, &item, &r);
    if (item.kind == MERGE_RECORD) {
        merge_compare(&a, &comparison);
    }
    merge_comparison_append(out, &comparison);
}

void merge_decide(struct state *s, const struct command *c, struct cursor in, struct bytes *out)
{
    const struct merge_decision decision = merge_decision_take(&in);
    uint8_t bytes[MERGE_DIGEST_BYTES];
    const struct slice digest = {(const char *)bytes, sizeof bytes};
    struct record r;
    struct merge_item item = merge_item_take(&in, &r);
    struct adoptee a = {s, &r, &item.record, .step.origin = c->origin};
    struct draft draft;
    bool is_decided;

    merge_item_digest(&item, bytes);
    int progress = TRY(state_merge_progress, s, digest);

    if (progress != MERGE_UNDECIDED && progress != MERGE_AWAITED) {
        bytes_append_u8(out, progress == MERGE_UNSEEN ? ADOPTION_DIFFERS : ADOPTION_KNOWN);
        return;
    }
    const struct merge_record listed = item.record;

    a.earlier = listed.subject.len > 0 ? &listed : NULL;
    take_subject(&listed, &item, &r);
    draft_begin(s, &draft);
    if (item.kind != MERGE_RECORD) {
        is_decided = decide_other(&a, c, &item, &r, decision.choice);
    } else if (progress == MERGE_AWAITED) {
        is_decided = decide_awaited(&a, c, item.encoded, decision);
    } else {
        is_decided = decide_record(&a, c, item.encoded, decision);
    }
    if (is_decided) {
        state_put_merge_progress(s, digest, merge_done(&listed));
        draft_keep(s);
    } else {
        draft_drop(s, &draft);
    }
    bytes_append_u8(out, is_decided ? ADOPTION_BOOKED : ADOPTION_DIFFERS);
}
