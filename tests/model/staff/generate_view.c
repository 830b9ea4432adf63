/* Requests that name a revision or a total win, and the updates of level 9. The level before must
 * refuse the new fields. */
#include "statemachine/types/command_fields.h"
#include "tests/model/generate.h"
#include "tests/model/staff/rules.h"

/* Half of the settles state a total, which is right if the round has paid what the last win has. */
static void state_total(struct generator *g, struct command *c)
{
    const struct record *r = newest_of(&g->model, c->player);

    while (r != NULL && (r->type != COMMAND_WIN || !slice_equal(r->round, c->round))) {
        r = older_than(&g->model, r);
    }
    c->total_win = c->amount;
    if (r != NULL && r->scale == c->amount.after_point && r->requested_minor < INT32_MAX &&
        c->amount.digits < INT32_MAX) {
        c->total_win.digits += r->requested_minor;
    }
}

void generator_view(struct generator *g, struct command *c)
{
    if (g->model.level_9 && c->type == COMMAND_SETTLE && generator_percent(g, 50)) {
        state_total(g, c);
    }
    if (!g->model.level_8 || !(command_spec_fields(command_spec(c->type)) & BIT(KEY_IF_REVISION)) ||
        !generator_percent(g, 60)) {
        return;
    }
    c->if_revision = generator_percent(g, 75) ? model_revision(&g->model, c->player) : 1;
}

void generator_closing(struct generator *g, struct command *c)
{
    static const struct {
        uint32_t sets;
        enum player_status status;
    } updates[] = {
        {SET_STATUS | SET_KEEP_RECORDS, PLAYER_CLOSED},
        {SET_STATUS | SET_ERASE, PLAYER_CLOSED},
        {SET_STATUS, PLAYER_CLOSED},
        {SET_STATUS, PLAYER_BLOCKED},
        {SET_STATUS | SET_KEEPS_BLOCK | SET_LAPSES, PLAYER_SELF_EXCLUDED},
        {SET_STATUS, PLAYER_ACTIVE},
        {SET_STATUS, PLAYER_ACTIVE},
        {SET_METADATA, PLAYER_ACTIVE},
    };
    /* The first three close the account. */
    unsigned i =
        chance_below(&g->chance, generator_percent(g, 30) ? 3 : sizeof updates / sizeof *updates);

    command_init(c);
    c->type = COMMAND_PLAYER_UPDATE;
    generator_actor(g, c);
    /* Mostly an account of its own, so that the other players go on playing. */
    c->player = g->focused || generator_percent(g, 50) ? slice_of("leaver") : generator_player(g);
    if (!model_player(&g->model, c->player)->exists) {
        c->type = COMMAND_PLAYER_CREATE;
        return;
    }
    /* Only level 9 refuses a plain closing, and only of an account whose records are kept. */
    const struct m_player *p = model_player(&g->model, c->player);

    if (g->model.level_9 && !g->model.level_10 && (p->records_kept || !p->closed) &&
        generator_percent(g, 50)) {
        i = p->records_kept ? 2 : 0;
    }
    c->sets = updates[i].sets | (generator_percent(g, 10) ? SET_METADATA : 0);
    c->status = updates[i].status;
    if (c->status == PLAYER_BLOCKED && generator_percent(g, 70)) {
        c->until_ms = g->time_ms + 1000ULL * chance_below(&g->chance, 200000);
    } else if (c->status == PLAYER_SELF_EXCLUDED) {
        c->until_ms = g->time_ms + 1000ULL * chance_below(&g->chance, 100000);
    }
}

void generator_metadata(struct generator *g, struct command *c)
{
    struct metadata_builder pairs = {.len = 0};

    for (unsigned n = chance_below(&g->chance, 9); n > 0; n--) {
        const struct slice key = generator_text(g, "k%u", chance_below(&g->chance, 20));

        metadata_add(&pairs, key, slice_of(generator_percent(g, 10) ? "" : n % 2 ? "a" : "b"));
    }
    c->player = generator_player(g);
    c->sets = SET_METADATA;
    c->metadata = generator_bytes(g, pairs.packed, pairs.len);
}
