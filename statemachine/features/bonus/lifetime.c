/* How a bonus begins and ends, and the creation of the game weights that its terms can name.
 *
 * A grant needs a player without debt and without an active bonus in that currency. A bonus with a
 * wagering of 0 is cash at once, so it may be granted beside an active one.
 *
 * An active bonus ends once, and the end is final even if its cause is reversed later:
 *   its wagering is met (plan.c)                      converted, in the record of that bet
 *   a withdrawal, unless the terms keep the bonus     forfeited, in the withdrawal's record
 *   a refund or chargeback of the deposit it names    forfeited, in that record
 *   staff, a self-exclusion, a closure or a merge     forfeited, in a record of its own
 *   its expiry                                        expired, in a record of its own
 *
 * An expiry takes effect on time, because the rules compare it with the clock. Its record may
 * follow later, when bonus_expire_due reaches the bonus. */
#include "statemachine/features/bonus/plan.h"
#include "statemachine/features/protection/protection.h"

/* ---- Ends ---- */

/* Begins the record that ends the bonus of grant `seq`. Call money_begin first. Returns false if *d
 * is already final, as it is for a retry. */
static bool begin_end(struct money *m, uint64_t seq, struct decision *d)
{
    struct entry_ref *grant = &m->original;

    TRY(state_record, m->state, seq, &grant->record);
    grant->ids = (struct id_space){.principal = grant->record.principal};
    return money_begin_derived(m, d);
}

/* Plans the end of the purse's active bonus. */
static void plan_end(struct money *m, enum bonus_state state, enum verdict *verdict)
{
    const struct bonus_change change = {.amount_minor = m->purse.bonus.funds_minor, .state = state};

    bonus_load(m, m->purse.bonus.seq);
    bonus_plan(m, &change, verdict);
    bonus_collect(m, verdict);
}

static void book_end(struct money *m, enum bonus_state state, struct decision *d)
{
    enum verdict verdict = VERDICT_APPLIED;

    bonus_begin(m);
    money_turn_around(m);
    m->record.requested_minor = m->purse.bonus.funds_minor;
    plan_end(m, state, &verdict);
    money_book(m, verdict, d);
}

/* Ends an active bonus on the ledger's own initiative, even if a merge has suspended the player.
 * The bonus is forfeited with `reason`, or expires if `reason` is NULL. */
static void end(struct state *s, uint64_t seq, const char *reason)
{
    struct decision d = {.verdict = VERDICT_APPLIED};
    struct record grant;
    struct command c;
    struct money m;

    TRY(state_record, s, seq, &grant);
    command_init(&c);
    c.type = COMMAND_BONUS_END;
    c.principal = grant.principal;
    c.player = grant.player;
    c.original = grant.id;
    c.reason = slice_of(reason);
    money_begin(&m, s, &c);
    begin_end(&m, seq, &d);
    if (d.has_record || (d.verdict != VERDICT_APPLIED && d.verdict != VERDICT_MERGING)) {
        EXIT_FAIL(s, "state machine: an active bonus cannot end");
    }
    book_end(&m, reason == NULL ? BONUS_EXPIRED : BONUS_FORFEITED, &d);
}

void rules_bonus_end(struct state *s, const struct command *c, struct decision *d)
{
    struct bonus bonus;
    struct money m;
    uint64_t seq;

    money_begin(&m, s, c);
    money_principal(&m, &d->verdict);
    if (d->verdict != VERDICT_APPLIED) {
        return;
    }
    TRY(state_find_bonus, s, c->player, c->original, &seq);
    if (seq == 0) {
        bool has_player = TRY(state_player, s, c->player, &m.player);

        d->verdict = has_player ? VERDICT_UNKNOWN_BONUS : VERDICT_UNKNOWN_PLAYER;
        return;
    }
    TRY(state_bonus, s, seq, &bonus);
    if (bonus.state != BONUS_EXPIRED && !begin_end(&m, seq, d)) {
        return;
    }
    if (bonus.state != BONUS_ACTIVE || state_is_past(s, bonus.expires_at_ms)) {
        d->verdict = VERDICT_INVALID_STATE;
        return;
    }
    book_end(&m, BONUS_FORFEITED, d);
}

void bonus_withdraw(struct money *m, enum verdict *verdict)
{
    /* A withdrawal that a merge adopts was made by another copy of the player, which did not have
     * this bonus. */
    if (!purse_has_live_bonus(m->state, &m->purse) || mode_is_exempt(m->state)) {
        return;
    }
    bonus_begin(m);
    bonus_load(m, m->purse.bonus.seq);
    if (m->bonus.bonus.terms.keeps_on_withdrawal) {
        return;
    }
    if (!is_legacy(m->state, LEGACY_FORFEITS_REPEATED) &&
        mode_may_precede(m->state, m->purse.bonus.seq)) {
        return; /* the resent withdrawal may have preceded the bonus, so staff decide */
    }
    plan_end(m, BONUS_FORFEITED, verdict);
}

void bonus_take_back(struct money *m, enum verdict *verdict)
{
    uint64_t deposit_seq;

    if (!purse_has_live_bonus(m->state, &m->purse)) {
        return;
    }
    TRY(state_bonus_deposit, m->state, m->purse.bonus.seq, &deposit_seq);
    if (deposit_seq == 0) {
        return;
    }
    struct record deposit;

    /* Gateway and id are compared, and not the seq. Without shared_ids, a platform and the gateway
     * may each have a record of the same deposit. */
    TRY(state_record, m->state, deposit_seq, &deposit);
    if (slice_equal(deposit.gateway, m->original.record.gateway) &&
        slice_equal(deposit.id, m->original.record.id)) {
        bonus_begin(m);
        plan_end(m, BONUS_FORFEITED, verdict);
    }
}

/* Ends the purse's active bonus: as expired if its expiry has passed, and otherwise as forfeited,
 * unless `reason` is NULL. */
static void forfeit_in(struct state *s, struct slice player, struct slice currency,
                       const char *reason)
{
    struct purse purse;

    TRY(state_purse, s, player, currency, &purse);
    if (!purse.has_had_bonus || purse.bonus.seq == 0) {
        return;
    }
    if (purse.bonus.expires_at_ms <= s->clock_ms) {
        end(s, purse.bonus.seq, NULL);
    } else if (reason != NULL) {
        end(s, purse.bonus.seq, reason);
    }
}

void bonus_forfeit_all(struct state *s, struct slice player, const char *reason)
{
    struct player p;

    /* Each end replaces the player's row, so the row is read again for every currency. */
    for (unsigned i = 0; TRY(state_player, s, player, &p) && i < p.n_held; i++) {
        forfeit_in(s, player, p.held[i], reason);
    }
}

void bonus_expire_due(struct state *s)
{
    struct expiry next;
    struct bonus bonus;

    for (unsigned n = 0; !state_is_reopening(s); n++) {
        TRY(state_next_expiry, s, &next);
        s->expiry_ms = next.at_ms;
        if (next.at_ms > s->clock_ms || n == EXPIRIES_PER_ENTRY) {
            break;
        }
        TRY(state_pop_expiry, s);
        TRY(state_bonus, s, next.seq, &bonus);
        if (bonus.state == BONUS_ACTIVE) {
            end(s, next.seq, NULL);
        }
    }
}

/* ---- Grants ---- */

static bool rescale(struct decimal *amount, uint8_t scale)
{
    bool fits = decimal_to_minor(*amount, scale, &amount->digits) == 0;

    amount->after_point = scale;
    return fits;
}

/* Finds the player's payment that the terms name, whoever has reported or assigned it. */
static bool find_deposit(struct money *m)
{
    const struct bonus_terms *t = &m->record.terms;
    const struct entry_ref *found = &m->original;
    const struct payment_name name = {m->command->principal, t->deposit_id,
                                      t->deposit_gateway,    m->record.player,
                                      .any_reporter = true,  .same_player = true};
    struct entry_ref assignment;
    bool is_reported =
        TRY(state_payment, m->state, &name, &m->original) && found->transaction.seq != 0;

    if ((!is_reported || found->record.verdict != VERDICT_APPLIED) &&
        TRY(state_assignment, m->state, &name, &assignment)) {
        m->original = assignment;
        return true;
    }
    return is_reported;
}

static enum verdict check_deposit(const struct money *m)
{
    const struct record *deposit = &m->original.record;

    if (deposit->type != COMMAND_DEPOSIT || deposit->verdict != VERDICT_APPLIED ||
        money_check_owner(m) != VERDICT_APPLIED || m->original.transaction.taken_minor != 0) {
        return VERDICT_INVALID_DEPOSIT;
    }
    /* A pending withdrawal may be taking the same money out again. */
    return m->purse.n_holds > 0 ? VERDICT_WITHDRAWAL_PENDING : VERDICT_APPLIED;
}

static enum verdict check_names(struct money *m)
{
    const struct bonus_terms *t = &m->record.terms;
    struct principal provider;
    struct slice weights;
    uint64_t taken_by;

    if (t->weights.len > 0 && !TRY(state_weights, m->state, t->weights, &weights, &taken_by)) {
        return VERDICT_UNKNOWN_WEIGHTS;
    }
    if (t->spins_provider.len > 0 &&
        (!TRY(state_principal, m->state, t->spins_provider, &provider) ||
         provider.role != ROLE_PROVIDER)) {
        return VERDICT_UNKNOWN_PROVIDER;
    }
    TRY(state_find_bonus, m->state, m->record.player, m->record.id, &taken_by);
    if (taken_by == 0) {
        TRY(state_find_spins, m->state, m->record.player, t->spins_provider, t->spins_reference,
            &taken_by);
    }
    if (taken_by != 0) {
        return VERDICT_ALREADY_EXISTS;
    }
    return t->deposit_id.len == 0 || find_deposit(m) ? VERDICT_APPLIED
                                                     : VERDICT_UNKNOWN_TRANSACTION;
}

enum verdict bonus_name_terms(struct money *m)
{
    struct record *r = &m->record;
    struct bonus_terms *t = &r->terms;
    struct decimal left = m->command->wagering_left;

    if (bonus_terms_decode(m->command->payload, t) != 0) {
        EXIT_FAIL(m->state, "state machine: the terms of a bonus were not validated");
    }
    r->debit = r->credit;
    r->credit = (struct account){ACCOUNT_BONUS, r->player};
    if (!rescale(&left, m->currency->scale) || (left.digits != 0 && t->wagering == 0) ||
        !rescale(&t->max_bet, m->currency->scale) ||
        !rescale(&t->max_conversion, m->currency->scale) ||
        !wide_fits_64((wide_sum)r->requested_minor * t->wagering) ||
        (r->requested_minor == 0 && t->spins_provider.len == 0)) {
        return VERDICT_BAD_AMOUNT;
    }
    enum verdict verdict = check_names(m);

    if (verdict == VERDICT_APPLIED && !rules_allows_wagering(m->state, r->player, t->wagering)) {
        return VERDICT_WAGERING_TOO_HIGH;
    }
    return verdict;
}

enum verdict bonus_grant(struct money *m)
{
    enum verdict verdict = VERDICT_APPLIED;
    const struct record *r = &m->record;
    const uint64_t now_ms = m->state->clock_ms;
    struct decimal left = m->command->wagering_left;

    rescale(&left, m->currency->scale); /* bonus_name_terms has checked it */
    const struct bonus_change change = {
        .granted = r->requested_minor,
        .required =
            left.digits != 0 ? left.digits : (wide_sum)r->requested_minor * r->terms.wagering,
        .amount_minor = r->requested_minor,
        .state = r->terms.wagering == 0 ? BONUS_CONVERTED : BONUS_ACTIVE,
    };

    if (m->purse.debt_minor != 0) {
        return VERDICT_PLAYER_IN_DEBT;
    }
    if (change.state == BONUS_ACTIVE && purse_has_live_bonus(m->state, &m->purse)) {
        return VERDICT_BONUS_ACTIVE;
    }
    if (r->terms.deposit_id.len > 0) {
        verdict = check_deposit(m);
    }
    bonus_begin(m);
    m->bonus.bonus = (struct bonus){.seq = money_seq(m),
                                    .id = r->id,
                                    .player = r->player,
                                    .currency = r->currency,
                                    .scale = m->currency->scale,
                                    .state = BONUS_ACTIVE,
                                    .amount_minor = r->requested_minor,
                                    .granted_at_ms = now_ms,
                                    .expires_at_ms = now_ms + 1000 * (uint64_t)r->terms.expires_s,
                                    .terms = r->terms};
    TRY(state_newest_bonus, m->state, r->player, &m->bonus.bonus.previous);
    bonus_plan(m, &change, &verdict);
    return verdict;
}

/* Before a new grant, books the expiry of the player's previous bonus, which the queue may not have
 * reached yet. The retry of a known grant does not do so, because after a restore the bets of that
 * bonus may still be resent. */
static void grant(struct state *s, const struct command *c, struct decision *d)
{
    uint64_t known;

    TRY(state_find_bonus, s, c->player, c->id, &known);
    if (known == 0) {
        forfeit_in(s, c->player, c->currency, NULL);
    }
    (c->dry_run ? rules_dry_run : rules_money)(s, c, d);
}

void rules_bonus_grant(struct state *s, const struct command *c, struct decision *d)
{
    struct draft draft;

    if (!c->dry_run) {
        grant(s, c, d);
        return;
    }
    draft_begin(s, &draft);
    grant(s, c, d);
    draft_drop(s, &draft);
}

void rules_weights_create(struct state *s, const struct command *c, struct decision *d)
{
    struct slice weights;
    uint64_t origin;

    if (!TRY(state_weights, s, c->name, &weights, &origin)) {
        state_put_weights(s, c->name, c->payload, c->origin);
    } else if (origin != c->origin) {
        d->verdict = VERDICT_ALREADY_EXISTS;
    }
}
