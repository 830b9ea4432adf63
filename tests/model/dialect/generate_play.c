/* Random plays and grants. Each step is also remembered as a native command, so that later commands
 * of either kind settle, reverse and repeat it. */
#include "tests/model/dialect/steps.h"
#include "tests/model/generate.h"
#include "tests/model/staff/rules.h"

static void set_steps(struct generator *g, struct command *c, const struct steps *steps)
{
    struct bytes payload;

    bytes_init(&payload);
    bytes_append_u8(&payload, (uint8_t)steps->flags);
    for (unsigned i = 0; i < steps->n; i++) {
        play_step_append(&payload, &steps->at[i]);
    }
    c->payload = generator_bytes(g, payload.base, payload.len);
    bytes_release(&payload);
}

/* Sometimes with more digits than the currency has. */
static struct slice amount_text(struct generator *g, struct decimal amount)
{
    char text[AMOUNT_TEXT_MAX];

    money_format(amount.digits, amount.after_point, text);
    return generator_percent(g, 96)
               ? generator_text(g, "%s", text)
               : generator_text(g, "%s%s00000%u", text, amount.after_point == 0 ? "." : "",
                                chance_below(&g->chance, 2));
}

static unsigned some_flags(struct generator *g)
{
    const struct {
        enum play_flag flag;
        unsigned percent;
    } flags[] = {
        {PLAY_NEEDS_TOKEN, 8},         {PLAY_REVERSES_BETS_ONLY, 8},
        {PLAY_REVERSES_ROLLBACKS, 80}, {PLAY_FIRST_BALANCE, 30},
        {PLAY_CLOSES_EMPTY_ROUND, 30}, {PLAY_SETTLES_ROUND, g->level_3 ? 15 : 0},
    };
    unsigned set = 0;

    for (size_t i = 0; i < sizeof flags / sizeof *flags; i++) {
        set |= generator_percent(g, flags[i].percent) ? flags[i].flag : 0;
    }
    return set;
}

/* Some bets have their round as reference, so that several share one. */
static struct slice reference_of(struct generator *g, const struct command *bet)
{
    if (bet == NULL || !generator_percent(g, g->reference_percent)) {
        return slice_of("");
    }
    return bet->amount.digits % 4 == 0 ? bet->round : bet->id;
}

/* As a dialect sends a free bet that it does not debit. */
static void waive_stake(struct generator *g, struct play_step *step)
{
    step->metadata = generator_text(g, "free_stake%c%.*s%c", 0, (int)step->amount.len,
                                    step->amount.len > 0 ? step->amount.base : "", 0);
    step->amount = slice_of("0");
}

static struct play_step some_step(struct generator *g, const struct command *c,
                                  enum command_type type)
{
    const struct command *known = generator_percent(g, 6) ? generator_nearby(g, c, type) : NULL;
    const struct command *named = NULL;
    struct command fresh;
    struct play_step step;

    if (known == NULL) {
        named = generator_step(g, c, type, &fresh);
        known = generator_remember(g, &fresh);
    }
    if (type == COMMAND_WIN && named == NULL && known->bet.len > 0 &&
        generator_percent(g, g->reference_percent)) { /* a second win, same id */
        return (struct play_step){type, known->win_kind, known->id, .reference = known->bet,
                                  .amount = amount_text(g, generator_amount(g))};
    }
    step = (struct play_step){.type = type,
                              .kind = known->win_kind,
                              .id = known->id,
                              .target = type == COMMAND_WIN ? known->bet : known->original,
                              .reference = reference_of(g, type == COMMAND_BET ? known : named),
                              .metadata = known->metadata};
    if (type != COMMAND_ROLLBACK) {
        step.amount = amount_text(g, known->amount);
    } else if (named != NULL && generator_percent(g, 15)) {
        step.amount = amount_text(g, named->amount);
    }
    if (type == COMMAND_BET && step.kind == WIN_FREESPIN && generator_percent(g, 50)) {
        waive_stake(g, &step);
    }
    return step;
}

static void add_token(struct generator *g, struct command *c)
{
    const struct command *session = generator_earlier(
        g, generator_percent(g, 85) ? COMMAND_SESSION_OPEN : COMMAND_SESSION_ROTATE);

    c->token_hash = session != NULL ? session->token_hash : generator_token(g);
    if (session != NULL && session->principal.len > 0 && generator_percent(g, 80)) {
        c->principal = session->principal;
        c->player = session->player;
    }
}

static void pay_grant(struct generator *g, struct command *c, struct steps *steps)
{
    const struct command *grant = generator_percent(g, 95) ? g->grant : NULL;

    c->principal = grant != NULL ? grant->principal : c->principal;
    steps->flags |= PLAY_PAYS_GRANT;
    steps->at[steps->n++] = some_step(g, c, COMMAND_WIN);
    steps->at[0].reference = grant != NULL ? grant->id : generator_id(g);
    c->player = c->currency = slice_of("");
}

/* A bet and its refund; the money is staked again; the refund is undone; the bet is refunded. The
 * play ends after some of these. */
static void undo_refund(struct generator *g, const struct command *c, struct steps *steps)
{
    static const int names[] = {-1, 0, -1, 1, 0, 4}; /* the step that each rolls back, if any */
    unsigned n = 3 + chance_below(&g->chance, 4);

    for (; steps->n < n; steps->n++) {
        int named = names[steps->n];
        struct command one;

        generator_step(g, c, named < 0 ? COMMAND_BET : COMMAND_ROLLBACK, &one);
        one.original = named < 0 ? one.original : steps->at[named].id;
        generator_remember(g, &one);
        steps->at[steps->n] =
            (struct play_step){one.type, one.win_kind, one.id, one.original,
                               .amount = named < 0 ? amount_text(g, one.amount) : slice_of("")};
    }
}

/* A standing win that concerns a bonus, if a few tries find one; or NULL. */
static const struct command *win_near_bonus(struct generator *g)
{
    for (unsigned i = 0; i < 40 && g->model.bonuses.n > 0; i++) {
        const struct command *win = generator_earlier(g, COMMAND_WIN);
        const struct record *r = win != NULL ? model_record(&g->model, win, win->id) : NULL;

        if (r != NULL && r->bonus.id.len > 0 && model_stands(&g->model, r)) {
            return win;
        }
    }
    return NULL;
}

/* The rollback of a win and a new win with its names, in either order and perhaps around a bet. */
static void correct_win(struct generator *g, struct command *c, struct steps *steps,
                        const struct command *old)
{
    const bool pays_first = generator_percent(g, 50);

    if (old == NULL) {
        return;
    }
    c->round = old->round;
    c->spins = old->spins;
    c->close_round &= c->round.len > 0;
    for (unsigned i = 0; i < 2; i++) {
        const bool pays = pays_first == (i == 0);
        struct command one;

        generator_step(g, c, pays ? COMMAND_WIN : COMMAND_ROLLBACK, &one);
        one.original = pays ? one.original : old->id;
        one.bet = pays ? old->bet : one.bet;
        one.win_kind = pays ? old->win_kind : one.win_kind;
        generator_remember(g, &one);
        steps->at[steps->n++] =
            (struct play_step){one.type, one.win_kind, one.id, pays ? one.bet : one.original,
                               .amount = pays ? amount_text(g, one.amount) : slice_of("")};
        if (i == 0 && generator_percent(g, 25)) {
            steps->at[steps->n++] = some_step(g, c, COMMAND_BET);
        }
    }
}

void generator_play(struct generator *g, struct command *c)
{
    static const enum command_type types[] = {COMMAND_BET, COMMAND_BET, COMMAND_WIN,
                                              COMMAND_ROLLBACK};
    const struct command *win =
        g->model.level_7 && generator_percent(g, 30) ? win_near_bonus(g) : NULL;
    const struct command *bet = win != NULL                ? win
                                : generator_percent(g, 60) ? generator_earlier(g, COMMAND_BET)
                                                           : NULL;
    struct steps steps = {.flags = some_flags(g)};
    bool only_rollbacks = generator_percent(g, g->tight ? 40 : 25);
    unsigned n = generator_percent(g, 50) ? 1 : chance_below(&g->chance, 5);

    c->principal = bet != NULL ? bet->principal : generator_provider(g);
    c->player = bet != NULL ? bet->player : generator_player(g);
    c->currency = bet != NULL ? bet->currency : generator_currency(g);
    c->round = bet != NULL ? bet->round : generator_round(g);
    c->game = bet != NULL ? bet->game : generator_game(g);
    c->close_round = c->round.len > 0 && generator_percent(g, n == 0 ? 80 : 25);
    if (generator_percent(g, steps.flags & PLAY_NEEDS_TOKEN ? 90 : 15)) {
        add_token(g, c);
    }
    if (win != NULL) {
        correct_win(g, c, &steps, win);
        const struct command *other = generator_nearby(g, c, COMMAND_WIN);

        if (other != NULL && slice_equal(other->round, c->round) &&
            slice_equal(other->spins, c->spins)) {
            correct_win(g, c, &steps, other);
        }
        n = 0;
    } else if (generator_percent(g, 4)) {
        pay_grant(g, c, &steps);
        n = 1;
    } else if (n > 1 && generator_percent(g, 25)) {
        undo_refund(g, c, &steps);
    } else if (n > 1 && g->model.level_7 && generator_percent(g, 60)) {
        correct_win(g, c, &steps, generator_nearby(g, c, COMMAND_WIN));
    }
    while (steps.n < n) {
        steps.at[steps.n++] =
            some_step(g, c, only_rollbacks ? COMMAND_ROLLBACK : types[chance_below(&g->chance, 4)]);
    }
    if (n == 1 && only_rollbacks && generator_percent(g, 30)) {
        c->currency = slice_of("");
    }
    set_steps(g, c, &steps);
}

void generator_alter_play(struct generator *g, struct command *c)
{
    struct steps steps = steps_of(c);
    struct play_step *step = &steps.at[steps.n == 0 ? 0 : chance_below(&g->chance, steps.n)];
    struct play_step first = steps.at[0];

    switch (chance_below(&g->chance, 8)) {
    case 0:
        steps.at[0] = *step;
        *step = first;
        break;
    case 1:
        step->id = generator_id(g);
        break;
    case 2:
        step->reference = generator_id(g);
        break;
    case 3:
        step->target = step->type == COMMAND_BET ? step->target : generator_id(g);
        break;
    case 4:
        add_token(g, c);
        break;
    case 5:
        waive_stake(g, step);
        break;
    case 6:
        c->round = generator_round(g);
        break;
    default:
        step->amount = amount_text(g, generator_amount(g));
    }
    set_steps(g, c, &steps);
}

void generator_grant(struct generator *g, struct command *c)
{
    const struct command *known = generator_percent(g, 40) ? g->grant : NULL;

    c->principal = known != NULL ? known->principal : generator_provider(g);
    c->id = known != NULL ? known->id : generator_id(g);
    c->disabled = generator_percent(g, known != NULL ? 70 : 3);
    if (!c->disabled) {
        c->player = generator_player(g);
        c->currency = generator_currency(g);
        c->game = generator_game(g);
        g->grant = generator_keep(g, c);
    }
}
