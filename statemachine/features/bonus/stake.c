/* Bets of a player who has had a bonus: which bets may use bonus funds, what they add to the
 * wagering, and how their reversal undoes both.
 *
 * A bet qualifies if it is in a leg of the active bonus, its game has a weight above zero, and the
 * player has no debt. A qualifying bet of at most max_bet draws on cash first, or on bonus funds
 * first if the terms say so. With cash of 15 and bonus funds of 50, a bet of 20 takes 15 in cash
 * and 5 in bonus funds. At a weight of 100% it adds 5 to the wagering, or 20 if the terms count all
 * stakes. Any other bet needs cash.
 *
 * A leg is a group of stakes in one round that share their wins. It keeps the sum of its stakes and
 * of their bonus parts, and share.c splits the wins in that ratio. When a stake is reversed or
 * reinstated, the later wins of its leg are therefore split again.
 *
 * For the loss limit, the cash that such a new split moves counts only in the period of the
 * stake. */
#include <sys/param.h>

#include "statemachine/features/bonus/plan.h"
#include "statemachine/types/bonus/weights.h"

static uint64_t live_bonus(const struct money *m)
{
    return purse_has_live_bonus(m->state, &m->purse) ? m->purse.bonus.seq : 0;
}

/* The leg that this bet begins, or all zero if no bonus is concerned. A round stays with the bonus
 * of its first leg: a record can concern only one bonus, and the win of an earlier leg must still
 * be able to replace a settle of the round. A bonus with unexpired free spins gets a leg even after
 * it has ended, because its stakes are needed to tell the round's wins from free-spin wins. */
static struct bonus_leg new_leg(const struct money *m, const struct bonus_leg *last)
{
    const struct purse_bonus *p = &m->purse.bonus;
    struct bonus_leg leg = {money_seq(m),
                            .bonus_seq = last->bonus_seq != 0 ? last->bonus_seq : live_bonus(m)};

    if (leg.bonus_seq == 0 && !state_is_past(m->state, p->spins_until_ms)) {
        leg.bonus_seq = p->spins_seq;
    }
    return leg.bonus_seq != 0 ? leg : (struct bonus_leg){0};
}

/* Whether the next stake joins `leg` even if a win has come in between. Until the round is closed,
 * any win may be for an earlier stake. The leg therefore continues while its bonus is active, or
 * while it has stakes of bonus funds. */
static bool goes_on(const struct money *m, const struct bonus_leg *leg)
{
    bool is_unclosed =
        leg->first_bet != 0 && m->round.closed_by == 0 && m->round.reopened_by <= leg->first_bet;

    return is_unclosed && (leg->bonus_seq == live_bonus(m) || leg->standing.bonus_minor > 0);
}

/* Sets m->bonus.leg to the leg that the bet joins or begins. A bet of zero joins no leg, so that
 * its win is split by the stakes before it. */
static void find_leg(struct money *m)
{
    const struct round *round = m->has_round ? &m->round : NULL;
    struct bonus_plan *p = &m->bonus;
    struct bonus_leg last;

    if (m->record.requested_minor == 0 || m->record.round.len == 0 ||
        (round != NULL &&
         (round->leg.since == 0 || !slice_equal(round->currency, m->record.currency)))) {
        return;
    }
    TRY(state_bonus_leg, m->state, round != NULL ? round->bonus_leg : 0, &last);
    p->begins_leg =
        round == NULL ||
        (!goes_on(m, &last) && (round_leg_is_over(round) || (last.first_bet < round->leg.since &&
                                                             round->leg.stake_minor == 0)));
    p->leg = p->begins_leg ? new_leg(m, &last) : last;
    p->is_late = p->leg.bonus_seq != live_bonus(m);
    p->leg.in_doubt |= p->is_late && p->leg.standing.bonus_minor > 0;
}

static unsigned find_weight(const struct money *m)
{
    struct slice id = m->bonus.bonus.terms.weights, weights;
    bool has_game = m->record.game.len > 0 || is_legacy(m->state, LEGACY_NO_SESSION_GAME);
    struct slice game = has_game ? m->record.game : m->session_game;

    return id.len > 0 && TRY(state_weights, m->state, id, &weights, &(uint64_t){0})
               ? weights_percent(weights, m->record.principal, game)
               : WEIGHT_FULL;
}

static int64_t largest_bet(const struct bonus_terms *terms)
{
    return terms->max_bet.digits != 0 ? terms->max_bet.digits : INT64_MAX;
}

/* What max_bet applies to: the sum of the stakes in the bet's request. */
static wide_sum request_minor(const struct money *m)
{
    const wide_sum unit = decimal_at_largest_scale((struct decimal){1, m->currency->scale});

    return is_legacy(m->state, LEGACY_MAX_BET_EACH)
               ? m->record.requested_minor
               : MAX(m->options.stakes / unit, m->record.requested_minor);
}

static bool may_use_funds(const struct money *m)
{
    return m->bonus.weight > 0 && request_minor(m) <= largest_bet(&m->bonus.bonus.terms);
}

/* The stake that may count towards the wagering. If the stakes of the request exceed max_bet, each
 * gets its share of max_bet: with a max_bet of 5, stakes of 6 and 4 count as 3 and 2. */
static int64_t stake_within_max_bet(const struct money *m)
{
    const int64_t stake = m->record.requested_minor, most = largest_bet(&m->bonus.bonus.terms);

    return request_minor(m) <= most ? stake : (int64_t)((wide_sum)stake * most / request_minor(m));
}

void bonus_split_bet(struct money *m)
{
    struct bonus_plan *p = &m->bonus;
    int64_t stake = m->record.requested_minor;

    bonus_begin(m);
    find_leg(m);
    /* Only a qualifying bet uses bonus funds. A bet that a merge adopts does not, because its first
     * shard has taken it from cash. */
    if (p->leg.first_bet == 0 || p->is_late || m->purse.debt_minor != 0 ||
        mode_is_exempt(m->state)) {
        return;
    }
    bonus_load(m, p->leg.bonus_seq);
    p->weight = find_weight(m);
    if (may_use_funds(m)) {
        int64_t cash = p->bonus.terms.bonus_first ? 0 : MIN(stake, purse_available(&m->purse));

        p->covered_minor = MIN(stake - cash, m->purse.bonus.funds_minor);
    }
}

static int64_t contribution(const struct money *m)
{
    const struct bonus_plan *p = &m->bonus;
    int64_t counted = p->bonus.terms.counts_all ? stake_within_max_bet(m) : p->covered_minor;

    return p->bonus.required_minor > 0 ? (int64_t)((wide_sum)counted * p->weight / WEIGHT_FULL) : 0;
}

static void add_stakes(struct stakes *sum, struct stakes change)
{
    sum->all_minor += change.all_minor;
    sum->bonus_minor += change.bonus_minor;
}

void bonus_bet(struct money *m, enum verdict *verdict)
{
    struct bonus_plan *p = &m->bonus;
    const int64_t stake = m->record.requested_minor, part = p->covered_minor;
    const struct bonus_change change = {
        .staked = part, .wagered = contribution(m), .amount_minor = part};

    /* placed.all_minor is the largest sum of the leg's stakes, so no other sum can overflow. */
    if (stake > INT64_MAX - p->leg.placed.all_minor) {
        *verdict = VERDICT_BALANCE_OVERFLOW;
        return;
    }
    add_stakes(&p->leg.placed, (struct stakes){stake, part});
    add_stakes(&p->leg.standing, (struct stakes){stake, part});
    bonus_plan(m, &change, verdict);
    money_transfer(m, SHORTFALL_REJECT, verdict);
    if (*verdict == VERDICT_INSUFFICIENT_FUNDS &&
        stake - purse_available(&m->purse) <=
            purse_bonus_balance(m->state, &m->purse).funds_minor) {
        *verdict = VERDICT_BONUS_RESTRICTED;
    }
    bonus_collect(m, verdict);
}

/* Plans the reversal of a bet (`sign` is -1) or its reinstatement (1). That changes the bonus's
 * value and wagering, and the split of the leg's later wins. */
static void restake(struct money *m, const struct record *bet, int64_t sign, enum verdict *verdict)
{
    struct bonus_plan *p = &m->bonus;
    struct bonus_change change = {.staked = (wide_sum)sign * bet->bonus.amount_minor,
                                  .wagered = (wide_sum)sign * bet->bonus.wagered_minor,
                                  .amount_minor = bet->bonus.amount_minor};

    TRY(state_leg_of_bet, m->state, bet->seq, &p->leg, &p->is_late);
    if (p->leg.first_bet == 0) {
        return;
    }
    p->restake =
        (struct restake){bet->seq, {sign * bet->amount_minor, sign * bet->bonus.amount_minor}};
    add_stakes(&p->leg.standing, p->restake.change);
    bonus_load(m, p->leg.bonus_seq);
    change.won = bonus_split_again(m, false);
    bonus_plan(m, &change, verdict);
}

void bonus_return_stake(struct money *m, const struct record *bet, enum verdict *verdict)
{
    bonus_begin(m);
    restake(m, bet, -1, verdict);
}

/* If house:shortfall paid the bonus for the player in the rollback that is being undone, the house
 * gets that money back before the player does. */
void bonus_retake_stake(struct money *m, const struct record *bet, uint64_t undone_seq,
                        enum verdict *verdict)
{
    struct record undone;

    TRY(state_record, m->state, undone_seq, &undone);
    bonus_begin(m);
    for (const struct posting *p = undone.postings; p < undone.postings + undone.n_postings; p++) {
        if (p->credit.kind == ACCOUNT_BONUS && p->debit.kind == ACCOUNT_HOUSE &&
            slice_is(p->debit.name, "shortfall")) {
            m->bonus.returned_minor = p->amount_minor;
        }
    }
    restake(m, bet, 1, verdict);
}
