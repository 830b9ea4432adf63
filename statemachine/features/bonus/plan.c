/* Plans the bonus's side of one money command; plan.h has the contract.
 *
 * Every command derives its bonus postings here from the bonus's value, so a win or rollback that
 * arrives after the bonus has ended needs no rule of its own. Planning writes nothing, so a command
 * that is rejected later leaves the bonus as it was. An amount that would overflow rejects the
 * command.
 *
 * If the stakes of a leg (rules/hooks_bonus.h) have split a win between cash and bonus funds, the
 * reversal of an earlier stake of that leg splits the win again. It does that for at most the
 * newest 256 wins, which bounds the time of one rollback, and older wins keep their split. So does
 * a win that has taken over the split of a settle. If the player must return cash and lacks it, the
 * rest becomes debt, or for a rollback follows the shortfall policy.
 *
 * An active bonus converts only in a command that adds wagering, and not once its expiry counts as
 * past (state_is_past). If the rollback of a stake takes a converted bonus's wagering below the
 * requirement, the bonus stays converted, and the record only gets the exception
 * BONUS_UNDERWAGERED. A bet cannot spend the cash that its own stake converts. */
#include <sys/param.h>

#include "statemachine/features/bonus/plan.h"

/* How many wins are split again when a stake is reversed. This bounds the time that one rollback
 * takes. Older wins of the leg keep their split. */
constexpr int SPLIT_AGAIN_MAX = 256;

static struct account account_of(const struct money *m, enum account_kind kind)
{
    return (struct account){kind, m->record.player};
}

static struct account house(const char *name)
{
    return (struct account){ACCOUNT_HOUSE, slice_of(name)};
}

void bonus_begin(struct money *m)
{
    m->bonus = (struct bonus_plan){.is_begun = true};
}

void bonus_load(struct money *m, uint64_t seq)
{
    if (m->bonus.bonus.seq != seq) {
        TRY(state_bonus, m->state, seq, &m->bonus.bonus);
    }
}

/* ---- Planning ---- */

static bool add(int64_t *sum, wide_sum change)
{
    bool fits = wide_fits_64(change) && wide_fits_64(*sum + change);

    *sum += fits ? (int64_t)change : 0;
    return fits;
}

/* Applies the change to *b, and converts the bonus if the change completes its wagering. Returns
 * false on overflow. */
static bool advance(const struct state *s, struct bonus *b, const struct bonus_change *c)
{
    enum bonus_state state = c->state != 0 ? c->state : b->state;

    if (!wide_fits_64(c->won) || !add(&b->value_minor, c->granted - c->staked + c->won) ||
        !add(&b->wagered_minor, c->wagered) || !add(&b->required_minor, c->required)) {
        return false;
    }
    if (state == BONUS_ACTIVE && c->wagered > 0 && b->wagered_minor >= b->required_minor &&
        !state_is_past(s, b->expires_at_ms)) {
        state = BONUS_CONVERTED;
    }
    if (state != b->state) {
        b->ended_at_ms = state == BONUS_EXPIRED ? b->expires_at_ms : s->clock_ms;
    }
    b->state = state;
    return true;
}

static int64_t cash_of(const struct state *s, const struct bonus *b)
{
    return bonus_cash(b->state, b->value_minor,
                      MUTANT(s, MUTANT_SKIP_CAP) ? 0 : b->terms.max_conversion.digits);
}

static void note(struct record *r, const struct bonus *b, const struct bonus_change *c,
                 int64_t converted_minor)
{
    bool falls_short = b->state == BONUS_CONVERTED && b->wagered_minor < b->required_minor &&
                       c->required > c->wagered;

    r->bonus = (struct bonus_entry){
        .id = b->id,
        .campaign = b->terms.campaign,
        .state = b->state,
        .exception =
            falls_short && c->exception == BONUS_NO_EXCEPTION ? BONUS_UNDERWAGERED : c->exception,
        .value_minor = b->value_minor,
        .amount_minor = c->amount_minor,
        .won_minor = (int64_t)c->won,
        .wagered_minor = (int64_t)c->wagered,
        .required_minor = (int64_t)c->required,
        .converted_minor = converted_minor,
    };
}

static bool is_empty(const struct bonus_change *c)
{
    return (c->staked | c->won | c->wagered | c->required | c->amount_minor) == 0 &&
           c->state == 0 && c->exception == BONUS_NO_EXCEPTION;
}

void bonus_plan(struct money *m, const struct bonus_change *c, enum verdict *verdict)
{
    struct bonus_plan *p = &m->bonus;
    struct bonus *b = &p->bonus;
    const struct account own = account_of(m, ACCOUNT_BONUS);
    const int64_t funds_before = bonus_funds(b->state, b->value_minor),
                  cash_before = cash_of(m->state, b);

    if (*verdict != VERDICT_APPLIED || is_empty(c)) {
        return;
    }
    bool fits = advance(m->state, b, c);

    p->to_player_minor = c->staked - c->won + cash_of(m->state, b) - cash_before;
    p->from_house_minor = p->to_player_minor + bonus_funds(b->state, b->value_minor) - funds_before;
    if (!fits || MAX(p->to_player_minor, -p->to_player_minor) > INT64_MAX ||
        MAX(p->from_house_minor, -p->from_house_minor) > INT64_MAX) {
        *verdict = VERDICT_BALANCE_OVERFLOW;
        return;
    }
    int64_t paid = (int64_t)MAX(p->to_player_minor, 0), returned = MIN(paid, p->returned_minor);

    note(&m->record, b, c, cash_of(m->state, b) - cash_before);
    p->loss_minor = (int64_t)(c->won - c->staked);
    if (m->record.type != COMMAND_BET) { /* a bet may not spend the cash that it converts */
        p->covered_minor = paid - returned;
    }
    money_plan(m, house("bonus"), own, (int64_t)MAX(p->from_house_minor, 0), verdict);
    money_plan(m, own, house("shortfall"), returned, verdict);
    money_plan(m, own, account_of(m, ACCOUNT_PLAYER), paid - returned, verdict);
}

void bonus_collect(struct money *m, enum verdict *verdict)
{
    struct bonus_plan *p = &m->bonus;
    const struct account own = account_of(m, ACCOUNT_BONUS);

    if (!p->is_begun || *verdict != VERDICT_APPLIED) {
        return;
    }
    int64_t owed = (int64_t)MAX(-p->to_player_minor, 0);
    int64_t paid = MIN(owed, money_planned_balance(m) - purse_held(&m->purse));
    int64_t repaid = MAX(p->repaid_minor - m->borrowed_minor, 0);
    int64_t uncovered =
        m->record.type == COMMAND_ROLLBACK ? money_uncovered(m, owed - paid, repaid, verdict) : 0;

    m->withheld |= owed > 0;
    p->borrowed_minor = owed - paid - uncovered;
    money_plan(m, account_of(m, ACCOUNT_PLAYER), own, paid, verdict);
    money_plan(m, account_of(m, ACCOUNT_DEBT), own, p->borrowed_minor, verdict);
    money_plan(m, house("shortfall"), own, uncovered, verdict);
    money_plan(m, own, house("bonus"), (int64_t)MAX(-p->from_house_minor, 0), verdict);
}

/* The split of a win depends only on which stakes stand, so the order in which stakes are reversed
 * does not matter. */
wide_sum bonus_split_again(struct money *m, bool writes)
{
    const struct restake *restake = &m->bonus.restake;
    struct share share = {.previous = m->bonus.leg.last_share};
    wide_sum won_minor = 0;

    if (MUTANT(m->state, MUTANT_KEEP_SPLIT)) {
        return 0;
    }
    for (unsigned n = 0; n < SPLIT_AGAIN_MAX && share.previous > restake->seq; n++) {
        NEED(state_share, m->state, share.previous, &share);
        if (share.is_fixed) {
            continue;
        }
        won_minor -= share_part(&share, share.paid_minor);
        share.standing.all_minor += restake->change.all_minor;
        share.standing.bonus_minor += restake->change.bonus_minor;
        won_minor += share_part(&share, share.paid_minor);
        if (writes) {
            state_put_share(m->state, &share);
        }
    }
    return won_minor;
}

/* ---- Booking ---- */

static void book_leg(struct money *m)
{
    const struct record *r = &m->record;
    const struct bonus_plan *p = &m->bonus;

    if (p->begins_leg && m->round.bonus_leg != p->leg.first_bet) {
        m->round.bonus_leg = p->leg.first_bet;
        state_put_round(m->state, r->principal, r->player, r->round, &m->round);
    }
    if (p->leg.first_bet == 0) {
        return;
    }
    state_put_bonus_leg(m->state, &p->leg);
    if (r->type == COMMAND_BET) {
        state_put_leg_of_bet(m->state, r->seq, p->leg.first_bet, p->is_late);
    }
}

/* Updates the purse's summary of its bonuses, which lets other rules see the bonus funds without
 * reading the bonus's row. */
static void mirror(struct purse *purse, const struct bonus *b, bool is_new)
{
    struct purse_bonus *p = &purse->bonus;

    if (!purse->has_had_bonus) {
        *p = (struct purse_bonus){0};
        purse->has_had_bonus = true;
    }
    if (is_new && b->terms.spins_provider.len > 0 && b->terms.spins_reference.len == 0) {
        p->spins_seq = b->seq;
        p->spins_until_ms = b->expires_at_ms;
    }
    if (b->state == BONUS_ACTIVE || p->seq == b->seq) {
        p->seq = b->state == BONUS_ACTIVE ? b->seq : 0;
        p->funds_minor = bonus_funds(b->state, b->value_minor);
        p->expires_at_ms = b->expires_at_ms;
    }
}

void bonus_book(struct money *m)
{
    const struct bonus_plan *p = &m->bonus;
    bool is_new = m->record.type == COMMAND_BONUS_GRANT;

    if (p->restake.seq != 0) {
        bonus_split_again(m, true);
    }
    if (is_new) {
        TRY(state_add_bonus, m->state, &p->bonus);
    }
    if (is_new && p->bonus.terms.deposit_id.len > 0) {
        state_put_bonus_deposit(m->state, p->bonus.seq, m->original.record.seq);
    }
    book_leg(m);
    for (unsigned i = 0; i < p->n_shares; i++) {
        state_put_share(m->state, &p->shares[i]);
    }
    if (m->record.bonus.id.len > 0) {
        mirror(&m->purse, &p->bonus, is_new);
        m->holds_changed = true;
        state_put_bonus(m->state, &p->bonus); /* last, as the record borrows from the old row */
    }
}
