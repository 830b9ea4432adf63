/* Grants, forfeits, expiry and game weights. */
#include "statemachine/types/bonus/weights.h"
#include "tests/model/reopening/rules.h"
#include "tests/model/money/rules.h"
#include "tests/model/payment/rules.h"
#include "tests/model/protection/rules.h"
#include "tests/model/bonus/rules.h"
#include "tests/model/staff/rules.h"

struct m_bonus *model_bonus(struct model *m, uint64_t grant_seq)
{
    struct table_key key = table_key1((struct slice){(const char *)&grant_seq, sizeof grant_seq});

    return table_at(&m->bonuses, &key);
}

static uint64_t newest(struct model *m, struct slice player, struct slice currency, bool with_spins)
{
    uint64_t seq = 0;

    for (size_t i = 0; i < m->bonuses.n; i++) {
        const struct m_bonus *b = m->bonuses.list[i]->object;

        if (b->seq > seq &&
            (with_spins ? b->terms.spins_provider.len > 0 && b->terms.spins_reference.len == 0
                        : b->state == BONUS_ACTIVE) &&
            slice_equal(b->player, player) && slice_equal(b->currency, currency)) {
            seq = b->seq;
        }
    }
    return seq;
}

static uint64_t unless_due(struct model *m, uint64_t seq)
{
    return seq != 0 && (m->clock_ms < model_bonus(m, seq)->expires_at_ms || is_resending(m)) ? seq
                                                                                             : 0;
}

uint64_t model_active_bonus(struct model *m, struct slice player, struct slice currency)
{
    return newest(m, player, currency, false);
}

uint64_t model_live_bonus(struct model *m, struct slice player, struct slice currency)
{
    return unless_due(m, newest(m, player, currency, false));
}

uint64_t model_last_spins_bonus(struct model *m, struct slice player, struct slice currency)
{
    return newest(m, player, currency, true);
}

uint64_t model_spins_bonus(struct model *m, struct slice player, struct slice currency)
{
    return unless_due(m, newest(m, player, currency, true));
}

struct bonus_balance model_bonus_balance(struct model *m, struct slice player,
                                         struct slice currency)
{
    if (model_live_bonus(m, player, currency) == 0) {
        return (struct bonus_balance){0};
    }
    const struct m_account *funds =
        model_account(m, (struct account){ACCOUNT_BONUS, player}, currency);

    return (struct bonus_balance){true, (int64_t)funds->minor};
}

/* ---- Weights ---- */

static struct m_weights *weights_of(struct model *m, struct slice id)
{
    struct table_key key = table_key1(id);

    return table_at(&m->weights, &key);
}

unsigned model_weight(struct model *m, const struct bonus_terms *terms, const struct command *bet)
{
    if (terms->weights.len == 0) {
        return 100;
    }
    struct slice set = weights_of(m, terms->weights)->encoded;
    struct cursor in = cursor_of(set.base, set.len);
    unsigned percent = cursor_u8(&in);
    const struct slice game =
        m->level_4 && bet->game.len == 0 ? model_session(m, bet->session)->info.game : bet->game;

    while (in.left > 0) {
        const struct weight_rule rule = weight_rule_take(&in);

        if (slice_equal(rule.provider, bet->principal) && slice_equal(rule.game, game)) {
            return rule.percent;
        }
        if (slice_equal(rule.provider, bet->principal) && rule.game.len == 0) {
            percent = rule.percent;
        }
    }
    return percent;
}

static enum verdict create_weights(struct model *m, const struct command *c)
{
    struct m_weights *w = weights_of(m, c->name);

    if (w->encoded.len == 0) {
        *w = (struct m_weights){c->payload, c->origin};
    }
    return w->origin == c->origin ? VERDICT_APPLIED : VERDICT_ALREADY_EXISTS;
}

/* ---- Ends ---- */

static void name_accounts(struct deed *d, bool grants)
{
    const struct account house = {ACCOUNT_HOUSE, slice_of("bonus")};
    const struct account funds = {ACCOUNT_BONUS, d->c->player};

    d->debit = grants ? house : funds;
    d->credit = grants ? funds : house;
}

static void end(struct model *m, const struct command *c, uint64_t seq, enum bonus_state state,
                struct outcome *o)
{
    const struct record *grant = &m->records[seq - 1];
    struct command full;
    struct deed d = model_follow_up(c, grant, model_end(m, grant, "end"), &full);

    full.type = COMMAND_BONUS_END;
    name_accounts(&d, false);
    d.asked = (int64_t)model_account(m, d.debit, d.currency)->minor;
    d.bonus = (struct m_shift){seq, .ends = state, .part = d.asked};
    model_write_down(m, &d, VERDICT_APPLIED, o);
}

static void expire(struct model *m, uint64_t seq)
{
    const struct command nobody = {.principal = m->records[seq - 1].principal};
    const struct m_context call = m->call;

    m->call = (struct m_context){.seq_before = m->seq};
    end(m, &nobody, seq, BONUS_EXPIRED, &(struct outcome){0});
    m->call = call;
}

static void expire_own(struct model *m, struct slice player, struct slice currency)
{
    uint64_t seq = model_active_bonus(m, player, currency);

    if (seq != 0 && model_bonus(m, seq)->expires_at_ms <= m->clock_ms) {
        expire(m, seq);
    }
}

void model_expire_bonuses(struct model *m)
{
    for (unsigned n = 0; n < EXPIRIES_PER_ENTRY && m->phase == CLUSTER_OPEN; n++) {
        struct m_bonus *next = NULL;

        for (size_t i = 0; i < m->bonuses.n; i++) {
            struct m_bonus *b = m->bonuses.list[i]->object;

            if (b->queued && b->expires_at_ms <= m->clock_ms &&
                (next == NULL || b->expires_at_ms < next->expires_at_ms ||
                 (b->expires_at_ms == next->expires_at_ms && b->seq < next->seq))) {
                next = b;
            }
        }
        if (next == NULL) {
            return;
        }
        next->queued = false;
        if (next->state == BONUS_ACTIVE) {
            expire(m, next->seq);
        }
    }
}

void model_forfeit_all(struct model *m, const struct command *c)
{
    /* In the order in which the player got the balances. */
    for (uint64_t i = 0; m->bonuses.n > 0 && i < m->seq; i++) {
        const struct record r = m->records[i];

        if (!slice_equal(r.player, c->player) || !opens_balance(&r)) {
            continue;
        }
        expire_own(m, c->player, r.currency);
        uint64_t seq = model_active_bonus(m, c->player, r.currency);

        if (seq != 0) {
            const struct command cause = {
                .principal = m->records[seq - 1].principal,
                .reason =
                    slice_of(c->status == PLAYER_CLOSED ? "account closed" : "self-exclusion")};

            end(m, &cause, seq, BONUS_FORFEITED, &(struct outcome){0});
        }
    }
}

static const struct m_bonus *named(struct model *m, struct slice player, struct slice id)
{
    for (size_t i = 0; i < m->bonuses.n; i++) {
        const struct m_bonus *b = m->bonuses.list[i]->object;

        if (b->seq != 0 && slice_equal(b->player, player) &&
            slice_equal(m->records[b->seq - 1].id, id)) {
            return b;
        }
    }
    return NULL;
}

static void forfeit(struct model *m, const struct command *c, struct outcome *o)
{
    const struct m_bonus *b = named(m, c->player, c->original);

    if (!model_staff_known(m, c)) {
        o->verdict = VERDICT_UNKNOWN_PROVIDER;
    } else if (b == NULL) {
        o->verdict =
            model_player(m, c->player)->exists ? VERDICT_UNKNOWN_BONUS : VERDICT_UNKNOWN_PLAYER;
    } else if (model_live_bonus(m, b->player, b->currency) == b->seq) {
        end(m, c, b->seq, BONUS_FORFEITED, o);
    } else {
        const struct m_transaction *t = &model_end(m, &m->records[b->seq - 1], "end")->transaction;

        o->verdict = VERDICT_INVALID_STATE;
        if (b->state == BONUS_FORFEITED && t->seq != 0) {
            model_first_answer(m, t, c->origin, o);
        }
    }
}

/* ---- Grants ---- */

/* Whether the amount fits the currency; it then has the currency's scale. */
static bool rescale(struct decimal *amount, uint8_t scale)
{
    bool fits = decimal_to_minor(*amount, scale, &amount->digits) == 0;

    amount->after_point = amount->digits == 0 ? 0 : scale;
    return fits;
}

/* In minor units; 0 if the grant has none, and -1 if it does not fit the currency. */
static int64_t wagering_left(const struct command *c, uint8_t scale)
{
    int64_t minor;

    return decimal_to_minor(c->wagering_left, scale, &minor) == 0 ? minor : -1;
}

static int64_t required_by(const struct command *c, const struct record *grant)
{
    return c->wagering_left.digits > 0 ? wagering_left(c, grant->scale)
                                       : grant->requested_minor * grant->terms.wagering;
}

static enum verdict check_names(struct model *m, struct deed *d, struct bonus_terms *terms)
{
    const struct command *c = d->c;

    d->currency = c->currency;
    d->scale = model_currency(m, c->currency)->scale;
    if (!model_currency(m, c->currency)->exists) {
        return VERDICT_UNKNOWN_CURRENCY;
    }
    if (decimal_to_minor(c->amount, d->scale, &d->asked) != 0) {
        return VERDICT_BAD_AMOUNT;
    }
    if (!model_staff_known(m, c)) {
        return VERDICT_UNKNOWN_PROVIDER;
    }
    if (!model_player(m, c->player)->exists) {
        return VERDICT_UNKNOWN_PLAYER;
    }
    if (!rescale(&terms->max_bet, d->scale) || !rescale(&terms->max_conversion, d->scale) ||
        (d->asked == 0 && terms->spins_provider.len == 0) || wagering_left(c, d->scale) < 0 ||
        (c->wagering_left.digits > 0 && terms->wagering == 0)) {
        return VERDICT_BAD_AMOUNT;
    }
    if (terms->weights.len > 0 && weights_of(m, terms->weights)->encoded.len == 0) {
        return VERDICT_UNKNOWN_WEIGHTS;
    }
    if (terms->spins_provider.len > 0 &&
        model_principal(m, terms->spins_provider)->role != ROLE_PROVIDER) {
        return VERDICT_UNKNOWN_PROVIDER;
    }
    if (named(m, c->player, c->id) != NULL ||
        model_referenced(m, terms->spins_provider, c->player, terms->spins_reference) != NULL) {
        return VERDICT_ALREADY_EXISTS;
    }
    if (terms->deposit_id.len > 0 && model_grant_deposit(m, c, terms) == NULL) {
        return VERDICT_UNKNOWN_TRANSACTION;
    }
    return terms->wagering > model_terms(m, model_player(m, c->player)).max_wagering
               ? VERDICT_WAGERING_TOO_HIGH
               : VERDICT_APPLIED;
}

static enum verdict decide_grant(struct model *m, const struct deed *d)
{
    const struct command *c = d->c;
    const struct m_player *p = model_player(m, c->player);
    bool restrictions = model_restrictions_count(m, c->player);

    if (!model_allows_currency(p, c->currency)) {
        return VERDICT_CURRENCY_MISMATCH;
    }
    if (p->frozen) {
        return VERDICT_PLAYER_FROZEN;
    }
    if (restrictions && (p->closed || model_status(m, p) != PLAYER_ACTIVE)) {
        return p->closed ? VERDICT_PLAYER_CLOSED : VERDICT_PLAYER_BLOCKED;
    }
    if (model_debt(m, c->player, c->currency) > 0) {
        return VERDICT_PLAYER_IN_DEBT;
    }
    return d->terms.wagering > 0 && model_live_bonus(m, c->player, c->currency) != 0
               ? VERDICT_BONUS_ACTIVE
               : model_check_grant_deposit(m, d);
}

bool model_repeats_terms(const struct model *m, struct bonus_terms asked,
                         const struct bonus_terms *first)
{
    /* A request that once meant `pay` by default now means `review`. */
    if (m->level_10 && !first->reviews_late_spins) {
        asked.reviews_late_spins = false;
    }
    return bonus_terms_equal(&asked, first);
}

static void grant_again(struct model *m, const struct deed *d, struct outcome *o)
{
    const struct record *first = &m->records[d->own->seq - 1];

    model_again(m, d->own, d->c, o);
    if (first->type == COMMAND_BONUS_GRANT &&
        (!model_repeats_terms(m, d->terms, &first->terms) ||
         (first->verdict == VERDICT_APPLIED &&
          first->bonus.required_minor != required_by(d->c, first)))) {
        *o = (struct outcome){.verdict = VERDICT_IDEMPOTENCY_CONFLICT,
                              .at_ms = o->at_ms,
                              .conflicts = o->conflicts | CONFLICT_TERMS};
    }
}

static void grant(struct model *m, const struct command *c, struct outcome *o)
{
    struct deed d = {c, model_transaction(m, c->principal, c->player, c->id), .n_moves = 0};

    bonus_terms_decode(c->payload, &d.terms);
    if (named(m, c->player, c->id) == NULL) {
        expire_own(m, c->player, c->currency);
    }
    d.own = d.own->seq == 0 && model_aliased(m, c) != NULL ? model_aliased(m, c) : d.own;
    if (d.own->seq != 0) {
        grant_again(m, &d, o);
        return;
    }
    name_accounts(&d, true);
    o->verdict = check_names(m, &d, &d.terms);
    if (o->verdict == VERDICT_APPLIED) {
        o->verdict = decide_grant(m, &d);
    }
    if (o->verdict == VERDICT_APPLIED) {
        struct m_bonus *b = model_bonus(m, m->seq + 1);
        const struct record *deposit = model_grant_deposit(m, c, &d.terms);

        model_touch(m, b, sizeof *b);
        *b = (struct m_bonus){m->seq + 1,
                              c->player,
                              c->currency,
                              d.terms,
                              BONUS_ACTIVE,
                              .expires_at_ms = m->clock_ms + 1000ULL * d.terms.expires_s,
                              .deposit_seq = deposit != NULL ? deposit->seq : 0,
                              .queued = d.terms.wagering > 0};
        d.bonus =
            (struct m_shift){b->seq, d.terms.wagering == 0 ? BONUS_CONVERTED : 0, .part = d.asked,
                             .granted = d.asked,
                             .required = c->wagering_left.digits > 0 ? wagering_left(c, d.scale)
                                                                     : d.asked * d.terms.wagering};
    }
    if (o->verdict != VERDICT_APPLIED && verdict_is_recorded(o->verdict) &&
        m->phase != CLUSTER_OPEN) {
        model_decline(m, &d, o->verdict, o);
    } else if (verdict_is_recorded(o->verdict)) {
        model_write_down(m, &d, o->verdict, o);
    }
}

void model_bonus_command(struct model *m, const struct command *c, struct outcome *o)
{
    if (c->type == COMMAND_BONUS_GRANT) {
        grant(m, c, o);
    } else if (c->type == COMMAND_BONUS_END) {
        forfeit(m, c, o);
    } else {
        o->verdict = create_weights(m, c);
    }
}
