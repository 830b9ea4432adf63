/* Lines about a player's revision. */
#include "tests/scenarios/run.h"

static bool read_revision(struct run *r, struct fixture *f, struct slice player, uint64_t *revision)
{
    const struct query q = {.type = QUERY_PLAYER, .player = player};
    struct bytes out = {0};
    struct answer a;
    const bool answered = run_ask(r, f, &q, &out, &a);

    bytes_release(&out);
    *revision = answered ? a.profile.revision : 0;
    return answered;
}

/* if NUMBER|seen|current COMMAND ... */
bool run_if_revision(struct run *r, struct words *w, struct command *c)
{
    constexpr int PREFIX = 2;
    const bool is_current = w->n_command > PREFIX && strcmp(w->word[1], "current") == 0;
    uint64_t revision = r->seen_revision;
    bool known;

    if (w->n_command <= PREFIX || (!is_current && strcmp(w->word[1], "seen") != 0 &&
                                   slice_number(slice_of(w->word[1]), &revision) != 0)) {
        return run_fail(r, "expected: if NUMBER|seen|current COMMAND ...");
    }
    w->n_command -= PREFIX;
    memmove(w->word, w->word + PREFIX, (size_t)w->n_command * sizeof *w->word);
    if (!run_command_of(r, w, c, &known) ||
        (known && is_current && !read_revision(r, &r->memory, c->player, &revision))) {
        return false;
    }
    c->if_revision = revision;
    return known || run_fail(r, "'%s' is no command", w->word[0]);
}

/* revision PLAYER = none|seen|same|risen */
bool run_ask_revision(struct run *r, struct fixture *f, struct words *w)
{
    const char *expected = w->word[3];
    uint64_t revision;

    if (!read_revision(r, f, slice_of(w->word[1]), &revision)) {
        return false;
    }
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
