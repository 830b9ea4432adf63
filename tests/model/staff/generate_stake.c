/* Wins whose stake does not stand, and what staff do with them. Left to chance, few wins would
 * follow the void of their bet, and hardly any release would take a stake again. */
#include "tests/model/generate.h"

#include "tests/model/money/rules.h"

static struct slice copy(struct generator *g, struct slice text)
{
    return text.len > 0 ? generator_bytes(g, text.base, text.len) : slice_of("");
}

static void win_for(struct generator *g, const struct record *bet, struct command *c)
{
    c->type = COMMAND_WIN;
    c->principal = copy(g, bet->principal);
    c->id = generator_id(g);
    c->player = copy(g, bet->player);
    c->currency = copy(g, bet->currency);
    c->amount = generator_amount(g);
    c->round = copy(g, bet->round);
    c->bet = generator_percent(g, 50) ? copy(g, bet->id) : c->bet;
    c->win_kind = generator_percent(g, 20) ? chance_below(&g->chance, 4) : WIN_PLAIN;
}

static void win_with_fee(struct generator *g, const struct record *bet, struct command *c)
{
    c->type = COMMAND_ATOMIC;
    c->principal = copy(g, bet->principal);
    c->player = copy(g, bet->player);
    c->currency = copy(g, bet->currency);
    c->round = copy(g, bet->round);
    c->items[c->n_items++] = (struct command_item){
        COMMAND_WIN, .id = generator_text(g, "won%zu", g->n_made), .amount = generator_amount(g)};
    c->items[c->n_items++] =
        (struct command_item){COMMAND_ADJUST, .id = generator_text(g, "fee%zu", g->n_made),
                              .amount = {1, 0}, .negative = true};
    if (generator_percent(g, 30)) { /* only the first win is of the bet's round */
        c->round = slice_of("");
        c->items[0].bet = copy(g, bet->id);
        c->items[c->n_items++] = (struct command_item){
            COMMAND_WIN, .id = generator_text(g, "other%zu", g->n_made), .amount = {1, 0}};
    }
}

static void roll_back_bet_of(struct generator *g, const struct record *win, struct command *c)
{
    c->type = COMMAND_ROLLBACK;
    c->principal = copy(g, win->principal);
    c->id = generator_id(g);
    c->player = copy(g, win->player);
    c->currency = copy(g, win->currency);
    c->original = copy(g, win->bet);
}

/* Whether the applied win's request goes on with an adjustment. */
static bool has_fee(const struct model *m, const struct record *win)
{
    return win->seq < m->seq && m->records[win->seq].type == COMMAND_ADJUST &&
           m->notes[win->seq].call_seq == m->notes[win->seq - 1].call_seq;
}

static void review(struct generator *g, enum command_type type, const struct record *r,
                   struct command *c)
{
    c->type = type;
    generator_by_staff(g, c);
    c->provider = copy(g, r->principal);
    c->player = copy(g, r->player);
    if (type == COMMAND_ROUND_VOID) {
        c->id = generator_id(g);
        c->round = copy(g, r->round);
    } else {
        c->original = copy(g, r->id);
    }
}

/* Undoes a bet or an adjustment, alone or with its round. */
static void undo(struct generator *g, const struct record *r, struct command *c)
{
    review(g, r->round.len > 0 && generator_percent(g, 50) ? COMMAND_ROUND_VOID : COMMAND_VOID, r,
           c);
}

bool generator_stake_sequel(struct generator *g, struct command *c)
{
    constexpr int RECENT = 5;
    const struct model *m = &g->model;

    if (!m->level_9 || m->seq < RECENT || !generator_percent(g, 35)) {
        return false;
    }
    const struct record *r = &m->records[m->seq - 1 - chance_below(&g->chance, RECENT)];
    const struct m_note *note = &m->notes[r->seq - 1];
    const struct record *subject = note->subject_seq != 0 ? &m->records[note->subject_seq - 1] : r;

    command_init(c);
    if (r->held && r->type == COMMAND_WIN) {
        review(g, COMMAND_WIN_RELEASE, r, c);
        c->another_win = generator_percent(g, 30);
        c->without_stake = generator_percent(g, 15);
    } else if (note->has_retake) {
        review(g, COMMAND_VOID, subject, c);
    } else if (r->reinstates) {
        undo(g, subject, c);
    } else if (subject->type == COMMAND_BET && (r != subject || r->verdict != VERDICT_APPLIED)) {
        if (r->actor.len > 0 || generator_percent(g, 20)) { /* voids are the rarest */
            win_for(g, subject, c);
        }
    } else if (r->type == COMMAND_BET && r->round.len > 0 && generator_percent(g, 25)) {
        win_with_fee(g, r, c);
    } else if (r->type == COMMAND_WIN && r->verdict == VERDICT_APPLIED) {
        if (r->bet.len > 0 && model_bet_of(&g->model, r) == NULL) {
            roll_back_bet_of(g, r, c);
        } else if (r->round.len > 0 && has_fee(m, r)) {
            review(g, COMMAND_ROUND_VOID, r, c);
        }
    } else if (r->verdict == VERDICT_APPLIED &&
               (r->type == COMMAND_BET || r->type == COMMAND_ADJUST)) {
        undo(g, r, c);
    }
    return c->type != 0;
}
