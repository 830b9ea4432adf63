/* Level 10 only: checks the stake of a held win anew before its release, whatever has held it.
 *
 * A release says that the play took place, so it undoes staff's void of the stake. From 100, a bet
 * of 50, its void, a win of 800 and its release leave 850. The stake is:
 *   for a win that names a bet      that bet's
 *   for a win of a whole round      those of the round's play in which the win came
 *
 * A release never undoes the provider's own rollback, because the provider would not know of that,
 * and could not return the stake again. It also takes nothing if the win is a prize, if staff say
 * `without_stake`, or if the retake might not give the balance in the provider's books. A release
 * that leaves the win without a stake is marked, and reports list it. */
#include "statemachine/features/settle/settle.h"

#include "statemachine/features/bonus/bonus.h"
#include "statemachine/rules/related.h"
#include "statemachine/rules/rules_money.h"
#include "statemachine/legacy/play_stakes.h"
#include "statemachine/rules/stake/stake.h"
#include "statemachine/state/settlement.h"

/* These two return whether the win lacks its stake, and set the voided stakes in *play. */
static bool lacks_stake_of_round(const struct state *s, const struct entry_ref *win,
                                 struct play_stakes *play)
{
    const enum hold_cause cause = win->transaction.hold_cause;
    uint64_t lost_seq = 0;

    /* The search finds no rejected bet. The hold's cause tells of one, unless the void hides it. */
    if (cause == HOLD_CAUSE_ROUND_VOIDED) {
        TRY(settlement_lost_stake, s, &win->record, &lost_seq);
    }
    const bool was_lost = lost_seq != 0 || cause == HOLD_CAUSE_STAKE_VOIDED ||
                          cause == HOLD_CAUSE_STAKE_RETURNED || cause == HOLD_CAUSE_BET_REJECTED;

    if (!play_stakes_read(s, &win->record, play)) {
        return was_lost;
    }
    const bool has_loss = play->n_voided + play->n_returned > 0;

    if (play->n_standing == 0) {
        return was_lost || has_loss;
    }
    /* A win that came with a stake of its own, or before any was lost, needs no other. */
    return was_lost && has_loss;
}

static bool lacks_stake_of_bet(struct state *s, const struct entry_ref *win,
                               struct play_stakes *play)
{
    const struct record *r = &win->record;
    struct entry_ref bet;

    if (!TRY(settlement_find_bet, s, win->ids, r, &bet)) {
        return !hook_is_amended(s, (struct entry_name){r->principal, r->player, r->bet});
    }
    if (win->transaction.hold_cause == HOLD_CAUSE_BET_UNKNOWN && r->win_kind != WIN_PROMO &&
        win->transaction.settle_seq == 0) {
        bonus_split_as_bet(s, r->seq, &bet.record);
    }
    const enum hold_cause cause = stake_of_bet(s, &bet);

    if (cause == HOLD_CAUSE_NONE && !win_awaits_voided_play(&win->transaction)) {
        return false;
    }
    if (win->transaction.is_for_round && r->round.len > 0 && play_stakes_read(s, r, play) &&
        play->n_voided > 0) {
        return true;
    }
    if (cause == HOLD_CAUSE_STAKE_VOIDED) {
        *play = (struct play_stakes){.n_voided = 1, .voided = {bet.record.seq}};
    }
    return cause != HOLD_CAUSE_NONE;
}

/* Whether staff have voided a win of the round or bet `name`, or there are too many to tell. */
static bool has_voided_win(const struct state *s, const struct record *bet, enum index_kind kind,
                           struct slice name)
{
    struct related related;
    struct record r;
    bool found = false;

    related_open(&related, s, bet->principal, bet->player);
    related_seek(&related, kind, name);
    for (unsigned n = 0; !found && related_next(&related, &r); n++) {
        found = n == PLAY_RECORDS_MAX ||
                (r.type == COMMAND_WIN && related.rolled_by != 0 &&
                 slice_equal(r.currency, bet->currency) && stake_is_void(s, related.rolled_by));
    }
    related_close(&related);
    return found;
}

/* A retake is right only if staff have voided nothing but stakes, and those of one play. After a
 * round's void of a bet of 50 and its win of 80, a second win of 20 would cost the player 30. */
static bool can_retake(const struct state *s, const struct play_stakes *play)
{
    bool can = play->n_voided > 0 &&
               (play->is_current || play->n_voided + play->n_returned + play->n_standing == 1);

    for (unsigned i = 0; can && i < play->n_voided; i++) {
        struct record bet;

        TRY(state_record, s, play->voided[i], &bet);
        can = !has_voided_win(s, &bet, INDEX_REFERENCE, bet.id) &&
              (i > 0 || bet.round.len == 0 || !has_voided_win(s, &bet, INDEX_ROUND, bet.round));
    }
    return can;
}

void legacy_check_stake(struct state *s, const struct command *release, const struct entry_ref *win,
                        struct step_options *options, enum verdict *verdict)
{
    const struct record *r = &win->record;
    struct play_stakes play = {.n_voided = 0};

    if (r->type == COMMAND_ADJUST) {
        return;
    }
    if (r->bet.len > 0) {
        options->lacks_stake = lacks_stake_of_bet(s, win, &play);
    } else if (r->round.len > 0 && r->win_kind != WIN_PROMO) {
        options->lacks_stake = lacks_stake_of_round(s, win, &play);
    }
    if (!options->lacks_stake || release->without_stake || r->win_kind == WIN_PROMO ||
        !can_retake(s, &play)) {
        return;
    }
    options->lacks_stake = false;
    options->has_retake = true;
    for (unsigned i = 0; i < play.n_voided && *verdict == VERDICT_APPLIED; i++) {
        struct decision d = {.verdict = VERDICT_APPLIED};
        struct record bet;

        TRY(state_record, s, play.voided[i], &bet);
        rules_move_again(s, release, &bet, CATEGORY_RETAKE, &d);
        *verdict = d.verdict;
    }
}
