/* Level 3: voids a settle whose money another credit may have paid, and books it again as a held
 * settle. The player thus never has both available, and loses neither without a review.
 *
 * For example, a win of 100 replaces a settle of 100. A second win of 100 without a round is then
 * paid, because no settle is waiting. If the first win is now rolled back, restoring the settle
 * could pay the same money twice. So the rollback restores nothing ("defers"), and after the
 * command settle_hold_deferred books the 100 as a held settle. */
#include "statemachine/features/settle/settle.h"

#include <sys/param.h>

#include "statemachine/rules/dialect/wallet.h"
#include "statemachine/types/dialect/foreign_id.h"

static const char automatic_reason[] =
    "Automatic: a win that replaced the settle was reversed, and another credit may have paid it.";

/* A reversal is deferred only if the settle was fully replaced. While a part of it is unreplaced, a
 * credit that may repeat its win is held, so restoring the settle is safe. */
bool legacy_defers(const struct money *m, const struct settle *settle)
{
    uint64_t unmatched_seq;

    if (!is_legacy(m->state, LEGACY_GUESSES_SETTLES) || settle->provisional.seq == 0 ||
        provisional_left(settle->provisional) > 0) {
        return settle->is_suspended;
    }
    TRY(state_last_unmatched, m->state, &settle->entry.record, &unmatched_seq);
    return unmatched_seq > m->original.record.seq;
}

bool settle_is_automatic(const struct record *r)
{
    return r->key.len == 0 && r->actor.len > 0 && slice_is(r->reason, automatic_reason);
}

/* False if the rule rejects the command. What the player has spent becomes debt under every policy.
 */
static bool run(struct state *s, rule_fn *rule, const struct command *c, uint64_t bonus_leg)
{
    const struct mode *outer =
        mode_set(s, &(struct mode){MODE_REBOOKED, true, .bonus_leg = bonus_leg});
    struct decision d = {.verdict = VERDICT_APPLIED};

    rule(s, c, &d);
    mode_set(s, outer);
    return d.verdict == VERDICT_APPLIED && !d.repeats;
}

bool settle_suspend(struct state *s, const struct command *staff, const struct settle *settle)
{
    char id[ID_MAX];
    struct command c = *staff;

    c.type = COMMAND_VOID;
    c.original = id_copy(settle->entry.record.id, id);
    return run(s, rules_void, &c, 0);
}

bool settle_book_held(struct state *s, const struct command *staff, struct slice id, uint64_t like,
                      int64_t amount_minor)
{
    char round[ID_MAX], bet[ID_MAX], currency[ID_MAX];
    struct command c = *staff;
    struct settle settle;
    const struct record *r = &settle.entry.record;

    TRY(state_settle, s, like, &settle);
    c.type = COMMAND_SETTLE;
    c.id = id;
    c.round = id_copy(r->round, round);
    c.bet = id_copy(r->bet, bet);
    c.currency = id_copy(r->currency, currency);
    c.amount = (struct decimal){amount_minor, r->scale};
    return run(s, rules_settle, &c, settle.bonus_leg);
}

/* A round has only one settle, so the new settle also takes over what is left of the standing one.
 * Returns false if a step is rejected. */
static bool hold_deferred(struct state *s, uint64_t origin, uint64_t seq, struct slice id)
{
    char actor[ID_MAX], provider[ID_MAX], player[ID_MAX];
    struct settle settle, standing;
    const struct record *r = &settle.entry.record;

    TRY(state_settle, s, seq, &settle);
    const struct provisional last = settle.round.provisional;
    const struct command staff = {.origin = origin,
                                  .principal = id_copy(r->actor, actor),
                                  .provider = id_copy(r->principal, provider),
                                  .player = id_copy(r->player, player),
                                  .reason = slice_of(automatic_reason)};
    int64_t amount;

    if (!money_add(settle_deferred_minor(&settle), provisional_left(last), &amount)) {
        return false;
    }
    if (last.amount_minor != 0) {
        TRY(state_settle, s, last.seq, &standing);
        if (!settle_suspend(s, &staff, &standing)) {
            return false;
        }
    }
    TRY(state_settle, s, seq, &settle);
    settle.deferred_minor = 0;
    state_put_settle(s, &settle);
    return settle_book_held(s, &staff, id, seq, amount);
}

/* Runs hold_deferred, all or nothing. A voided round rejects the new settle, and needs none. */
static bool try_to_hold(struct state *s, const struct transaction *reversal, struct slice id)
{
    struct draft draft;

    draft_begin(s, &draft);
    s->undoing.is_ignored = true; /* a decision under the settle's id concerns another payment */
    bool held = hold_deferred(s, reversal->origin, reversal->settle_seq, id);

    s->undoing.is_ignored = false;
    if (held) {
        draft_keep(s);
    } else {
        draft_drop(s, &draft);
    }
    return held;
}

/* If record `seq` is a deferred reversal, books its held settle. The settle's id is derived from
 * the win's id, so that two shards which both book the settle agree in a merge. */
static void follow_record(struct state *s, uint64_t seq)
{
    struct transaction row = {0};
    char storage[ID_MAX + 1];
    struct settle settle;
    struct record r;

    TRY(state_record, s, seq, &r);
    if (r.type == COMMAND_ROLLBACK) {
        TRY(state_transaction_of, s, &r, &row);
    }
    if (row.settle_seq == 0) {
        return;
    }
    struct slice id = foreign_id_derive(r.original, slice_of("held"), storage);

    TRY(state_settle, s, row.settle_seq, &settle);
    if (settle_deferred_minor(&settle) != 0 &&
        (id.len > SETTLE_ID_MAX || !try_to_hold(s, &row, id))) {
        try_to_hold(s, &row, id_for_next_record(s, slice_of("reversal"), "held", storage));
    }
}

void settle_hold_deferred(struct state *s)
{
    const uint64_t from = s->deferred_from;

    for (uint64_t seq = s->seq; from != 0 && seq >= from; seq--) {
        follow_record(s, seq);
    }
    /* Reset last, because the voids above set it again. No checkpoint stores it, so it must be 0
     * between commands. */
    s->deferred_from = 0;
}
