/* Links, breaks, and exclusions of linked accounts. */
#include "tests/model/generate.h"

constexpr int SPARE_ACCOUNTS = PERSON_ACCOUNTS_MAX + 4;

/* The spare accounts never play. They let a person reach the limit of accounts. */
static struct slice any_account(struct generator *g, unsigned spare_percent)
{
    return generator_percent(g, spare_percent)
               ? generator_text(g, "spare %u%%", chance_below(&g->chance, SPARE_ACCOUNTS))
               : generator_player(g);
}

static void exclude(struct generator *g, struct command *c)
{
    /* Mostly short, so that play goes on. */
    uint64_t after_ms = 1 + chance_below(&g->chance, generator_percent(g, 90) ? 20000 : 7200000);

    c->sets |= SET_STATUS | SET_KEEPS_BLOCK | (generator_percent(g, 50) ? SET_LAPSES : 0);
    c->status = PLAYER_SELF_EXCLUDED;
    if ((c->sets & SET_LAPSES) && generator_percent(g, 15)) {
        after_ms += BREAK_MAX_MS;
    } else {
        generator_instant(g, after_ms);
    }
    c->until_ms = g->time_ms + after_ms;
}

void generator_person(struct generator *g, struct command *c)
{
    const bool creates = c->type == COMMAND_PLAYER_CREATE;

    c->player = any_account(g, creates ? 95 : 30);
    if (creates) {
        c->same_person_as = generator_percent(g, 70) ? any_account(g, 30) : c->same_person_as;
        return;
    }
    if (generator_percent(g, 65)) {
        c->sets = SET_PERSON;
        c->same_person_as = generator_percent(g, 80) ? any_account(g, 30) : c->same_person_as;
        c->reason = slice_of("checked");
    }
    if (c->sets == 0 || generator_percent(g, 10)) {
        exclude(g, c);
    }
}
