/* Books the transactions that a restore has lost, in whatever order they are resent.
 *
 * Not every rejection is deferred. Some verdicts, such as idempotency_conflict and bad_amount,
 * reach the caller unchanged and are not listed, because no other resent transaction could change
 * them. A dry run is never deferred either, and nor are a few commands, such as an import.
 *
 * Until the resend phase begins (types/reopening/phase.h), a provider's or gateway's transaction
 * gets cluster_closed, and is not listed. During the resend phase, a withdrawal that is not marked
 * as resent still gets cluster_closed, because the balance may lack an earlier payout. Such a
 * withdrawal is listed.
 *
 * A deferred command stays off the list in three cases: the command books nothing; the list is full
 * (state_reopening.c); or the command has reached this shard only by chance, because no shard has
 * the transaction or grant that it names. An unlisted command gets no waiver. Florin never retries
 * a listed transaction itself, and cannot list one that nobody resends, so an empty list does not
 * prove that the lost tail is complete. */
#include "statemachine/features/reopening/resend.h"

#include "statemachine/features/reopening/state_reopening.h"
#include "statemachine/state/profile.h"
#include "statemachine/state/state_shard.h"
#include "statemachine/types/command_spec.h"
#include "statemachine/types/dialect/play.h"

/* The events of one payment share its id, so each kind of event has a step of its own. These steps
 * begin above those of the command types. */
constexpr int STEP_OF_PAYMENT = STEP_OF_ITEM + 1;

struct attempt {
    struct rejection_name name;
    struct rejection shown;
    char amount[AMOUNT_TEXT_MAX];
};

static void describe_play(const struct command *c, struct attempt *a)
{
    struct cursor steps = play_steps_of(c);

    if (steps.left == 0) {
        a->shown.type = COMMAND_ROUND_CLOSE;
        a->name.step = COMMAND_ROUND_CLOSE;
        a->name.id = c->close_round ? c->round : slice_of("");
        return;
    }
    struct play_step first = play_step_take(&steps);

    a->shown.type = first.type;
    a->shown.amount = first.amount;
    a->name.id = first.id;
}

/* Sets the name under which the command is listed, and what the list shows of it. a->name.id is
 * empty if the command books nothing. */
static void describe(const struct state *s, const struct command *c, struct attempt *a)
{
    a->name = (struct rejection_name){.provider = c->provider, .id = c->id};
    a->shown = (struct rejection){.type = c->type,
                                  .at_ms = s->clock_ms,
                                  .principal = c->principal,
                                  .player = c->player,
                                  .currency = c->currency};
    if (command_has_amount(c)) {
        money_format(c->negative ? -c->amount.digits : c->amount.digits, c->amount.after_point,
                     a->amount);
        a->shown.amount = slice_of(a->amount);
    }
    if (c->type == COMMAND_PLAY) {
        describe_play(c, a);
    } else if (c->type == COMMAND_PAYMENT) {
        a->name.step = STEP_OF_PAYMENT + (uint8_t)c->payload.base[0];
    } else if (c->type == COMMAND_ATOMIC && c->id.len == 0) {
        a->name.id = c->items[0].id;
    } else if (command_spec(c->type)->id_suffix != NULL) {
        a->name.step = (uint8_t)c->type;
        a->name.id = c->original;
    }
    a->shown.id = a->name.id;
    TRY(state_id_space, s, c->principal, c->player, &a->name.ids);
}

/* Whether the transaction needs no further retry: it is booked, was decided before the restore, or
 * has been rolled back. A release, void or forfeit also needs none if nothing is left for it to act
 * on. */
static bool has_outcome(const struct command *c, const struct decision *d)
{
    return verdict_is_success(d->verdict) || d->repeats || d->verdict == VERDICT_ROLLED_BACK ||
           d->verdict == VERDICT_WIN_NOT_HELD ||
           (d->verdict == VERDICT_INVALID_STATE &&
            (c->type == COMMAND_VOID || c->type == COMMAND_BONUS_END));
}

/* Whether the verdict reaches the caller unchanged, and is not turned into VERDICT_DEFERRED. Either
 * no other resent transaction could change such a verdict, or the API acts on the verdict
 * itself. */
static bool passes_through(enum verdict verdict)
{
    return verdict == VERDICT_IDEMPOTENCY_CONFLICT || verdict == VERDICT_ALREADY_EXISTS ||
           verdict == VERDICT_BAD_AMOUNT || verdict == VERDICT_STALE ||
           verdict == VERDICT_PLAYER_CHANGED || verdict == VERDICT_SETTLE_STANDS ||
           verdict == VERDICT_BET_HAS_RESULT || verdict == VERDICT_WHICH_WIN ||
           verdict == VERDICT_FEE_UNCLEAR || verdict == VERDICT_TOTAL_DIFFERS ||
           verdict == VERDICT_WHICH_VERSION || verdict == VERDICT_ALREADY_RESOLVED ||
           verdict == VERDICT_OTHER_ROW ||
           (verdict != VERDICT_CLUSTER_CLOSED && verdict_status(verdict) >= 500);
}

/* Enters the id of each item of a rejected call as a further name of that rejection. The rollback
 * of one item can then see that its original is listed, and waits for it (mode_awaits_original). */
static void name_items(struct state *s, const struct command *c, struct rejection_name name)
{
    uint64_t number;

    if (!TRY(state_find_rejection, s, &name, &number)) {
        return;
    }
    name.step = STEP_OF_ITEM;
    if (c->type == COMMAND_ATOMIC) {
        for (unsigned i = 0; i < c->n_items; i++) {
            name.id = c->items[i].id;
            state_name_rejection(s, &name, number);
        }
    } else if (c->type == COMMAND_PLAY) {
        for (struct cursor steps = play_steps_of(c); steps.left > 0;) {
            name.id = play_step_take(&steps).id;
            state_name_rejection(s, &name, number);
        }
    }
}

/* Whether the command has reached this shard only by chance. A command that is routed by the
 * transaction or grant that it names may go to any shard while no shard has that id. Its next
 * attempt may go to another shard, so an entry on this shard's list might never be resolved. */
static bool is_stray(const struct state *s, const struct command *c, enum verdict cause)
{
    struct shard_identity shard;

    if ((c->player.len > 0 && c->type != COMMAND_PAYMENT) ||
        (cause != VERDICT_UNKNOWN_TRANSACTION && cause != VERDICT_UNKNOWN_GRANT)) {
        return false;
    }
    TRY(state_shard_identity, s, &shard);
    return shard.epoch != 0;
}

static void conclude(struct state *s, const struct command *c, struct attempt *a,
                     struct decision *d)
{
    if (c->dry_run || command_spec(c->type)->never_deferred || passes_through(d->verdict)) {
        return;
    }
    if (has_outcome(c, d)) {
        TRY(state_resolve_rejection, s, &a->name);
        return;
    }
    a->shown.cause = d->verdict;
    *d = (struct decision){.verdict = d->verdict == VERDICT_CLUSTER_CLOSED ? d->verdict
                                                                           : VERDICT_DEFERRED};
    if (a->name.id.len > 0 && !is_stray(s, c, a->shown.cause)) {
        TRY(state_add_rejection, s, &a->name, &a->shown);
        name_items(s, c, a->name);
    }
}

void resend_decide(rule_fn *rule, struct state *s, const struct command *c, struct decision *d)
{
    struct attempt a;
    uint64_t number;

    describe(s, c, &a);
    bool has_waiver =
        TRY(state_find_rejection, s, &a.name, &number) && number <= s->reopening.waived;
    const struct mode *outer = mode_set(s, &(struct mode){MODE_RESENT, .has_waiver = has_waiver});

    rules_on_shard(rule, s, c, d);
    mode_set(s, outer);
    conclude(s, c, &a, d);
}

void resend_note_player(struct state *s, struct slice player)
{
    struct person person;
    struct player p;

    TRY(state_person, s, player, &person);
    for (unsigned i = 0; i < person.n_accounts; i++) { /* an exclusion covers every account */
        const struct slice account = slice_of(person.accounts[i]);

        if (TRY(state_player, s, account, &p) &&
            player_status_at(&p, s->clock_ms) == PLAYER_ACTIVE) {
            state_put_unrestricted(s, account);
        }
    }
}
