/* Grants, forfeits and weights. Wagering is low, so that many bonuses convert. */
#include "tests/model/generate.h"

#include "statemachine/types/bonus/weights.h"
#include "tests/model/bonus/rules.h"
#include "tests/model/staff/rules.h"

static struct slice weights_id(struct generator *g)
{
    return generator_text(g, "w%u", chance_below(&g->chance, 3));
}

static uint8_t any_percent(struct generator *g)
{
    static const uint8_t percents[] = {0, 10, 33, 100, 100};

    return percents[chance_below(&g->chance, sizeof percents)];
}

void generator_weights(struct generator *g, struct command *c)
{
    struct weight_rule rule = {generator_provider(g), generator_game(g), any_percent(g)};
    struct bytes payload = {0};

    bytes_append_u8(&payload, any_percent(g));
    weight_rule_append(&payload, &rule);
    rule = (struct weight_rule){generator_provider(g), slice_of(""), any_percent(g)};
    weight_rule_append(&payload, &rule);
    c->name = weights_id(g);
    c->payload = generator_bytes(g, payload.base, payload.len);
    bytes_release(&payload);
}

void generator_bonus_terms(struct generator *g, struct command *c)
{
    static const uint32_t expires_s[] = {1, 20, 3600, 86400, 30 * 86400, BONUS_EXPIRES_S_MAX};
    static const uint8_t wagering[] = {0, 1, 1, 2, 3, 10};
    struct bonus_terms terms = {.expires_s = expires_s[chance_below(&g->chance, 6)]};
    struct bytes payload = {0};

    terms.wagering = wagering[chance_below(&g->chance, sizeof wagering)];
    terms.bonus_first = generator_percent(g, 50);
    terms.counts_all = generator_percent(g, 25);
    terms.keeps_on_withdrawal = generator_percent(g, 60);
    terms.max_bet = generator_percent(g, 25) ? generator_amount(g) : terms.max_bet;
    terms.max_conversion = generator_percent(g, 50) ? generator_amount(g) : terms.max_conversion;
    terms.weights = generator_percent(g, 30) ? weights_id(g) : terms.weights;
    terms.campaign = slice_of(generator_percent(g, 30) ? "spring" : "");
    if (terms.wagering > 0 && terms.max_conversion.digits > 0 && generator_percent(g, 50)) {
        terms.spins_provider = generator_provider(g);
        terms.spins_game = generator_percent(g, 20) ? generator_game(g) : terms.spins_game;
    }
    generator_link_terms(g, c, &terms);
    bonus_terms_append(&payload, &terms);
    c->payload = generator_bytes(g, payload.base, payload.len);
    bytes_release(&payload);
    generator_instant(g, 1000ULL * terms.expires_s);
}

void generator_bonus(struct generator *g, struct command *c)
{
    generator_by_staff(g, c);
    c->id = generator_id(g);
    c->player = generator_player(g);
    c->currency = generator_currency(g);
    c->amount = generator_amount(g);
    c->amount.digits *= generator_percent(g, 70) ? 5 : 1;
    c->dry_run = generator_percent(g, 2);
    generator_bonus_terms(g, c);
}

void generator_forfeit(struct generator *g, struct command *c)
{
    const struct command *grant = generator_earlier(g, COMMAND_BONUS_GRANT);

    generator_by_staff(g, c);
    c->player = grant != NULL ? grant->player : generator_player(g);
    c->original = grant != NULL ? grant->id : generator_id(g);
    uint64_t active = model_active_bonus(&g->model, c->player, generator_currency(g));

    if (active != 0 && generator_percent(g, 90)) {
        c->original = g->model.records[active - 1].id;
    }
}

void generator_expire(struct generator *g, struct command *c)
{
    (void)g;
    (void)c;
}

/* A recent bet or win that stands in a round of a bonus, or NULL. */
static const struct record *recent_play(struct generator *g)
{
    struct model *m = &g->model;

    for (uint64_t seq = m->seq; seq > 0 && seq + 60 > m->seq; seq--) {
        const struct record *r = &m->records[seq - 1];

        if (r->type <= COMMAND_WIN && model_stands(m, r) && m->notes[r->seq - 1].basis.leg != 0 &&
            generator_percent(g, 20)) {
            return r;
        }
    }
    return NULL;
}

void generator_aim_at_bonus(struct generator *g, struct command *c)
{
    bool plays = c->type == COMMAND_BET || c->type == COMMAND_WIN || c->type == COMMAND_ATOMIC ||
                 (c->type == COMMAND_PLAY && c->round.len > 0);

    if (c->type == COMMAND_BONUS_GRANT &&
        (g->tight ? model_active_bonus(&g->model, c->player, c->currency) == 0
                  : generator_percent(g, 40))) {
        g->bonus_rounds += 2;
    }
    if (g->bonus_rounds == 0 || generator_percent(g, 30)) {
        return;
    }
    if (plays) {
        c->round = generator_text(g, "n%u", g->bonus_rounds + chance_below(&g->chance, 3));
    }
    const struct record *r = c->type == COMMAND_ROLLBACK ? recent_play(g) : NULL;

    if (r != NULL) {
        c->principal = r->principal;
        c->player = r->player;
        c->currency = r->currency;
        c->original = r->id;
    }
}
