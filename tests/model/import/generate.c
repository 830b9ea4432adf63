/* Rows of another wallet. Each is also remembered as the command that its counterpart had sent, so
 * that later commands settle, reverse and repeat it. */
#include "statemachine/types/import.h"
#include "tests/model/generate.h"

enum { DAY_MS = 86400000, LOOKS = 400 };

/* A recent row of this type, or NULL. */
static const struct command *earlier_row(struct generator *g, enum command_type type)
{
    for (size_t back = 1; back <= g->n_made && back < LOOKS; back++) {
        const struct command *c = g->made[g->n_made - back];

        if (c->type == COMMAND_IMPORT && import_row_of(c).type == type &&
            generator_percent(g, 60)) {
            return c;
        }
    }
    return NULL;
}

/* Makes `c` follow a transaction of this type, mostly an imported one. Returns it, or NULL. */
static const struct command *follow(struct generator *g, struct command *c, enum command_type type)
{
    const struct command *named =
        generator_percent(g, 85) ? earlier_row(g, type) : generator_earlier(g, type);

    if (named != NULL && named->player.len > 0 && named->currency.len > 0) {
        c->principal = named->gateway.len > 0 ? named->gateway : named->principal;
        c->player = generator_percent(g, 97) ? named->player : c->player;
        c->currency = generator_percent(g, 97) ? named->currency : c->currency;
    }
    return named != NULL && named->id.len > 0 ? named : NULL;
}

/* Returns the bet that the row is or names, or NULL. */
static const struct command *make_play(struct generator *g, struct command *c)
{
    const struct command *named;

    c->principal = generator_provider(g);
    if (c->type == COMMAND_ROLLBACK) {
        static const enum command_type types[] = {COMMAND_BET, COMMAND_BET, COMMAND_WIN,
                                                  COMMAND_ROLLBACK};

        named = generator_percent(g, 85) ? follow(g, c, types[chance_below(&g->chance, 4)]) : NULL;
        c->original = named != NULL ? named->id : generator_id(g);
        c->amount = (struct decimal){0};
        return named;
    }
    c->round = generator_percent(g, 80) ? generator_round(g) : c->round;
    c->game = generator_percent(g, 30) ? generator_game(g) : c->game;
    c->win_kind = generator_percent(g, 10) ? WIN_FREESPIN : WIN_PLAIN;
    if (c->type == COMMAND_BET) {
        c->amount.digits *= c->win_kind == WIN_PLAIN;
        return c;
    }
    named = follow(g, c, COMMAND_BET);
    if (named != NULL) {
        c->round = generator_percent(g, 80) ? named->round : c->round;
        c->bet = generator_percent(g, 70) ? named->id : c->bet;
    }
    return named;
}

static void make_payment(struct generator *g, struct command *c)
{
    c->principal = generator_gateway(g);
    if (c->type != COMMAND_DEPOSIT) {
        const enum command_type charge =
            generator_percent(g, 50) ? COMMAND_REFUND : COMMAND_CHARGEBACK;
        const struct command *named =
            follow(g, c, c->type == COMMAND_REVERSAL ? charge : COMMAND_DEPOSIT);

        c->original = named != NULL ? named->id : generator_id(g);
        c->amount.digits = c->amount.digits / 2 + 1;
    }
    c->gateway = c->principal;
}

/* A gateway's reversal has neither an id nor an amount. The row of a partial one keeps both. */
static const struct command *remember_as_sent(struct generator *g, struct command *c)
{
    const struct slice id = c->id;
    const struct decimal amount = c->amount;

    if (c->type == COMMAND_REVERSAL) {
        c->id = slice_of("");
        c->amount = (struct decimal){0};
    }
    const struct command *sent = generator_remember(g, c);

    if (generator_percent(g, 40)) {
        c->id = id;
        c->amount = amount;
    }
    return sent;
}

static uint64_t some_time(struct generator *g)
{
    return g->time_ms - (generator_percent(g, 60) ? 0 : chance_below(&g->chance, 10 * DAY_MS));
}

void generator_import(struct generator *g, struct command *c)
{
    static const enum command_type types[] = {COMMAND_BET,        COMMAND_BET,     COMMAND_BET,
                                              COMMAND_WIN,        COMMAND_WIN,     COMMAND_ROLLBACK,
                                              COMMAND_DEPOSIT,    COMMAND_DEPOSIT, COMMAND_REFUND,
                                              COMMAND_CHARGEBACK, COMMAND_REVERSAL};
    struct import_row row = {.type = types[chance_below(&g->chance, sizeof types / sizeof *types)]};
    struct bytes payload = {0};

    if (generator_percent(g, 1)) { /* most payments are refused until then */
        *c = (struct command){COMMAND_PRINCIPAL_UPDATE, .name = generator_gateway(g),
                              .role = ROLE_GATEWAY, .sets = SET_SHARED_IDS, .shared_ids = true};
        return;
    }
    c->type = row.type;
    c->id = generator_id(g);
    c->player = generator_player(g);
    c->currency = generator_currency(g);
    c->amount = generator_amount(g);
    if (row.type <= COMMAND_ROLLBACK) {
        const struct command *bet = make_play(g, c);

        row.reference =
            bet != NULL && generator_percent(g, g->reference_percent) ? bet->id : row.reference;
    } else {
        make_payment(g, c);
    }
    const struct command *sent = remember_as_sent(g, c);

    g->payment = row.type == COMMAND_DEPOSIT ? sent : g->payment;
    g->charge = row.type == COMMAND_REFUND || row.type == COMMAND_CHARGEBACK ? sent : g->charge;
    import_row_append(&payload, row);
    c->type = COMMAND_IMPORT;
    c->payload = generator_bytes(g, payload.base, payload.len);
    c->key = slice_of("key");
    c->until_ms = generator_percent(g, 80) ? some_time(g) : 0;
    bytes_release(&payload);
}

void generator_import_usage(struct generator *g, struct command *c)
{
    c->principal = slice_of("shop");
    c->key = slice_of("key");
    c->player = generator_player(g);
    c->currency = generator_currency(g);
    c->until_ms = some_time(g);
    for (int kind = 0; kind < LIMIT_KINDS; kind++) {
        if (generator_percent(g, 50) || (kind == LIMIT_KINDS - 1 && c->n_limits == 0)) {
            struct limit_change used = {.kind = kind, .currency = c->currency};

            used.period = chance_below(&g->chance, LIMIT_PERIODS);
            used.amount = generator_amount(g);
            used.amount.digits *= 1 + chance_below(&g->chance, 20);
            c->limits[c->n_limits++] = used;
        }
    }
}

void generator_open_state(struct generator *g, struct command *c)
{
    if (g->level_6 && c->type == COMMAND_OPENING_BALANCE) {
        c->negative = generator_percent(g, 50);
    } else if (g->level_6 && c->type == COMMAND_BONUS_GRANT && generator_percent(g, 20)) {
        c->wagering_left = generator_amount(g);
    }
}
