/* Aims commands at what the generator's own model holds. Left to chance, a balance drifts away from
 * zero and most commands name a transaction that was rejected. */
#include "tests/model/generate.h"

#include "statemachine/types/command_fields.h"
#include "tests/model/money/rules.h"
#include "tests/model/staff/rules.h"

bool generator_is_promising(struct generator *g, size_t i)
{
    const struct command *c = g->made[i];
    const struct record *r;

    if (!g->tight || c->type > COMMAND_ROLLBACK || i >= g->n_sent || generator_percent(g, 10)) {
        return true;
    }
    r = model_record(&g->model, c, c->id);
    return r != NULL && r->verdict == VERDICT_APPLIED;
}

void generator_staff(struct generator *g, struct command *c)
{
    if (g->model.level_3 && (command_spec_fields(command_spec(c->type)) & BIT(KEY_STAFF)) &&
        model_principal(&g->model, c->principal)->role == ROLE_PLATFORM &&
        generator_percent(g, 40)) {
        c->staff = true;
        c->key = slice_of("key");
        if (c->type == COMMAND_DEPOSIT) { /* the gateway's events follow */
            g->payment = generator_keep(g, c);
        } else if (c->type == COMMAND_REFUND || c->type == COMMAND_CHARGEBACK) {
            g->charge = generator_keep(g, c);
        }
    }
}

/* Turns a correction into a dispute, which can leave debt, if the player has a deposit. */
static void dispute_instead(struct generator *g, struct command *c)
{
    static const char event = PAYMENT_DISPUTED;
    struct model *m = &g->model;

    for (const struct record *r = newest_of(m, c->player); r != NULL; r = older_than(m, r)) {
        if (r->type == COMMAND_DEPOSIT && r->amount_minor > 0 &&
            slice_equal(r->principal, r->gateway) && slice_equal(r->currency, c->currency)) {
            c->type = COMMAND_PAYMENT;
            c->category = slice_of(NULL);
            c->payload = (struct slice){&event, 1};
            c->principal = r->gateway;
            c->original =
                generator_bytes(g, r->id.base, r->id.len); /* it may be the model's text */
            c->negative = c->dry_run = false;
            c->player = slice_of("");
            return;
        }
    }
}

/* Leaves the player with the correction's random amount, or owing it. */
void generator_steer_balance(struct generator *g, struct command *correction)
{
    struct slice player = correction->player, currency = correction->currency;
    uint8_t scale = model_currency(&g->model, currency)->scale;
    bool owes = generator_percent(g, 40);
    int64_t minor;

    if (decimal_to_minor(correction->amount, scale, &minor) != 0) {
        minor = 0;
    }
    minor = owes ? -minor : minor;
    minor +=
        model_deficit(&g->model, player, currency) - model_available(&g->model, player, currency);
    correction->negative = minor < 0;
    correction->amount = (struct decimal){minor < 0 ? -minor : minor, scale};
    if (owes && minor < 0) {
        dispute_instead(g, correction);
    }
}

/* Picks a credit that is or was held. */
void generator_aim_review(struct generator *g, struct command *c)
{
    struct model *m = &g->model;

    for (uint64_t seq = g->past != 0 ? m->level_2_seq : m->seq; seq > 0; seq--) {
        const struct record *r = &m->records[seq - 1];

        if (r->held && model_stands(m, r) && generator_percent(g, 30)) {
            c->provider = r->principal;
            c->original = generator_bytes(g, r->id.base, r->id.len);
            c->player = r->player;
            return;
        }
    }
}

/* Replaces the items with a win and its fee, sometimes around a bet, or with their rollback. */
void generator_aim_fee(struct generator *g, struct command *atomic)
{
    struct model *m = &g->model;
    struct command_item *first = &atomic->items[0], *adjust = &atomic->items[1];
    uint64_t seq = m->seq;

    while (seq > 0 && !(m->notes[seq - 1].fee_minor > 0 && model_stands(m, &m->records[seq - 1]))) {
        seq--;
    }
    *first =
        (struct command_item){COMMAND_WIN, .id = generator_id(g), .amount = generator_amount(g)};
    *adjust = (struct command_item){COMMAND_ADJUST, .id = generator_id(g), .negative = true};
    adjust->amount = generator_percent(g, 70) ? first->amount : generator_amount(g);
    atomic->n_items = slice_equal(first->id, adjust->id) ? 1 : 2;
    if (seq > 0 && generator_percent(g, 50)) {
        const struct record *r = &m->records[seq - 1];

        atomic->principal = r->principal;
        atomic->player = r->player;
        atomic->currency = r->currency;
        *first = (struct command_item){COMMAND_ROLLBACK, .id = first->id, .original = r->id};
        adjust->amount =
            (struct decimal){m->notes[seq - 1].fee_minor - generator_percent(g, 30), r->scale};
        adjust->negative = false;
    } else if (atomic->n_items == 2 && generator_percent(g, 30)) {
        struct slice id = generator_id(g);

        if (!slice_equal(id, first->id) && !slice_equal(id, adjust->id)) {
            atomic->items[atomic->n_items++] = *adjust;
            atomic->items[1] = (struct command_item){COMMAND_BET, .id = id, .amount = {1, 0}};
        }
    }
}
