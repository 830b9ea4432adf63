#include "tests/model/generate.h"

static struct slice some_set(struct generator *g, unsigned names)
{
    return generator_text(g, "set%u", chance_below(&g->chance, names));
}

static uint32_t some_wait_s(struct generator *g)
{
    static const uint32_t waits_s[] = {0, 60, 3600, 86400, 3 * 86400};
    uint32_t wait_s = waits_s[chance_below(&g->chance, sizeof waits_s / sizeof *waits_s)];

    generator_instant(g, 1000ULL * wait_s);
    return wait_s;
}

/* Few enough that no player reaches LIMITS_PER_PLAYER, which the model does not know. */
static void narrow(struct generator *g, struct limit_change *limit)
{
    limit->kind = generator_percent(g, 60) ? LIMIT_NET_DEPOSIT : LIMIT_DEPOSIT;
    limit->period = generator_percent(g, 50) ? PERIOD_DAY : PERIOD_MONTH;
    limit->currency = slice_of("EUR");
    limit->amount =
        (struct decimal){limit->none ? 0 : 200 * (int64_t)chance_below(&g->chance, 12), 0};
}

void generator_rule_set(struct generator *g, struct command *c)
{
    struct terms terms = {some_wait_s(g),
                          .max_wagering = generator_percent(g, 50) ? 2 : TERMS_ANY_WAGERING};
    struct bytes encoded = {0};

    terms.confirm_increase = generator_percent(g, 50);
    terms.withdrawals_no_expiry = generator_percent(g, 50);
    terms.return_on_request = generator_percent(g, 60);
    terms.return_wait_s = terms.return_on_request ? some_wait_s(g) : 0;
    terms_append(&encoded, terms);
    c->name = some_set(g, MODEL_RULE_SETS);
    c->payload = generator_bytes(g, encoded.base, encoded.len);
    bytes_release(&encoded);
    c->n_limits = generator_percent(g, 70);
    c->limits[0] = (struct limit_change){0};
    narrow(g, &c->limits[0]);
}

void generator_protection(struct generator *g, struct command *c)
{
    c->player = generator_player(g);
    if (generator_percent(g, 30)) {
        c->sets = SET_RULE_SET;
        c->rule_set = generator_percent(g, 80) ? some_set(g, MODEL_RULE_SETS + 1) : c->rule_set;
    }
    if (generator_percent(g, 30)) {
        c->sets |= SET_STATUS;
    }
    if (c->sets == 0 || generator_percent(g, 30)) {
        struct limit_change *limit = &c->limits[c->n_limits++];

        *limit = (struct limit_change){.none = generator_percent(g, 25)};
        limit->set_by = generator_percent(g, 25) ? SET_BY_OPERATOR : SET_BY_PLAYER;
        narrow(g, limit);
    }
}
