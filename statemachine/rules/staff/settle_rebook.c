/* A settle whose money another credit may have paid is voided, and booked again as a held one.
 *
 * Guarantee: the player never has both available, and loses neither without a review. */
#include "statemachine/rules/staff/settle.h"

#include <sys/param.h>

#include "statemachine/rules/dialect/wallet.h"
#include "statemachine/rules/shard/rules_shard.h"
#include "statemachine/state/provisional.h"
#include "statemachine/types/dialect/foreign_id.h"

static const char automatic_reason[] =
    "Automatic: a win that replaced the settle was reversed, and another credit may have paid it.";

bool settle_is_automatic(const struct record *r)
{
    return r->key.len == 0 && r->actor.len > 0 && slice_is(r->reason, automatic_reason);
}

/* Returns 1, or 0 if the rule rejects the command, or -1. */
static int run(struct state *s, rule_fn *rule, const struct command *c, uint64_t bonus_leg,
               struct fault *fault)
{
    struct decision d = {.verdict = VERDICT_APPLIED};

    s->adoption = &(struct adoption){.held = true, .at_ms = s->clock_ms, .bonus_leg = bonus_leg};
    s->has_waiver = true; /* what the player has spent becomes debt under every policy */
    int rc = rule(s, c, &d, fault);

    s->adoption = NULL;
    s->has_waiver = false;
    return rc != 0 ? -1 : d.verdict == VERDICT_APPLIED && !d.repeats;
}

int settle_suspend(struct state *s, const struct command *staff, const struct settle *settle,
                   struct fault *fault)
{
    char id[ID_MAX];
    struct command c = *staff;

    c.type = COMMAND_VOID;
    c.original = id_copy(settle->entry.record.id, id);
    return run(s, rules_void, &c, 0, fault);
}

int settle_book_held(struct state *s, const struct command *staff, struct slice id, uint64_t like,
                     int64_t amount_minor, struct fault *fault)
{
    char round[ID_MAX], bet[ID_MAX], currency[ID_MAX];
    struct command c = *staff;
    struct settle settle;
    const struct record *r = &settle.entry.record;

    if (state_settle(s, like, &settle, fault) != 0) {
        return -1;
    }
    c.type = COMMAND_SETTLE;
    c.id = id;
    c.round = id_copy(r->round, round);
    c.bet = id_copy(r->bet, bet);
    c.currency = id_copy(r->currency, currency);
    c.amount = (struct decimal){amount_minor, r->scale};
    return run(s, rules_settle, &c, settle.bonus_leg, fault);
}

/* A round has one settle, so the new one also takes over what is left of the standing one. Returns
 * as run does. */
static int hold_deferred(struct state *s, uint64_t origin, uint64_t seq, struct slice id,
                         struct fault *fault)
{
    char actor[ID_MAX], provider[ID_MAX], player[ID_MAX];
    struct settle settle, standing;
    const struct record *r = &settle.entry.record;

    if (state_settle(s, seq, &settle, fault) != 0) {
        return -1;
    }
    const struct provisional last = settle.round.provisional;
    const struct command staff = {.origin = origin,
                                  .principal = id_copy(r->actor, actor),
                                  .provider = id_copy(r->principal, provider),
                                  .player = id_copy(r->player, player),
                                  .reason = slice_of(automatic_reason)};
    int64_t amount;
    int rc = money_add(settle_deferred_minor(&settle), provisional_left(last), &amount);

    if (rc == 1 && last.amount_minor != 0) {
        rc = state_settle(s, last.seq, &standing, fault) != 0
                 ? -1
                 : settle_suspend(s, &staff, &standing, fault);
    }
    if (rc < 1 || state_settle(s, seq, &settle, fault) != 0) {
        return rc < 1 ? rc : -1;
    }
    settle.deferred_minor = 0;
    state_put_settle(s, &settle);
    return settle_book_held(s, &staff, id, seq, amount, fault);
}

/* All or nothing. A voided round rejects it, and needs none. */
static int try_to_hold(struct state *s, const struct transaction *reversal, struct slice id,
                       struct fault *fault)
{
    struct draft draft;

    draft_begin(s, &draft);
    s->undoing.is_ignored = true; /* a decision under the settle's id concerns another payment */
    int rc = hold_deferred(s, reversal->origin, reversal->settle_seq, id, fault);

    s->undoing.is_ignored = false;
    if (rc == 1) {
        draft_keep(s);
    } else {
        draft_drop(s, &draft);
    }
    return rc;
}

/* The settle is named after the win, so that two shards which both book it agree in a merge. */
static int follow_record(struct state *s, uint64_t seq, struct fault *fault)
{
    struct transaction row = {0};
    char storage[ID_MAX + 1];
    struct settle settle;
    struct record r;

    if (state_record(s, seq, &r, fault) != 0 ||
        (r.type == COMMAND_ROLLBACK && state_transaction_of(s, &r, &row, fault) < 0)) {
        return -1;
    }
    if (row.settle_seq == 0) {
        return 0;
    }
    struct slice id = foreign_id_derive(r.original, slice_of("held"), storage);

    if (state_settle(s, row.settle_seq, &settle, fault) != 0) {
        return -1;
    }
    if (settle_deferred_minor(&settle) == 0) {
        return 0;
    }
    int rc = id.len <= SETTLE_ID_MAX ? try_to_hold(s, &row, id, fault) : 0;

    return rc != 0
               ? rc
               : try_to_hold(s, &row, id_for_next_record(s, slice_of("reversal"), "held", storage),
                             fault);
}

int settle_hold_deferred(struct state *s, struct fault *fault)
{
    const uint64_t from = s->deferred_from;

    for (uint64_t seq = s->seq; from != 0 && seq >= from; seq--) {
        if (follow_record(s, seq, fault) < 0) {
            return -1;
        }
    }
    s->deferred_from = 0; /* last, because its own voids set it, and no checkpoint stores it */
    return 0;
}
