/* The commands and fields of level 6. */
#include "tests/model/generate.h"

#include "tests/model/level6/rules.h"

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

static void aim_at_held_win(struct generator *g, struct command *c)
{
    struct model *m = &g->model;

    for (uint64_t seq = m->seq; seq > 0 && seq + 200 > m->seq; seq--) {
        const struct record *r = &m->records[seq - 1];

        if (model_win_is_held(m, r) && model_settle_beside(m, r) != NULL) {
            c->provider = r->principal;
            c->player = r->player;
            c->original = generator_bytes(g, r->id.base, r->id.len);
            c->missing_win = generator_percent(g, 60);
            return;
        }
    }
}

void generator_pay_once(struct generator *g, struct command *c)
{
    if (g->model.level_6 && c->type == COMMAND_WITHDRAW_CONFIRM) {
        c->paid = generator_percent(g, 30);
        c->check_debt = g->model.level_7 && generator_percent(g, 60);
    } else if (g->model.level_6 && c->type == COMMAND_WIN_RELEASE) {
        c->missing_win = generator_percent(g, 10);
        if (generator_percent(g, 70)) {
            aim_at_held_win(g, c);
        }
    }
}
