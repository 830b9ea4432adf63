/* How a bonus begins and ends: grant, forfeit and expiry. Also the game weights that it names. */
#include "statemachine/rules/bonus/rules_bonus.h"
#include "statemachine/rules/protection/rule_sets.h"

/* ---- Ends ---- */

/* Continues after money_begin. Returns 0, or 1 with *d final. */
static int begin_end(struct money *m, uint64_t seq, struct decision *d, struct fault *fault)
{
    struct entry_ref *grant = &m->original;

    if (state_record(m->state, seq, &grant->record, fault) != 0) {
        return -1;
    }
    grant->ids = (struct id_space){.principal = grant->record.principal};
    return money_begin_derived(m, d, fault);
}

/* Plans the end of the purse's active bonus. */
static int plan_end(struct money *m, enum bonus_state state, enum verdict *verdict,
                    struct fault *fault)
{
    const struct bonus_change change = {.amount_minor = m->purse.bonus.funds_minor, .state = state};

    if (bonus_load(m, m->purse.bonus.seq, fault) != 0 ||
        bonus_plan(m, &change, verdict, fault) != 0) {
        return -1;
    }
    return bonus_collect(m, verdict, fault);
}

static int book_end(struct money *m, enum bonus_state state, struct decision *d,
                    struct fault *fault)
{
    enum verdict verdict = VERDICT_APPLIED;

    bonus_begin(m);
    money_turn_around(m);
    m->record.requested_minor = m->purse.bonus.funds_minor;
    return plan_end(m, state, &verdict, fault) != 0 ? -1 : money_book(m, verdict, d, fault);
}

/* Ends an active bonus for the ledger's own reasons, which a merge does not suspend. Without a
 * reason it has expired. */
static int end(struct state *s, uint64_t seq, const char *reason, struct fault *fault)
{
    struct decision d = {.verdict = VERDICT_APPLIED};
    struct record grant;
    struct command c;
    struct money m;

    if (state_record(s, seq, &grant, fault) != 0) {
        return -1;
    }
    command_init(&c);
    c.type = COMMAND_BONUS_END;
    c.principal = grant.principal;
    c.player = grant.player;
    c.original = grant.id;
    c.reason = slice_of(reason);
    if (money_begin(&m, s, &c, fault) != 0 || begin_end(&m, seq, &d, fault) < 0) {
        return -1;
    }
    if (d.has_record || (d.verdict != VERDICT_APPLIED && d.verdict != VERDICT_MERGING)) {
        return fault_set(fault, "state machine: an active bonus cannot end");
    }
    return book_end(&m, reason == NULL ? BONUS_EXPIRED : BONUS_FORFEITED, &d, fault);
}

int rules_bonus_end(struct state *s, const struct command *c, struct decision *d,
                    struct fault *fault)
{
    struct bonus bonus;
    struct money m;
    uint64_t seq;

    if (money_begin(&m, s, c, fault) != 0 || money_principal(&m, &d->verdict, fault) != 0 ||
        state_find_bonus(s, c->player, c->original, &seq, fault) != 0 ||
        (seq != 0 && state_bonus(s, seq, &bonus, fault) != 0)) {
        return -1;
    }
    if (d->verdict != VERDICT_APPLIED) {
        return 0;
    }
    if (seq == 0 || bonus.state == BONUS_EXPIRED) {
        int rc = state_player(s, c->player, &m.player, fault);

        d->verdict = rc == 0    ? VERDICT_UNKNOWN_PLAYER
                     : seq == 0 ? VERDICT_UNKNOWN_BONUS
                                : VERDICT_INVALID_STATE;
        return rc < 0 ? -1 : 0;
    }
    int rc = begin_end(&m, seq, d, fault);

    if (rc != 0) {
        return rc < 0 ? -1 : 0;
    }
    if (bonus.state != BONUS_ACTIVE || state_is_past(s, bonus.expires_at_ms)) {
        d->verdict = VERDICT_INVALID_STATE;
        return 0;
    }
    return book_end(&m, BONUS_FORFEITED, d, fault);
}

int bonus_withdraw(struct money *m, enum verdict *verdict, struct fault *fault)
{
    /* An adopted withdrawal has not met this bonus. */
    if (!purse_has_live_bonus(m->state, &m->purse) || m->state->adoption != NULL) {
        return 0;
    }
    bonus_begin(m);
    if (bonus_load(m, m->purse.bonus.seq, fault) != 0) {
        return -1;
    }
    return m->bonus.bonus.terms.keeps_on_withdrawal ? 0
                                                    : plan_end(m, BONUS_FORFEITED, verdict, fault);
}

/* Ends the purse's active bonus as expired if it is due, and otherwise if there is a reason. */
static int end_in(struct state *s, struct slice player, struct slice currency, const char *reason,
                  struct fault *fault)
{
    struct purse purse;

    if (state_purse(s, player, currency, &purse, fault) < 0) {
        return -1;
    }
    if (!purse.has_had_bonus || purse.bonus.seq == 0) {
        return 0;
    }
    if (purse.bonus.expires_at_ms <= s->clock_ms) {
        return end(s, purse.bonus.seq, NULL, fault);
    }
    return reason == NULL ? 0 : end(s, purse.bonus.seq, reason, fault);
}

int bonus_forfeit_all(struct state *s, struct slice player, const char *reason, struct fault *fault)
{
    struct player p;

    for (unsigned i = 0; s->level >= FEATURE_LEVEL_3; i++) {
        int rc = state_player(s, player, &p, fault); /* each end replaces the row */

        if (rc < 1 || i == p.n_held) {
            return rc < 0 ? -1 : 0;
        }
        if (end_in(s, player, p.held[i], reason, fault) != 0) {
            return -1;
        }
    }
    return 0;
}

int bonus_expire_due(struct state *s, struct fault *fault)
{
    struct expiry next;
    struct bonus bonus;

    for (unsigned n = 0; !state_is_reopening(s); n++) {
        if (state_next_expiry(s, &next, fault) != 0) {
            return -1;
        }
        s->expiry_ms = next.at_ms;
        if (next.at_ms > s->clock_ms || n == EXPIRIES_PER_ENTRY) {
            break;
        }
        if (state_pop_expiry(s, fault) != 0 || state_bonus(s, next.seq, &bonus, fault) != 0 ||
            (bonus.state == BONUS_ACTIVE && end(s, next.seq, NULL, fault) != 0)) {
            return -1;
        }
    }
    return 0;
}

/* Its log entry has done the work. */
int rules_bonus_expire(struct state *s, const struct command *c, struct decision *d,
                       struct fault *fault)
{
    (void)s, (void)c, (void)d, (void)fault;
    return 0;
}

/* ---- Grants ---- */

static bool rescale(struct decimal *amount, uint8_t scale)
{
    bool fits = decimal_to_minor(*amount, scale, &amount->digits) == 0;

    amount->after_point = scale;
    return fits;
}

static int check_names(const struct money *m, enum verdict *verdict, struct fault *fault)
{
    const struct bonus_terms *t = &m->record.terms;
    struct principal provider = {.role = ROLE_NONE};
    struct slice weights;
    uint64_t taken_by;
    int has_weights =
        t->weights.len == 0 ? 1 : state_weights(m->state, t->weights, &weights, &taken_by, fault);

    if (has_weights < 0 ||
        (t->spins_provider.len > 0 &&
         state_principal(m->state, t->spins_provider, &provider, fault) < 0) ||
        state_find_bonus(m->state, m->record.player, m->record.id, &taken_by, fault) != 0) {
        return -1;
    }
    if (has_weights == 0) {
        *verdict = VERDICT_UNKNOWN_WEIGHTS;
    } else if (t->spins_provider.len > 0 && provider.role != ROLE_PROVIDER) {
        *verdict = VERDICT_UNKNOWN_PROVIDER;
    } else if (taken_by != 0) {
        *verdict = VERDICT_ALREADY_EXISTS;
    }
    return 0;
}

int bonus_name_terms(struct money *m, enum verdict *verdict, struct fault *fault)
{
    struct record *r = &m->record;
    struct bonus_terms *t = &r->terms;

    if (bonus_terms_decode(m->command->payload, t) != 0) {
        return fault_set(fault, "state machine: the terms of a bonus were not validated");
    }
    r->debit = r->credit;
    r->credit = (struct account){ACCOUNT_BONUS, r->player};
    if (!rescale(&t->max_bet, m->currency->scale) ||
        !rescale(&t->max_conversion, m->currency->scale) ||
        !wide_fits_64((wide_sum)r->requested_minor * t->wagering) ||
        (r->requested_minor == 0 && t->spins_provider.len == 0)) {
        *verdict = VERDICT_BAD_AMOUNT;
        return 0;
    }
    return rules_check_wagering(m->state, r->player, t->wagering, verdict, fault) != 0
               ? -1
               : check_names(m, verdict, fault);
}

int bonus_grant(struct money *m, enum verdict *verdict, struct fault *fault)
{
    const struct record *r = &m->record;
    const uint64_t now_ms = m->state->clock_ms;
    const struct bonus_change change = {
        .granted = r->requested_minor,
        .required = (wide_sum)r->requested_minor * r->terms.wagering,
        .amount_minor = r->requested_minor,
        .state = r->terms.wagering == 0 ? BONUS_CONVERTED : BONUS_ACTIVE,
    };

    if (m->purse.debt_minor != 0) {
        *verdict = VERDICT_PLAYER_IN_DEBT;
    } else if (change.state == BONUS_ACTIVE && purse_has_live_bonus(m->state, &m->purse)) {
        *verdict = VERDICT_BONUS_ACTIVE;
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
    if (state_newest_bonus(m->state, r->player, &m->bonus.bonus.previous, fault) != 0) {
        return -1;
    }
    return bonus_plan(m, &change, verdict, fault);
}

/* The queue may not have reached the player's last bonus yet. A retry leaves that one alone: after
 * a restore, its bets may still be resent. */
static int grant(struct state *s, const struct command *c, struct decision *d, struct fault *fault)
{
    uint64_t known;

    if (state_find_bonus(s, c->player, c->id, &known, fault) != 0 ||
        (known == 0 && end_in(s, c->player, c->currency, NULL, fault) != 0)) {
        return -1;
    }
    return c->dry_run ? rules_dry_run(s, c, d, fault) : rules_money(s, c, d, fault);
}

int rules_bonus_grant(struct state *s, const struct command *c, struct decision *d,
                      struct fault *fault)
{
    struct draft draft;

    if (!c->dry_run) {
        return grant(s, c, d, fault);
    }
    draft_begin(s, &draft);
    int rc = grant(s, c, d, fault);

    draft_drop(s, &draft);
    return rc;
}

int rules_weights_create(struct state *s, const struct command *c, struct decision *d,
                         struct fault *fault)
{
    struct slice weights;
    uint64_t origin;
    int rc = state_weights(s, c->name, &weights, &origin, fault);

    if (rc == 0) {
        state_put_weights(s, c->name, c->payload, c->origin);
    } else if (rc == 1 && origin != c->origin) {
        d->verdict = VERDICT_ALREADY_EXISTS;
    }
    return rc < 0 ? -1 : 0;
}
