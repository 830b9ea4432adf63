/* Payments that build on a recent one: its second report, its refund and chargeback, and a payout
 * that the chargeback leaves to a debtor. */
#include "tests/model/generate.h"

#include "tests/model/money/rules.h"

static struct slice copy(struct generator *g, struct slice text)
{
    return generator_bytes(g, text.base, text.len);
}

/* A payment of the same player, gateway and amount, under a new id. */
static void follow(struct generator *g, enum command_type type, const struct record *r,
                   struct command *c)
{
    c->type = type;
    c->id = generator_id(g);
    c->gateway = copy(g, r->gateway);
    c->principal = generator_reporter(g, c->gateway);
    c->player = copy(g, r->player);
    c->currency = copy(g, r->currency);
    c->amount = (struct decimal){r->requested_minor, r->scale};
}

static void report_again(struct generator *g, const struct record *r, struct command *c)
{
    follow(g, r->type, r, c);
    c->id = copy(g, r->id);
    c->original = takes_back_deposit(r->type) ? copy(g, r->original) : c->original;
    c->amount.digits += generator_percent(g, 10);
    if (r->type == COMMAND_DEPOSIT && generator_percent(g, 40)) { /* as the gateway's event */
        static const char received = PAYMENT_RECEIVED;

        c->type = COMMAND_PAYMENT;
        c->payload = (struct slice){&received, 1};
        c->principal = c->gateway;
        c->gateway = slice_of("");
        c->player = generator_percent(g, 50) ? c->player : slice_of("");
    }
}

/* Takes back all of the player's newest deposit. */
static void take_back(struct generator *g, enum command_type type, const struct record *r,
                      struct command *c)
{
    while (r != NULL && !(r->type == COMMAND_DEPOSIT && r->verdict == VERDICT_APPLIED)) {
        r = older_than(&g->model, r);
    }
    if (r != NULL && long_id_valid(r->id)) {
        follow(g, type, r, c);
        c->original = copy(g, r->id);
    }
}

static void continue_payment(struct generator *g, const struct record *r, struct command *c)
{
    const int64_t available = model_available(&g->model, r->player, r->currency);

    if (generator_percent(g, 30) && long_id_valid(r->id) &&
        (r->type == COMMAND_DEPOSIT || r->type == COMMAND_WITHDRAW ||
         takes_back_deposit(r->type))) {
        report_again(g, r, c);
    } else if (r->type == COMMAND_DEPOSIT && available > 0 && generator_percent(g, 60)) {
        follow(g, COMMAND_WITHDRAW, r, c);
        c->amount.digits = available;
    } else if (r->type == COMMAND_DEPOSIT) {
        take_back(g, COMMAND_REFUND, r, c);
    } else if (r->type == COMMAND_REFUND || r->type == COMMAND_WITHDRAW) {
        take_back(g, COMMAND_CHARGEBACK, r, c);
    }
}

bool generator_payment_sequel(struct generator *g, struct command *c)
{
    constexpr int RECENT = 3;
    const struct model *m = &g->model;

    if (!m->level_9 || m->seq < RECENT || !generator_percent(g, 40)) {
        return false;
    }
    const struct record *r = &m->records[m->seq - 1 - chance_below(&g->chance, RECENT)];

    command_init(c);
    if (r->debt_minor > 0 && model_held(&g->model, r->player, r->currency, &(unsigned){0}) > 0 &&
        generator_percent(g, 20)) {
        c->type = COMMAND_WITHDRAW_CONFIRM;
        generator_end_hold(g, c);
        generator_aim_at_hold(g, c);
    } else if (r->gateway.len > 0 && r->verdict == VERDICT_APPLIED) {
        continue_payment(g, r, c);
    } else if (r->player.len > 0 && generator_percent(g, 5)) {
        const struct record wallet = {.gateway = generator_gateway(g),
                                      .player = r->player,
                                      .currency = r->currency,
                                      .requested_minor = 20};

        follow(g, COMMAND_DEPOSIT, &wallet, c);
    }
    return c->type != 0;
}
