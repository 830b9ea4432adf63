/* Lines about a player's revision. */
#include "tests/scenarios/run.h"

/* if NUMBER|seen COMMAND ... */
bool run_if_revision(struct run *r, struct words *w, struct command *c)
{
    enum { PREFIX = 2 };
    uint64_t revision = r->seen_revision;
    bool known;

    if (w->n_command <= PREFIX ||
        (strcmp(w->word[1], "seen") != 0 && slice_number(slice_of(w->word[1]), &revision) != 0)) {
        return run_fail(r, "expected: if NUMBER|seen COMMAND ...");
    }
    w->n_command -= PREFIX;
    memmove(w->word, w->word + PREFIX, (size_t)w->n_command * sizeof *w->word);
    if (!run_command_of(r, w, c, &known)) {
        return false;
    }
    c->if_revision = revision;
    return known || run_fail(r, "'%s' is no command", w->word[0]);
}

/* revision PLAYER = none|seen|same|risen */
bool run_ask_revision(struct run *r, struct fixture *f, struct words *w)
{
    const struct query q = {.type = QUERY_PLAYER, .player = slice_of(w->word[1])};
    const char *expected = w->word[3];
    struct bytes out = {0};
    struct answer a;
    const bool answered = run_ask(r, f, &q, &out, &a);

    bytes_release(&out);
    if (!answered) {
        return false;
    }
    const uint64_t revision = a.profile.revision;
    const char *got = revision > r->seen_revision ? "risen" : "fallen";

    if (revision == 0) {
        got = "none";
    } else if (strcmp(expected, "seen") == 0) {
        r->seen_revision = revision;
        got = "seen";
    } else if (revision == r->seen_revision) {
        got = "same";
    }
    return strcmp(got, expected) == 0 || run_fail(r, "the revision is %s, not %s", got, expected);
}
