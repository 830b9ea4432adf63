/* Lists of ledger records that are found by id, by round or by what they hold.
 *
 * A record never changes, but staff also need to know what has become of the transaction since.
 * Each list therefore finds its records through an index or the idempotency table, and adds the
 * current state from the rows of the transaction, its hold or its round:
 *   a withdrawal   pending, confirmed or cancelled; expired if it is still open at its expiry
 *   a held win     held, released or voided
 *   a round        open, closed or voided; rejected if the round has no row
 *
 * A filter by state applies to that current state. Expiry is judged by ledger time, so replicas at
 * the same log index give the same answer. A detail that a later feature level introduced is left
 * out below that level, because a released level must keep giving the same answers. */
#include <sys/param.h>

#include "statemachine/queries/lists/step.h"
#include "statemachine/state/changed_play.h"
#include "statemachine/state/lifecycle.h"
#include "statemachine/features/approval/approval.h"
#include "statemachine/features/settle/settle.h"
#include "statemachine/state/state_handover.h"
#include "statemachine/types/texts.h"

static int indexed_record(const struct step *step, struct slice key, struct record *r)
{
    return state_record(step->state, index_position(key), r, step->fault);
}

/* For a pending withdrawal without an expiry, finds the confirmation that waits for an approval, or
 * that has failed. The search reads the queue of approvals, so the queue's length counts towards
 * the step's rows. */
static int describe_confirmation(struct step *step, const struct record *withdrawal,
                                 const struct hold *hold, struct list_item *item)
{
    struct approval_queue queue;
    struct approval a;

    if (step->state->level < FEATURE_LEVEL_4) {
        return 0;
    }
    if (state_approval_queue(step->state, &queue, step->fault) != 0) {
        return -1;
    }
    step->n_rows += queue.n;
    int rc = state_waiting_confirmation(step->state, withdrawal->player, withdrawal->id, &a,
                                        step->fault);

    if (rc == 1) {
        item->name = a.id;
    }
    bool is_undecided = hold->attempt.verdict == VERDICT_PENDING;

    item->was_refused = step->state->level >= FEATURE_LEVEL_5 && hold_may_be_paid(hold) &&
                        (rc == 0 || (hold->attempt.principal.len > 0 && !is_undecided));
    item->attempt = hold->attempt;
    item->attempt.verdict = is_undecided ? VERDICT_APPROVAL_EXPIRED : hold->attempt.verdict;
    return rc < 0 ? -1 : 0;
}

static int withdrawal_state(struct step *step, struct id_space ids, const struct record *r,
                            struct list_item *item)
{
    struct transaction row = {0};
    struct record end;
    struct hold hold;
    int rc = state_hold(step->state, ids, r->id, &hold, step->fault);

    if (rc < 1) {
        return rc;
    }
    if (hold.closed_by == 0) {
        item->state = hold.expires_at_ms <= step->state->clock_ms ? ITEM_EXPIRED : ITEM_PENDING;
        item->lifecycle = item->state == ITEM_PENDING ? LIFECYCLE_OPEN : LIFECYCLE_REVERSED;
        item->ends_at_ms = hold.expires_at_ms == HOLD_NEVER ? 0 : hold.expires_at_ms;
        return hold.expires_at_ms == HOLD_NEVER ? describe_confirmation(step, r, &hold, item) : 0;
    }
    if (state_record(step->state, hold.closed_by, &end, step->fault) != 0 ||
        state_transaction_of(step->state, &end, &row, step->fault) < 0) {
        return -1;
    }
    item->state = end.type == COMMAND_WITHDRAW_CONFIRM ? ITEM_CONFIRMED : ITEM_CANCELLED;
    item->lifecycle =
        item->state == ITEM_CONFIRMED ? lifecycle_of_payout(&end, &row) : LIFECYCLE_REVERSED;
    return 0;
}

static int name_limit(const struct step *step, const struct record *r, struct list_item *item)
{
    struct transaction t;

    if (r->verdict != VERDICT_LIMIT_REACHED || step->state->level < FEATURE_LEVEL_4) {
        return 0;
    }
    int rc = state_transaction_of(step->state, r, &t, step->fault);

    if (rc == 1 && t.limit.known) {
        item->state = ITEM_LIMIT_REACHED;
        item->limit = t.limit;
    }
    return rc < 0 ? -1 : 0;
}

/* What has become of a record since it was written. */
static int record_state(struct step *step, const struct record *r, struct list_item *item)
{
    struct id_space ids;
    struct transaction t;
    struct record reversal;
    int rc;

    if (r->verdict != VERDICT_APPLIED) {
        return name_limit(step, r, item);
    }
    if (state_id_space(step->state, r->principal, r->player, &ids, step->fault) != 0) {
        return -1;
    }
    if (r->type == COMMAND_WITHDRAW) {
        return withdrawal_state(step, ids, r, item);
    }
    rc = state_transaction_of(step->state, r, &t, step->fault);
    if (rc < 1) {
        return rc;
    }
    if (t.rolled_by == 0) {
        int64_t held_minor = 0;

        rc = state_held_minor(step->state, r, &t, &held_minor, step->fault);
        if (r->held) {
            item->state = held_minor > 0 ? ITEM_HELD : ITEM_RELEASED;
            item->unheld_minor = held_minor > 0 ? r->amount_minor - held_minor : 0;
            item->hold_cause = held_minor > 0 ? t.hold_cause : HOLD_CAUSE_NONE;
        }
        return rc;
    }
    if (state_record(step->state, t.rolled_by, &reversal, step->fault) != 0) {
        return -1;
    }
    item->state = r->held ? ITEM_VOIDED : ITEM_NONE;
    item->name = reversal.id;
    return 0;
}

/* Under `settlement: once` each bet gets a result of its own, so a win that names another bet of
 * the round does not settle this one. A win or a settle that names no bet does. */
static int reopen_line(const struct step *step, const struct record *bet,
                       const struct transaction *row, const struct round *round,
                       enum lifecycle *out)
{
    struct principal provider;
    struct record settle;

    if (*out != LIFECYCLE_SETTLED || row->wins > 0 || round->closed_by != 0 ||
        round->unnamed_wins > 0 || step->state->level < FEATURE_LEVEL_11) {
        return 0;
    }
    const int rc = state_principal(step->state, bet->principal, &provider, step->fault);

    if (rc < 1 || provider.policy.settlement != SETTLEMENT_ONCE) {
        return rc < 0 ? -1 : 0;
    }
    const bool has_settle = round->provisional.amount_minor != 0;

    if (has_settle &&
        state_record(step->state, round->provisional.seq, &settle, step->fault) != 0) {
        return -1;
    }
    if (!has_settle || !step_matches(settle.bet, bet->id)) {
        *out = LIFECYCLE_OPEN;
    }
    return 0;
}

static int read_lifecycle(const struct step *step, const struct record *r, enum lifecycle *out)
{
    const struct state *s = step->state;
    struct unallocated payment;
    struct transaction row;
    struct round round;
    int rc = state_transaction_of(s, r, &row, step->fault);

    if (rc < 1) {
        return rc;
    }
    if (r->type == COMMAND_BET) {
        rc = r->round.len == 0
                 ? 0
                 : state_round(s, r->principal, r->player, r->round, &round, step->fault);
        *out = lifecycle_of_bet(&row, rc == 1 ? &round : NULL);
        rc = rc == 1 ? reopen_line(step, r, &row, &round, out) : rc;
    } else if (r->gateway.len > 0) {
        rc = r->type != COMMAND_UNALLOCATED
                 ? 0
                 : state_unallocated(s, r->gateway, r->original, &payment, step->fault);
        *out = lifecycle_of_payment(r, &row, rc == 1 ? &payment : NULL);
    } else if (row.rolled_by != 0) {
        *out = LIFECYCLE_REVERSED;
    }
    return rc < 0 ? -1 : 0;
}

static int add_with_lifecycle(struct step *step, struct list_item item, const struct record *r)
{
    if (step->state->level < (r->type == COMMAND_WITHDRAW ? FEATURE_LEVEL_7 : FEATURE_LEVEL_3)) {
        /* A released feature level must keep giving the same answers. */
        item.lifecycle = LIFECYCLE_NONE;
    } else if (r->verdict == VERDICT_APPLIED && r->type != COMMAND_WITHDRAW &&
               read_lifecycle(step, r, &item.lifecycle) != 0) {
        return -1;
    }
    struct versions v = {0};

    if (changed_play_versions_at(step->state, r, &v, step->fault) != 0) {
        return -1;
    }
    item.is_after_void = v.open_seq == r->seq;
    item.difference_minor = item.is_after_void ? (int64_t)v.difference_minor : 0;
    return step_add_record(step, item, r->seq);
}

static int add_if_wanted(struct step *step, const struct record *r)
{
    struct list_item item = {.state = ITEM_NONE};

    if (!step_wants_record(step, r)) {
        return 0;
    }
    if (record_state(step, r, &item) != 0) {
        return -1;
    }
    return step_wants_state(step, item.state) ? add_with_lifecycle(step, item, r) : 0;
}

static int record_row(struct step *step, struct slice key)
{
    struct record r;

    step->n_rows++; /* these records lie far apart, so each costs the expansion of a block */
    if (indexed_record(step, key, &r) != 0) {
        return -1;
    }
    return step_matches(step->query->id, r.id) ? add_if_wanted(step, &r) : 0;
}

int list_holds(struct step *step)
{
    enum index_kind kind = step->filter->kind == LIST_HELD_WINS ? INDEX_HELD_WIN : INDEX_WITHDRAWAL;
    enum item_state open = kind == INDEX_HELD_WIN ? ITEM_HELD : ITEM_PENDING;

    if (step->query->player.len == 0 && step->filter->state == open) {
        step->queue = kind == INDEX_HELD_WIN ? QUEUE_HELD_WINS : QUEUE_WITHDRAWALS;
    }
    return step_scan_index(step, kind, step->query->player, slice_of(NULL), record_row);
}

int list_by_scoped_id(struct step *step)
{
    return step_scan_index(step, INDEX_SCOPED_ID, step->query->id, step->query->player, record_row);
}

/* Looks the id up among one principal's ids. If only a rollback of the id has arrived, that
 * rollback is listed. */
static int principal_row(struct step *step, struct slice name)
{
    struct transaction t;
    struct record r;
    int rc = state_find_transaction(step->state, (struct id_space){.principal = name},
                                    step->query->id, &t, step->fault);

    if (rc < 1) {
        return rc;
    }
    if (state_record(step->state, t.seq != 0 ? t.seq : t.rolled_by, &r, step->fault) != 0) {
        return -1;
    }
    return add_if_wanted(step, &r);
}

int list_by_id(struct step *step)
{
    return step_scan(step, TABLE_PRINCIPAL, slice_of(NULL), principal_row);
}

/* Loads the record at the query's seq: 1, 0 with a verdict, or -1. */
static int load_subject(struct step *step)
{
    if (step->query->seq == 0 || step->query->seq > step->state->seq) {
        step->verdict = VERDICT_UNKNOWN_TRANSACTION;
        return 0;
    }
    return state_record(step->state, step->query->seq, &step->subject, step->fault) == 0 ? 1 : -1;
}

int list_record(struct step *step)
{
    int rc = load_subject(step);

    return rc == 1 ? add_if_wanted(step, &step->subject) : rc;
}

/* A record that names the subject's id must be of the same principal, or else of the same gateway,
 * because a platform and a gateway can both act on one payment. */
static int reference_row(struct step *step, struct slice key)
{
    const struct record *subject = &step->subject;
    struct record r;

    if (indexed_record(step, key, &r) != 0) {
        return -1;
    }
    if (slice_equal(r.original.len > 0 ? r.original : r.bet, subject->id) &&
        (slice_equal(r.principal, subject->principal) ||
         (r.gateway.len > 0 && slice_equal(r.gateway, subject->gateway)))) {
        return add_if_wanted(step, &r);
    }
    return 0;
}

int list_references(struct step *step)
{
    int rc = load_subject(step);

    if (rc < 1) {
        return rc;
    }
    return step_scan_index(step, INDEX_REFERENCE, step->subject.id, step->subject.player,
                           reference_row);
}

int list_house_entries(struct step *step)
{
    const struct id_space gateway = {.principal = step->query->principal};
    struct cursor ids;
    int rc = state_entry_ids(step->state, gateway.principal, step->query->id, &ids, step->fault);

    while (rc >= 0 && ids.left > 0 && step->n_items < step->query->limit) {
        struct entry_ref entry;

        rc = state_entry(step->state, gateway, text_take(&ids), &entry, step->fault);
        if (rc == 1) {
            rc = add_if_wanted(step, &entry.record);
        }
    }
    return rc < 0 ? -1 : 0;
}

/* Loads an indexed record and its round: 1, 0 if the query does not want the record, or -1. */
static int load_round(const struct step *step, struct slice key, struct record *r,
                      struct round *round, struct list_item *item)
{
    int rc;

    if (indexed_record(step, key, r) != 0 ||
        index_inherit_round(step->state, r, step->fault) != 0) {
        return -1;
    }
    if (!step_wants_record(step, r)) {
        return 0;
    }
    *item = (struct list_item){.state = ITEM_REJECTED};
    rc = state_round(step->state, record_provider(r), r->player, r->round, round, step->fault);
    if (rc == 1) {
        item->state = round->closed_by == 0 ? ITEM_OPEN : ITEM_CLOSED;
        if (round->voided) {
            item->state = ITEM_VOIDED;
        }
        item->ends_at_ms = round->closed_at_ms;
        item->name = round->currency;
        if (step->state->level >= FEATURE_LEVEL_3) {
            item->round_lifecycle = lifecycle_of_round(round);
            item->changed_by = MAX(round->closed_by, round->changed_by);
            item->has_settle = round->provisional.amount_minor != 0;
            item->settle_is_final =
                item->has_settle && round->provisional.takes == SETTLE_TAKES_FINAL;
            item->provisional_minor = provisional_left(round->provisional);
        }
    }
    return rc < 0 ? -1 : 1;
}

static int round_row(struct step *step, struct slice key)
{
    struct list_item item;
    struct round round;
    struct record r;
    int rc = load_round(step, key, &r, &round, &item);

    return rc == 1 ? add_with_lifecycle(step, item, &r) : rc;
}

int list_round(struct step *step)
{
    return step_scan_index(step, INDEX_ROUND, step->filter->round, step->query->player, round_row);
}

/* Lists only the first record of each round. The index entries of one player are adjacent, so it is
 * enough to remember the last listed record, in step->subject. */
static int first_of_round_row(struct step *step, struct slice key)
{
    struct round round = {.opened_at_ms = 0};
    struct list_item item;
    struct record r;
    int rc = load_round(step, key, &r, &round, &item);

    if (rc < 1) {
        return rc;
    }
    if ((item.state != ITEM_REJECTED && r.at_ms != round.opened_at_ms) ||
        (slice_equal(r.player, step->subject.player) &&
         slice_equal(record_provider(&r), record_provider(&step->subject)))) {
        return 0;
    }
    step->subject = r;
    return step_add_record(step, item, r.seq);
}

int list_rounds(struct step *step)
{
    return step_scan_index(step, INDEX_ROUND, step->filter->round, step->query->player,
                           first_of_round_row);
}
