/* Settles, and the commands that meet them. Only a tight episode knows the seqs. */
#include "tests/model/generate.h"

#include "tests/model/settle/rules.h"
#include "tests/model/staff/rules.h"

void generator_settle(struct generator *g, struct command *c)
{
    const struct command *bet = generator_earlier(g, COMMAND_BET);

    generator_round_close(g, c);
    c->currency = bet != NULL ? bet->currency : generator_currency(g);
    c->amount = generator_amount(g);
    c->id.len = c->id.len < SETTLE_ID_MAX ? c->id.len : SETTLE_ID_MAX;
    c->bet = bet != NULL && generator_percent(g, 50) ? bet->id : c->bet;
    c->provider = c->principal;
    generator_by_staff(g, c);
}

static const struct record *recent_settle(struct generator *g)
{
    struct model *m = &g->model;

    for (uint64_t seq = m->seq; seq > 0 && seq + 200 > m->seq; seq--) {
        const struct record *r = &m->records[seq - 1];

        if (r->type == COMMAND_SETTLE && model_stands(m, r) && generator_percent(g, 60)) {
            return r;
        }
    }
    return NULL;
}

/* Mostly the newest record under the round's name. */
static uint64_t seen_seq(struct generator *g, struct slice player, struct slice round)
{
    const struct record *r = newest_of(&g->model, player);

    while (r != NULL && generator_percent(g, 98) &&
           (!slice_equal(r->round, round) || generator_percent(g, 20))) {
        r = older_than(&g->model, r);
    }
    return r == NULL ? 0 : r->seq;
}

/* Reverses the oldest win that follows the settle or an earlier one of its round. */
static void aim_at_follower(struct generator *g, const struct record *settle, struct command *c)
{
    struct model *m = &g->model;

    for (const struct record *r = newest_of(m, settle->player); r != NULL; r = older_than(m, r)) {
        uint64_t seq = r->type == COMMAND_WIN ? m->notes[r->seq - 1].settle_seq : 0;

        if (seq != 0 && model_stands(m, r) &&
            slice_equal(m->records[seq - 1].round, settle->round)) {
            c->principal = r->principal;
            c->player = r->player;
            c->currency = r->currency;
            c->original = generator_bytes(g, r->id.base, r->id.len);
        }
    }
}

void generator_aim_at_settle(struct generator *g, struct command *c)
{
    if (!g->tight || !g->level_3) {
        return;
    }
    const struct record *settle =
        generator_percent(g, c->type == COMMAND_SETTLE_FINAL ? 80 : 20) ? recent_settle(g) : NULL;

    if (settle != NULL && (c->type == COMMAND_WIN || c->type == COMMAND_ATOMIC)) {
        c->principal = settle->principal;
        c->player = settle->player;
        c->currency = settle->currency;
        c->round = generator_percent(g, 80) ? settle->round : c->round;
        if (c->type == COMMAND_WIN && settle->bet.len > 0 && generator_percent(g, 50)) {
            c->bet = generator_bytes(g, settle->bet.base, settle->bet.len);
        }
        if (c->type == COMMAND_WIN && generator_percent(g, 30)) {
            c->amount = (struct decimal){settle->amount_minor, settle->scale};
        }
    } else if (settle != NULL && c->type == COMMAND_SETTLE_FINAL) {
        c->provider = settle->principal;
        c->player = settle->player;
        c->round = settle->round;
    } else if (settle != NULL && c->type == COMMAND_ROLLBACK) {
        aim_at_follower(g, settle, c);
    } else if (settle != NULL && (c->type == COMMAND_VOID || c->type == COMMAND_WIN_RELEASE)) {
        c->provider = settle->principal;
        c->player = settle->player;
        c->original = generator_bytes(g, settle->id.base, settle->id.len);
        c->if_seq = c->type == COMMAND_VOID ? seen_seq(g, c->player, settle->round) : 0;
    }
    if ((c->type == COMMAND_SETTLE || c->type == COMMAND_SETTLE_FINAL || ends_round(c->type)) &&
        generator_percent(g, 60)) {
        c->if_seq = seen_seq(g, c->player, c->round);
    }
}

void generator_settle_final(struct generator *g, struct command *c)
{
    generator_round_close(g, c);
    c->id = slice_of(NULL);
    c->provider = c->principal;
    generator_by_staff(g, c);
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

void generator_release_missing_win(struct generator *g, struct command *c)
{
    if (g->model.level_6 && c->type == COMMAND_WIN_RELEASE) {
        c->missing_win = generator_percent(g, 10);
        if (generator_percent(g, 70)) {
            aim_at_held_win(g, c);
        }
        c->another_win = g->model.level_9 && !c->missing_win && generator_percent(g, 35);
        c->without_stake = g->model.level_9 && generator_percent(g, 15);
    }
}
