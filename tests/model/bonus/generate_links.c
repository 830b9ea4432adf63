/* The free spins and the deposit that a bonus names. References are few, so that wins and grants
 * share them. */
#include "tests/model/generate.h"

#include "tests/model/bonus/rules.h"
#include "tests/model/staff/rules.h"

static struct slice any_reference(struct generator *g)
{
    return generator_text(g, "spins%u", g->bonus_rounds / 4 + chance_below(&g->chance, 3));
}

/* Often the reference of a bonus that was granted, however long ago. */
static void add_spins(struct generator *g, struct command *c)
{
    const struct table *bonuses = &g->model.bonuses;

    c->spins = any_reference(g);
    for (unsigned looks = 0; looks < 8 && bonuses->n > 0 && generator_percent(g, 90); looks++) {
        const struct m_bonus *b =
            bonuses->list[chance_below(&g->chance, (unsigned)bonuses->n)]->object;

        if (b->terms.spins_reference.len > 0 && slice_equal(b->player, c->player)) {
            c->spins = b->terms.spins_reference;
        }
    }
}

/* Gives a bet or win to a bonus with a reference; preferably a win to one that has converted. */
static void aim_at_spins(struct generator *g, struct command *c)
{
    const struct table *bonuses = &g->model.bonuses;

    for (size_t i = 0; i < bonuses->n; i++) {
        const struct m_bonus *b = bonuses->list[i]->object;

        if (b->terms.spins_reference.len > 0 &&
            b->state == (c->type == COMMAND_WIN ? BONUS_CONVERTED : BONUS_ACTIVE)) {
            c->principal = b->terms.spins_provider;
            c->player = b->player;
            c->currency = b->currency;
            c->spins = b->terms.spins_reference;
            if (b->terms.reviews_late_spins) {
                return;
            }
        }
    }
}

/* Settles the newest bet that is a free spin, or names some. */
static void aim_at_free_spin(struct generator *g, struct command *c)
{
    for (uint64_t seq = g->model.seq; seq > 0; seq--) {
        const struct record *r = &g->model.records[seq - 1];

        if (r->type == COMMAND_BET && r->round.len > 0 && model_stands(&g->model, r) &&
            (r->spins.len > 0 || r->win_kind == WIN_FREESPIN)) {
            c->provider = r->principal;
            c->player = r->player;
            c->currency = r->currency;
            c->round = r->round;
            c->bet = c->bet.len > 0 ? r->id : c->bet;
            c->if_seq = c->if_seq != 0 ? seq : 0;
            return;
        }
    }
}

static void name_newest_deposit(struct generator *g, const struct command *c,
                                struct bonus_terms *terms)
{
    const struct record *r = newest_of(&g->model, c->player);

    while (r != NULL && !(r->type == COMMAND_DEPOSIT && slice_equal(r->currency, c->currency))) {
        r = older_than(&g->model, r);
    }
    if (r != NULL) {
        terms->deposit_gateway = r->gateway;
        terms->deposit_id = r->id;
    }
}

void generator_link_terms(struct generator *g, struct command *c, struct bonus_terms *terms)
{
    if (!g->level_4) {
        return;
    }
    const struct command *deposit =
        generator_percent(g, 30) ? g->payment : generator_earlier(g, COMMAND_DEPOSIT);

    if (g->level_5 && c->type == COMMAND_BONUS_GRANT && generator_percent(g, 30)) {
        /* Spins whose bonus converts at the next bet, so that they are late. */
        *terms = (struct bonus_terms){.expires_s = terms->expires_s,
                                      .wagering = 1,
                                      .keeps_on_withdrawal = true,
                                      .max_conversion = generator_amount(g),
                                      .spins_provider = generator_provider(g),
                                      .spins_reference = any_reference(g)};
        terms->max_conversion.digits += terms->max_conversion.digits == 0;
        c->amount = (struct decimal){1, 0};
    }
    if (terms->spins_provider.len > 0 && generator_percent(g, 60)) {
        terms->spins_reference = any_reference(g);
    }
    terms->reviews_late_spins =
        g->level_5 && terms->spins_provider.len > 0 && generator_percent(g, 60);
    terms->counts_all |= terms->reviews_late_spins; /* so that it converts */
    if (deposit != NULL && deposit->gateway.len > 0 && generator_percent(g, 60)) {
        terms->deposit_gateway = deposit->gateway;
        terms->deposit_id = deposit->id;
        if (deposit->player.len > 0 && generator_percent(g, 90)) {
            c->player = deposit->player;
            c->currency = deposit->currency;
        }
    }
    if (generator_percent(g, 40)) {
        name_newest_deposit(g, c, terms);
    }
}

/* Takes back the deposit of the player's live bonus. */
static void aim_at_deposit(struct generator *g, struct command *c)
{
    uint64_t live = model_live_bonus(&g->model, c->player, c->currency);
    const struct m_bonus *b = live != 0 ? model_bonus(&g->model, live) : NULL;

    if (b != NULL && b->deposit_seq != 0) {
        c->gateway = b->terms.deposit_gateway;
        c->original = b->terms.deposit_id;
        c->principal = generator_reporter(g, c->gateway);
    }
}

void generator_link(struct generator *g, struct command *c)
{
    if (!g->level_4 || g->bonuses == 0) {
        return;
    }
    if ((c->type == COMMAND_WIN || c->type == COMMAND_ATOMIC || c->type == COMMAND_PLAY ||
         (c->type == COMMAND_BET && g->level_5)) &&
        generator_percent(g, 15)) {
        add_spins(g, c);
    } else if (g->level_5 && c->type <= COMMAND_WIN && generator_percent(g, 10)) {
        aim_at_spins(g, c);
    } else if (g->level_5 && c->type == COMMAND_SETTLE && generator_percent(g, 50)) {
        aim_at_free_spin(g, c);
    } else if (takes_back_deposit(c->type) && generator_percent(g, 90)) {
        aim_at_deposit(g, c);
    }
}
