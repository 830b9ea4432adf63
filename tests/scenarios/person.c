/* Lines about the linked accounts of one person. */
#include "tests/scenarios/run.h"

/* link PLAYER OTHER|none, linked-player PLAYER OTHER */
bool run_link(struct run *r, struct words *w, struct command *c)
{
    if (w->n_command != 3) {
        return run_fail(r, "expected: %s PLAYER OTHER", w->word[0]);
    }
    const bool creates = strcmp(w->word[0], "linked-player") == 0;

    c->type = creates ? COMMAND_PLAYER_CREATE : COMMAND_PLAYER_UPDATE;
    c->sets = creates ? 0 : SET_PERSON;
    c->player = slice_of(w->word[1]);
    if (strcmp(w->word[2], "none") == 0) {
        c->reason = slice_of("mistaken");
    } else {
        c->same_person_as = slice_of(w->word[2]);
    }
    return true;
}

/* break PLAYER for SECONDS [link OTHER] */
bool run_break(struct run *r, struct words *w, struct command *c)
{
    if (w->n_command != 4 && w->n_command != 6) {
        return run_fail(r, "expected: break PLAYER for SECONDS [link OTHER]");
    }
    c->type = COMMAND_PLAYER_UPDATE;
    c->player = slice_of(w->word[1]);
    c->sets = SET_STATUS | SET_KEEPS_BLOCK | SET_LAPSES;
    c->status = PLAYER_SELF_EXCLUDED;
    c->until_ms = r->memory.time_ms + 1 + 1000 * strtoull(w->word[3], NULL, 10);
    if (w->n_command == 6) {
        c->sets |= SET_PERSON;
        c->same_person_as = slice_of(w->word[5]);
    }
    return true;
}
