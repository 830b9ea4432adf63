/* Free rounds, following docs/integrating/free-rounds.md, and their generator. */
#include "statemachine/types/bonus/free_rounds.h"
#include "tests/model/dialect/rules.h"
#include "tests/model/generate.h"
#include "tests/model/bonus/rules.h"

static struct m_rounds *rounds_of(struct model *m, struct slice id)
{
    struct table_key key = table_key1(id);

    return table_at(&m->free_rounds, &key);
}

static enum verdict may_play(struct model *m, const struct command *c)
{
    const struct m_player *p = model_player(m, c->player);

    return !p->exists                               ? VERDICT_UNKNOWN_PLAYER
           : !model_allows_currency(p, c->currency) ? VERDICT_CURRENCY_MISMATCH
           : p->frozen                              ? VERDICT_PLAYER_FROZEN
           : p->closed                              ? VERDICT_PLAYER_CLOSED
           : model_status(m, p) != PLAYER_ACTIVE    ? VERDICT_PLAYER_BLOCKED
                                                    : VERDICT_APPLIED;
}

static enum verdict check(struct model *m, const struct command *c, uint32_t rounds)
{
    int64_t bet;

    if (!model_currency(m, c->currency)->exists) {
        return VERDICT_UNKNOWN_CURRENCY;
    }
    if (decimal_to_minor(c->amount, model_currency(m, c->currency)->scale, &bet) != 0 || bet == 0 ||
        bet > INT64_MAX / rounds) {
        return VERDICT_BAD_AMOUNT;
    }
    return model_principal(m, c->provider)->role != ROLE_PROVIDER ? VERDICT_UNKNOWN_PROVIDER
                                                                  : may_play(m, c);
}

/* Each generated payload has one encoding. */
static void again(const struct model *m, const struct command *c, const struct command *first,
                  struct outcome *o)
{
    const struct free_rounds_terms a = free_rounds_terms_of(c), b = free_rounds_terms_of(first);
    bool same = slice_equal(c->provider, first->provider) && a.rounds == b.rounds &&
                a.expires_s == b.expires_s && a.has_bonus == b.has_bonus &&
                model_repeats_terms(m, a.bonus, &b.bonus) &&
                a.bonus_amount.digits == b.bonus_amount.digits &&
                decimal_at_largest_scale(c->amount) == decimal_at_largest_scale(first->amount);

    o->conflicts = (same ? 0 : CONFLICT_TERMS) |
                   (slice_equal(c->player, first->player) ? 0 : CONFLICT_PLAYER) |
                   (slice_equal(c->currency, first->currency) ? 0 : CONFLICT_CURRENCY) |
                   (slice_equal(c->game, first->game) ? 0 : CONFLICT_GAME);
    o->verdict = o->conflicts != 0 ? VERDICT_IDEMPOTENCY_CONFLICT : VERDICT_APPLIED;
}

static void put_grant(struct model *m, struct slice owner, struct slice id, const struct command *c)
{
    struct grant *grant = model_grant(m, owner, id);

    model_touch(m, grant, sizeof *grant);
    *grant = (struct grant){.player = c->player, .currency = c->currency, .game = c->game};
}

static void grant(struct model *m, const struct command *c, struct outcome *o)
{
    const struct free_rounds_terms t = free_rounds_terms_of(c);
    struct m_rounds *r = rounds_of(m, c->id);

    if (r->grant != NULL) {
        again(m, c, r->grant, o);
        return;
    }
    o->verdict = check(m, c, t.rounds);
    if (o->verdict == VERDICT_APPLIED && t.has_bonus) {
        const size_t start = 2 * sizeof(uint32_t) + 2 + t.reference.len;
        const size_t end = c->payload.len - (t.bonus_amount.digits != 0 ? sizeof(int64_t) + 1 : 0);
        const struct command bonus = {
            COMMAND_BONUS_GRANT, c->origin,
            c->principal,        c->id,
            c->player,           c->currency,
            t.bonus_amount,      .key = c->key,
            .reason = c->reason, .payload = {c->payload.base + start, end - start}};

        model_bonus_command(m, &bonus, o);
    }
    if (o->verdict != VERDICT_APPLIED) {
        return;
    }
    model_touch(m, r, sizeof *r);
    *r = (struct m_rounds){c, m->clock_ms + 1000ULL * t.expires_s, .status = ROUNDS_PENDING};
    r->bonus_seq = t.has_bonus ? model_referenced(m, c->provider, c->player, t.reference)->seq : 0;
    put_grant(m, slice_of(FREE_ROUNDS_OWNER), c->id, c);
    if (t.pays_by_grant) {
        put_grant(m, c->provider, t.reference, c);
    }
}

static void cancel(struct model *m, const struct m_rounds *r)
{
    const struct free_rounds_terms t = free_rounds_terms_of(r->grant);
    struct grant *grant = model_grant(m, r->grant->provider, t.reference);

    if (t.pays_by_grant && grant->status == GRANT_OPEN) {
        grant->status = GRANT_CANCELLED;
    }
}

static enum verdict step(struct model *m, const struct command *c)
{
    const struct free_rounds_step s = free_rounds_step_of(c);
    struct m_rounds *r = rounds_of(m, c->id);

    if (r->grant == NULL || !slice_equal(r->grant->player, c->player)) {
        return VERDICT_UNKNOWN_FREE_ROUNDS;
    }
    if (r->origin == c->origin) {
        return VERDICT_APPLIED;
    }
    if (r->status == ROUNDS_CANCELLED ||
        (!s.is_proven && (r->status == ROUNDS_ISSUED || s.attempts != r->attempts))) {
        return VERDICT_STALE;
    }
    if (s.status == ROUNDS_UNCONFIRMED) {
        if (m->clock_ms >= r->ends_ms ||
            (r->bonus_seq != 0 && model_bonus(m, r->bonus_seq)->state != BONUS_ACTIVE)) {
            return VERDICT_INVALID_STATE;
        }
        if (may_play(m, r->grant) != VERDICT_APPLIED) {
            return may_play(m, r->grant);
        }
        r->attempts++;
    }
    r->status = s.status;
    r->origin = c->origin;
    if (s.status == ROUNDS_CANCELLED) {
        cancel(m, r);
    }
    return VERDICT_APPLIED;
}

void model_free_rounds(struct model *m, const struct command *c, struct outcome *o)
{
    if (c->type == COMMAND_FREE_ROUNDS) {
        grant(m, c, o);
    } else {
        o->verdict = step(m, c);
    }
}

void generator_free_rounds(struct generator *g, struct command *c)
{
    struct free_rounds_terms t = {1 + chance_below(&g->chance, 3),
                                  generator_percent(g, 30) ? 1 : 86400, generator_percent(g, 50),
                                  .has_bonus = generator_percent(g, 70)};
    struct bytes payload = {0};

    generator_by_staff(g, c);
    c->id = generator_id(g);
    c->player = generator_player(g);
    c->currency = generator_currency(g);
    c->provider = generator_provider(g);
    c->game = slice_of("slots");
    c->amount = generator_amount(g);
    c->amount.digits += c->amount.digits == 0;
    t.reference = generator_text(g, "fr-%u", (unsigned)g->n_made);
    t.bonus = (struct bonus_terms){t.expires_s + FREE_ROUNDS_MARGIN_S, .wagering = 1,
                                   .max_conversion = {20, 0}, .spins_provider = c->provider,
                                   .spins_reference = t.reference};
    if (g->level_5 && t.has_bonus) {
        t.bonus_amount.digits = 5 * chance_below(&g->chance, 3);
        t.bonus.reviews_late_spins = generator_percent(g, 50);
    }
    free_rounds_terms_append(&payload, &t);
    c->payload = generator_bytes(g, payload.base, payload.len);
    bytes_release(&payload);
}

void generator_rounds_step(struct generator *g, struct command *c)
{
    const struct table *all = &g->model.free_rounds;
    const struct m_rounds *r =
        all->n == 0
            ? NULL
            : all->list[all->n - 1 - chance_below(&g->chance, all->n < 4 ? (unsigned)all->n : 4)]
                  ->object;
    const bool is_known = r != NULL && r->grant != NULL;
    struct free_rounds_step s = {ROUNDS_CANCELLED, .attempts = chance_below(&g->chance, 2)};
    struct bytes payload = {0};

    if (c->type == COMMAND_FREE_ROUNDS_STEP) {
        s.status = ROUNDS_PENDING + chance_below(&g->chance, 3);
    } else {
        const struct slice who = slice_of("shop");

        c->by[c->n_by++] = (struct actor){who, who, who, who, .role = ROLE_PLATFORM};
    }
    s.is_proven = s.status >= ROUNDS_ISSUED && generator_percent(g, 50);
    c->id = is_known ? r->grant->id : generator_id(g);
    c->player = is_known ? r->grant->player : generator_player(g);
    free_rounds_step_append(&payload, &s);
    c->payload = generator_bytes(g, payload.base, payload.len);
    bytes_release(&payload);
}
