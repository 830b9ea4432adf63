/* The verdict of a money command whose names exist: the rules in the order of verdict.h, and what
 * would move. */
#include "tests/model/bonus/rules.h"
#include "tests/model/reopening/rules.h"
#include "tests/model/money/rules.h"
#include "tests/model/payment/rules.h"
#include "tests/model/settle/rules.h"
#include "tests/model/staff/rules.h"
#include "tests/model/voids/rules.h"

enum { HOLDS_MAX = 64 }; /* of one player in one currency, at one time */

static bool listed(struct slice name, const struct slice *list, unsigned n)
{
    unsigned i;

    for (i = 0; i < n; i++) {
        if (slice_equal(list[i], name)) {
            return true;
        }
    }
    return false;
}

bool model_allows_currency(const struct m_player *p, struct slice currency)
{
    return p->n_currencies == 0 || listed(currency, p->currencies, p->n_currencies);
}

static bool fits(const struct model *m, struct account a, wide_sum minor)
{
    if (a.kind == ACCOUNT_DEBT) {
        return -minor <= INT64_MAX;
    }
    return (m->level_2 && a.kind != ACCOUNT_PLAYER) || (minor >= INT64_MIN && minor <= INT64_MAX);
}

enum verdict model_move(struct model *m, struct deed *d, struct account debit,
                        struct account credit, int64_t amount)
{
    debit = model_adopted_account(m, debit);
    credit = model_adopted_account(m, credit);
    wide_sum from = model_account(m, debit, d->currency)->minor;
    wide_sum to = model_account(m, credit, d->currency)->minor;
    int i;

    for (i = 0; i < d->n_moves; i++) {
        if (d->moves[i].credit.kind == credit.kind) {
            to += d->moves[i].amount;
        }
    }
    if (!fits(m, debit, from - amount) || !fits(m, credit, to + amount)) {
        return VERDICT_BALANCE_OVERFLOW;
    }
    if (amount > 0) {
        d->moves[d->n_moves++] = (struct move){debit, credit, amount};
    }
    return VERDICT_APPLIED;
}

/* --- rollbacks --- */

enum verdict model_reverse(struct model *m, struct deed *d, const struct record *original)
{
    const struct command *c = d->c;
    struct account player = player_account(c->player);
    struct account provider = {ACCOUNT_PROVIDER, c->principal};
    struct account house = shortfall_account();
    enum verdict verdict;
    int64_t taken;

    d->subject_seq = original->seq;
    if (m->level_3) {
        model_split_undo(m, d, original);
        return original->type == COMMAND_BET ? model_undo_bet(m, d, original)
                                             : model_undo_win(m, d, original);
    }
    if (original->type == COMMAND_BET && !d->reinstates) {
        return model_move(m, d, provider, player, d->asked);
    }
    if (model_win_is_held(m, original)) {
        d->review_minor = -d->asked;
        return model_move(m, d, player, provider, d->asked);
    }
    if (model_principal(m, c->principal)->policy.shortfall == SHORTFALL_DEBT) {
        return model_take_or_owe(m, d, provider);
    }
    taken = model_available(m, c->player, d->currency);
    taken = taken < d->asked ? taken : d->asked;
    if (taken < d->asked &&
        model_principal(m, c->principal)->policy.shortfall == SHORTFALL_REJECT) {
        return VERDICT_INSUFFICIENT_FUNDS;
    }
    verdict = model_move(m, d, player, provider, taken);
    return verdict != VERDICT_APPLIED ? verdict
                                      : model_move(m, d, house, provider, d->asked - taken);
}

/* What is to be rolled back is a call, not one of its items. */
static enum verdict decide_call_rollback(struct model *m, struct deed *d, struct m_transaction *t)
{
    const struct record *item = &m->records[t->seq - 1];

    if (t->seq > m->seq || verdict_is_success(item->verdict)) { /* this is one of its items, or */
        return VERDICT_NOT_REVERSIBLE;
    }
    if (!slice_equal(item->player, d->c->player)) {
        return VERDICT_PLAYER_MISMATCH;
    }
    if (!slice_equal(item->currency, d->c->currency)) {
        return VERDICT_CURRENCY_MISMATCH;
    }
    d->marks = t->rolled_by == 0 ? t : NULL;
    return VERDICT_TOMBSTONE;
}

void model_reinstate(struct deed *d, const struct record *bet)
{
    d->debit = bet->debit;
    d->credit = bet->credit;
    d->asked = bet->amount_minor;
    d->subject_seq = bet->seq;
    d->reinstates = true;
}

/* Only the rollback that reversed a bet counts. */
static enum verdict undo_at_level_2(struct model *m, struct deed *d, const struct record *rollback)
{
    const struct record *bet = model_record(m, d->c, rollback->original);

    if (rollback->verdict != VERDICT_APPLIED ||
        transaction_of(m, bet)->rolled_by != rollback->seq) {
        return VERDICT_APPLIED;
    }
    if (bet->type != COMMAND_BET ||
        model_round(m, bet->principal, bet->player, bet->round)->voided) {
        return VERDICT_NOT_REVERSIBLE;
    }
    d->marks = transaction_of(m, rollback);
    model_reinstate(d, bet);
    return model_reverse(m, d, bet);
}

/* The rollback of a rollback. */
static enum verdict decide_undo(struct model *m, struct deed *d, const struct record *rollback)
{
    enum verdict verdict =
        m->level_3 ? model_undo_rollback(m, d, rollback) : undo_at_level_2(m, d, rollback);
    const struct record *subject =
        d->marks != NULL ? model_record(m, d->c, rollback->original) : rollback;

    if (verdict != VERDICT_APPLIED) {
        d->reinstates = false;
        d->marks = NULL;
        return verdict;
    }
    if (d->reinstates) {
        model_touch(m, transaction_of(m, subject), sizeof(struct m_transaction));
        transaction_of(m, subject)->rolled_by = 0;
    }
    d->round = subject->round;
    d->game = subject->game;
    return VERDICT_APPLIED;
}

enum verdict model_decide_rollback(struct model *m, struct deed *d)
{
    const struct command *c = d->c;
    struct m_transaction *t = model_transaction(m, c->principal, c->player, c->original);
    const struct record *original = t->seq == 0 ? NULL : &m->records[t->seq - 1];
    enum verdict verdict;

    if (slice_equal(c->id, c->original)) {
        return VERDICT_NOT_REVERSIBLE;
    }
    if (t->items > 0) {
        return decide_call_rollback(m, d, t);
    }
    if (original != NULL && original->type == COMMAND_ROLLBACK &&
        (m->call.flags & PLAY_REVERSES_ROLLBACKS)) {
        return decide_undo(m, d, original);
    }
    if (original != NULL) {
        if (original->type != COMMAND_BET && original->type != COMMAND_WIN) {
            return VERDICT_NOT_REVERSIBLE;
        }
        if (original->type == COMMAND_WIN) {
            struct account provider = d->debit;

            d->debit = d->credit;
            d->credit = provider;
        }
        if (!slice_equal(original->player, c->player)) {
            return VERDICT_PLAYER_MISMATCH;
        }
        if (!slice_equal(original->currency, c->currency)) {
            return VERDICT_CURRENCY_MISMATCH;
        }
        if (model_fee_bars_rollback(m, original)) {
            return VERDICT_NOT_REVERSIBLE;
        }
        d->asked = original->amount_minor;
        /* The provider knows nothing of a void, so its first rollback follows one. */
        const bool follows_void =
            m->level_11 && original->type == COMMAND_BET && model_void_is_open(m, original);

        if (follows_void ? model_bet_is_final(m, original) && model_has_standing_win(m, original)
                         : model_bet_is_final(m, original) &&
                               !(m->level_3 && (m->call.flags & PLAY_REVERSES_ROLLBACKS) &&
                                 transaction_of(m, original)->rolled_by != 0)) {
            return VERDICT_ALREADY_SETTLED;
        }
        if (m->level_2) {
            d->round = original->round;
            d->game = original->game;
        }
    }
    if (t->rolled_by != 0) {
        if (m->level_11 && m->call.type != COMMAND_IMPORT && original != NULL &&
            original->type == COMMAND_WIN) {
            model_expect_rebooking(m, original);
        }
        return m->records[t->rolled_by - 1].verdict;
    }
    if (original == NULL && model_awaits_original(m, c)) {
        return VERDICT_UNKNOWN_TRANSACTION;
    }
    if (original == NULL || original->verdict != VERDICT_APPLIED) {
        d->marks = t;
        return VERDICT_TOMBSTONE;
    }
    verdict = model_reverse(m, d, original);
    if (verdict == VERDICT_APPLIED) {
        d->marks = t;
    }
    return verdict;
}

/* --- everything else --- */

/* Whom the record names, even when nothing moves. */
static void name_accounts(struct deed *d)
{
    const struct command *c = d->c;
    struct account player = player_account(c->player);
    struct account other = {ACCOUNT_PROVIDER, provider_of(c)};
    bool out = c->type == COMMAND_BET || c->type == COMMAND_WITHDRAW || ends_round(c->type) ||
               takes_back_deposit(c->type) || c->negative;

    if (c->gateway.len > 0) {
        other = (struct account){ACCOUNT_GATEWAY, c->gateway};
    } else if (c->type == COMMAND_OPENING_BALANCE) {
        other = (struct account){ACCOUNT_HOUSE, slice_of("migration")};
    } else if (c->type == COMMAND_ADJUST || c->type == COMMAND_CORRECTION) {
        other = (struct account){ACCOUNT_HOUSE, slice_of("adjustment")};
    }
    d->debit = out ? player : other;
    d->credit = out ? other : player;
}

static bool policy_forbids(struct model *m, const struct command *c)
{
    bool by_gateway = c->type == COMMAND_DEPOSIT || c->type == COMMAND_WITHDRAW;
    const struct policy *p = &model_principal(m, by_gateway ? c->gateway : c->principal)->policy;

    return (by_gateway || c->type == COMMAND_BET || c->type == COMMAND_ADJUST) &&
           p->n_currencies > 0 && !listed(c->currency, p->currencies, p->n_currencies);
}

/* What stops only bets. */
static enum verdict bet_stopped(struct model *m, const struct command *c)
{
    const struct m_round *round = model_round(m, c->principal, c->player, c->round);

    if (is_resending(m)) {
        return round->voided ? VERDICT_ROUND_CLOSED : VERDICT_APPLIED;
    }
    if (c->session.len > 0) {
        const struct session_info *s = &model_session(m, c->session)->info;

        if (s->closed_at_ms != 0 || s->expires_at_ms <= m->clock_ms) {
            return VERDICT_SESSION_EXPIRED;
        }
    }
    if (model_lacks_session(m, c)) {
        return VERDICT_SESSION_REQUIRED;
    }
    if (round->voided || (round->closed && m->call.type != COMMAND_PLAY)) {
        return VERDICT_ROUND_CLOSED;
    }
    return VERDICT_APPLIED;
}

static enum verdict decide_plain(struct model *m, struct deed *d)
{
    const struct command *c = d->c;
    enum verdict verdict = c->type == COMMAND_BET ? bet_stopped(m, c) : model_provider_policy(m, d);
    unsigned holds;

    if (verdict != VERDICT_APPLIED) {
        return verdict;
    }
    if (c->type == COMMAND_DEPOSIT && model_restrictions_count(m, c->player) &&
        model_status(m, model_player(m, c->player)) == PLAYER_SELF_EXCLUDED) {
        return VERDICT_SELF_EXCLUDED;
    }
    if (c->type == COMMAND_BET) {
        model_split_bet(m, d);
    }
    if (!is_resending(m) && model_over_limit(m, d)) {
        return VERDICT_LIMIT_REACHED;
    }
    model_held(m, c->player, c->currency, &holds);
    if (c->type == COMMAND_WITHDRAW) {
        if (model_stops_payouts(m, c->gateway) && !is_resending(m)) {
            return VERDICT_PAYOUTS_STOPPED;
        }
        if (m->phase != CLUSTER_OPEN && !c->resent) {
            return VERDICT_CLUSTER_CLOSED;
        }
        if (holds >= HOLDS_MAX) {
            return VERDICT_LIMIT_REACHED;
        }
        model_split_withdrawal(m, d);
    }
    verdict = model_pay(m, d);
    if (verdict == VERDICT_APPLIED && acts_as_bet(m, c) && d->asked > 0 && !is_resending(m) &&
        model_reserved(m) > 0) {
        verdict = model_available(m, c->player, c->currency) - model_reserved(m) < d->asked
                      ? VERDICT_INSUFFICIENT_FUNDS
                  : model_wants_funds(m, d) ? VERDICT_BONUS_RESTRICTED
                                            : VERDICT_APPLIED;
    }
    bool pays = c->type == COMMAND_WIN || (c->type == COMMAND_ADJUST && !c->negative);

    verdict = verdict == VERDICT_APPLIED && pays ? model_replace(m, d) : verdict;
    if (c->type == COMMAND_WIN) {
        model_split_win(m, d);
    }
    return verdict;
}

enum verdict model_pay(struct model *m, struct deed *d)
{
    const struct command *c = d->c;
    enum verdict verdict = model_overdraw(m, d);

    if (verdict == VERDICT_APPLIED && c->type != COMMAND_WITHDRAW) {
        verdict = model_move(m, d, d->debit, d->credit, d->asked);
    }
    if (verdict == VERDICT_APPLIED && d->debit.kind == ACCOUNT_PLAYER && !m->call.has_waiver &&
        !model_may_owe_fee(m, c) &&
        model_available(m, c->player, c->currency) < d->asked - d->bonus.staked) {
        int64_t lacking = d->asked - model_available(m, c->player, c->currency);

        return c->type == COMMAND_BET &&
                       model_bonus_balance(m, c->player, c->currency).funds_minor >= lacking
                   ? VERDICT_BONUS_RESTRICTED
                   : VERDICT_INSUFFICIENT_FUNDS;
    }
    return verdict;
}

/* A provider that has never had a session is not told why the player cannot bet. */
static enum verdict status_as_told(struct model *m, const struct command *c, enum verdict status)
{
    const struct command any = {.principal = c->principal, .player = c->player};

    return m->level_11 && acts_as_bet(m, c) && !is_resending(m) && model_lacks_session(m, &any)
               ? VERDICT_SESSION_REQUIRED
               : status;
}

enum verdict model_decide(struct model *m, struct deed *d)
{
    const struct command *c = d->c;
    const struct m_player *player = model_player(m, c->player);
    struct slice only = model_session(m, c->session)->info.currency;
    bool stakes = m->level_11
                      ? acts_as_bet(m, c)
                      : c->type == COMMAND_BET || (c->type == COMMAND_ADJUST && c->negative);
    bool new_play =
        acts_as_bet(m, c) || c->type == COMMAND_DEPOSIT || c->type == COMMAND_OPENING_BALANCE;
    bool restrictions = model_restrictions_count(m, c->player);

    name_accounts(d);
    model_find_play(m, d);
    if (model_has_tombstone(m, d)) {
        return VERDICT_ROLLED_BACK;
    }
    if (c->type == COMMAND_ROUND_CLOSE) {
        return VERDICT_APPLIED;
    }
    if (c->type == COMMAND_ROUND_VOID) {
        return model_void_round(m, c);
    }
    if (policy_forbids(m, c)) {
        return VERDICT_CURRENCY_NOT_ALLOWED;
    }
    if (!model_allows_currency(player, c->currency) &&
        (new_play || !model_account(m, player_account(c->player), c->currency)->used)) {
        return VERDICT_CURRENCY_MISMATCH;
    }
    if (c->type == COMMAND_BET && only.len > 0 && !slice_equal(only, c->currency)) {
        return VERDICT_CURRENCY_MISMATCH;
    }
    if (player->frozen && (stakes || c->type == COMMAND_DEPOSIT || c->type == COMMAND_WITHDRAW)) {
        return status_as_told(m, c, VERDICT_PLAYER_FROZEN);
    }
    if (player->withdrawals_locked && c->type == COMMAND_WITHDRAW) {
        return VERDICT_WITHDRAWALS_LOCKED;
    }
    if (restrictions && player->closed && new_play) {
        return status_as_told(m, c, VERDICT_PLAYER_CLOSED);
    }
    if (restrictions && acts_as_bet(m, c) && model_status(m, player) != PLAYER_ACTIVE) {
        return status_as_told(m, c, VERDICT_PLAYER_BLOCKED);
    }
    if (c->type == COMMAND_OPENING_BALANCE && c->negative) {
        return model_take_or_owe(m, d, d->credit);
    }
    if (takes_back_deposit(c->type)) {
        return model_decide_chargeback(m, d);
    }
    return c->type == COMMAND_ROLLBACK ? model_decide_rollback(m, d) : decide_plain(m, d);
}
