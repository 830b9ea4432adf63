/* Chargebacks, refunds, their reversals, and the ends of a payout. */
#include "tests/model/generate.h"

#include "statemachine/types/dialect/settings.h"
#include "tests/model/payment/rules.h"

void generator_chargeback(struct generator *g, struct command *c)
{
    const struct command *deposit =
        generator_earlier(g, generator_percent(g, 97) ? COMMAND_DEPOSIT : COMMAND_WITHDRAW);
    bool known = deposit != NULL;

    c->id = generator_id(g);
    c->original = known ? deposit->id : generator_id(g);
    c->player = known && generator_percent(g, 95) ? deposit->player : generator_player(g);
    c->currency = known && generator_percent(g, 95) ? deposit->currency : generator_currency(g);
    c->gateway = known && generator_percent(g, 95) ? deposit->gateway : generator_gateway(g);
    c->principal = generator_reporter(g, c->gateway);
    if (generator_percent(g, 60)) {
        c->amount = generator_amount(g);
        c->amount.digits /= 2;
    }
}

void generator_reversal(struct generator *g, struct command *c)
{
    static const enum command_type types[] = {COMMAND_CHARGEBACK, COMMAND_CHARGEBACK,
                                              COMMAND_CHARGEBACK, COMMAND_REFUND, COMMAND_DEPOSIT};
    const struct command *original = generator_earlier(g, types[chance_below(&g->chance, 5)]);
    bool known = original != NULL, complete = generator_percent(g, 30);
    struct slice gateway =
        known && generator_percent(g, 95) ? original->gateway : generator_gateway(g);

    if (known && original->type == COMMAND_CHARGEBACK && g->past == 0) {
        g->charge = original; /* the gateway's outcome may follow */
    }
    c->principal = generator_reporter(g, gateway);
    c->original = known ? original->id : generator_id(g);
    if (complete || generator_percent(g, 50)) {
        c->player = known && generator_percent(g, 95) ? original->player : generator_player(g);
    }
    if (complete || generator_percent(g, 50)) {
        c->gateway = gateway;
    }
    if (complete) {
        c->currency = known ? original->currency : generator_currency(g);
    }
}

/* Mostly of the newest payout. */
void generator_return(struct generator *g, struct command *c)
{
    const struct record *r = g->model.seq > 0 ? &g->model.records[g->model.seq - 1] : NULL;

    generator_end_hold(g, c);
    c->id = generator_id(g);
    c->amount = generator_amount(g);
    while (r != NULL && r->type != COMMAND_WITHDRAW_CONFIRM) {
        r = r->seq > 1 ? r - 1 : NULL;
    }
    if (r != NULL && generator_percent(g, 80)) {
        c->principal = generator_reporter(g, r->gateway);
        c->original = generator_bytes(g, r->original.base, r->original.len);
        c->player = r->player;
        c->gateway = generator_percent(g, 50) ? r->gateway : c->gateway;
        c->amount =
            (struct decimal){r->requested_minor / (1 + chance_below(&g->chance, 3)), r->scale};
    }
    c->amount.digits += c->amount.digits == 0;
    c->key = slice_of("returns");
}

/* Confirms or cancels the newest open withdrawal. */
static void aim_at_hold(struct generator *g, struct command *c)
{
    struct model *m = &g->model;

    for (size_t i = 0; i < m->holds.n; i++) {
        const struct m_hold *h = m->holds.list[i]->object;

        if (h->exists && !h->ended && h->expires_at_ms > m->clock_ms) {
            const struct slice by = table_part(m->holds.list[i], 0),
                               id = table_part(m->holds.list[i], 2);

            c->principal = generator_bytes(g, by.base, by.len);
            c->original = generator_bytes(g, id.base, id.len);
            c->player = h->player;
        }
    }
}

void generator_aim_at_hold(struct generator *g, struct command *c)
{
    if (g->level_3 && (c->type == COMMAND_WITHDRAW_CONFIRM || c->type == COMMAND_WITHDRAW_CANCEL) &&
        generator_percent(g, 70)) {
        aim_at_hold(g, c);
    }
    if (g->level_5 && c->type == COMMAND_WITHDRAW_CANCEL && generator_percent(g, 25)) {
        c->not_paid = true;
        c->reason = generator_percent(g, 80) ? slice_of("unpaid") : c->reason;
    }
}

void generator_report_payout(struct generator *g, struct command *c)
{
    if (g->model.level_6 && c->type == COMMAND_WITHDRAW_CONFIRM) {
        c->paid = generator_percent(g, 30);
        c->check_debt = g->model.level_7 && generator_percent(g, 60);
    }
}

static void choose_dialect(struct generator *g, struct command *c)
{
    struct dialect_change change = {.to.deadline_ms = 1000};
    struct bytes payload = {0};

    change.to.name = slice_of(generator_percent(g, 70) ? "adyen" : "stripe");
    dialect_change_encode(&change, &payload);
    c->type = COMMAND_PRINCIPAL_UPDATE;
    c->role = ROLE_GATEWAY;
    c->name = generator_gateway(g);
    c->payload = generator_bytes(g, payload.base, payload.len);
    bytes_release(&payload);
}

void generator_appeal(struct generator *g, struct command *c)
{
    struct model *m = &g->model;

    for (uint64_t seq = m->seq; seq > 0; seq--) {
        const struct record *r = &m->records[seq - 1];

        if (r->type == COMMAND_CHARGEBACK && r->id.len < SHORT_ID_MAX - strlen(":second") &&
            *model_has_outcome(m, r->gateway, r->id) &&
            model_principal(m, r->gateway)->dialect.len > 0 && generator_percent(g, 50)) {
            c->id = generator_text(g, "%.*s:%s", (int)r->id.len, r->id.base,
                                   generator_percent(g, 50) ? "second" : "2");
            c->principal = generator_reporter(g, r->gateway);
            c->gateway = r->gateway;
            c->original = generator_bytes(g, r->original.base, r->original.len);
            c->player = r->player;
            c->currency = r->currency;
            c->amount = (struct decimal){1, r->scale};
            return;
        }
    }
    choose_dialect(g, c);
}
